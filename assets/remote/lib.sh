# Shared by the scripts of this folder; included by a line "#include lib.sh".
# POSIX sh. Exit statuses: 0 done (or done before), 1 failed, 3 refused and
# nothing changed, 4 a check whose answer is no.
set -u
export LC_ALL=C
# By this, is_ours knows the programs that a script starts.
export NOVATUI_SCRIPT=1
unset CDPATH
umask 077
# A script that has asked id -u keeps the answer here.
own_uid=''

refuse() { printf '%s\n' "refused: $*" >&2; exit 3; }
fail() { printf '%s\n' "failed: $*" >&2; exit 1; }
have() { command -v "$1" >/dev/null 2>&1; }

# exists PATH: also true for a dangling link.
exists() { [ -e "$1" ] || [ -L "$1" ]; }

# no_links PATH…: refuses where one of them is a link: what is written there would land elsewhere.
no_links() {
	for place in "$@"; do
		if [ -L "$place" ]; then refuse "$place is a link"; fi
	done
}

# keep_old FILE COPY: keeps FILE as COPY before another text takes its place. COPY has its name
# only when all of it is on the disk, so that one that is there is what was there first, also
# after a kill in the middle, and stays.
keep_old() {
	if exists "$2"; then return 0; fi
	cp -p -- "$1" "$2.part" || fail "cp $1"
	settle "$2.part"
	mv -- "$2.part" "$2" || fail "mv $2.part"
}

# is_empty DIR: no entry at all; a directory that cannot be read is not empty.
is_empty() {
	entries=$(ls -A -- "$1" 2>/dev/null) || return 1
	[ -z "$entries" ]
}

# left_in DIR: what of a member's state is in it: everything except lost+found
# of a file system and what was set aside inside a mount point.
left_in() { ls -A -- "$1" | grep -v -x -e 'lost+found' -e 'novatui-.*'; }

