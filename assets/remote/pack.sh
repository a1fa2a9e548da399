# The functions that archive.sh and archive-distro.sh share. They need the variable root.

# units UNIT…: what systemd reads for the services, where it is there.
units() {
	for part in "$@"; do
		systemctl show "$part" --no-pager -p FragmentPath -p DropInPaths -p EnvironmentFiles 2>/dev/null
	done | sed 's/^[A-Za-z]*=//; s/ (ignore_errors=[a-z]*)//' | tr ' ' '\n' | while IFS= read -r f; do
		if [ -f "$f" ]; then printf '%s\n' "$f"; fi
	done
}

# walk PATH: the files and links in it. kubespray has the folder pki as a link to another one.
walk() {
	find "$1" \( -type f -o -type l \) -print
	if [ -L "$1" ]; then find "$(readlink -f -- "$1")" \( -type f -o -type l \) -print; fi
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

# pack <PATHS: writes the archive of these files and of those that links lead to, and lists it on standard error.
pack() {
	names=$(while IFS= read -r f; do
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
	IFS=$(printf '\nx') && IFS=${IFS%x}
	for f in $dirs $names; do set -- "$@" "$f"; done
	tar -C "$root/" --no-recursion -czf - -- "$@"
}
