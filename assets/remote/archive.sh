# archive.sh ROOT UNIT PATH…: a tar, packed by gzip, of what makes this machine a master and is not in
# etcd: all of /etc/kubernetes, what the parts of Kubernetes were told to read, the kubelet's own files,
# the unit of etcd, and every PATH. Standard error says what is in it, a line "file=NAME" each, as tar has
# them; "absent=PATH" is what should be there and is not, and "starvault=1" that a StarVault runs here.
#include lib.sh
#include openshift.sh
root=$1 unit=$2
shift 2
kube=$root/etc/kubernetes
parts='kubelet kube-apiserver kube-controller-manager kube-scheduler'

# told: what the parts of Kubernetes are started with, by their manifests, units and processes.
told() {
	for part in $parts; do
		cat -- "$kube/manifests/$part.yaml" 2>/dev/null
		systemctl cat "$part.service" --no-pager 2>/dev/null
	done
	cat -- "$root/var/lib/kubelet/kubeadm-flags.env" 2>/dev/null
	ps -A -o args= 2>/dev/null | awk '$1 ~ /(^|\/)(kubelet|kube-(apiserver|controller-manager|scheduler))$/'
}

# named: the files in that: the kubelet's and the encryption configuration, policies, certificates,
# kubeconfigs. The kubelet needs the one for its first start only until it has its own.
named() {
	told | awk '{
		gsub(/["\047,]/, " ")
		n = split($0, word, /[ =]+/)
		for (i = 1; i < n; i++)
			if (word[i] ~ /^--[a-z0-9-]*(file|config|certificate|key)$/ && word[i] !~ /bootstrap|-lo(g|ck)-file/ && word[i + 1] ~ /^\//) print word[i + 1]
	}' | while IFS= read -r f; do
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
	find "$kube" \( -path "$kube/tmp" -o -path "$kube/rollbackcopy" -o -path "$kube/static-pod-resources/bin" \) -prune -o \( -type f -o -type l \) -print 2>/dev/null
	for f in config.yaml kubeadm-flags.env pki; do
		f=$root/var/lib/kubelet/$f
		if exists "$f"; then walk "$f"; fi
	done
	units
	wanted "$@" | while IFS= read -r f; do
		if [ -e "$f" ]; then walk "$f"; fi
	done
}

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
done | sort -u | while IFS= read -r f; do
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
# Not every tar reads names from a file.
set -f --
IFS='
'
for f in $names; do set -- "$@" "$f"; done
tar -C "$root/" -czf - -- "$@"