# sane PATH: the last line of defence behind the Go side's own check.
sane() {
	case $1 in
		/*/*) ;;
		*) refuse "$1 is not an absolute path of two levels or more" ;;
	esac
	case $1/ in
		*/../* | */./* | *//*) refuse "$1 is not in its simplest form" ;;
	esac
	case $1 in
		/var/lib | /var/log | /usr/* | /etc/* | /proc/* | /sys/* | /dev/* | /bin/* | /sbin/* | /boot/* | /lib/* | /run/*)
			refuse "$1 belongs to the system" ;;
	esac
}

# meta PATH: owner, group, octal mode, device, inode, size, modification time.
meta() {
	stat -c '%U %G %a %d %i %s %Y' -- "$1" 2>/dev/null || stat -f '%Su %Sg %Lp %d %i %z %m' "$1" 2>/dev/null
}

# lim SECONDS COMMAND…: ends it when it takes longer.
lim() {
	if have timeout; then timeout "$@"
	elif have perl; then perl -e 'alarm shift; exec @ARGV or exit 127' "$@"
	else shift; "$@"; fi
}

# above PATH: PATH and every folder above it with its owner, a line "in …" each, the
# root last; where a link leads elsewhere, the same of that place before.
above() {
	real=$(cd -P -- "$1" 2>/dev/null && pwd -P)
	if [ -n "$real" ] && [ "$real" != "$1" ]; then up_from "$real"; fi
	up_from "$1"
}
up_from() {
	up=$1 is_link=''
	set --
	while :; do
		if [ -L "$up" ]; then is_link=1; fi
		set -- "$@" "$up"
		[ "$up" != / ] || break
		up=${up%/*}
		up=${up:-/}
	done
	if [ -z "$is_link" ]; then # one process for all: starting them is slow on a busy node
		lead='in '
		owned "$@"
		lead=''
		return
	fi
	for up in "$@"; do
		if [ -L "$up" ]; then is_link='link '; else is_link=''; fi
		printf 'in %s%s\n' "$is_link" "$(owned "$up")"
	done
}

# owned PATH…: ids of owner and group, time, size, octal mode, names of both, path; behind
# $lead, if that is set.
owned() {
	stat -c "${lead:-}%u|%g|%Y|%s|%a|%U|%G|%n" -- "$@" 2>/dev/null ||
		stat -f "${lead:-}%u|%g|%m|%z|%Mp%Lp|%Su|%Sg|%N" "$@" 2>/dev/null
}

# roots_alone PLACE…: whether they belong to root, and nobody else may write them. They follow one
# another on the way to a file: in a sticky folder others can make entries, and take away none but
# their own, so a folder of root's may lie in one. In a lab they may also belong to who runs it.
# $stamp is what changes when another file takes the place of the last one. Where the answer is no,
# $doubt has a line for each place that speaks against it, with the owner: "owner|bin|/opt/etcd".
roots_alone() {
	doubt='' stamp='' open=''
	if [ -n "${root:-}" ] && [ -z "${me:-}" ]; then me=$(id -u) my_group=$(id -g); fi
	places=$(stat -c '%u|%g|%a|%U|%d:%i:%s:%Y:%Z' -- "$@" 2>/dev/null ||
		stat -f '%u|%g|%Mp%Lp|%Su|%d:%i:%z:%m:%c' "$@" 2>/dev/null)
	set -f
	IFS='
'
	for place in $places; do
		owner=${place%%|*} place=${place#*|}
		group=${place%%|*} place=${place#*|}
		mode=${place%%|*} place=${place#*|}
		who=${place%%|*}
		if [ "$who" = UNKNOWN ]; then who=$owner; fi
		if [ "$owner" != 0 ] && [ "$owner" != "${me:-0}" ]; then doubts "owner|$who|$1"; fi
		# The mode of a link says nothing.
		if [ -L "$1" ]; then mode=0; fi
		case $mode in
			*[2367]) ;;
			*[2367]?) if [ "$group" = "${my_group:-}" ] || nobody_in "$group"; then mode=0; fi ;;
			*) mode=0 ;;
		esac
		if [ -n "$open" ] && { [ -L "$1" ] || [ ! -d "$1" ]; }; then doubts "open||$open"; fi
		open=''
		case $mode in
			0) ;;
			[1357]???) open=$1 ;;
			*) doubts "mode||$1" ;;
		esac
		stamp=${place#*|}
		shift
	done
	unset IFS
	set +f
	if [ "$#" != 0 ]; then doubts "unknown||$1"; fi
	[ -z "$doubt" ]
}
doubts() {
	doubt="$doubt$1
"
}

# nobody_in GID: whether a group is known to have no members but root. Debian has long given
# /usr/local to the group staff, in which there is nobody as a rule.
nobody_in() {
	members=$(getent group "$1" 2>/dev/null || grep "^[^:]*:[^:]*:$1:" /etc/group)
	case $members in *:"$1":) ;; *) return 1 ;; esac
	{ getent passwd 2>/dev/null || cat /etc/passwd; } | awk -F : -v group="$1" '$4 == group && $3 != 0 { n = 1 } END { exit n }'
}

# only_roots FILE: whether nobody but root could have put FILE there, or another one in its place:
# whoever can do that is root as soon as root runs it. Every place on the way to it counts, and
# links are followed one by one: $real is where they end.
only_roots() {
	# The tools of a lab are links to the program that plays it, which whoever runs the lab runs anyway.
	if [ -n "${NOVATUI_LAB:-}" ] && [ -L "$1" ]; then
		roots_alone "$1"
		return
	fi
	real='' left=$1 links=0
	set -- /
	while [ -n "$left" ]; do
		next=${left%%/*}
		case $left in */*) left=${left#*/} ;; *) left='' ;; esac
		case $next in
			'' | .) continue ;;
			..)
				real=${real%/*}
				continue
				;;
		esac
		real=$real/$next
		set -- "$@" "$real"
		if [ ! -L "$real" ]; then continue; fi
		links=$((links + 1))
		if [ "$links" -gt 40 ] || ! next=$(readlink -- "$real"); then break; fi
		left=$next/$left
		case $next in /*) real='' ;; *) real=${real%/*} ;; esac
	done
	roots_alone "$@"
}

# snapshots DIR: the snapshots in it, as owned tells them. Whoever may write there can
# make thousands of files: root's come first, then of each owner the newest 200, lower
# ids before higher ones. A name with a newline could pass for another line.
snapshots() {
	if stat -c %u / >/dev/null 2>&1; then how=-c form='%u|%g|%Y|%s|%a|%U|%G|%n'
	else how=-f form='%u|%g|%m|%z|%Mp%Lp|%Su|%Sg|%N'; fi
	newline='
'
	above "$1"
	{
		found_in "$1" -type f -user 0
		found_in "$1" -type f ! -user 0
	} | sort -t '|' -k 1,1n -k 3,3nr | awk -F '|' '$1 != of { of = $1; n = 0 } n++ < 200' | head -n 1000
	form="link $form"
	found_in "$1" -type l | head -n 50
}
found_in() {
	dir=$1
	shift
	unix_time='[12][0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]'
	lim 5 find -H "$dir" -maxdepth 1 "$@" \( -name '*.db' -o -name '*.db.tar' -o -name '*.db.*gz' \
		-o -name '*.db.*zst' -o -name '*.db.*xz' -o -name '*.db.*bz2' -o -name '*.db.lz4' -o -name '*.db.zlib' -o -name '*.db.zip' \
		-o -name "etcd-snapshot-*-$unix_time" -o -name "etcd-snapshot-*-$unix_time.zip" \
		-o -name "${snapshot_name:-on-demand}-*-$unix_time" -o -name "${snapshot_name:-on-demand}-*-$unix_time.zip" -o -name 'k0s_backup_*.tar.gz' \) \
		! -name "*$newline*" -exec stat "$how" "$form" {} + 2>/dev/null
}

# label PATH: the SELinux label, or nothing.
label() {
	l=$(stat -c '%C' -- "$1" 2>/dev/null) || return 0
	case $l in '' | '?') ;; *) printf '%s' "$l" ;; esac
}

# find_mount PATH: the line of mountinfo for the file system that it lies on.
find_mount() {
	at=$(readlink -f -- "$1" 2>/dev/null) awk '
		{ p = $5; gsub(/\\040/, " ", p); gsub(/\\011/, "\t", p); gsub(/\\134/, "\\", p) }
		p == "/" || ENVIRON["at"] == p || index(ENVIRON["at"], p "/") == 1 {
			if (length(p) >= longest) { longest = length(p); found = $0 }
		}
		END { print found }' /proc/self/mountinfo 2>/dev/null
}

# mounted PATH: the options of that file system, with a comma around each.
mounted() { find_mount "$1" | awk '{ print "," $6 "," $NF "," }'; }

# is_mount DIR: a mount point, bind mounts on the same device included.
is_mount() {
	if [ -r /proc/self/mountinfo ]; then
		want=$1 awk '
			{ p = $5; gsub(/\\040/, " ", p); gsub(/\\011/, "\t", p); gsub(/\\134/, "\\", p) }
			p == ENVIRON["want"] { found = 1 }
			END { exit !found }' /proc/self/mountinfo
		return
	fi
	[ "$(stat -f %d "$1" 2>/dev/null)" != "$(stat -f %d "$1/.." 2>/dev/null)" ]
}

# is_ours PID: the process is novatui or its agent, one of these scripts, or was started by one.
# One that has ended meanwhile counts too: it holds nothing.
is_ours() {
	program=$(cat "/proc/$1/comm" 2>/dev/null) || return 0
	case $program in novatui*) return 0 ;; etcd) return 1 ;; esac
	tr '\0' '\n' 2>/dev/null <"/proc/$1/environ" | grep -q -x 'NOVATUI_SCRIPT=1' && return 0
	[ "$(tr '\0\n' '\n ' 2>/dev/null <"/proc/$1/cmdline" | sed -n 4p)" = novatui ]
}

# name_processes PID…: each with its program, on one line.
name_processes() {
	for process in "$@"; do
		printf '%s (%s)\n' "$process" "$({ cat "/proc/$process/comm" || ps -o comm= -p "$process"; } 2>/dev/null | tr -c -d '[:graph:]')"
	done | tr '\n' ' '
}

# holders DIR: pids of the processes that have DIR or a file below it open, except for a novatui
# that only reads there: a rename harms neither it nor the data. Where
# DIR is not ours alone, an etcd that we may not look into is listed as well.
# Status 1: there is no way to tell.
holders() {
	if [ -d /proc/self/fd ]; then
		# One ls for all processes: thousands of readlink calls would be slow.
		# The name is handed over in the environment, because awk -v would read
		# escapes in it.
		ls -l /proc/[0-9]*/fd /proc/[0-9]*/cwd 2>/dev/null | dir=$1 self=$$ awk '
			BEGIN { dir = ENVIRON["dir"] }
			/^\/proc\/[0-9]+\/fd:$/ { split($0, part, "/"); pid = part[3]; next }
			{
				i = index($0, " -> ")
				if (!i) next
				target = substr($0, i + 4)
				owner = pid
				if (match($0, /\/proc\/[0-9]+\/cwd -> /)) {
					split(substr($0, RSTART, RLENGTH), part, "/")
					owner = part[3]
				}
				if (owner == ENVIRON["self"] || target != dir && index(target, dir "/") != 1) next
				if (!(owner in use)) { use[owner] = "reads"; order[n++] = owner }
				if (substr($0, 3, 1) == "w" && $0 !~ /\/cwd -> /) use[owner] = "writes"
			}
			END { for (i = 0; i < n; i++) print order[i], use[order[i]] }' | while read -r opener use; do
			if [ "$use" = writes ] || ! is_ours "$opener"; then printf '%s\n' "$opener"; fi
		done
		# Another user's etcd would have made files of its own in it.
		if [ "${own_uid:-$(id -u)}" != 0 ] && [ -n "$(find "$1" ! -user "$(id -u)" 2>/dev/null | head -n 1)" ]; then
			for p in /proc/[0-9]*; do
				ls "$p/fd" >/dev/null 2>&1 && continue
				[ "$(cat "$p/comm" 2>/dev/null)" = etcd ] && printf '%s\n' "${p#/proc/}"
			done
		fi
		return 0
	fi
	have lsof || return 1
	{
		printf '%s\n' "$1"
		lsof -nP -F pn 2>/dev/null
	} | awk '
		NR == 1 { dir = $0; next }
		/^p/ { pid = substr($0, 2) }
		/^n/ { n = substr($0, 2); if (n == dir || index(n, dir "/") == 1) print pid }' | sort -nu
	return 0
}

