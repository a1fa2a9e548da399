# space-used.sh ROOT DIR SECONDS DAYS: what takes the room on the file system that DIR is
# on, and what of it nobody needs. Only that file system is looked at, for at most SECONDS,
# and after everybody else who wants the disk; with 0 seconds only what nobody needs is
# told. First come lines KEY=VALUE, then, behind a line "sizes", KiB and paths below the
# mount point, the largest first.
#include lib.sh
#include old-logs.sh
root=$1 dir=$2 seconds=$3 days=$4
{ renice -n 19 -p $$; ionice -c 3 -p $$; } >/dev/null 2>&1
at=$(present "$dir")
on=$(device "$at")
mount=$(df -Pk -- "$at" 2>/dev/null | awk 'NR == 2 { sub(/^.*[0-9]%[ \t]+/, ""); print }')
# A node of a lab is a folder, as a rule on the disk of the machine that the lab runs on. What
# fills that disk is nobody's business here.
case $mount/ in "$root"/*) ;; *) exit 0 ;; esac

say() { printf '%s=%s\n' "$1" "$2"; }
# flat: what may hold a newline, on one line.
flat() { tr '\n' ' '; }

# cache MANAGER DIR…: how much a package manager keeps of what it has installed.
cache() {
	manager=$1 kept=0
	shift
	have "$manager" || return 1
	for d in "$@"; do
		if [ -d "$d" ] && share_space "$d" "$at"; then
			used=$(lim 5 du -xsk -- "$d" 2>/dev/null)
			used=${used%%[!0-9]*}
			kept=$((kept + ${used:-0}))
		fi
	done
	say packages "$manager"
	say packages_kib "$kept"
}
cache apt-get "$root/var/cache/apt/archives" || cache dnf "$root"/var/cache/dnf/*/packages ||
	cache yum "$root"/var/cache/yum/*/*/*/packages || cache zypper "$root/var/cache/zypp/packages"

id=''
{ read -r id <"$root/etc/machine-id"; } 2>/dev/null
journal=$root/var/log/journal/$id
if [ -n "$id" ] && [ -d "$journal" ] && share_space "$journal" "$at"; then
	found=$(closed_journals "$journal" "$days")
	say journal "$journal"
	say journal_old "${found% *}"
fi

list_rotated "$root" | sed -n "s/^$on //p" | sort -rn | head -n 50 | sed 's/^/rotated=/'
[ "$seconds" -gt 0 ] || exit 0

# Files that were deleted and that a process still has open, the largest ten.
ls -l /proc/[0-9]*/fd 2>/dev/null | awk '
	/^\/proc\/[0-9]+\/fd:$/ { sub(/:$/, ""); at = $0; next }
	/ \(deleted\)$/ && !/ -> \/(memfd:|dev\/|SYSV)/ { sub(/ -> .*/, ""); print at "/" $NF }' |
	head -n 1000 | xargs stat -L -c '%d %h %i %b %B %n' 2>/dev/null |
	on=$on awk '$1 == ENVIRON["on"] && $2 == 0 && !seen[$3]++ && $4 * $5 >= 1048576 { printf "%.0f %s\n", $4 * $5, $6 }' |
	sort -rn | head -n 10 | while read -r bytes fd; do
		pid=${fd#/proc/}
		pid=${pid%%/*}
		say deleted "$bytes"
		say pid "$pid"
		say process "$(flat <"/proc/$pid/comm")"
		say unit "$(sed -n 's/.*\/\([^/]*\.service\).*/\1/p' "/proc/$pid/cgroup" | head -n 1)"
		say path "$(readlink "$fd" | flat)"
	done 2>/dev/null

all=$(space "$at")
say mount "$mount"
cd -P -- "$mount" || fail "cd $mount"
echo sizes
# No name holds a slash, and no folder has an empty name: a line with .//. is du's own, and
# whatever else comes belongs to a name with a newline, which is left out.
{
	lim "$seconds" du -xak .//. 2>/dev/null
	printf '0\t.//.end %s\n' "$?"
} | least=$((${all%% *} / 100)) awk '
	/^[0-9]+\t\.\/\/\./ {
		if (held != "") print held
		held = ""
		if ($0 ~ /^0\t\.\/\/\.end /) { if ($3 + 0 >= 124) print "999999999999\tpartly" }
		else if ($1 >= ENVIRON["least"] + 0) held = $0
		next
	}
	{ held = "" }' | sort -rn | head -n 300
