# pair.sh ROOT PATH: what belongs to a snapshot that OpenShift's script has saved: the archive of the same time, with
# the images and the name of the encryption key of then. PATH may be their folder, as the vendor's script takes it.
#include lib.sh
#include pod.sh
root=$1 snapshot=$2
if [ -d "$snapshot" ]; then
	for f in "${2%/}"/snapshot*.db; do
		if [ ! -f "$f" ]; then continue; fi
		snapshot=$f
		printf 'snapshot=%s\n' "$f"
	done
fi
name=${snapshot##*/}
case $name in snapshot_[0-9][0-9][0-9][0-9]-*.db) ;; *) exit 0 ;; esac
name=${name#snapshot_}
archive=${snapshot%/*}/static_kuberesources_${name%.db}.tar.gz
printf 'archive=%s\n' "$archive"
if [ ! -f "$archive" ]; then exit 0; fi
printf 'sha256=%s\n' "$(sum "$archive")"
only_roots "$archive" || echo 'doubt=1'
names=$(lim 20 tar -tzf "$archive" 2>/dev/null) || exit 0

# packed PATTERN: the first file of such a name in the archive.
packed() {
	f=$(printf '%s\n' "$names" | grep -x "static-pod-resources/$1" | head -n 1)
	[ -n "$f" ] && lim 20 tar -xzOf "$archive" "$f" | head -c 1048576
}

for part in etcd kube-apiserver kube-controller-manager kube-scheduler; do
	text=$(packed "$part-pod-[0-9]*/$part-pod.yaml") || exit 0
	printf '%s\n' "$text" | images_in | sort -u | sed 's/^/image=/'
done
echo 'whole=1'
# The first provider is the one that writes.
text=$(packed 'kube-apiserver-pod-[0-9]*/secrets/encryption-config/encryption-config')
case ${text%%keys*} in *identity*) exit 0 ;; esac
keys=$(printf '%s\n' "$text" | api_keys -)
printf 'key=%s\n' "${keys%% *}"
