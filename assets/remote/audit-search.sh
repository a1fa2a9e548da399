# audit-search.sh LOG SINCE FIRST SECOND IGNORED TOPIC ROOT: prints requests in an audit log and its rotated files, and
# changes nothing. A line must contain one of the strings in FIRST and one of those in SECOND (one per line). Files
# last written before SINCE (Unix time) are skipped. Requests are dropped if the user's name begins with one of IGNORED
# (joined by "|"). Without a TOPIC, reads are dropped too.
# A line from a file has a "|" before it. Anything on stderr means that the search is incomplete.
#include lib.sh
#include rotated.sh
log=$1 since=$2 first=$3 second=$4 ignored=$5 topic=$6 root=$7

# Nearly all requests are the components', and PCRE drops them several times faster than awk. It only saves time:
# busybox's grep has none. The pattern matches both "user" and "impersonatedUser".
if [ -n "$ignored" ] && echo a | grep -q -P 'a(?!b)' 2>/dev/null; then
	match_first() {
		{ grep -a -P -e 'ser":\{(?!"username":"(?:'"$ignored"'))' || [ "$?" = 1 ] || echo 'grep failed' >&2; } | match "$first"
	}
else
	match_first() { match "$first"; }
fi

# Only the first verb and user of a line count: a request body, which comes later, can contain the same strings.
keep_requests() {
	ignored=$ignored topic=$topic awk '
		function after(key, at) { at = index($0, key); return at ? substr($0, at + length(key), 40) : "" }
		index($0, "\"code\":401") { print "|" $0; next }
		ENVIRON["topic"] == "" && after("\"verb\":\"") ~ /^(get|list|watch)"/ { next }
		ENVIRON["ignored"] != "" && !index($0, "\"impersonatedUser\"") &&
			after("\"user\":{\"username\":\"") ~ ("^(" ENVIRON["ignored"] ")") { next }
		{ print "|" $0 }' || echo 'awk failed' >&2
}

stamp() { printf '@time %s\n' "$(grep -a -o '"stageTimestamp":"[^"]*"' | tail -n 1 | cut -d '"' -f 4)"; }

# Bodies can have the values of Secrets. Only those of writes are needed, for dry runs, and of a Secret's only the options
# of its deletion. A line that is cut has no timestamp after its body.
drop_bodies() {
	keep='' next=',"requestReceivedTimestamp":'
	if [ -z "$topic" ]; then keep='/"objectRef":[{]"resource":"secrets"/!b'; fi
	sed -E "$keep"'
		/^[^{]*[{][^{]*"verb":"delete(collection)?"/!{
			s/,"requestObject":[[{].*'"$next/$next"'/
			s/,"requestObject":[[{].*//
		}
		s/,"responseObject":[[{].*'"$next/$next"'/
		s/,"responseObject":[[{].*//' || echo 'sed failed' >&2
}

select_lines() { match_first | match "$second" | keep_requests | drop_bodies; }

# The current file comes first: if it is rotated meanwhile, it is read twice and not missed.
search "$log"
if [ -f "$log" ] && [ -r "$log" ]; then tail -n 2 <"$log" | stamp; fi
search_rotated "$log"
echo '@end'
