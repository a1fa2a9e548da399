# vendor-backup.sh ROOT DIR [--force]: has OpenShift's script save a pair into a new folder, which has its name when
# the script has ended well.
#include lib.sh
#include vendors.sh
root=$1 dir=$2
shift 2
wider_path
sane "$dir"
if [ -d "$dir" ]; then
	echo 'result=already'
	exit 0
fi
mkdir -p -- "${dir%/*}" || fail "mkdir ${dir%/*}"
part=$(mktemp -d "$dir.part-XXXXXX") || fail "mkdir $dir.part"
vendors cluster-backup.sh "$@" "$part"
settle_all "$part"
mv -- "$part" "$dir" || fail "mv $part"
echo 'result=saved'
