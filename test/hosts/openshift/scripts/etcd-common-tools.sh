# shellcheck shell=bash
# What the scripts of a master share. They have the vendor's traps on purpose.

fail() {
	echo "$1"
	exit 1
}

[ $EUID = 0 ] || fail "only root can run this"
RESOURCES=/etc/kubernetes/static-pod-resources
MANIFESTS=/etc/kubernetes/manifests
PATH=$PATH:$RESOURCES/bin
export KUBECONFIG=$RESOURCES/kube-apiserver-certs/secrets/node-kubeconfigs/localhost.kubeconfig
# shellcheck source=/dev/null
. $RESOURCES/etcd-certs/configmaps/etcd-scripts/etcd.env

# The copies are written in place, which fails while somebody runs one of them.
dl_etcdctl() {
	local container files
	container=$(podman create "$ETCD_IMAGE")
	files=$(podman mount "$container")
	mkdir -p $RESOURCES/bin
	cp "$files"/bin/etcd{ctl,utl} $RESOURCES/bin/
	umount "$files"
	podman rm "$container"
	etcdctl version
}

# A manifest that was set aside earlier is overwritten.
set_aside() {
	mkdir -p /home/core/assets/manifests-stopped
	for pod; do
		if [ -f "$MANIFESTS/$pod-pod.yaml" ]; then mv "$MANIFESTS/$pod-pod.yaml" /home/core/assets/manifests-stopped/; fi
	done
}

# This has no limit, and takes a crictl that fails for one that finds nothing.
await_end() {
	for name; do
		echo "waiting for the end of $name"
		while [ -n "$(crictl ps -q --label "io.kubernetes.container.name=$name")" ]; do sleep 0.3; done
	done
}

stop_etcd() {
	set_aside etcd
	await_end etcd etcdctl etcd-rev
}
