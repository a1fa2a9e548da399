# archive-distro.sh ROOT UNIT PATH… --optional PATH…: as archive.sh, for a node of K3s, RKE2 or k0s. It packs the unit
# with its drop-ins and environment files, and every PATH. A missing one is reported, unless it is optional.
#include lib.sh
#include pack.sh
root=$1 unit=$2
shift 2
required=1
{
	if [ -n "$unit" ]; then units "$unit"; fi
	for f in "$@"; do
		if [ "$f" = --optional ]; then required=''
		elif [ -e "$f" ]; then walk "$f"
		elif [ -n "$required" ]; then printf 'absent=%s\n' "$f" >&2
		fi
	done
} | pack
