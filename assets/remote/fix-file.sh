# fix-file.sh WHAT KEEP FILE ARGUMENT…: replaces or removes a file of the control plane, so that it can be put back.
# KEEP is a directory for this one change. It gets the earlier file as "old", and in "before" and "after" the states of FILE.
#   edit SCRIPT            applies a sed script
#   patch SUM REFERENCE REFERENCE-SUM OWNER MODE PIECE…   puts the file together from pieces: f:START:END of itself, r:START:END
#                          of REFERENCE, and t:TEXT. Both must have their SHA-256. Without SUM the file must be missing.
#   receive SCRIPT DATA OWNER   stores what "send" has printed on a peer, with the script applied. DATA, if given, must have
#                          a WAL with the metadata OWNER, in hexadecimal.
#   issue KUBEADM WORD…    has kubeadm write a kubeconfig. A FILE that ends in .pem gets the certificate and key of the kubelet's.
#   link TARGET            makes it a symbolic link
#   take SOURCE TAG        copies SOURCE here. Its image must have TAG, if that is given.
#   remove [SUM]
#   back                   puts the earlier file back, and keeps the replaced one as "undone"
#   check, check-back      change nothing; status 4 means "not yet"
#   preview SCRIPT         prints the file with the script applied
#   send                   prints the file behind a line with its sha256, owner and mode
#include lib.sh
#include kubelet-pem.sh
#include wal-owner.sh
what=$1 keep=$2 file=$3
shift 3
case $file in /*/*) ;; *) refuse "$file is not an absolute path of two levels or more" ;; esac
case $file/ in */../* | */./* | *//* | /proc/* | /sys/* | /dev/*) refuse "$file is no place for a file of the control plane" ;; esac
# The kubelet ignores a manifest whose name begins with a dot.
new=${file%/*}/.${file##*/}.novatui-new

describe() {
	if [ -L "$1" ]; then printf 'link %s\n' "$(readlink -- "$1")"
	elif [ -f "$1" ]; then sum "$1"
	elif exists "$1"; then echo other
	else echo absent; fi
}
is_plain() { [ -f "$1" ] && [ ! -L "$1" ]; }
is_as() { [ -f "$keep/$1" ] && [ "$(describe "$file")" = "$(cat -- "$keep/$1")" ]; }
record() {
	printf '%s\n' "$2" >"$keep/$1.part" || fail "writing $keep/$1.part"
	settle "$keep/$1.part"
	mv -- "$keep/$1.part" "$keep/$1" || fail "mv $keep/$1.part"
	settle "$keep"
}

case $what in
	send)
		[ -f "$file" ] && [ -s "$file" ] || refuse "$file is missing or empty"
		printf '%s %s\n' "$(sum "$file")" "$(stat -L -c '%U:%G %a' -- "$file")"
		exec cat -- "$file"
		;;
	preview) exec sed -e "$1" "$file" ;;
	check) is_as after || exit 4; exit 0 ;;
	check-back) [ ! -f "$keep/after" ] || is_as before || exit 4; exit 0 ;;
esac

no_links "$keep"
case $what in link | back) ;; *) [ ! -L "$file" ] || refuse "$file is a link: fix the file that it leads to by hand" ;; esac
[ "$(describe "$file")" != other ] || refuse "$file is not a plain file"

# commit: replaces the file with $new, or moves it away if there is none. Both states are on the disk before that.
commit() {
	if exists "$new"; then
		settle "$new"
		mv -- "$new" "$file" || fail "mv $new"
		if have restorecon; then restorecon "$file" >/dev/null 2>&1; fi
	else mv -- "$file" "$keep/removed" || fail "mv $file"; fi
	settle "${file%/*}"
}

require_sum() { [ "$(describe "$1")" = "${2:-absent}" ] || refuse "$1 was changed since the plan was made"; }

print_pieces() {
	for piece in "$@"; do
		from=$file span=${piece#?:}
		case $piece in
			t:*) printf '%s' "$span" || return 1; continue ;;
			r:*) from=$reference ;;
		esac
		if [ "${span#*:}" = end ]; then tail -c "+$((${span%:*} + 1))" -- "$from"
		else head -c "${span#*:}" -- "$from" | tail -c "+$((${span%:*} + 1))"; fi || return 1
	done
}

