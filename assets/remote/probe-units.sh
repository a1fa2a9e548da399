# Which units of a node run etcd; included by probe.sh.

# etcd_units [PROGRAMS]: those that start with the machine and start etcd itself, not what makes backups
# of it; or also those that start other PROGRAMS.
etcd_units() {
	for f in "$root"/etc/systemd/system/*.wants/etcd*.service; do
		exists "$f" || continue
		text=$f
		if [ -n "$root" ] && [ -L "$f" ]; then text=$root$(readlink -- "$f"); fi # as the node itself sees it
		if grep -q "^ExecStart=.*/\\(etcd\\|etcd-events${1:-}\\)\\([ \"\\\\]\\|\$\\)" "$text" 2>/dev/null; then printf '%s\n' "${f##*/}"; fi
	done | sort -u
}

# unit_found: etcd's unit where it is not called as the cluster file says, in $unit. Of several it is the
# one that the API server of the node asks.
unit_found() {
	found=$(etcd_units)
	found=${found:-$(etcd_units '\|docker\|podman\|nerdctl')}
	[ -n "$found" ] || return 1
	port=$(api_arg etcd-servers)
	port=${port%%,*}
	port=${port##*:}
	unit=${found%%"$newline"*}
	if [ "$unit" = "$found" ] || [ -z "$port" ]; then return 0; fi
	for f in $found; do
		shown=$(unit_says "$f")
		said=$(env_files | while IFS= read -r env; do cat -- "$env" 2>/dev/null; done)
		case "$shown$newline$said " in
			*":$port"[!0-9]*)
				unit=$f
				return 0
				;;
		esac
	done
}

# others_told: further etcd that the node starts. Each is a cluster of its own.
others_told() {
	for f in $(etcd_units); do
		if [ "$f" != "$unit" ]; then say other "$f"; fi
	done
}
