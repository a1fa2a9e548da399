# archive.sh ROOT UNIT PATH…: a tar, packed by gzip, of what makes this machine a master and is not in
# etcd: all of /etc/kubernetes, what the parts of Kubernetes were told to read, the kubelet's own files,
# the unit of etcd, and every PATH. Standard error says what is in it, a line "file=NAME" each, as tar has
# them, and "dir=NAME" for a directory; "absent=PATH" is what should be there and is not, "ignored=NAME[PID]" a process
# that only has the name of a component, and "starvault=1" that a StarVault runs here.
#include lib.sh
#include mounts.sh
#include openshift.sh
#include processes.sh
root=$1 unit=$2
shift 2
kube=$root/etc/kubernetes
parts='kubelet kube-apiserver kube-controller-manager kube-scheduler'

# told PART: what a part of Kubernetes is started with, by its manifest, unit and processes.
told() {
	cat -- "$kube/manifests/$1.yaml" 2>/dev/null
	systemctl cat "$1.service" --no-pager 2>/dev/null
	component_args "$1"
	if [ "$1" = kubelet ]; then cat -- "$root/var/lib/kubelet/kubeadm-flags.env" 2>/dev/null; fi
}

# named: the files in that: the kubelet's and the encryption configuration, policies, certificates,
# kubeconfigs. The kubelet needs the one for its first start only until it has its own.
named() {
	for part in $parts; do
		told "$part" | awk '{
			gsub(/["\047,]/, " ")
			n = split($0, word, /[ =]+/)
			for (i = 1; i < n; i++)
				if (word[i] ~ /^--[a-z0-9-]*(file|config|certificate|key)$/ && word[i] !~ /bootstrap|-lo(g|ck)-file/ && word[i + 1] ~ /^\//) print word[i + 1]
		}' | host_paths "$kube/manifests/$part.yaml"
	done | while IFS= read -r f; do
		case $f in "$root"/*) printf '%s\n' "$f" ;; esac
	done
}

# units: what systemd reads for the services, where it is there.
units() {
	for part in $parts ${unit:+"$unit"}; do
		systemctl show "$part" --no-pager -p FragmentPath -p DropInPaths -p EnvironmentFiles 2>/dev/null
	done | sed 's/^[A-Za-z]*=//; s/ (ignore_errors=[a-z]*)//' | tr ' ' '\n' | while IFS= read -r f; do
		if [ -f "$f" ]; then printf '%s\n' "$f"; fi
	done
}

# wanted: what should be there.
wanted() {
	if operated; then # its parts are told the paths of their containers
		printf '%s\n' "$kube/manifests" "$@"
		return
	fi
	printf '%s\n' "$kube/pki" "$kube/manifests" "$@"
	named
}

# walk PATH: the files and links in it. kubespray has the folder pki as a link to another one.
walk() {
	find "$1" \( -type f -o -type l \) -print
	if [ -L "$1" ]; then find "$(readlink -f -- "$1")" \( -type f -o -type l \) -print; fi
}

# all: every file, with those that links lead to. The folders left out have copies of etcd's data, or its tools.
all() {
	find -H "$kube" \( -path "$kube/tmp" -o -path "$kube/rollbackcopy" -o -path "$kube/static-pod-resources/bin" \) -prune -o \( -type f -o -type l \) -print 2>/dev/null
	for f in config.yaml kubeadm-flags.env pki; do
		f=$root/var/lib/kubelet/$f
		if exists "$f"; then walk "$f"; fi
	done
	units
	wanted "$@" | while IFS= read -r f; do
		if [ -e "$f" ]; then walk "$f"; fi
	done
}

# resolve_links <PATHS: the same, but a path below another one, which is then a symlink, by its real directory. tar
# cannot unpack a file through a symlink of the same archive.
resolve_links() {
	sort -u | awk '{
		listed[$0] = 1
		for (up = $0; sub(/\/[^\/]*$/, "", up) && !(up in listed);) continue
		print (up in listed && up != $0 ? "below" : "plain"), $0
	}' | while IFS= read -r f; do
		case $f in
			'below '*) f=${f#* } && printf '%s/%s\n' "$(readlink -f -- "${f%/*}")" "${f##*/}" ;;
			*) printf '%s\n' "${f#* }" ;;
		esac
	done | sort -u
}

# parent_dirs <NAMES: the directories above them, so that their modes and owners are kept. Those of the operating
# system are left out: unpacking must not change them.
parent_dirs() {
	awk '{ while (sub(/\/[^\/]*$/, "") && /\//) print }' | sort -u | while IFS= read -r dir; do
		case $dir in
			etc/default | etc/sysconfig | etc/ssl | etc/ssl/certs | etc/ssl/private | etc/pki | etc/pki/tls | etc/pki/tls/*) continue ;;
			*/systemd | */systemd/system | usr/local/etc | usr/local/lib | usr/local/share) continue ;;
			usr/*/* | var/*/* | home/*/*) ;;
			usr/* | var/* | home/*) continue ;;
		esac
		if [ -d "$root/$dir" ] && [ ! -L "$root/$dir" ]; then printf '%s\n' "$dir"; fi
	done
}

if ! operated; then
	for part in $parts; do
		find_processes "$part" "$part.service" | sed -n "s/^other \([0-9]*\) .*/ignored=${part}[\1]/p" | head -n 5 >&2
	done
fi
wanted "$@" | sort -u | while IFS= read -r f; do
	if [ ! -e "$f" ]; then printf 'absent=%s\n' "$f" >&2; fi
done
if { ps -A -o comm=; ls -- "$root/var/log/pods"; } 2>/dev/null | grep -q -i starvault; then
	echo 'starvault=1' >&2
fi
names=$(all "$@" | while IFS= read -r f; do
	printf '%s\n' "$f"
	if [ -L "$f" ]; then
		f=$(readlink -f -- "$f")
		if [ -f "$f" ]; then printf '%s\n' "$f"; fi
	fi
done | resolve_links | while IFS= read -r f; do
	# A name with a line break comes in two parts, which are no files.
	case $f in
		"$root"/*) exists "$f" || continue ;;
		*) continue ;;
	esac
	if [ -f "$f" ] && [ ! -r "$f" ]; then fail "cannot read $f"; fi
	case $f in
		# tar takes a backslash for an escape, and novatui no name with control characters.
		*\\* | *[[:cntrl:]]*) printf 'absent=%s\n' "$f" >&2 ;;
		*) printf '%s\n' "${f#"$root"/}" ;;
	esac
done) || exit 1
[ -n "$names" ] || refuse 'nothing of Kubernetes or etcd is here'
printf '%s\n' "$names" | sed 's/^/file=/' >&2
dirs=$(printf '%s\n' "$names" | parent_dirs)
printf '%s\n' "$dirs" | sed -n 's/^./dir=&/p' >&2
# Not every tar reads names from a file.
set -f --
IFS='
'
for f in $dirs $names; do set -- "$@" "$f"; done
tar -C "$root/" --no-recursion -czf - -- "$@"
