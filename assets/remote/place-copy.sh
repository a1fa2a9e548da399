# place-copy.sh FROM DIR: puts the folder member of a copy into an empty data directory, whole or not at all.
#include lib.sh
from=$1 dir=$2
sane "$dir"
if [ -d "$dir/member" ]; then
	echo 'result=already'
	exit 0
fi
not_held "$dir"
# A copy takes the SELinux label of the folder that it is made in.
cp -Rp -- "$from/member/." "$dir/novatui-member" || fail "copying $from"
settle_all "$dir"
mv -- "$dir/novatui-member" "$dir/member" || fail "mv $dir/novatui-member"
settle "$dir"
echo 'result=placed'
