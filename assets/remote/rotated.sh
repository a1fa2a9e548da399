# Searches a log and its rotated files. Included by scripts that set since (Unix time) and define two filters: stamp
# prints the time of the line that it reads, and select_lines the lines that are wanted.

match() { grep -a -F -e "$1" || [ "$?" = 1 ] || echo 'grep failed' >&2; }

# search FILE: its first line goes to stamp and, unless it was last written before $since, all go to select_lines.
search() {
	[ -f "$1" ] || return 0
	if [ ! -r "$1" ]; then
		printf 'cannot read %s\n' "$1" >&2
		return 0
	fi
	case $1 in
		*.zst | *.zstd | *.xz | *.bz2 | *.lz4 | *.lzma | *.lzo | *.zip | *.7z | *.Z | *.tgz)
			printf 'unsupported compression: %s\n' "$1" >&2
			return 0
			;;
		*.gz) gzip -dc <"$1" 2>/dev/null | head -n 1 | stamp ;;
		*) head -n 1 <"$1" | stamp ;;
	esac
	written=$(meta "$1")
	if [ ! -L "$1" ] && [ -n "$written" ] && [ "${written##* }" -lt "$since" ]; then return 0; fi
	echo '@file'
	case $1 in
		*.gz) { gzip -dc <"$1" 2>/dev/null || printf 'cannot decompress %s\n' "$1" >&2; } | select_lines ;;
		*) select_lines <"$1" ;;
	esac
}

# list_olddirs LOG: the directories to which logrotate is configured to move LOG.
list_olddirs() {
	for file in "${root:-}/etc/logrotate.conf" "${root:-}"/etc/logrotate.d/*; do
		if [ -f "$file" ]; then head -c 262144 <"$file" && echo; fi 2>/dev/null
	done | awk '
		{ gsub(/["\047\r]/, ""); sub(/[{]/, " { "); sub(/^[ \t]*olddir[ \t]*=/, "olddir ") }
		/^[ \t]*#/ { next }
		$1 == "olddir" || $1 == "noolddir" { dir = $2; if (!inside) global = dir; next }
		$1 == "}" { for (; n > 0; n--) if (dir != "") print logs[n], dir; inside = 0; dir = global; next }
		!inside && $1 ~ "^[/{]" { for (i = 1; i <= NF; i++) if ($i == "{") inside = 1; else logs[++n] = $i }' |
		while read -r pattern dir; do
			for named in $pattern; do
				if [ "$named" = "$1" ]; then (cd "${1%/*}/" && cd -P -- "$dir" && pwd) 2>/dev/null; fi
			done
		done
}

# name_skipped FILE: prints "@skipped FILE", unless the file is evidently not such a log.
name_skipped() {
	case $1 in
		*.gz | *.tgz | *.tar | *.zst | *.xz | *.bz2 | *.lz4 | *.zip) ;;
		*) if [ -r "$1" ] && [ "$(head -c 1048576 <"$1" | stamp)" = '@time ' ]; then return 0; fi ;;
	esac
	printf '@skipped %s\n' "$(printf '%s' "$1" | tr '\n' '?')"
}

# visit_rotated DIR ACTION: calls ACTION for each file in DIR that has a name which the server or logrotate gives
# $base, and names the other files whose names resemble it.
visit_rotated() {
	for file in "$1"/*"$stem"*; do
		if [ ! -f "$file" ] || [ "$file" = "$home/$base" ]; then continue; fi
		case ${file##*/} in
			"$stem"[-._][0-9]* | "$base"[-._0-9]*) "$2" "$file" ;;
			*) name_skipped "$file" ;;
		esac
	done
}

# search_rotated LOG: searches the rotated files of LOG: beside it, in logrotate's olddir, and one directory below.
search_rotated() {
	base=${1##*/} stem=${1##*/} stem=${stem%.*}
	home=$(cd -P -- "${1%/*}/" 2>/dev/null && pwd) || return 0
	homes=$({ printf '%s\n' "$home" && list_olddirs "$1"; } | sort -u)
	printf '%s\n' "$homes" | while IFS= read -r dir; do visit_rotated "$dir" search; done
	for dir in "$home"/*; do
		if [ ! -d "$dir" ] || printf '%s\n' "$homes" | grep -qxF -e "$(cd -P -- "$dir" 2>/dev/null && pwd)"; then continue; fi
		# A directory with a current log is another program's, and in one that others can write to, events could be forged.
		if [ -e "$dir/$base" ] || [ -z "$(find "$dir" -prune -user "$(id -u)" ! -perm -020 ! -perm -002 2>/dev/null)" ]; then
			visit_rotated "$dir" name_skipped
		else visit_rotated "$dir" search; fi
	done
}
