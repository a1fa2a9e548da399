# fix-access.sh WHAT KEEP PATH OWNER MODE: changes owners and modes, so that they can be put back. KEEP is a directory for
# this one change, and gets the earlier ones in "before".
#   own OWNER MODE      gives a file that owner and octal mode
#   own-tree USER       gives a data or WAL directory and etcd's files in it to a user, and lets that user read and write them
#   back                puts the earlier ones back
#   check, check-back   change nothing; status 4 means "not yet"
#include lib.sh
what=$1 keep=$2 path=$3

# list_changed: the lines of "before" whose file is still there, and has another owner or mode now.
list_changed() {
	[ -f "$keep/before" ] || return 0
	while read -r owner mode file; do
		if [ -e "$file" ] && [ "$(stat -c '%u:%g %a' -- "$file")" != "$owner $mode" ]; then printf '%s %s %s\n' "$owner" "$mode" "$file"; fi
	done <"$keep/before"
}

case $what in
	check) [ -f "$keep/done" ] || exit 4; exit 0 ;;
	check-back) [ -z "$(list_changed)" ] || exit 4; exit 0 ;;
	back)
		list_changed | while read -r owner mode file; do
			no_links "$file"
			{ chown -- "$owner" "$file" && chmod -- "$mode" "$file"; } || fail "giving $file to $owner"
		done || exit
		echo 'result=restored'
		exit 0
		;;
	own) [ -f "$path" ] || refuse "$path is not a file" ;;
	own-tree) sane "$path" ;;
	*) refuse "unknown operation $what" ;;
esac
no_links "$keep" "$path"
mkdir -p -- "$keep" || fail "mkdir $keep"
# A file with a second name may be any file of the node, which the directory's earlier owner has linked here. Beside
# etcd's files lie renamed data directories and whatever else shares the mount point.
each_file() {
	find "$path" -xdev \( -path "$path" -o -path "$path/member" -o -path "$path/member/*" -o -path "$path/*.wal" ! -path "$path/*/*" \) \
		\( -type d -o -type f -links 1 \) -exec "$@" {} +
}
if [ ! -f "$keep/before" ]; then
	each_file stat -c '%u:%g %a %n' -- >"$keep/before.part" || fail "listing $path"
	[ -s "$keep/before.part" ] || refuse "$path has several names"
	settle "$keep/before.part"
	mv -- "$keep/before.part" "$keep/before" || fail "mv $keep/before.part"
fi
mode=${5:-u+rwX}
{ each_file chown -h -- "$4" && each_file chmod -- "$mode"; } || fail "giving $path to $4"
: >"$keep/done"
echo 'result=changed'
