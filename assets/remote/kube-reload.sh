# kube-reload.sh check|restart ROOT NAME FILE…: makes the kubelet, or the static pod or unit NAME, run with the files as they
# are now. check prints state=current where its process started after the last change of a file, stale where it started
# before, exited where the kubelet waits to start it again, and otherwise absent. No manifest is moved, so a restart
# that is interrupted leaves nothing behind.
#include lib.sh
#include pod.sh
what=$1 root=$2 name=$3
shift 3
note_changes "$@"

is_unit() { [ "$name" = kubelet ] || [ "$(main_pid "$name.service")" != 0 ]; }

find_pid() {
	if is_unit; then main_pid "$name.service"
	else find_processes "$name" "$name.service" | awk '$1 == "pod" { print $2; exit }'; fi
}

list_exited() {
	pod_labels "$name"
	pod_crictl ps -q --state exited --label "io.kubernetes.container.name=$name" --label "io.kubernetes.pod.namespace=$namespace"
}

find_state() {
	if started_after_changes "$(find_pid)"; then state=current
	elif [ -n "$age" ]; then state=stale
	elif [ "$name" = kubelet ] || [ -n "$(list_exited)" ]; then state=exited
	else state=absent; fi
}

if [ "$what" = check ]; then
	find_state
	echo "state=$state"
	exit 0
fi

wait_after_changes
if is_unit; then
	systemctl restart "$name" || fail "systemctl restart $name"
	echo 'result=restarted'
	exit 0
fi
have crictl || refuse 'there is no crictl, which restarts a container'
[ "$(systemctl is-active kubelet 2>/dev/null)" = active ] || refuse "the kubelet does not run here, so nothing would start $name again: systemctl start kubelet"
find_state
if [ "$state" = stale ]; then
	ids=$(pod_containers "$name") || fail 'the container runtime does not respond'
	for id in $ids; do patience=30 pod_crictl stop -t 5 "$id" >/dev/null; done
fi
# The kubelet replaces a removed container at once, and a stopped one only after its back-off of up to five minutes.
for id in $(list_exited); do patience=20 pod_crictl rm "$id" >/dev/null; done
echo 'result=restarted'
