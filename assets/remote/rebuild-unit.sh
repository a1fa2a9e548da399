# rebuild-unit.sh set|check ROOT RUNTIME UNIT ENABLED STATE: enables a unit or disables it (yes, no), and leaves it
# started, retrying (started, and may fail), stopped, or empty (stopped, and the runtime without any pod). check changes
# nothing; its status 4 means no.
#include lib.sh
#include pod.sh
what=$1 root=$2 runtime=$3 unit=$4 enabled=$5 state=$6
patience=60

is_set() {
	case $enabled:$(systemctl is-enabled "$unit" 2>/dev/null) in yes:disabled | yes: | no:enabled) return 1 ;; esac
	case $state:$(systemctl is-active "$unit" 2>/dev/null) in
		started:active | retrying:activ*) ;;
		stopped:inactive | stopped:failed) ;;
		empty:inactive | empty:failed) pods=$(pod_crictl pods -q) && [ -z "$pods" ] ;;
		*) return 1 ;;
	esac
}

if [ "$what" = check ]; then
	is_set || exit 4
	exit 0
fi
if [ "$enabled" = yes ]; then verb=enable; else verb=disable; fi
systemctl --quiet "$verb" "$unit" || fail "systemctl $verb $unit"
case $state in
	started | retrying) systemctl restart "$unit" || [ "$state" = retrying ] || fail "systemctl restart $unit" ;;
	*) systemctl stop "$unit" || fail "systemctl stop $unit" ;;
esac
if [ "$state" = empty ]; then
	# An API server would use up its entire grace period.
	for id in $(pod_containers kube-apiserver); do pod_crictl stop -t 2 "$id" >/dev/null; done
	pod_crictl rmp -a -f >/dev/null
fi
# The unit's link must be on the disk before a reboot relies on it.
settle_all "$root/etc/systemd/system"
echo 'result=set'
