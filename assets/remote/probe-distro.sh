# What the probe asks of a node of K3s, RKE2 or k0s; included by probe.sh, whose functions and variables it uses.
# Their units, env files and config files contain tokens, so none of these is sent. They are parsed here into $settings,
# lines "ORIGIN<tab>FILE<tab>NAME<tab>VALUE", and only redact prints those. NAME ends in "+" where VALUE adds to a list.
#
# Each family of distributions has a file with a function that sets these tables:
#   aliases     SHORT=LONG names of flags
#   variables   VARIABLE=FLAG for the environment
#   switches    a pattern of the flags that never take the next word as their value
#   positional  the name of an argument that is no flag
#   wanted      a pattern of the keys to read from config files
#   find_files  a function that adds to $config_files
#   say_tokens  a function that reports on the tokens
#include yaml.sh
#include probe-rancher.sh
#include probe-k0s.sh

# use_family: sets the tables of $family.
use_family() {
	case $family in
		rancher) rancher_options ;;
		k0s) controller_options ;;
	esac
}

# use_layout ROW: names the fields of a line of $layouts; see distro.Layout.ProbeRow.
use_layout() {
	layout_row=$1
	set --
	for layout_field in $layout_row; do set -- "$@" "$layout_field"; done
	program=$1 family=$2 hosting=$3 subcommand=$4 distro_unit=$5 env_prefix=$6 config_file=$root$7 distro_dir=$root$8 etcd_dir=$9
	shift 9
	etcd_config=$1 token_file=$2 snapshot_dir=$3 key_file=$4
	shift 4
	markers=$*
}

# distro_find: the distribution of this node in $layout, its unit in $best_unit and $unit_file, and its role in $role.
# RKE2 installs the units of both roles, and another distribution may be left over, so the unit with the highest $rank
# counts: running, then enabled, then installed, and in each case a server before an agent.
distro_find() {
	rank=0
	IFS=$newline
	for row in $layouts; do
		unset IFS
		use_layout "$row"
		if [ -d "$distro_dir/$etcd_dir" ]; then distro_rank 1 "$distro_unit" '' server; fi
		for dir in etc usr/local/lib usr/lib lib; do
			for f in "$root/$dir/systemd/system/$program"*.service; do
				if [ -f "$f" ]; then distro_consider "$f"; fi
			done
		done
	done
	unset IFS
	[ "$rank" != 0 ]
}

# distro_consider FILE: ranks a unit, unless it runs something else than a server or an agent, such as a backup.
distro_consider() {
	given_unit=$unit unit=${1##*/}
	state=$newline$(distro_show)
	unit=$given_unit
	command=${state#*"${newline}ExecStart="}
	case ${command%%"$newline"*} in
		*"$program $subcommand "* | *"$program -"*" $subcommand "*) as=server points=3 ;;
		*"$program agent "* | *"$program worker "*) as=agent points=2 ;;
		*) if [ "${1##*/}" = "$distro_unit" ]; then as=server points=3; else return 0; fi ;;
	esac
	case $state in
		*"${newline}ActiveState=activ"*) points=$((points + 4)) ;;
		*"${newline}ActiveState=failed"* | *"${newline}UnitFileState=enabled"*) points=$((points + 2)) ;;
	esac
	distro_rank "$points" "${1##*/}" "$1" "$as"
}

# distro_rank POINTS UNIT FILE ROLE: takes a candidate if it is the best so far.
distro_rank() {
	if [ "$1" -gt "$rank" ]; then rank=$1 best_unit=$2 unit_file=$3 role=$4 layout=$row; fi
}

# distro_show: $unit as systemd shows it, with its secrets.
distro_show() {
	shown=$(unit_says "$unit")
	printf '%s\n' "$shown"
	case $shown in *LoadState=masked*) unit_hidden ;; esac
}