# lasting_holders DIR: holders, after a wait for those that are ending. A process keeps its files
# for a moment after its unit or container counts as stopped. Each gets a second, and one that
# the kernel is tearing down (PF_EXITING, or SIGKILL pending) up to ten.
lasting_holders() {
	waited=0
	while held=$(holders "$1") || return 1; [ -n "$held" ] && [ "$waited" -lt 10 ]; do
		if [ "$waited" -gt 0 ]; then
			for holder in $held; do
				[ ! -e "/proc/$holder" ] && [ -d /proc/self/fd ] && continue
				sed 's/.*) //' "/proc/$holder/stat" 2>/dev/null |
					awk '{ ending = int($7 / 4) % 2 || int($29 / 256) % 2 } END { exit !ending }' || break 2
			done
		fi
		sleep 1
		waited=$((waited + 1))
	done
	[ -z "$held" ] || printf '%s\n' "$held"
}

# not_held DIR…: refuses while any process holds one of them.
not_held() {
	for d in "$@"; do
		[ -d "$d" ] || continue
		pids=$(lasting_holders "$d") || refuse "cannot tell whether a process holds $d (no /proc and no lsof)"
		# shellcheck disable=SC2086 # numbers
		[ -z "$pids" ] || refuse "$d is held by process $(name_processes ${pids:+$pids})"
	done
}

