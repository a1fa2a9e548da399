# baseline-record.sh ROOT: replaces the node's record by the index on standard input, whose lines are
# "TIME SHA256 OWNER MODE KIND PROGRAM PATH". Each file of the kinds config and public is copied under its SHA-256, if it
# still has that. Copies that the index no longer names are deleted.
#include lib.sh
record=$1/var/lib/novatui/baseline
index=$record/index.v1 new=$record/index.$$ part=$record/file.$$

no_links "$record" "$record/files"
mkdir -p -- "$record/files" || fail "mkdir $record"
trap 'rm -f -- "$new" "$part"' EXIT
cat >"$new" || fail "writing $new"
while read -r _ want _ _ kind _ file; do
	case $kind in config | public) ;; *) continue ;; esac
	if [ -f "$record/files/$want" ] || [ ! -f "$file" ]; then continue; fi
	cat -- "$file" >"$part" || fail "copying $file"
	if [ "$(sum "$part")" = "$want" ] && ! grep -q 'PRIVATE KEY' "$part"; then mv -- "$part" "$record/files/$want"; fi
done <"$new"
mv -- "$new" "$index" || fail "mv $new"
named=$(cat -- "$index")
for copy in "$record"/files/*; do
	case $named in *" ${copy##*/} "*) ;; *) rm -f -- "$copy" ;; esac
done
echo 'result=recorded'