# distro_runs: whether a distribution is what runs, or would run, the node's etcd. It then sets $unit and $settings.
# An etcd of the usual kind comes first if it runs, or if the distribution is disabled or has no etcd of its own.
distro_runs() {
	distro_find || return 1
	use_layout "$layout"
	usual_unit=$unit unit=$best_unit
	shown=$(distro_show)
	distro_read
	if [ "$usual_unit" = "$unit" ]; then return 0; fi
	state=$newline$(unit_says "$usual_unit")
	case $state in
		*"${newline}MainPID="[1-9]*) ;;
		*)
			if [ "$rank" -ge 5 ] && [ -d "$distro_dir/$etcd_dir/member" ]; then return 0; fi
			case $state in
				*LoadState=loaded* | *LoadState=masked*) ;;
				*) if [ -z "$(etcd_units)" ] && ! pod_manifest etcd; then return 0; fi ;;
			esac
			;;
	esac
	unit=$usual_unit
	return 1
}

# distro_read: the options in $settings by rising precedence, the files that could not be read in $unreadable, and
# the config file and data directory in use.
distro_read() {
	unreadable=''
	use_family
	environment=$(distro_environment)
	from_env=$(printf '%s\n' "$environment" | variables=$variables awk -F '\t' '
		BEGIN { for (n = split(ENVIRON["variables"], pairs, " "); n > 0; n--) { split(pairs[n], pair, "="); flag[pair[1]] = pair[2] } }
		$2 in flag { print "env\t" $1 "\t" flag[$2] "\t" $3 }')
	command_file=$(distro_command_file)
	from_flags=$(distro_flags) || unreadable=$command_file
	f=$(setting_in "$from_flags" config)
	config_file=${f:-$config_file} config_files=$config_file
	"$find_files"
	settings=$from_env
	set -f
	IFS=$newline
	for f in $config_files; do
		case $f in /*) if [ ! -e "$f" ]; then continue; fi ;; esac
		if [ -f "$f" ] && values=$(yaml_values "$f" 2>/dev/null) && [ -r "$f" ]; then settings=$settings$newline$(config_settings "$f")
		else unreadable=$unreadable$newline$f; fi
	done
	unset IFS
	set +f
	settings=$settings$newline$from_flags
	f=$(setting_in "$settings" data-dir)
	case $f in /*) distro_dir=${f%/} ;; ?*) distro_dir=$root/${f%/} ;; esac # a unit starts in /
}

# distro_environment: lines "FILE<tab>VARIABLE<tab>VALUE" of the unit in $shown, then of its env files, which win.
distro_environment() {
	printf '%s\n' "$shown" | file=$unit_file awk '
		sub(/^Environment=/, "") {
			while (match($0, /"([^"\\]|\\.)*"|[^ "]+/)) {
				word = substr($0, RSTART, RLENGTH)
				$0 = substr($0, RSTART + RLENGTH)
				gsub(/^"|"$/, "", word)
				if (sub(/=/, "\t", word)) print ENVIRON["file"] "\t" word
			}
		}'
	env_files | while IFS= read -r f; do
		if [ -f "$f" ]; then env_file get "$f" 2>/dev/null | file=$f awk 'sub(/=/, "\t") { gsub(/\\\\/, "\\"); print ENVIRON["file"] "\t" $0 }'; fi
	done
}

# distro_command_file: the file that has the command line of the unit in $shown: the last drop-in that sets one, if any.
distro_command_file() {
	last=$unit_file
	drop_ins=$(printf '%s\n' "$shown" | sed -n 's/^DropInPaths=//p')
	for f in $drop_ins; do
		if grep -Eqs '^[[:space:]]*ExecStart[[:space:]]*=[[:space:]]*[^[:space:]]' "$f"; then last=$f; fi
	done
	printf '%s' "$last"
}

# distro_flags: the settings on the command line of the unit in $shown. systemctl does not show the quotes, so a further
# word continues the value before it. Status 1: the unit starts something else, such as a wrapper script.
distro_flags() {
	printf '%s\n\n%s\n' "$environment" "$shown" | file=$command_file program=$program aliases=$aliases switches=$switches \
		positional=$positional awk -F '\t' '
		function flush() { if (name != "") print "flag\t" ENVIRON["file"] "\t" name (seen[name]++ ? "+" : "") "\t" value; name = "" }
		!unit && NF > 1 { variable[$2] = $3; next }
		{ unit = 1 }
		sub(/^ExecStart=.*argv\[\]=/, "") { sub(/ ; ignore_errors=.*/, ""); left = $0 }
		END {
			if (left == "") exit
			while (match(left, /[$][{]?[A-Za-z_][A-Za-z0-9_]*[}]?/)) {
				word = substr(left, RSTART, RLENGTH)
				line = line substr(left, 1, RSTART - 1)
				left = substr(left, RSTART + RLENGTH)
				key = word
				gsub(/[${}]/, "", key)
				line = line (key in variable ? variable[key] : line ~ / $/ ? "" : word)
			}
			for (n = split(ENVIRON["aliases"], pairs, " "); n > 0; n--) { split(pairs[n], pair, "="); long[pair[1]] = pair[2] }
			n = split(line left, words, " ")
			if (words[1] !~ "(^|/)" ENVIRON["program"] "$") exit 1
			for (i = 2; i <= n; i++) {
				word = words[i]
				if (!command && word ~ /^(server|agent|controller|worker)$/) { command = word; flush() }
				else if (sub(/^--?/, "", word)) {
					flush()
					at = index(word, "=")
					name = at ? substr(word, 1, at - 1) : word
					value = at ? substr(word, at + 1) : "true"
					if (name in long) name = long[name]
					if (!at && name !~ ENVIRON["switches"] && i < n && (command && words[i + 1] !~ /^-/ || name ~ /^(config|data-dir)$/)) value = words[++i]
				} else if (ENVIRON["positional"] != "") { flush(); name = ENVIRON["positional"]; value = word }
				else value = value " " word
			}
			flush()
		}'
}

