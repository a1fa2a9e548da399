# join-keys.sh delete|check DIR: deletes the private keys that cert-request.sh has generated for a run, which noted each
# in DIR. A key that the node had before stays. check changes nothing; its status 4 means that one is left.
#include lib.sh
what=$1 dir=$2
sane "$dir"
for note in "$dir"/*.generated; do
	[ -f "$note" ] || continue
	key=$(cat -- "$note") || fail "reading $note"
	# A later run may have put its own key there.
	for f in "${key#* }" "${key#* }.part"; do
		[ -f "$f" ] && [ "$(sum "$f")" = "${key%% *}" ] || continue
		[ "$what" = delete ] || exit 4
		rm -f -- "$f" || fail "rm $f"
		settle "${f%/*}"
	done
done
[ "$what" != delete ] || echo 'result=gone'
