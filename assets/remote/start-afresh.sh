# start-afresh.sh DIR ENDING ASIDE UNIT…: moves the files of DIR with an ending into ASIDE and restarts the units that
# have read them, so that they are made anew. ASIDE has its name when all of that is done.
#include lib.sh
dir=$1 ending=$2 aside=$3
shift 3
sane "$dir"
sane "$aside"
if [ -d "$aside" ]; then
	echo 'result=already'
	exit 0
fi
mkdir -p -- "$aside.part" || fail "mkdir $aside.part"
for f in "$dir"/*"$ending"; do
	if exists "$f" && ! exists "$aside.part/${f##*/}"; then mv -- "$f" "$aside.part/" || fail "mv $f"; fi
done
[ "$#" = 0 ] || systemctl restart "$@" || fail "systemctl restart $*"
mv -- "$aside.part" "$aside" || fail "mv $aside.part"
echo 'result=moved'
