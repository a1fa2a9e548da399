# What decides how a master of OpenShift is repaired; included by probe.sh. Releases are told by their files.

openshift_facts() {
	for name in cluster-backup.sh cluster-restore.sh quorum-restore.sh; do
		if [ -x "$root/usr/local/bin/$name" ]; then say script "$name"; fi
	done
	if grep -q ETCD_ETCDCTL_RESTORE_ENABLE_BUMP "$root/usr/local/bin/cluster-restore.sh" 2>/dev/null; then say bumps 1; fi
	if [ -f "$root/etc/corosync/corosync.conf" ]; then say fenced 1; fi
	if [ -d "$root/var/lib/etcd-backup/member" ]; then say ran 1; fi
	if have oc; then say oc 1; fi
	have podman || say no_podman 1
	for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
		pod_manifest "$name" || continue
		if [ "$name" = etcd ] && grep -q '/var/lib/etcd-backup' "$manifest"; then say restore_pod 1; fi
		images_in <"$manifest" | sort -u | sed 's/^/image=/'
	done
	for name in ovn ovn-ic; do
		for f in "$root/var/lib/$name/etc"/*.db; do
			if [ -f "$f" ]; then say ovn "$name"; fi
		done
	done
	for f in "$data"/* "$data"/.[!.]*; do
		if [ -n "$data" ] && exists "$f"; then say entry "${f##*/}"; fi
	done | head -n 50
}

# openshift_keys: the encryption configuration of the revision that the API server runs.
openshift_keys() {
	f=$(pod_api) || return 0
	f=$resources/$(grep -o 'kube-apiserver-pod-[0-9][0-9]*' "$f" | head -n 1)/secrets/encryption-config/encryption-config
	if [ -f "$f" ]; then printf '%s' "$f"; fi
}
