# wal.sh list DIR | print FILE: names the files of the WAL in DIR, or prints one, compressed if there is a gzip.
#include lib.sh
case $1 in
	list)
		for f in "$2"/*.wal; do
			if [ -f "$f" ]; then printf '%s\n' "${f##*/}"; fi
		done
		;;
	print) if have gzip; then gzip -1 -c <"$2"; else cat -- "$2"; fi ;;
	*) fail "argument $1" ;;
esac
