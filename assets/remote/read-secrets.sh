# read-secrets.sh ROOT: has the API server read, and so decrypt, every Secret, and prints only their number. The list is
# a table, which holds no values. It may come from a cache, so one Secret is also read from etcd, into /dev/null.
#include lib.sh
#include admin-kubectl.sh
root=$1
require_kubectl
table=$(admin_kubectl get secrets --all-namespaces --no-headers --ignore-not-found) || exit 1
if [ -n "$table" ]; then
	path=$(printf '%s\n' "$table" | awk 'NR == 1 { print "/api/v1/namespaces/" $1 "/secrets/" $2 }')
	admin_kubectl get --raw "$path" >/dev/null || exit 1
fi
printf 'count=%s\n' "$(printf '%s' "$table" | grep -c .)"
