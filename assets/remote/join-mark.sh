# join-mark.sh check|mark ROOT NAME PEER: gives the Node NAME what marks the Node PEER as one of the control plane: its
# labels and taints of that role, and the runtime's socket, which kubeadm upgrade reads. A Node that has the role is left
# as it is. Status 4 means that its kubelet does not report yet, and with check also that it lacks the role.
#include lib.sh
#include admin-kubectl.sh
what=$1 root=$2 name=$3 peer=$4
role=node-role.kubernetes.io/control-plane
require_kubectl

read_node() { admin_kubectl get node --ignore-not-found -o "go-template=$2" -- "$1"; }
labels='{{range $key, $_ := .metadata.labels}}{{$key}}{{"\n"}}{{end}}'

own=$(read_node "$name" "$labels"'{{range .status.conditions}}{{.type}}={{.status}}{{"\n"}}{{end}}') || exit 1
printf '%s\n' "$own" | grep -qxE 'Ready=(True|False)' || exit 4
if printf '%s\n' "$own" | grep -qxF "$role"; then exit 0; fi
[ "$what" = mark ] || exit 4

taints=$(read_node "$peer" '{{range .spec.taints}}{{if eq .key "'$role'"}}{{.key}}:{{.effect}} {{end}}{{end}}') || exit 1
for taint in $taints; do admin_kubectl taint node --overwrite -- "$name" "$taint" || exit 1; done
socket=$(read_node "$peer" '{{with index .metadata.annotations "kubeadm.alpha.kubernetes.io/cri-socket"}}{{.}}{{end}}') || exit 1
if [ -n "$socket" ]; then admin_kubectl annotate node --overwrite -- "$name" "kubeadm.alpha.kubernetes.io/cri-socket=$socket" || exit 1; fi
balancers=node.kubernetes.io/exclude-from-external-load-balancers
if read_node "$peer" "$labels" | grep -qxF "$balancers"; then set -- "$balancers="; else set --; fi
admin_kubectl label node --overwrite -- "$name" "$role=" "$@" || exit 1
