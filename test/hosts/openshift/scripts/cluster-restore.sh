#!/usr/bin/env bash
# Has a pod make a cluster of one member of a backup. It ends before that pod has begun.
set -eE -o pipefail
# shellcheck source=/dev/null
. /etc/kubernetes/static-pod-resources/etcd-certs/configmaps/etcd-scripts/etcd-common-tools

[ -d "$1" ] || fail "usage: cluster-restore.sh FOLDER"
[ -z "$ETCD_ETCDCTL_RESTORE" ] || fail "the stand-in restores by a pod only"
# The two need not be of one backup, and a missing archive shows only when etcd is off.
last() { printf '%s\n' "$@" | sort -V | tail -n 1; }
archive=$(last "$1"/static_kuberesources*.tar.gz) snapshot=$(last "$1"/snapshot*.db)
data=/var/lib/etcd aside=/var/lib/etcd-backup
restore_pod=$RESOURCES/etcd-certs/configmaps/restore-etcd-pod/pod.yaml
[ -f "$snapshot" ] || fail "there is no snapshot in $1"
dl_etcdctl
etcdutl snapshot status "$snapshot" -w json || fail "the snapshot is damaged"

#old{
others=(kube-apiserver kube-controller-manager kube-scheduler)
[ -z "$ETCD_RESTORE_SKIP_MOVE_CP_STATIC_PODS" ] || others=()
set_aside "${others[@]}"
await_end "${others[@]}"
#}
stop_etcd

mkdir -p $aside
if [ -d $data/member ]; then
	rm -rf $aside/member # These are the original data when this is a second try.
	mv $data/member $aside/
fi
tar -C /etc/kubernetes -xzf "$archive" static-pod-resources
cp -p "$snapshot" $aside/snapshot.db

#new{
if [ -f $data/revision.json ]; then mv -f $data/revision.json $aside/; fi
rm -f $data/etcd_perf*
[ -z "$(ls -A $data)" ] || fail "$data is not empty"
cp -p "$restore_pod" "$MANIFESTS/etcd-pod.yaml"
#}
#old{
# Any value asks for the bump, even false.
sed "${ETCD_ETCDCTL_RESTORE_ENABLE_BUMP:+/export.*ENABLE_BUMP/s/false/true/}" "$restore_pod" >"$MANIFESTS/etcd-pod.yaml"
for pod in "${others[@]}"; do
	tar -C "$MANIFESTS" -xzf "$archive" --strip-components=2 --wildcards "*/$pod-pod.yaml"
done
#}
echo "the restore pod is in place"
