# What a run would need on a node later, when going back is hard; included by probe.sh.

# can_write PATH: BusyBox's test does not ask the kernel, and tells root that it can write anything. A file
# that the kernel lets nobody write gives such a shell away.
can_write() {
	[ -w "$1" ] || return 1
	[ -w /proc/sys/kernel/ostype ] || return 0
	case $(lim 5 lsattr -d "$(readlink -f -- "$1")" 2>/dev/null | cut -d ' ' -f 1) in *i*) return 1 ;; esac
	case $(mounted "$1") in *,ro,*) return 1 ;; esac
}

# locked PATH…: the first of them, or the nearest folder above it, that cannot be written. Root too
# cannot write on a file system that is read-only, nor to what chattr +i has locked.
locked() {
	for place; do
		case $place in /*) ;; *) continue ;; esac
		place=$(present "$place")
		if ! can_write "$place"; then
			printf '%s' "$place"
			return 0
		fi
	done
}

# needs: the first place where a run would write and cannot, and a program that it has to have.
needs() {
	if [ "$runs" = pod ]; then
		set -- "$manifests" "$manifests/etcd$yaml" "$ours"
		have crictl || say lacks crictl
	else
		set -- "$root/etc/systemd/system" "${envfile%/*}" "$envfile"
	fi
	for dir in "$data" "$wal"; do
		case $dir in /*) ;; *) continue ;; esac
		real=$(cd -P -- "$dir" 2>/dev/null && pwd -P) || real=$dir
		# It is renamed, or emptied where it is a mount point.
		set -- "$@" "$real"
		if [ ! -d "$real" ] || ! is_mount "$real"; then set -- "$@" "${real%/*}"; fi
	done
	say locked "$(locked "$@" "$root/var/lib/novatui")"
}