# config_settings FILE: the wanted settings among its $values.
config_settings() {
	printf '%s\n' "$values" | file=$1 aliases=$aliases wanted=$wanted awk -F '\t' '
		BEGIN { for (n = split(ENVIRON["aliases"], pairs, " "); n > 0; n--) { split(pairs[n], pair, "="); long[pair[1]] = pair[2] } }
		{ name = $1; adds = sub(/[+]+$/, "", name) ? "+" : "" }
		name ~ ENVIRON["wanted"] { print "config\t" ENVIRON["file"] "\t" (name in long ? long[name] : name) adds "\t" $2 }'
}

# setting_in SETTINGS NAME: the last value of an option.
setting_in() { printf '%s\n' "$1" | name=$2 awk -F '\t' '$3 == ENVIRON["name"] || $3 == ENVIRON["name"] "+" { value = $4 } END { print value }'; }

# redact <SETTINGS: lines "setting=…", and "secret=…" without the value. A value is secret by its option's name, or if
# it looks like a token, a URL with a password, or a credential that is passed on to another program.
redact() {
	awk -F '\t' '
		$3 !~ /^[A-Za-z0-9_.-]+[+]?$/ || ++count > 500 { next }
		{
			name = tolower($3)
			secret = name ~ /token|secret[^s]|secret$|passw|access-key|datastore-endpoint|datasource|vpn-auth|s3-proxy/ && name !~ /-(file|config-secret)$/
			secret = secret || $4 ~ /K10[0-9a-f]*::|H4sI|:\/\/[^\/]*@/ || tolower($4) ~ /(token|secret|passw|credential|[-_]key)[a-z_]*=/
			if (secret && $4 != "") print "secret=" $1 "\t" $2 "\t" $3 "\t"
			else print "setting=" $1 "\t" $2 "\t" $3 "\t" substr($4, 1, 4096)
		}'
}

