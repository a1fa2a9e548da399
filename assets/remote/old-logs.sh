# old-logs.sh: what counts as a rotated log. It is part of the scripts that include it.

# list_rotated ROOT: a line "DEVICE BYTES CTIME PATH" for each rotated log of a megabyte or more below /var/log. That is a
# log's name with a number or a date behind it, which no process has open. A dated name can be the current one, unless it
# is compressed or the log without a date is there too. Logs of auditing, logins and etcd are evidence, and a name with a
# newline could pass for two.
list_rotated() {
	{
		lim 5 find /proc/[0-9]*/fd -type l -exec stat -L -c 'open %d:%i' -- {} +
		[ "$?" -lt 124 ] || exit 0
		sed -n 's,.*--audit-log-path=.*/\([^/."'\'' ]*\).*,audit /\1,p' "$1/etc/kubernetes/manifests/kube-apiserver.yaml"
		lim 5 find -H "$1/var/log" -type f -links 1 -size +2048 ! -path "$1/var/log/*audit*" ! -path "$1/var/log/*etcd*" \
			! -name 'auth.*' ! -name 'sudo*' ! -path '*[![:print:]]*' -exec stat -c 'file %d:%i %b %B %Z %n' -- {} +
	} 2>/dev/null | awk '
		$1 == "open" { open[$2] = 1 }
		$1 == "audit" { audit = $2 }
		$1 != "file" || $2 in open || audit != "" && index($0, audit) { next }
		{
			facts = sprintf("%s %.0f %s", substr($2, 1, index($2, ":") - 1), $3 * $4, $5)
			sub(/^[^\/]*/, "")
			live = $0
			is_packed = sub(/\.(gz|xz|zst|bz2)$/, "", live)
			is_numbered = sub(/\.[0-9][0-9]?$/, "", live)
			if (!is_numbered && !sub(/[-.]20[0-9][0-9]-?[01][0-9]-?[0-3][0-9][-0-9]*$/, "", live)) next
			if (live ~ /([._]log|\.(err|out|info|warn)|\/(messages|syslog|cron|maillog|debug))$/) print facts, $0 "\n" (is_packed || is_numbered ? $0 : live)
		}' | while IFS= read -r line && IFS= read -r proof; do
		if [ -f "$proof" ]; then printf '%s\n' "$line"; fi
	done
}
