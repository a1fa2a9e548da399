# The first half of salvage.sh and salvage-auth.sh, which see: starts etcd on the copy. It
# needs lib.sh to be included before it.
copy=$1 file=$2 etcd=$3 etcdctl=$4 name=$5 limit=$6
sane "$copy"
sane "$file"
no_links "$copy"
if [ -f "$file" ]; then
	echo 'result=already'
	exit 0
fi
[ -f "$copy/ok" ] || refuse "$copy is not a complete copy"
wal=''
if [ -d "$copy/wal" ]; then wal="--wal-dir=$copy/wal"; fi
not_held "$copy"
# Asked afterwards as well, because not every file system has owners and modes.
me=$(id -u)
chown -- "$me" "$copy" && chmod 700 -- "$copy" &&
	[ -n "$(find "$copy" -prune -user "$me" ! -perm -010 ! -perm -001)" ] ||
	fail "$copy cannot be closed to other users, and etcd would give them the data"
# Nothing of the login's or the unit's environment may reach this etcd: a
# variable would override where it listens.
for v in $(env | sed -n 's/^\(ETCD[A-Z0-9_]*\)=.*/\1/p'); do unset "$v"; done
# inside COMMAND…: becomes COMMAND in COPY. The address of a socket has room for some 100
# bytes, and the path of COPY may be longer.
inside() { cd -- "$copy" && exec "$@"; }
# etcd wants HOST:PORT also where that is the name of a file. A number is taken once: an etcd
# that was killed leaves its sockets, and not every version replaces them.
n=1
while exists "$copy/client:$n" || exists "$copy/peer:$n"; do n=$((n + 1)); done
client=unix://client:$n peer=unix://peer:$n
inside "$etcd" --name="$name" --data-dir="$copy/data" ${wal:+"$wal"} --force-new-cluster \
	--listen-client-urls="$client" --advertise-client-urls="$client" \
	--listen-peer-urls="$peer" --initial-advertise-peer-urls="$peer" \
	--initial-cluster="$name=$peer" >"$copy/etcd.log" 2>&1 </dev/null &
pid=$!
stop() {
	kill "$pid" 2>/dev/null
	for _ in 1 2 3 4 5 6 7 8 9 10; do
		kill -0 "$pid" 2>/dev/null || break
		sleep 1
	done
	kill -9 "$pid" 2>/dev/null
	wait "$pid" 2>/dev/null
}
fail_start() {
	# --force-new-cluster promotes nobody.
	if grep -q '^panic: removed all voters' "$copy/etcd.log"; then
		fail "the copy has no voting member, as on a learner; roll back, then run: novatui plan restore --rescue"
	fi
	# After a crash, the log ends with a stack trace. Only the cause is quoted: the word "panic" would
	# have sound data taken for corrupt, and bbolt prints stored bytes in hex.
	cause=$(sed -n -E -e 's/[0-9a-f]{20,}/.../g' -e 's/,"stacktrace":.*//' \
		-e 's/^(panic: |fatal error: |[{]"level":"(panic|fatal)".*"msg":)//p' -e '/^unexpected fault address/p' "$copy/etcd.log")
	if [ -n "$cause" ]; then printf '%s\n' "$cause"; else tail -n 5 "$copy/etcd.log"; fi >&2
	fail "etcd did not come up on the copy; its log is $copy/etcd.log"
}
trap stop EXIT
trap 'exit 1' HUP INT TERM
export ETCDCTL_ENDPOINTS="$client"
end=$(($(date +%s) + limit))
