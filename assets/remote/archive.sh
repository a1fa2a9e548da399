# archive.sh ROOT UNIT PATH…: a tar, packed by gzip, of what makes this machine a master and is not in
# etcd: all of /etc/kubernetes, what the parts of Kubernetes were told to read, the kubelet's own files,
# the unit of etcd, and every PATH. Standard error says what is in it, a line "file=NAME" each, as tar has
# them, and "dir=NAME" for a directory; "absent=PATH" is what should be there and is not, "ignored=NAME[PID]" a process
# that only has the name of a component, and "starvault=1" that a StarVault runs here.
#include lib.sh
#include mounts.sh
#include openshift.sh
#include pack.sh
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

# wanted: what should be there.
wanted() {
	if operated; then # its parts are told the paths of their containers
		printf '%s\n' "$kube/manifests" "$@"
		return
	fi
	printf '%s\n' "$kube/pki" "$kube/manifests" "$@"
	named
}

# all: every file, with those that links lead to. The folders left out have copies of etcd's data, or its tools.
all() {
	find -H "$kube" \( -path "$kube/tmp" -o -path "$kube/rollbackcopy" -o -path "$kube/static-pod-resources/bin" \) -prune -o \( -type f -o -type l \) -print 2>/dev/null
	for f in config.yaml kubeadm-flags.env pki; do
		f=$root/var/lib/kubelet/$f
		if exists "$f"; then walk "$f"; fi
	done
	for name in $parts ${unit:+"$unit"}; do units "$name"; done
	wanted "$@" | while IFS= read -r f; do
		if [ -e "$f" ]; then walk "$f"; fi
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
all "$@" | pack
