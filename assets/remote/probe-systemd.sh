# What the probe asks of a node where etcd is a unit of systemd; included by
# probe.sh, whose functions and variables it uses.

# unit_show: the unit as systemd shows it, also kept in $shown, and its env files in $reads. Of a unit that
# somebody has masked systemd tells nothing: then the files speak that the mask hides.
unit_show() {
	shown=$(unit_says "$unit")
	case $unit$shown in
		etcd.service*LoadState=not-found*) # nobody has said how it is called
			if unit_found; then
				say unit "$unit"
				shown=$(unit_says "$unit")
			fi
			;;
	esac
	case $shown in *LoadState=masked*) shown=$shown$newline$(unit_hidden) ;; esac
	printf '%s\n' "$shown"
	f=$root/etc/systemd/system/$unit.d/90-novatui-hold.conf
	if [ -f "$f" ]; then sed -n 's/^# Held by run /HeldBy=/p' "$f" 2>/dev/null; fi
	reads=$(env_files)
}

# unit_says UNIT: what systemctl show tells of a unit.
unit_says() {
	show='Id,LoadState,ActiveState,SubState,Result,UnitFileState,ExecMainCode,ExecMainStatus,NRestarts,MainPID'
	show="$show,StateChangeTimestampMonotonic,User,DropInPaths,EnvironmentFiles,Environment,ExecStartPre,ExecStart"
	lim 5 systemctl show "$1" --no-pager --property="$show" 2>/dev/null
}

