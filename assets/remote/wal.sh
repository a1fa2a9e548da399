# wal.sh list DIR | print FILE: names the files of the WAL in DIR, or prints one, compressed if there is a gzip.
# wal.sh part DIR FILE OFFSET BYTES: names the files on one line, and then prints a part of one, if it is there.
# That is not compressed, which would take more processor time from etcd than all the rest.
#include lib.sh
case $1 in
	list)
		for f in "$2"/*.wal; do
			if [ -f "$f" ]; then printf '%s\n' "${f##*/}"; fi
		done
		;;
	print) if have gzip; then gzip -1 -c <"$2"; else cat -- "$2"; fi ;;
	part)
		for f in "$2"/*.wal; do
			if [ -f "$f" ]; then printf '%s ' "${f##*/}"; fi
		done
		echo
		if [ -f "$2/$3" ]; then tail -c "+$(($4 + 1))" <"$2/$3" | head -c "$5"; fi
		;;
	*) fail "argument $1" ;;
esac
