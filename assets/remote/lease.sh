# lease.sh take|renew|release|look DIR TOKEN [RECORD [OVER]]: the lease of a run
# on this node. DIR/lease is a link to DIR/lease.TOKEN, the holder's own file
# with its record: making a link that is there already fails, so that only one
# can take it; and whoever renews or releases touches no file but its own. It
# removes nothing but links DIR/lease* and files DIR/lease.TOKEN that a lease made.
# Another run may take or release the lease between any two commands.
#include lib.sh
what=$1 dir=$2 token=$3
sane "$dir"
lease=$dir/lease mine=$dir/lease.$token
holder() {
	exists "$lease" || return 0
	at=$(readlink "$lease" 2>/dev/null)
	at=${at#lease.}
	case $at in
		*[!0-9a-f]* | '') if exists "$lease"; then printf '%s' '-'; fi ;;
		*) printf '%s' "$at" ;;
	esac
}
# describe: who has it, and how many seconds ago it was renewed, by this node's
# own clock.
describe() {
	h=$(holder)
	if [ -n "$h" ] && ! m=$(meta "$dir/lease.$h" || meta "$lease"); then
		if exists "$lease"; then fail "stat $lease"; fi
		h=''
	fi
	printf 'held=%s\n' "$h"
	[ -n "$h" ] || return 0
	printf 'age=%s\n' "$(($(date +%s) - ${m##* }))"
	[ -f "$dir/lease.$h" ] && printf 'record=%s\n' "$(head -c 8192 "$dir/lease.$h" | head -n 1)"
	return 0
}
# take_away TOKEN: the link, if it is still TOKEN's. What was taken is looked at
# once more, and put back when somebody else was quicker. If a third run has
# taken the lease by then, the second has lost it, and fence.sh stops its changes.
take_away() {
	[ "$(holder)" = "$1" ] || return 1
	if ! mv -- "$lease" "$lease-of-$token"; then
		[ "$(holder)" = "$1" ] || return 1
		fail "mv $lease"
	fi
	at=$(readlink "$lease-of-$token")
	if [ "$at" != "lease.$1" ]; then
		ln -s "$at" "$lease" 2>/dev/null
		rm -f -- "$lease-of-$token"
		return 1
	fi
	rm -f -- "$lease-of-$token" "$dir/lease.$1"
}
# record RECORD: into the own file, in one step. cat says why a write has
# failed, and dash's printf does not.
record() { printf '%s\n' "$1" | cat >"$mine.new" && mv -- "$mine.new" "$mine"; }
# claim RECORD OVER: tries to take the lease, and describes it. It fails if the
# lease is free afterwards.
claim() {
	mkdir -p -- "$dir" && record "$1" || return 1
	settle "$mine"
	if [ -n "$2" ]; then take_away "$2"; fi
	if ! exists "$lease"; then ln -s "lease.$token" "$lease"; fi
	if [ "$(holder)" = "$token" ]; then settle "$dir"; else rm -f -- "$mine"; fi
	seen=$(describe) && [ "$seen" != held= ] && printf '%s\n' "$seen"
}

case $token in *[!0-9a-f]* | '') [ "$what" = look ] || refuse "$token is no token" ;; esac
case $what in
	look) describe ;;
	take)
		if [ -L "$dir" ]; then refuse "$dir is a link"; fi
		# A release at the same time fails a try: it removes the link, and then DIR.
		for _ in 1 2 3; do { errors=$(claim "$4" "$5" 2>&1 >&3); } 3>&1 && exit 0; done
		printf '%s\n' "$errors" >&2
		rm -f -- "$mine.new"
		# The words are those that novatui looks for (LeaseNoRoom).
		case $errors in *'No space left on device'* | *[Qq]'uota exceeded'*) fail "no room for a lease in $dir" ;; esac
		fail "taking $lease"
		;;
	renew)
		if [ "$(holder)" = "$token" ]; then
			# A full disk takes no new record; the time of the old one will do.
			record "$4" 2>/dev/null || touch -c -- "$mine"
		fi
		describe
		;;
	release)
		take_away "$token"
		rm -f -- "$mine" "$mine.new"
		rmdir -- "$dir" 2>/dev/null
		describe
		;;
	*) fail "argument $what" ;;
esac
