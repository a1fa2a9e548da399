# fix-logs.sh ROOT CTIME FILE…: deletes rotated logs that the operator has seen in the plan. CTIME is the last change of any
# of them then. A file with a later one has taken the name since.
#include lib.sh
#include old-logs.sh
root=$1 seen=$2
shift 2

unchanged=$(list_rotated "$root" | seen=$seen awk '$3 <= ENVIRON["seen"] + 0 { sub(/^[^\/]*/, ""); print }')
for f in "$@"; do
	if exists "$f" && ! printf '%s\n' "$unchanged" | grep -qxF -- "$f"; then refuse "$f is no longer the rotated log that was planned"; fi
done
rm -f -- "$@" || fail 'deleting the logs'
echo 'result=deleted'
