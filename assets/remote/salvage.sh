# salvage.sh COPY FILE ETCD ETCDCTL NAME SECONDS: starts etcd once on COPY/data, alone,
# and saves a snapshot. This etcd asks nobody for a certificate, and it has every Secret of
# Kubernetes: so it has no TCP port, only sockets in COPY, which nobody else may enter.
#include lib.sh
#include salvage-start.sh
ok=''
while [ "$(date +%s)" -lt "$end" ]; do
	kill -0 "$pid" 2>/dev/null || break
	if (inside "$etcdctl" get health --command-timeout=2s) >/dev/null 2>&1; then
		ok=1
		break
	fi
	sleep 1
done
[ -n "$ok" ] || fail_start
(inside "$etcdctl" snapshot save "$file") >&2 || fail "snapshot save"
stop
trap - EXIT
not_held "$copy"
settle "$file"
echo 'result=saved'
