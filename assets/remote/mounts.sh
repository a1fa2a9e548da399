# The arguments of a static pod name paths in its container. Included by scripts that set root.

# host_paths MANIFEST <PATHS: each path as the node has it, by the longest hostPath mount above it. A path below no
# mount stays as it is, and so do all where there is no manifest.
host_paths() {
	MANIFEST=$1 awk '
		function flush() {
			if (item["mountPath"] != "") {
				at = item["mountPath"]; sub(/\/+$/, "", at)
				volume[at] = item["name"]; below[at] = item["subPath"] == "" ? "" : "/" item["subPath"]
			} else if (in_volumes && item["path"] != "") {
				sub(/\/+$/, "", item["path"]); host[item["name"]] = item["path"]
			}
			split("", item)
		}
		BEGIN {
			while ((getline line < ENVIRON["MANIFEST"]) > 0) {
				sub(/(^|[ \t])#.*/, "", line); gsub(/["\047\r]/, "", line)
				if (line ~ /^ *(- |volumes:|containers:)/) flush()
				if (line ~ /^ *(volumes|containers):/) in_volumes = line ~ /volumes:/
				n = split(line, fields, /[{},]/)
				for (i = 1; i <= n; i++) {
					key = value = fields[i]
					sub(/^[- ]*/, "", key); sub(/:.*/, "", key); sub(/^[^:]*: */, "", value); sub(/ +$/, "", value)
					if (key ~ /^(name|path|mountPath|subPath)$/ && item[key] == "") item[key] = value
				}
			}
			flush()
		}
		{
			for (at = $0; at != "" && !(at in volume);) if (!sub(/\/[^\/]*$/, "", at)) at = ""
			if (at != "" && (volume[at] in host)) print host[volume[at]] below[at] substr($0, length(at) + 1)
			else print
		}' 2>/dev/null
}
