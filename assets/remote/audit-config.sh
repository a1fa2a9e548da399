# audit-config.sh ROOT MANIFEST: reports where this node's API server gets its audit flags, and changes nothing. Of a
# command line only the audit flags are sent, because others may be secrets. An empty MANIFEST means the usual places.
#include lib.sh
#include pod.sh
root=$1 manifest=$2

audit_flags() { tr -s ' \t' '\n' | awk 'value || /^--audit-/ { printf " %s", $0; value = /^--audit-[^=]*$/ } END { print "" }'; }

find_processes kube-apiserver kube-apiserver.service | grep -v '^other ' | head -n 1 | while read -r origin _ _ line; do
	printf 'origin=%s\nprocess=%s\n' "$origin" "$(printf '%s\n' "$line" | audit_flags)"
done
# While etcd is down, the API server is down most of the time too.
printf 'unit=%s\n' "$(lim 5 systemctl show kube-apiserver.service --no-pager --property=ExecStart 2>/dev/null | audit_flags)"
if [ -f "$manifest" ] || { [ -z "$manifest" ] && pod_manifest kube-apiserver; }; then
	printf 'manifest=%s\n' "$(head -c 262144 <"$manifest" | if have base64; then base64; else openssl base64; fi | tr -d '\n')"
fi
if operated; then echo 'openshift=1'; fi
echo 'end=1'
