# vendor-restore.sh ROOT TAG MARK SCRIPT [DIR]: runs a script of OpenShift's that founds a cluster of one member, once,
# and with nothing in its way. MARK says that it has come to its end.
#include lib.sh
#include pod.sh
#include vendors.sh
root=$1 tag=$2 mark=$3
shift 3
pod_dirs
data=$root/var/lib/etcd
if [ -f "$mark" ]; then
	echo 'result=already'
	exit 0
fi
if exists "$manifests/etcd-pod.yaml"; then refuse "$manifests/etcd-pod.yaml is there again, and $1 must not run twice"; fi
# The script takes a crictl that fails for one that lists nothing.
ids=$(pod_containers etcd) || refuse 'the container runtime does not tell which containers run'
[ -z "$ids" ] || refuse 'etcd runs'
not_held "$data"
if [ "$1" = cluster-restore.sh ]; then
	is_empty "$data" || refuse "$data is not empty, which would end $1 half-way"
	# It writes over what an earlier run has kept there, and counts on from the revision that it finds there.
	if exists "$data-backup" && ! exists "$data-backup.before-$tag"; then
		mv -- "$data-backup" "$data-backup.before-$tag" || fail "mv $data-backup"
	fi
fi
for f in "$ours"/*-pod.yaml; do
	if [ -f "$f" ]; then keep_old "$f" "$f.novatui-$tag"; fi
done
export ETCD_ETCDCTL_RESTORE_ENABLE_BUMP=true
vendors "$@"
sync
: >"$mark" || fail "writing $mark"
settle "$mark"
echo 'result=restored'