# give PATH USER GROUP MODE LABEL: owner, group, mode and label; -R when the
# sixth argument says so. Only what differs is changed, so that no right to
# change it is needed when it is right already.
give() {
	set -- "$1" "$2" "$3" "$4" "$5" "${6:-}"
	m=$(meta "$1") || fail "cannot read the owner of $1"
	m=${m% * * * *}
	if [ "${m% *}" != "$2 $3" ] || { [ -n "$6" ] && [ "$(id -u)" = 0 ]; }; then
		chown ${6:+-R} -- "$2:$3" "$1" || fail "chown $2:$3 $1"
	fi
	chmod -- "$4" "$1" || fail "chmod $4 $1"
	if [ -n "$5" ] && have chcon; then
		chcon ${6:+-R} -- "$5" "$1" || fail "chcon $5 $1"
	fi
}

# digest <DATA: its sha256 in hexadecimal. openssl comes first: it is the one
# that uses the processor's own instructions (measured: 5 times as fast).
digest() {
	if have openssl && s=$(printf x | openssl dgst -sha256 -r 2>/dev/null) && [ -n "$s" ]; then
		s=$(openssl dgst -sha256 -r)
	elif have sha256sum; then s=$(sha256sum)
	else s=$(shasum -a 256); fi || return 1
	s=${s%% *}
	[ "${#s}" = 64 ] && printf '%s' "$s"
}