# unit_hidden: what a unit's files say of the settings, in the form of systemctl show.
unit_hidden() {
	name=${unit%.service}
	prefix=${name%%@*}
	host=$(cat "$root/etc/hostname" 2>/dev/null || uname -n)
	first "$root/etc/machine-id"
	{
		for f in "$unit" "$prefix@.service"; do
			for d in usr/local/lib usr/lib lib; do
				f=$root/$d/systemd/system/${f##*/}
				if [ -f "$f" ]; then cat "$f"; break 2; fi
			done
		done
		echo
		# Drop-ins count by their names, wherever they lie.
		for f in "$root"/etc/systemd/system/"$unit".d/*.conf "$root"/run/systemd/system/"$unit".d/*.conf \
			"$root"/usr/lib/systemd/system/"$unit".d/*.conf; do printf '%s\n' "${f##*/}"; done | sort -u | while IFS= read -r conf; do
			for d in etc run usr/lib; do
				f=$root/$d/systemd/system/$unit.d/$conf
				if [ -f "$f" ]; then cat "$f"; echo; break; fi
			done
		done
	} | sed -e "s/%p/$prefix/g; s/%N/$name/g; s/%n/$unit/g; s/%i/${name#"$prefix"@}/g; s/%H/$host/g; s/%m/$line/g" | awk '
		/^[ \t]*[#;]/ { next }
		/\\$/ { line = line substr($0, 1, length($0) - 1) " "; next }
		{
			line = line $0
			at = index(line, "=")
			key = substr(line, 1, at - 1)
			value = substr(line, at + 1)
			line = ""
			gsub(/[ \t]/, "", key)
			sub(/^[ \t]+/, "", value)
			if (key == "Environment") env = value == "" ? "" : env " " value
			if (key == "EnvironmentFile") {
				sub(/^-/, "", value)
				files = value == "" ? "" : files "EnvironmentFiles=" value " (ignore_errors=yes)\n"
			}
			if (key == "ExecStart") {
				sub(/^[-@:+!]+/, "", value)
				gsub(/\\"/, "\001", value)
				gsub(/"/, "", value)
				gsub(/\001/, "\"", value)
				command = value
			}
		}
		END {
			printf "%sEnvironment=%s\n", files, env
			program = command
			sub(/[ \t].*/, "", program)
			if (command != "") printf "ExecStart={ path=%s ; argv[]=%s ; ignore_errors=no }\n", program, command
		}'
}

# env_files: the env files that the unit reads, by what systemd has shown of it (before version 238 it
# said EnvironmentFile). What a run has given a member for its first start is not theirs.
env_files() {
	set -f # no names of files for a line with a *
	IFS=$newline
	for line in $shown; do
		line=${line#EnvironmentFile}
		line=${line#s}
		line=${line#=}
		f=${line%' (ignore_errors='*}
		case $line in
			*/zz-novatui.env' '*) ;;
			/*' (ignore_errors='*) printf '%s\n' "$f" ;;
		esac
	done
	unset IFS
	set +f
}

# env_read: the one of them that is there and is meant: the cluster file's, or else
# the last with etcd's variables, since later ones win.
env_read() {
	printf '%s\n' "$reads" | {
		best=''
		while IFS= read -r f; do
			if [ ! -f "$f" ]; then continue; fi
			if [ "$f" = "$envfile" ]; then best=$f; break; fi
			if [ -z "$best" ] || grep -q '^[[:space:]]*ETCD_' "$f" 2>/dev/null; then best=$f; fi
		done
		printf '%s' "$best"
	}
}

# unit_script: the program that the unit starts, in $script, if that is a script. A snap has it inside.
unit_script() {
	script=''
	program=$newline$shown
	program=${program#*"${newline}ExecStart={ path="}
	words=${program#*' ; argv[]='}
	program=${program%%' ; argv[]='*}
	case $program in
		*/snap)
			words=${words#*' run '}
			for f in "$root/snap/${words%%[!a-z0-9-]*}"/*/bin/snap-wrap.sh; do program=$f; done
			;;
	esac
	if [ -f "$program" ] && is_script "$program"; then script=$program; fi
}

# others_env: where etcd has no unit of its own, the manifest of a pod that the platform made for it, in $pod.
others_env() {
	f=$root/etc/origin/node/pods/etcd.yaml
	if [ -f "$f" ]; then pod=$f; fi
}

# files_named: the env files that a container is given, and those that a shell reads, by the commands of the
# unit, its script and the pod.
files_named() {
	{ printf '%s\n' "$shown"; cat -- /dev/null ${script:+"$script"} ${pod:+"$pod"}; } | head -c 262144 | sed -n \
		-e 's/.*--env-file[= ]["'\'']\{0,1\}\(\/[^"'\'' ]*\).*/\1/p' \
		-e 's/^\(.*[;&[:space:]]\)\{0,1\}\.[[:space:]]\{1,\}["'\'']\{0,1\}\(\/[^"'\'';& ]*\).*/\2/p' \
		-e 's/^\(.*[;&[:space:]]\)\{0,1\}source[[:space:]]\{1,\}["'\'']\{0,1\}\(\/[^"'\'';& ]*\).*/\2/p'
}

# files_sent: the files beside $envfile that tell how etcd is started.
files_sent() {
	named=''
	case $script$pod$shown in # a path in front is that of a script or a pod
		/* | *--env-file* | *'sh -c '*) named=$(files_named) ;;
	esac
	told=$newline$envfile$newline
	set -f # no names of files for a line with a *
	IFS=$newline
	for f in $reads $script $pod $named; do
		case $told in *"$newline$f$newline"*) continue ;; esac
		told=$told$f$newline
		if [ ! -f "$f" ] || [ ! -r "$f" ] || [ "${#told}" -gt 8192 ]; then continue; fi
		part file
		say path "$f"
		part file.text
		coded "$f"
	done
	unset IFS
	set +f
}

# runs_env: the variables of the etcd that runs, where neither a unit nor a file has them; and of a
# container that is there, all that its runtime knows.
runs_env() {
	part running.env
	# Nodes of a lab see the processes of each other: their own come first.
	for pid in $(printf '%s\n' "$processes" | awk -v root="$root/" '
		BEGIN { RS = "" }
		{ pid = substr($1, 9); if (index($0, root)) own = own " " pid; else others = others " " pid }
		END { n = split(own others, all, " "); for (i = 1; i <= n && i <= 5; i++) print all[i] }'); do
		echo "process=$pid"
		proc_of "$pid"
		{ tr '\n\0' ' \n' <"$proc/environ"; } 2>/dev/null | head -c 65536 | sed -n 's/^ETCD/env=&/p'
	done
	# The first question would start a docker that is off, and with it its containers; podman would make
	# its folders.
	if [ -n "$processes" ]; then return 0
	elif [ -f "$root/run/docker.pid" ]; then f=docker
	elif [ -d "$root/var/lib/containers/storage/overlay-containers" ]; then f=podman
	else return 0; fi
	if [ -n "$root" ]; then f=$root/usr/bin/$f; fi # a lab has no runtime of its own
	found=$(lim 5 "$f" inspect --type container etcd 2>/dev/null) || return 0
	part container
	printf '%s\n' "$found" | coded /dev/stdin
}

# unit_env: the env file that counts, and etcd's variables of it in $vars. What the unit
# reads counts, whatever the cluster file says; and what is given, before both.
unit_env() {
	other=$(env_read)
	envfile=${other:-$envfile}
	script='' pod=''
	there=1
	case $shown in
		*LoadState=loaded* | *LoadState=masked*) unit_script ;;
		*) if [ ! -e "$envfile" ]; then there=''; others_env; fi ;;
	esac
	say path "$envfile"
	say manifest "$pod"
	set -f
	IFS=$newline
	for f in $reads; do say reads "$f"; done
	unset IFS
	set +f
	vars=''
	if [ -e "$envfile" ]; then
		say exists 1
		if [ -r "$envfile" ]; then
			vars=$(env_list get "$envfile" 2>/dev/null)
			part env.text
			coded "$envfile"
		else say unreadable 1; fi
	fi
	files_sent
	if [ -z "$there$pod" ]; then runs_env; fi
	if [ -n "$given" ]; then vars=$given; fi
	f=${given%%"$newline"*}
	case $f in ETCD_CONFIG_FILE=*) f=${f#*=} ;; *) f='' ;; esac
	if [ -f "$f" ] && [ -r "$f" ]; then
		envfile=$f
		part env.config
		coded "$f"
	fi
}

# unit_wraps: a unit may start a script that starts a container.
unit_wraps() {
	if [ -n "${script:-}" ] && starts_container "$script"; then say wraps "$script"; fi
}

# unit_kept: what runs left of the settings, and of their drop-ins.
unit_kept() {
	for f in "$envfile".novatui-* "$root/etc/systemd/system/$unit.d/"*novatui*.released; do
		if [ -f "$f" ]; then say kept "$f"; fi
	done
}

# unit_log: the last lines of the unit's journal.
unit_log() {
	fields=MESSAGE,PRIORITY,_PID,SYSLOG_IDENTIFIER,_COMM,_SYSTEMD_UNIT,UNIT
	unit_journal -o json --all --output-fields="$fields" || unit_journal -o json --all ||
		{ part journal.short; unit_journal -o short-iso; }
}
unit_journal() { lim 10 journalctl -u "$unit" -n 200 --no-pager "$@" 2>/dev/null; }
