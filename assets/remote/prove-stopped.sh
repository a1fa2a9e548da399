# prove-stopped.sh unit:NAME|pod:ROOT port:N… dir:PATH…: status 0 when etcd is surely down,
# 4 with the reasons on stdout when it is not, 1 when it cannot be told.
#include lib.sh
#include pod.sh
no=''
say() { printf '%s\n' "$*"; no=1; }

# unit_down NAME: what systemd runs.
unit_down() {
	state='' pid=''
	for p in $(systemctl show "$1" --no-pager --property=ActiveState,MainPID 2>/dev/null); do
		case $p in
			ActiveState=*) state=${p#*=} ;;
			MainPID=*) pid=${p#*=} ;;
		esac
	done
	case $state in
		inactive | failed) ;;
		'') fail "systemctl says nothing about $1" ;;
		*) say "$1 is $state" ;;
	esac
	case $pid in '' | 0) ;; *) say "$1 has the main process $pid" ;; esac
}

# pod_down ROOT: what the container runtime runs.
pod_down() {
	root=$1
	ids=$(pod_containers etcd) || fail 'the container runtime does not tell which containers run'
	[ -z "$ids" ] || say "etcd runs in container $(printf '%s' "$ids" | tr '\n' ' ')"
}

ports=$(listening)
for a in "$@"; do
	case $a in
		unit:*) unit_down "${a#unit:}" ;;
		pod:*) pod_down "${a#pod:}" ;;
		port:*)
			if printf '%s\n' "$ports" | grep -q -E -- ":${a#port:}( |\$)"; then say "something listens on port ${a#port:}"; fi ;;
		dir:*)
			d=${a#dir:}
			[ -d "$d" ] || continue
			pids=$(lasting_holders "$d") || fail "cannot tell whether a process holds $d"
			# shellcheck disable=SC2086 # numbers
			[ -z "$pids" ] || say "$d is held by process $(name_processes ${pids:+$pids})" ;;
		*) fail "argument $a" ;;
	esac
done
[ -z "$no" ] || exit 4
echo 'result=stopped'