# sum FILE: its sha256 in hexadecimal.
sum() { digest <"$1"; }

# size FILE in bytes.
size() { n=$(wc -c <"$1") && printf '%s' "$((n))"; }

# settle PATH: onto the disk, as far as this system can.
settle() { sync "$1" 2>/dev/null || sync; }

# settle_all DIR…: every file and folder in them. A sync of the whole system
# would wait for everything else that is on its way to the disk.
settle_all() { find "$@" -exec sync {} + 2>/dev/null || sync; }

# unit_prop UNIT PROPERTY: what systemd says, or nothing.
unit_prop() { systemctl show "$1" --no-pager --property="$2" 2>/dev/null | sed -n "s/^$2=//p" | head -n 1; }

# space DIR: KiB that can be used and that are free, as df counts its percentage, of its file system. Device
# names may hold spaces, so columns are found by their shape.
space() {
	df -Pk -- "$1" 2>/dev/null | awk 'NR > 1 {
		for (i = 2; i + 3 <= NF; i++) if ($i ~ /^[0-9]+$/ && $(i + 3) ~ /%$/) { printf "%.0f %s\n", $(i + 1) + $(i + 2), $(i + 2); exit }
	}'
}

# inodes DIR: the free inodes of its file system, or nothing where it has no limit: btrfs
# reports 0 of 0. BusyBox calls the column Available instead of IFree.
inodes() {
	df -Pi -- "$1" 2>/dev/null | awk '
		NR == 1 { if ($2 == "Inodes") col = 4; for (i = 1; i <= NF; i++) if (tolower($i) == "ifree") col = i }
		NR == 2 && col && $col ~ /^[0-9]+$/ && $(col - 1) + $col > 0 { print $col }'
}

# device PATH: the number of its file system.
device() { stat -c %d -- "$1" 2>/dev/null || stat -f %d "$1" 2>/dev/null; }

# share_space PATH PATH: whether both are on one file system. Each subvolume of btrfs has its
# own device number, except in mountinfo.
share_space() {
	[ "$(device "$1")" != "$(device "$2")" ] || return 0
	{ find_mount "$1"; find_mount "$2"; } | awk '/ - btrfs / && seen[$3]++ { shared = 1 } END { exit !shared }'
}

