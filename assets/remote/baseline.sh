# baseline.sh ROOT UNITS ENTRY…: reports the files that the control plane's programs read, with their earlier versions on
# this node, and changes nothing. UNITS are words PROGRAM=UNIT. An entry is "KIND PROGRAM PATH"; see baseline.Kind.
# The sections are those of plane.sh.
#include lib.sh
#include processes.sh
#include credentials.sh
root=$1 units=$2
shift 2
record=$root/var/lib/novatui/baseline
newline='
'

# list_unit PROGRAM UNIT: the entries for its files. A drop-in that systemd has not loaded yet counts too.
list_unit() {
	lim 5 systemctl show "$2" --no-pager --property=FragmentPath,DropInPaths,EnvironmentFiles,ExecStart 2>/dev/null | awk -v program="$1" '
		sub(/^(FragmentPath|DropInPaths)=/, "") { for (i = 1; i <= NF; i++) print "config", program, $i }
		sub(/^EnvironmentFiles=/, "") { sub(/ \(ignore_errors.*/, ""); print "config", program, $0 }
		sub(/^ExecStart=. path=/, "") { print "binary", program, $1 }'
	for f in "$root/etc/systemd/system/$2.d"/*.conf; do
		if [ -f "$f" ]; then printf 'config %s %s\n' "$1" "$f"; fi
	done
}

# report_age PROGRAM PID: with its own time, because a busy node takes seconds to get here.
report_age() { printf '@process %s\nage=%s\nnow=%s\n' "$1" "$(ps -o etimes= -p "$2" 2>/dev/null)" "$(date +%s)"; }

# send_config FILE: its text, unless it has a key.
send_config() { grep -qsE 'PRIVATE KEY|client-key-data|EncryptionConfiguration' -- "$1" || send_file text "$1"; }

# send_copy FILE: the newest copy that an editor, a package or a person has left beside it, and only root could write.
send_copy() {
	original=$1
	set --
	for f in "$original".bak* "$original".backup* "$original".orig "$original".old "$original"~ "$original".dpkg-old "$original".rpmsave; do
		if [ -f "$f" ]; then set -- "$@" "$f"; fi
	done
	[ "$#" != 0 ] || return 0
	f=$(find "$@" -prune -type f -user "$(id -u)" ! -perm -020 ! -perm -002 -exec ls -t {} + | head -n 1)
	printf '@copy %s\n|%s\n' "$original" "$f"
	send_config "$f"
}

echo '@begin'
printf '@host\nnow=%s\n' "$(date +%s)"
entries=$(printf '%s\n' "$@")
for pair in $units; do
	entries=$entries$newline$(list_unit "${pair%%=*}" "${pair#*=}")
	report_age "${pair%%=*}" "$(main_pid "${pair#*=}")"
done
if [ -d "$root/etc/kubernetes/manifests" ]; then
	process_table=$(list_processes)
	for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
		find_processes "$name" "$name.service" | while read -r origin pid _; do
			if [ "$origin" = pod ]; then report_age "$name" "$pid"; fi
		done
	done
fi

echo '@entries'
printf '%s\n' "$entries" | sed 's/^/|/'
index=$(head -n 400 "$record/index.v1" 2>/dev/null)
echo '@record'
printf '%s\n' "$index" | sed 's/^/|/'

# What was recorded is compared too, although nothing may name it any more.
paths=$(printf '%s\n%s\n' "$entries" "$(printf '%s\n' "$index" | cut -d ' ' -f 5-)" | sed -n 's,^\([a-z]*\) [^ ]* /,\1 /,p' | sort -u)
IFS=$newline
set -f
set --
hashed='' configs=''
echo '@missing'
for entry in $paths; do
	f=${entry#* }
	if [ -f "$f" ] && [ -r "$f" ]; then
		set -- "$@" "$f"
		case $entry in binary*) ;; *) hashed=$hashed$newline$f ;; esac
	elif ! exists "$f" && [ -x "$(present "$f")" ]; then printf '|%s %s\n' "$(stat -L -c %Z -- "$(present "$f")")" "$f"; fi
	case $entry in config*) configs=$configs$newline$f ;; esac
done
echo '@stat'
stat -L -c '|%u:%g %a %Z %s %n' -- "$@" 2>/dev/null
for f in $index; do
	f=${f#* }
	hashed=$hashed$newline$record/files/${f%% *}
done
# shellcheck disable=SC2086 # It is split at newlines only.
sums=$(lim 10 sha256sum -- /dev/null ${hashed:+$hashed} 2>/dev/null)
echo '@sums'
printf '%s\n' "$sums" | sed 's/^/|/'
for f in $(printf '%s\n' "$index" | awk '$5 == "config" { print $2 }'); do
	if [ "$(printf '%s\n' "$sums" | grep -c "^$f ")" = 1 ]; then send_config "$record/files/$f"; fi
done
# shellcheck disable=SC2086 # likewise
set -- ${configs:+$configs}
set +f
for config in "$@"; do
	send_config "$config"
	case $config in */manifests/*) ;; *) send_copy "$config" ;; esac
done
backup=''
for f in "$root"/etc/kubernetes/tmp/kubeadm-backup-manifests-*/*.yaml; do
	if [ -f "$f" ]; then backup=${f%/*}; fi
done
if [ -n "$backup" ]; then
	printf '@backup %s\n' "$backup"
	for f in "$backup"/*.yaml; do send_config "$f"; done
fi
echo '@end'
