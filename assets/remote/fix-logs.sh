# fix-logs.sh ROOT FILE…: deletes rotated logs that the operator has seen in the plan.
#include lib.sh
root=$1
shift

for f in "$@"; do
	case $f/ in */../* | */./*) refuse "$f is not a plain path" ;; "$root"/var/log/?*) ;; *) refuse "$f is not below /var/log" ;; esac
	no_links "$f"
	if [ -f "$f" ] && [ "$(cd -P -- "${f%/*}" && pwd)" != "$(cd -P -- "$root/var/log" && pwd)$(d=${f%/*} && printf '%s' "${d#"$root"/var/log}")" ]; then
		refuse "a link leads to $f"
	fi
done
rm -f -- "$@" || fail 'deleting the logs'
echo 'result=deleted'