# closed_journals DIR DAYS: of the closed files of the journal in DIR, how many bytes can go
# so that every line of the last DAYS days stays, and how many bytes are left then.
# journalctl takes whole files away, those first whose first line is the oldest (their names
# tell it). Its --vacuum-time goes by that line alone, and would take a file that began
# a month ago and was written to an hour ago.
closed_journals() {
	for f in "$1"/*@*.journal "$1"/*@*.journal~; do
		if [ -f "$f" ]; then stat -c '%Y %b %B %n' -- "$f"; fi
	done | awk '{
		name = $0
		sub(/.*@/, "", name)
		first = name ~ /~$/ ? substr(name, 1, 16) : substr(name, length(name) - 23, 16)
		printf "%s %s %.0f\n", first, $1, $2 * $3
	}' | sort | since=$(($(date +%s) - $2 * 86400)) awk '
		$2 >= ENVIRON["since"] + 0 { young = 1 }
		{ if (young) left += $3; else old += $3 }
		END { printf "%.0f %.0f\n", old, left }'
}

# present PATH: PATH, or the nearest folder above it that exists.
present() {
	up=$1
	while ! exists "$up"; do
		up=${up%/*}
		up=${up:-/}
	done
	printf '%s' "$up"
}

# listening: every local address that a TCP port listens on, one a line, ending
# in :PORT; after a space whatever is known of the process.
listening() {
	if have ss; then ss -Hltnp 2>/dev/null | awk '{ print $4, $6 }'
	elif [ -r /proc/net/tcp ]; then
		# awk has no portable way from hexadecimal; printf of the shell has.
		cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$4 == "0A" { n = split($2, a, ":"); print a[n] }' |
			sort -u | while read -r hex; do printf ':%d\n' "0x$hex"; done
	elif have lsof; then
		lsof -nP -iTCP -sTCP:LISTEN 2>/dev/null | awk 'NR > 1 { print $(NF - 1), $1 ",pid=" $2 "," }'
	else
		netstat -an 2>/dev/null | awk '/LISTEN/ { if (match($4, /[.:][0-9]+$/)) print ":" substr($4, RSTART + 1) }'
	fi
}

# wider_path: looks for tools where kubespray and people put them, too. RHEL's sudo leaves these
# folders out. A lab has its own.
wider_path() {
	for more in /usr/local/sbin /usr/local/bin; do
		case ${NOVATUI_LAB:-}:$PATH: in
			:*:"$more":* | [!:]*) ;;
			*) if [ -d "$more" ] && only_roots "$more"; then PATH=$PATH:$more; fi ;;
		esac
	done
}

# note_changes FILE…: in $after, the earliest start of a process that has read the files as they are.
# A file that was restored keeps its old modification time, so the time of its inode counts. Times and ages are whole
# seconds: a process counts as later only with two of them between.
note_changes() {
	after=0
	for f in "$@"; do
		changed_at=$(stat -L -c %Z -- "$f") || fail "stat $f"
		if [ "$((changed_at + 2))" -gt "$after" ]; then after=$((changed_at + 2)); fi
	done
}

# started_after_changes PID: whether it did. $age is empty if there is no such process.
started_after_changes() {
	now=$(date +%s) age=''
	if [ "${1:-0}" != 0 ]; then age=$(ps -o etimes= -p "$1" 2>/dev/null); fi
	[ -n "$age" ] && [ "$((now - age))" -ge "$after" ]
}

# wait_after_changes: until a process that starts now counts as later.
wait_after_changes() {
	for _ in 1 2 3 4; do
		if [ "$(date +%s)" -le "$after" ]; then sleep 1; fi
	done
}

# lease_run ROOT: the run that works on this node, by its lease.
lease_run() { sed -n 's/.*"run":"\([A-Za-z0-9-]*\)".*/\1/p' "$1/var/lib/novatui/lease" 2>/dev/null; }
