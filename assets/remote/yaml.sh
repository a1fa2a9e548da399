# A reader for YAML config files that contain secrets, and so cannot be sent off the node to be parsed.

# yaml_values FILE: a line "PATH<tab>VALUE" for each scalar of the first document, in block or flow style (and so
# JSON). PATH joins the keys with dots, and ends in "+" for every item of a list but the first. A key without a value
# has an empty one. Status 1, and no output: the file is invalid, too large, or has aliases or tags.
yaml_values() {
	head -c 262145 <"$1" | tr -d '\r' | awk '
		function give_up() { exit 1 }
		function emit(path, value) {
			if (path == "") give_up()
			gsub(/\t/, " ", value)
			out = out path (count[path]++ ? "+" : "") "\t" value "\n"
		}
		function child(path, key) {
			path = (path == "" ? "" : path ".") key
			count[path] = 0
			return path
		}
		function trim(s) { sub(/^[ \t]+/, "", s); sub(/[ \t]+$/, "", s); return s }
		function indent_of(s) { match(s, /^ */); return RLENGTH }
		function next_line() { if (at >= NR) give_up(); rest = text[++at] }
		function skip_space() { for (sub(/^[ \t]+/, "", rest); rest == "" || rest ~ /^#/; sub(/^[ \t]+/, "", rest)) next_line() }
		function digit(i) { return index("0123456789abcdef", tolower(substr(rest, i, 1))) - 1 }
		function unescape(   c) {
			c = substr(rest, 1, 1)
			if (rest ~ /^u00[2-7][0-9a-fA-F]/) { c = sprintf("%c", 16 * digit(4) + digit(5)); rest = substr(rest, 5) }
			else if (c ~ /[nrt]/) c = " "
			rest = substr(rest, 2)
			return c
		}
		function quoted(   quote, c, s) {
			quote = substr(rest, 1, 1)
			rest = substr(rest, 2)
			for (;;) {
				if (!match(rest, quote == "\"" ? "[\"\\\\]" : quote)) { s = s rest " "; next_line(); rest = trim(rest); continue }
				c = substr(rest, RSTART, 1)
				s = s substr(rest, 1, RSTART - 1)
				rest = substr(rest, RSTART + 1)
				if (c == "\\") s = s unescape()
				else if (c == "\047" && rest ~ /^\047/) { s = s c; rest = substr(rest, 2) }
				else return s
			}
		}
		function plain(s) {
			s = trim(s)
			if (s ~ /^[*!]/) give_up()
			return s == "~" || s == "null" ? "" : s
		}
		function flow_scalar(   end, s) {
			if (rest ~ /^["\047]/) return quoted()
			end = match(rest, /[],}]|:( |$)| #/) ? RSTART : length(rest) + 1
			s = substr(rest, 1, end - 1)
			rest = substr(rest, end)
			return plain(s)
		}
		function flow(path, depth,   closer, key, items) {
			skip_space()
			if (depth > 20) give_up()
			if (rest !~ /^[[{]/) { emit(path, flow_scalar()); return }
			closer = rest ~ /^[[]/ ? "]" : "}"
			rest = substr(rest, 2)
			for (skip_space(); index(rest, closer) != 1; skip_space()) {
				key = path
				if (closer == "}") {
					key = child(path, flow_scalar())
					skip_space()
					if (!sub(/^:/, "", rest)) give_up()
				}
				flow(key, depth + 1)
				items++
				skip_space()
				if (!sub(/^,/, "", rest) && index(rest, closer) != 1) give_up()
			}
			rest = substr(rest, 2)
			if (!items && path != "") emit(path, "")
		}
		function continued(indent,   s) {
			while (at < NR && (trim(text[at + 1]) == "" || indent_of(text[at + 1]) > indent)) {
				if (trim(text[++at]) !~ /^(#|$)/) s = s " " trim(text[at])
			}
			return s
		}
		function take_key(   key) {
			if (match(rest, /^("[^"]*"|\047[^\047]*\047)[ \t]*:([ \t]|$)/)) key = quoted()
			else if (rest !~ /^[]["\047{#|>]/ && match(rest, /:([ \t]|$)/) && !index(substr(rest, 1, RSTART), " #")) {
				key = trim(substr(rest, 1, RSTART - 1))
				rest = substr(rest, RSTART)
			} else return ""
			sub(/^[ \t]*:[ \t]*/, "", rest)
			return key
		}
		function close_keys(indent) {
			for (; top > 0 && indents[top] >= indent; top--) if (bare[top]) emit(paths[top], "")
			bare[top] = 0
		}
		function block_line(   indent, outer, key, more) {
			indent = indent_of(rest)
			outer = indent
			rest = substr(rest, indent + 1)
			if (rest ~ /^\t/) give_up()
			if (match(rest, /^-( +|$)/)) {
				close_keys(indent + 1)
				indent += RLENGTH
				rest = substr(rest, RLENGTH + 1)
			} else close_keys(indent)
			if ((key = take_key()) != "") {
				paths[top + 1] = child(paths[top], key)
				indents[++top] = outer = indent
				bare[top] = 1
			}
			sub(/^&[^ ]+ */, "", rest)
			if (rest == "" || rest ~ /^#/) return
			bare[top] = 0
			if (rest ~ /^[|>]/) emit(paths[top], trim(continued(outer)))
			else if (rest ~ /^[["\047{]/) {
				flow(paths[top], 0)
				if (trim(rest) !~ /^(#|$)/) give_up()
			} else {
				sub(/[ \t]#.*/, "", rest)
				more = continued(outer)
				if (more ~ /:( |$)/) give_up()
				emit(paths[top], plain(rest more))
			}
		}
		NR == 1 { sub(/^\357\273\277/, "") }
		{ text[NR] = $0; size += length($0) + 1 }
		END {
			if (size > 262144) give_up()
			top = 0
			for (at = 1; at <= NR; at++) {
				rest = text[at]
				if (rest ~ /^(---|\.\.\.)([ \t]|$)/) { if (begun) break; rest = substr(rest, 4) }
				if (trim(rest) ~ /^(#|$)/) continue
				begun = 1
				block_line()
			}
			close_keys(0)
			printf "%s", out
		}'
}
