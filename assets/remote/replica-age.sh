# replica-age.sh RUNS: how many seconds ago a run last wrote to its journal's
# replica on this node, by the node's own clock. The age is empty without a replica.
#include lib.sh
runs=$1
sane "$runs"
newest=''
for f in "$runs"/*/run/*/journal.jsonl; do
	[ -f "$f" ] || continue
	if [ -z "$newest" ] || [ "$f" -nt "$newest" ]; then newest=$f; fi
done
if [ -z "$newest" ]; then
	echo 'age='
	exit 0
fi
m=$(meta "$newest") || fail "stat $newest"
printf 'age=%s\n' "$(($(date +%s) - ${m##* }))"
