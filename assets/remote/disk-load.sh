# disk-load.sh DIR OWN: what the disk under DIR does within about a second, and who writes
# meanwhile. Lines KEY=VALUE; each "wrote" begins what is told of one process. OWN is novatui's
# directory: "own" is when a large file was written there, and who writes there is not listed.
#include lib.sh
at=$(present "$1")
say() { printf '%s=%s\n' "$1" "$2"; }

source=$(df -Pk -- "$at" 2>/dev/null | awk 'NR == 2 { print $1 }')
disk=$(readlink -f -- "$source" 2>/dev/null)
disk=${disk##*/}
if [ -n "$disk" ] && [ -e "/sys/class/block/$disk" ]; then
	where=$(readlink -f "/sys/class/block/$disk")
	# Others write to other partitions of the same disk.
	if [ -e "$where/partition" ]; then
		where=${where%/*}
		disk=${where##*/}
	fi
	say disk "$disk"
	case $where in
		*/session[0-9]*) say kind iscsi ;;
		*/rbd[0-9]* | */nbd[0-9]* | */drbd[0-9]*) say kind "${disk%%[0-9]*}" ;;
		*)
			# A virtual disk says "rotating" whatever lies below it.
			if grep -qs 1 "$where/queue/rotational" && ! grep -qs '^flags.* hypervisor' /proc/cpuinfo; then
				case $disk in loop* | dm-* | md*) ;; *) say kind rotating ;; esac
			fi
			;;
	esac
else
	disk=''
	case $source in *:/* | //*) say kind "$(stat -f -c %T -- "$at" 2>/dev/null)" ;; esac
fi

sample() {
	read -r up _ </proc/uptime
	echo "up $up"
	if [ -n "$disk" ]; then grep -s " $disk " /proc/diskstats; fi
	grep -s '^write_bytes' /proc/[0-9]*/io
}
before=$(sample)
sleep 1
after=$(sample)
ours=" $(holders "$2" | tr '\n' ' ')"
find "$2" -type f -size +2048 -mmin -20 -exec stat -c 'own=%Y' -- {} + 2>/dev/null | sort -ru
told=$(printf '%s\nagain\n%s\n' "$before" "$after" | awk '
	BEGIN { again = 0 }
	$1 == "again" { again = 1; next }
	$1 == "up" { up[again] = $2; next }
	/^\/proc\// {
		split($1, part, "/")
		if (!again) had[part[3]] = $2
		else if ($2 > had[part[3]] + 0) {
			all += $2 - had[part[3]]
			printf "wrote %.0f %s\n", $2 - had[part[3]], part[3]
		}
		next
	}
	{ for (i = 4; i <= NF; i++) of[again, i] = $i }
	END {
		printf "millis=%.0f\nall=%.0f\n", (up[1] - up[0]) * 1000, all
		if ((1, 13) in of) {
			printf "busy=%.0f\n", of[1, 13] - of[0, 13]
			printf "writes=%.0f\nwriting=%.0f\n", of[1, 8] - of[0, 8], of[1, 11] - of[0, 11]
			printf "flushes=%.0f\nflushing=%.0f\n", of[1, 19] - of[0, 19], of[1, 20] - of[0, 20]
		}
	}')
printf '%s\n' "$told" | grep '='
printf '%s\n' "$told" | sed -n 's/^wrote //p' | sort -rn | head -n 5 | while read -r bytes pid; do
	case $ours in *" $pid "*) continue ;; esac
	say wrote "$bytes"
	say pid "$pid"
	say process "$(tr '\n' ' ' <"/proc/$pid/comm")"
done 2>/dev/null
