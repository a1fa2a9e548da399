# join-kubelet.sh: waits until the kubelet has got through its start, and changes nothing. systemd calls it active even
# while it is about to exit, as it does with swap on. It listens on 10250 only after that.
#include lib.sh
#include processes.sh

before='' seconds=0
for _ in $(seq 60); do
	pid=$(main_pid kubelet.service)
	if [ "$pid" = "$before" ]; then seconds=$((seconds + 1)); else before=$pid seconds=0; fi
	if [ "$pid" != 0 ] && { [ "$seconds" -ge 15 ] || grep -qs ':280A [0:]* 0A ' /proc/net/tcp /proc/net/tcp6; }; then exit 0; fi
	sleep 1
done
fail "the kubelet does not stay up: $(lim 5 journalctl -u kubelet -n 100 --no-pager -q -o cat 2>/dev/null | grep -E '^[EF][0-9]|^Error' | tail -n 1 | cut -c 1-500)"
