# pair-copy.sh DIR FILE SHA256…: a fresh folder with these files and no others. The vendor's script takes the newest
# of each kind that it finds, be they of two backups. DIR has its name when it is complete.
#include lib.sh
dir=$1
shift
sane "$dir"
if [ -d "$dir" ]; then
	echo 'result=already'
	exit 0
fi
mkdir -p -- "$dir.part" || fail "mkdir $dir.part"
while [ "$#" -ge 2 ]; do
	cp -- "$1" "$dir.part/" || fail "cp $1"
	[ "$(sum "$dir.part/${1##*/}")" = "$2" ] || fail "$1 is not what it was when the plan was made"
	shift 2
done
settle_all "$dir.part"
mv -- "$dir.part" "$dir" || fail "mv $dir.part"
echo 'result=copied'
