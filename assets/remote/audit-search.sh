# audit-search.sh LOG SINCE FIRST SECOND USERS: prints the write requests in an audit log and its rotated files, and
# changes nothing. A line must contain one of the strings in FIRST and one of those in SECOND (one per line). Files
# last written before SINCE (Unix time) are skipped. With USERS=people, requests of Kubernetes' components are dropped.
# A line from a file has a "|" before it. Anything on stderr means that the search is incomplete.
#include lib.sh
log=$1 since=$2 first=$3 second=$4 users=$5

match() { grep -a -F -e "$1" || [ "$?" = 1 ] || echo 'grep failed' >&2; }

# Only the first verb and user of a line count: a request body, which comes later, can contain the same strings.
keep_writes() {
	users=$users awk '
		function after(key, at) { at = index($0, key); return at ? substr($0, at + length(key), 40) : "" }
		index($0, "\"code\":401") { print "|" $0; next }
		after("\"verb\":\"") ~ /^(get|list|watch)"/ { next }
		ENVIRON["users"] == "people" && !index($0, "\"impersonatedUser\"") &&
			after("\"user\":{\"username\":\"") ~ /^system:(node:|serviceaccount:|kube-|apiserver)/ { next }
		{ print "|" $0 }' || echo 'awk failed' >&2
}

stamp() { printf '@time %s\n' "$(grep -a -o '"stageTimestamp":"[^"]*"' | tail -n 1 | cut -d '"' -f 4)"; }

search() {
	[ -f "$1" ] || return 0
	if [ ! -r "$1" ]; then
		printf 'cannot read %s\n' "$1" >&2
		return 0
	fi
	case $1 in
		*.zst | *.xz | *.bz2 | *.lz4 | *.zip)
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
		*.gz) { gzip -dc <"$1" 2>/dev/null || printf 'cannot decompress %s\n' "$1" >&2; } | match "$first" ;;
		*) match "$first" <"$1" ;;
	esac | match "$second" | keep_writes
}

# The current file comes first: if it is rotated meanwhile, it is read twice and not missed.
search "$log"
if [ -f "$log" ] && [ -r "$log" ]; then tail -n 2 <"$log" | stamp; fi
case ${log##*/} in *.*) stem=${log%.*} ending=.${log##*.} ;; *) stem=$log ending='' ;; esac
# The API server's own names, then logrotate's.
for file in "$stem"-[0-9][0-9][0-9][0-9]-*"$ending" "$stem"-[0-9][0-9][0-9][0-9]-*"$ending".gz "$log".[0-9]* "$log"-[0-9]*; do
	search "$file"
done
echo '@end'
