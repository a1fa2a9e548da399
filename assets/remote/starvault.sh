# starvault.sh ROOT CAFILE: finds the StarVault server of this node, also under the names of Vault and OpenBao, and
# changes nothing. It prints "pid=" for each server, "listen=" for each of their addresses, "unit=" for a unit that
# should run one, "ca=" for each line of CAFILE's certificates, and "end=1".
#include lib.sh
#include processes.sh
root=$1 ca_file=$2

# is_genuine PID: whether root, its own unit or a static pod started it. Any user can name a process starvault, and
# would be sent the unseal shares.
is_genuine() {
	read_cgroup "$1" 2>/dev/null
	cgroup_owner "${cgroup#"$top"}"
	case $in_unit in *vault*.service | *bao*.service) return 0 ;; esac
	is_static_pod "$in_pod" vault || is_static_pod "$in_pod" bao || started_by_admin "$1"
}

read_cgroup 1
case $cgroup in */init.scope) top=${cgroup%/init.scope} ;; *) top='' ;; esac
# Nodes of a lab see each other's processes: a node's own server has its config below the node's root.
pids=$(ps -A -ww -o pid= -o args= 2>/dev/null | below=${root:+$root/} awk '
	{ n = split($2, p, "/") }
	tolower(p[n]) ~ /^(starvault|vault|bao|openbao)$/ && $3 == "server" &&
		(ENVIRON["below"] == "" || index($0, ENVIRON["below"])) && ++found <= 500 { print $1 }')
for f in "$root"/etc/systemd/system/*.wants/starvault.service; do
	exists "$f" || continue
	printf 'unit=%s\n' "${f##*/}"
	# Its program may have another name, or be a container runtime.
	[ -n "$pids" ] || pids=$(main_pid starvault.service | sed '/^0$/d')
done
for pid in $pids; do
	is_genuine "$pid" || continue
	printf 'pid=%s\n' "$pid"
	# ss prints users:(("NAME",pid=1,fd=2)), and a process chooses its NAME: only the end counts.
	listening | awk -v pid="$pid" '$2 ~ ("\",pid=" pid ",fd=[0-9]+\\)\\)$") || $2 ~ ("^[a-z]+,pid=" pid ",$") { print "listen=" $1 }'
done
if [ -n "$ca_file" ] && [ -f "$root$ca_file" ]; then
	head -c 262144 <"$root$ca_file" | awk '/-----BEGIN CERTIFICATE-----/, /-----END / { print "ca=" $0 }'
fi
echo 'end=1'
