# stat.sh [brief] PATH…: what each path is, one block of lines KEY=VALUE a path. brief leaves out the label, the mount
# and the file system, which are half of the processes.
#include lib.sh
brief=''
if [ "${1:-}" = brief ]; then
	brief=1
	shift
fi
for p in "$@"; do
	printf 'path=%s\n' "$p"
	if [ -L "$p" ]; then kind='link'
	elif [ -d "$p" ]; then kind='dir'
	elif [ -f "$p" ]; then kind='file'
	elif [ -e "$p" ]; then kind='other'
	else kind='absent'; fi
	printf 'kind=%s\n' "$kind"
	if [ "$kind" != absent ]; then printf 'meta=%s\n' "$(meta "$p")"; fi
	if [ "$kind" = dir ]; then
		if [ -r "$p" ] && [ -z "$(left_in "$p")" ]; then echo 'empty=1'; fi
		if [ -d "$p/member" ]; then echo 'member=1'; fi
	fi
	[ -z "$brief" ] || continue
	if [ "$kind" != absent ]; then printf 'selinux=%s\n' "$(label "$p")"; fi
	if [ "$kind" = dir ] && is_mount "$p"; then echo 'mount=1'; fi
	at=$(present "$p")
	printf 'df=%s\nparent=%s\n' "$(space "$at")" "$(meta "$at")"
done
