# held-manifests.sh retire|back ROOT TAG [check]: the manifests that a run has held while OpenShift wrote others.
# retire renames those that have a successor: they would count as held as soon as that is away. back makes them the
# held ones again. With check nothing is changed, and status 4 says that something would be.
#include lib.sh
#include pod.sh
what=$1 root=$2 tag=$3 check=${4:-}
pod_dirs
for f in "$ours"/*-pod.yaml; do
	if [ ! -f "$f" ]; then continue; fi
	old=$f.novatui-$tag
	if [ "$what" = retire ] && [ -f "$manifests/${f##*/}" ]; then
		[ -z "$check" ] || exit 4
		mv -- "$f" "$old" || fail "mv $f"
	elif [ "$what" = back ] && [ -f "$old" ] && [ "$(sum "$f")" != "$(sum "$old")" ]; then
		[ -z "$check" ] || exit 4
		keep_old "$f" "$old.undone"
		{ cp -p -- "$old" "$f.part" && mv -- "$f.part" "$f"; } || fail "cp $old"
	fi
done
[ -n "$check" ] || settle "$ours"
