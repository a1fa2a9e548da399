# fix-pod.sh ROOT NAME…: stops the containers of static pods, which the kubelet then starts again.
#include lib.sh
#include pod.sh
root=$1
shift
patience=30

have crictl || refuse 'there is no crictl, which restarts a container'
for name in "$@"; do
	ids=$(pod_containers "$name") || fail 'the container runtime does not respond'
	# One that has ended by itself in the meantime may be gone.
	for id in $ids; do
		pod_crictl stop -t 5 "$id" >/dev/null || ! pod_containers "$name" | grep -qx "$id" || fail "stopping $name"
	done
done
echo 'result=restarted'
