# make-run-dir.sh DIR [DATADIR]: makes the folder of a run, for its owner alone.
# What a run puts there is a copy of the database. Refused where that would fill the
# file system of DATADIR: etcd, which may be the last healthy one, ends without room
# for its log (segments of 64 MB, allocated at once, and the next one beside it).
#include lib.sh
sane "$1"
if [ -L "$1" ]; then refuse "$1 is a link"; fi
db=${2:-}/member/snap/db
if [ -f "$db" ] && share_space "$(present "$1")" "$db"; then
	free=$(space "$(present "$1")")
	free=${free#* }
	need=$(($(size "$db") / 1024))
	for f in "$1"/*.part; do
		# What an earlier try left is overwritten.
		if [ -f "$f" ]; then free=$((free + $(size "$f") / 1024)); fi
	done
	[ "$((need + 131072))" -le "${free:-0}" ] ||
		refuse "no room for a copy of the database: $need KiB, and 131072 KiB for etcd itself, are needed on the file system of $2, $free KiB are free"
fi
mkdir -p -- "$1" || fail "mkdir $1"
chmod 700 -- "$1" || fail "chmod $1"
echo 'result=made'
