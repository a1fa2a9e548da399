# encryption-config.sh WHAT FILE …: replaces an API server's encryption config, whose text is secret.
#   print FILE SHA256 PACKING MEMBER  prints FILE, or a member of that archive, only if it has that checksum
#   stage FILE SHA256 TAG <text       writes the text beside FILE, with FILE's owner, mode and label
#   install FILE SHA256 TAG           renames that to FILE, which is kept as FILE.novatui-TAG
#   staged|installed FILE SHA256 TAG  checks that
#   reverted FILE - TAG               checks that FILE is what install has kept
#include lib.sh
what=$1 file=$2 want=$3

extract() {
	case $1 in
		'') cat -- "$file" ;;
		zip) unzip -p "$file" "$2" ;;
		*) tar -xOf "$file" -- "$2" ;;
	esac
}
is_wanted() { [ -f "$1" ] && [ "$(sum "$1")" = "$want" ]; }

if [ "$what" = print ]; then
	[ "$(extract "$4" "$5" | digest)" = "$want" ] || refuse "$file does not yield the encryption config that was checked"
	extract "$4" "$5" || fail "reading $file"
	exit 0
fi

if [ -L "$file" ]; then file=$(readlink -f -- "$file") || fail "readlink $2"; fi
kept="$file.novatui-$4" new="$file.novatui-$4.new"
no_links "$kept" "$kept.part" "$new"
case $what in
	staged) is_wanted "$new" || is_wanted "$file" || exit 4 ;;
	installed) is_wanted "$file" || exit 4 ;;
	reverted) ! exists "$kept" || cmp -s "$file" "$kept" || exit 4 ;;
	stage)
		if exists "$new"; then chmod 600 "$new" || fail "chmod $new"; fi
		cat >"$new" || fail "writing $new"
		is_wanted "$new" || fail "$new is not the encryption config that was checked"
		if exists "$file"; then
			m=$(stat -c '%u:%g %a' -- "$file" 2>/dev/null || stat -f '%u:%g %Lp' "$file") || fail "stat $file"
			{ chown -- "${m% *}" "$new" && chmod -- "${m#* }" "$new"; } || fail "giving $new the owner and mode of $file"
			l=$(label "$file")
			if [ -n "$l" ] && have chcon; then chcon -- "$l" "$new" || fail "chcon $new"; fi
		fi
		settle "$new"
		;;
	install)
		if is_wanted "$file"; then exit 0; fi
		is_wanted "$new" || refuse "$new is not the encryption config that was checked"
		if exists "$file"; then
			keep_old "$file" "$kept"
			cmp -s "$file" "$kept" || refuse "$file was changed since it was kept as $kept"
		fi
		mv -- "$new" "$file" || fail "mv $new"
		settle "${file%/*}"
		;;
	*) refuse "$what is not a request" ;;
esac