case $file in *.pem) issued=$keep/issued/kubelet.conf ;; *) issued=$keep/issued/${file##*/} ;; esac
# They are copies, and may hold a key.
clear_temporary() { rm -f -- "$new" "$keep/received" "$issued"; }
clear_temporary
trap clear_temporary EXIT
if [ "$what" = back ]; then
	if [ ! -f "$keep/after" ] || is_as before; then
		echo 'result=already'
		exit 0
	fi
	is_as after || refuse "$file was changed since the run: what it was before is in $keep"
	if is_plain "$file"; then keep_old "$file" "$keep/undone"; fi
	before=$(cat -- "$keep/before")
	case $before in
		absent) ;;
		link\ *) ln -s -- "${before#link }" "$new" || fail "ln $new" ;;
		*) cp -p -- "$keep/old" "$new" || fail "cp $keep/old" ;;
	esac
	[ "$(describe "$new")" = "$before" ] || fail "$keep/old is not the file that was kept"
	commit
	echo 'result=restored'
	exit 0
fi

if is_as after; then
	if [ "$what" = receive ]; then cat >/dev/null; fi
	echo 'result=already'
	exit 0
fi
if [ -f "$keep/before" ] && ! is_as before; then refuse "$file was changed since this run began: what it was before is in $keep"; fi
mkdir -p -- "$keep" || fail "mkdir $keep"
case $what in
	edit)
		[ -f "$file" ] || refuse "$file does not exist"
		{ cp -p -- "$file" "$new" && sed -e "$1" "$file" >"$new"; } || fail "editing $file"
		[ "$(sum "$new")" != "$(sum "$file")" ] || refuse "the edit changes nothing in $file"
		;;
	patch)
		require_sum "$file" "$1"
		reference=$2 owner=$4 mode=$5
		if [ -n "$reference" ]; then require_sum "$reference" "$3"; fi
		shift 5
		(umask 022 && mkdir -p -- "${file%/*}") || fail "mkdir ${file%/*}"
		print_pieces "$@" >"$new" || fail "writing $new"
		{ chown -- "$owner" "$new" && chmod -- "$mode" "$new"; } || fail "giving $new to $owner"
		;;
	receive)
		read -r want owner mode || fail 'the peer has sent nothing'
		cat >"$keep/received" || fail "writing $keep/received"
		[ "$(sum "$keep/received")" = "$want" ] || fail "the copy of $file has another sha256 than the original"
		if [ -n "$2" ]; then require_wal_of "$2" "$3"; fi
		(umask 022 && mkdir -p -- "${file%/*}") || fail "mkdir ${file%/*}"
		if [ -n "$1" ]; then sed -e "$1" "$keep/received"; else cat -- "$keep/received"; fi >"$new" || fail "writing $new"
		{ chown -- "$owner" "$new" && chmod -- "$mode" "$new"; } || fail "giving $new to $owner"
		;;
	issue)
		# Without a version kubeadm asks the internet for the newest one.
		"$@" --kubeconfig-dir "$keep/issued" --kubernetes-version "$("$1" version -o short)" >&2 || fail "$*"
		(umask 022 && mkdir -p -- "${file%/*}") || fail "mkdir ${file%/*}"
		cp -p -- "$issued" "$new" || fail "cp $issued"
		current=${file%/etc/kubernetes/*}/var/lib/kubelet/pki/kubelet-client-current.pem
		case $file in
			*.pem) print_credentials "$issued" >"$new" ;;
			# As after kubeadm's kubelet-finalize, the certificate is where the kubelet rotates it.
			*/kubelet.conf) sed "s#\(client-[a-z]*\)-data: .*#\1: $current#" "$issued" >"$new" || fail "writing $new" ;;
		esac
		;;
	link) ln -s -- "$1" "$new" || fail "ln $new" ;;
	take)
		[ ! -f "$file" ] || refuse "$file exists"
		no_links "$1"
		[ -z "$2" ] || grep 'image:' "$1" | grep -qF ":$2" || refuse "$1 is not of version $2, which the node's other components have"
		cp -p -- "$1" "$new" || fail "cp $1"
		;;
	remove)
		[ -f "$file" ] || refuse "$file does not exist"
		if [ "$#" != 0 ]; then require_sum "$file" "$1"; fi
		;;
	*) refuse "unknown operation $what" ;;
esac
before=$(describe "$file")
if is_plain "$file"; then
	keep_old "$file" "$keep/old"
	[ "$(sum "$keep/old")" = "$before" ] || fail "$keep/old is not a copy of $file"
fi
record before "$before"
record after "$(describe "$new")"
commit
echo 'result=installed'
