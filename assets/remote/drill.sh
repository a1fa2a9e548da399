# drill.sh ROOT SCRIPT: runs a script of a drill on this node, with the functions that such a script may call. ROOT is
# empty, or the directory that holds the files of a lab's node.
set -eu
root=$1
kube=$root/etc/kubernetes
manifests=$kube/manifests
ours=io.kubernetes.pod.namespace=kube-system
# On some systems sudo leaves /usr/local/bin out.
export PATH="$PATH:/usr/local/bin" LC_ALL=C KUBECONFIG="$kube/admin.conf"

# The usual limit of two seconds is too short for a busy node. A lab has none.
if [ -z "$root" ]; then crictl() { command crictl --timeout 1m "$@"; }; fi
kubectl() { command kubectl --request-timeout=10s "$@"; }

# containers REGEX: the IDs of the running containers with such a name.
containers() { crictl ps -q --label "$ours" --name "^($1)\$"; }

# restart_containers REGEX: the kubelet starts them again, if it can.
restart_containers() {
	for id in $(containers "$1"); do crictl stop -t 0 "$id" >/dev/null || true; done
}

# reboot_pods: leaves the control plane as after a boot of the node. Other pods keep running.
reboot_pods() {
	systemctl stop kubelet
	for pod in $(crictl pods -q --label "$ours" --name '^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)-'); do
		crictl rmp -f "$pod" >/dev/null || crictl rmp -f "$pod" >/dev/null
	done
	systemctl start kubelet || true
}

# edit FILE SED-SCRIPT: fails if nothing changes. The kubelet ignores a name with a dot, so it never sees half a manifest.
edit() {
	edited=${1%/*}/.edited
	cp -p "$1" "$edited"
	sed "$2" "$1" >"$edited"
	if cmp -s "$edited" "$1"; then
		mv "$edited" "$1"
		echo "$1 has nothing to which this applies: $2" >&2
		exit 1
	fi
	mv "$edited" "$1"
}

# add_flag COMPONENT FLAG
add_flag() { edit "$manifests/$1.yaml" "s#^\\( *\\)- $1\$#&\\n\\1- $2#"; }

read_lease() { kubectl -n kube-system get lease "$1" -o 'jsonpath={.spec.renewTime}'; }

# is_led COMPONENT: its leader renews the lease every two seconds.
is_led() {
	first=$(read_lease "$1")
	for _ in 1 2 3 4 5 6; do
		sleep 1
		now=$(read_lease "$1")
		if [ "$now" != "$first" ]; then return 0; fi
	done
	echo "$1 has no leader" >&2
	return 1
}

# check_node: what an operator would ask of this node, without novatui's diagnosis.
check_node() {
	systemctl is-active kubelet >/dev/null || { echo 'the kubelet does not run' >&2; exit 1; }
	for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
		[ -n "$(containers "$name")" ] || { echo "$name does not run" >&2; exit 1; }
	done
	kubectl -n default create deployment novatui-drill --image=none --dry-run=server >/dev/null
	is_led kube-controller-manager
	is_led kube-scheduler
}

# check_undoable: the undo keeps a link, and not the file behind it.
check_undoable() {
	crictl pods -q >/dev/null
	for path in "$kube" "$root/etc/containerd" "$root/etc/fstab" "$root/var/lib/kubelet/config.yaml" "$root/var/lib/kubelet/kubeadm-flags.env"; do
		link=$(find "$path" -type l 2>/dev/null | head -n 1)
		[ -z "$link" ] || { echo "$link is a link, and the undo would not restore what it leads to" >&2; exit 1; }
	done
}

eval "$2"
