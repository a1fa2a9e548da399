# kubectl as the cluster's administrator, as a user would run it on this node. Included by scripts that set root.
wider_path

# admin_kubectl WORDS…: it caches nothing, and ignores root's preferences, which could change a command.
admin_kubectl() {
	KUBERC=off kubectl --kubeconfig "$root/etc/kubernetes/admin.conf" --cache-dir /dev/null --request-timeout 20s "$@"
}

# require_kubectl: refuses where admin_kubectl cannot work.
require_kubectl() {
	have kubectl || refuse 'kubectl is not installed'
	[ -r "$root/etc/kubernetes/admin.conf" ] || refuse 'there is no /etc/kubernetes/admin.conf'
}
