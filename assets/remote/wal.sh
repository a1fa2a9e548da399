# wal.sh list DIR | print FILE: names the files of the WAL in DIR, or prints one, compressed if there is a gzip.
# wal.sh blocks DIR FILE SKIP COUNT: names the files on one line, and then prints blocks of 4096 bytes of one, if it is
# there. They are not compressed, which would take more processor time from etcd than all the rest.
#include lib.sh
case $1 in
	list)
		for f in "$2"/*.wal; do
			if [ -f "$f" ]; then printf '%s\n' "${f##*/}"; fi
		done
		;;
	print) if have gzip; then gzip -1 -c <"$2"; else cat -- "$2"; fi ;;
	blocks)
		for f in "$2"/*.wal; do
			if [ -f "$f" ]; then printf '%s ' "${f##*/}"; fi
		done
		echo
		if [ -f "$2/$3" ]; then dd ibs=4096 obs=65536 skip="$4" count="$5" <"$2/$3" 2>/dev/null || fail "reading $2/$3"; fi
		;;
	*) fail "argument $1" ;;
esac
