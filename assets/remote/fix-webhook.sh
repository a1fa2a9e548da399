# fix-webhook.sh WHAT KEEP OBJECT: deletes the configuration of an admission webhook, so that it can be put back. KEEP is a
# directory below novatui's for this one change, and gets the object as "old".
#   unregister          saves and deletes it
#   back                creates it again, unless someone else has
#   check, check-back   change nothing; status 4 means "not yet"
#include lib.sh
#include admin-kubectl.sh
what=$1 keep=$2 object=$3
root=${keep%/var/lib/novatui/*}
case $object in validatingwebhookconfiguration/?* | mutatingwebhookconfiguration/?*) ;; *) refuse "$object is no webhook's configuration" ;; esac
require_kubectl
found=$(admin_kubectl get --ignore-not-found -o yaml -- "$object") || fail "reading $object"

case $what in
	check) [ -z "$found" ] || exit 4 ;;
	check-back) [ -n "$found" ] || [ ! -f "$keep/old" ] || exit 4 ;;
	back) [ -n "$found" ] || [ ! -f "$keep/old" ] || admin_kubectl create -f "$keep/old" || fail "creating $object" ;;
	unregister)
		[ -n "$found" ] || exit 0
		no_links "$keep"
		{ mkdir -p -- "$keep" && printf '%s\n' "$found" >"$keep/old.part"; } || fail "writing $keep/old.part"
		settle "$keep/old.part"
		mv -- "$keep/old.part" "$keep/old" || fail "mv $keep/old.part"
		settle "$keep"
		admin_kubectl delete -- "$object" || fail "deleting $object"
		;;
	*) refuse "unknown operation $what" ;;
esac