# distro_begin: the parts that begin sends for other platforms, and etcd's settings in $vars as far as they are given.
distro_begin() {
	part unit
	say unit "$unit"
	printf '%s\n' "$shown" | grep -E '^(Id|[A-Za-z]*State|Result|ExecMain[A-Za-z]*|NRestarts|MainPID|StateChange[A-Za-z]*|User|DropInPaths)='
	binary=$newline$shown binary=${binary#*"${newline}ExecStart={ path="} binary=${binary%%' ; '*}
	case $binary in /*/"$program") ;; *) binary=$(command -v "$program") ;; esac

	part distro
	say name "$program"
	say role "$role"
	say program "$binary"
	say command_file "$command_file"
	say config_file "$config_file"
	say data_dir "$distro_dir"
	printf '%s\n' "$settings" | redact
	printf '%s\n' "$unreadable" | sed -n 's/^./unreadable=&/p'
	env_files | while IFS= read -r f; do
		if [ -f "$f" ]; then say env_file "$f"; fi
	done
	"$say_tokens"
	for f in $markers; do
		if [ -e "$distro_dir/$f" ]; then say has "$f"; fi
	done
	for f in "$distro_dir/$etcd_dir"[-.]*; do
		if [ -d "$f/member" ]; then say renamed 1; fi
	done
	for f in "$distro_dir"/restore.novatui-*/*; do
		if [ -s "$f" ]; then say staged "$f"; fi
	done
	first "$distro_dir/$etcd_dir/name"
	say member "$line"
	say route "$(lim 5 ip route show default 2>/dev/null | sed -n '1s/.* dev \([^ ]*\).*/\1/p')"
	f=$(setting_in "$settings" etcd-snapshot-dir)
	case $f:$snapshot_dir in /*) snapshot_dir=${f%/} ;; *:-) snapshot_dir='' ;; *) snapshot_dir=$distro_dir/$snapshot_dir ;; esac
	say snapshot_dir "$snapshot_dir"

	named_etcd=$(find_processes etcd "$unit")
	processes=$(etcd_processes && embedding_process)
	part running
	printf '%s\n' "$processes"
	part env
	if [ -f "$distro_dir/$etcd_config" ]; then
		part env.config
		coded "$distro_dir/$etcd_config"
	fi
	vars=$given
}

# embedding_process: the server itself where etcd runs inside it, without its arguments.
embedding_process() {
	pid=$newline$shown pid=${pid#*"${newline}MainPID="} pid=${pid%%"$newline"*}
	case $hosting:$role:$pid in embedded:server:[1-9]*) ;; *) return 0 ;; esac
	printf '\nprocess=%s %s\narg=%s\narg=%s\n' "$pid" "$(ps -o stat= -p "$pid" 2>/dev/null)" "$binary" "$subcommand"
}

# distro_version: the release of the distribution.
distro_version() {
	part distro.version
	if [ -x "$binary" ] && only_roots "$binary"; then lim 5 "$binary" "$version_arg" 2>/dev/null </dev/null | head -n 1; fi
}

# distro_log: the unit's journal, and the log of etcd's pod. The journal is mostly that of Kubernetes' components, whose
# lines and whose etcd clients' lines would push out the others and pass for etcd's own.
distro_log() {
	lim 10 journalctl -u "$unit" -n 5000 --no-pager -o json --all --output-fields=MESSAGE,_PID,SYSLOG_IDENTIFIER,_COMM 2>/dev/null |
		grep -Ev '"MESSAGE" ?: ?"[IWEF][0-9]{4} |etcd-client|component=(kube|konnectivity|containerd)' | tail -n 400 |
		sed -E 's/K10[0-9a-f]*::[^ "\\]*/***/g; s#://[^/@ "]*@#://***@#g'
	if [ "$hosting" = pod ]; then
		part journal.pod
		pod_dirs
		away=''
		pod_log
	fi
}

# distro_keys: the encryption configuration of the API server.
distro_keys() {
	f=$(setting_in "$settings" spec.api.extraArgs.encryption-provider-config)
	f=${f:-$distro_dir/$key_file}
	if [ -f "$f" ]; then printf '%s' "$f"; fi
}

# distro_asides: the data directories that the distribution has renamed, at a restore and after a removal.
distro_asides() {
	for f in "$distro_dir/$etcd_dir"-old-* "$distro_dir/$etcd_dir"-backup-*; do
		if [ -d "$f" ]; then say aside "$f"; fi
	done
}
