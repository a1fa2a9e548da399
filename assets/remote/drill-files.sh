# drill-files.sh WHAT ROOT KEEP [ARGUMENT…]: keeps the files of this node's control plane in the directory KEEP before a
# drill, and puts them back. What is replaced or was added goes to KEEP/replaced. WHAT is
#   keep TAG SECONDS SELF UNDO WAL
#                                keeps them, and sets a timer that expires after SECONDS. SELF is this script's text, UNDO a
#                                script that undoes what is no file, and WAL the directory of etcd's log.
#   look                         prints "open" unless there is nothing left to put back.
#   close                        puts them back for good, and prints "changed" if that has changed anything.
#   expire                       is what the timer runs. A later close still puts back what was broken since.
#   cancel                       ends the timer and keeps the files as they are.
#include lib.sh
what=$1 root=$2 keep=$3
shift 3
sane "$keep"
PATH=$PATH:/usr/local/bin # sudo leaves it out on some systems.
units='containerd crio cri-docker kubelet'
timer=novatui-drill-undo
system=$root/etc/systemd/system
record=/var/lib/novatui/baseline
held=/etc/kubernetes/novatui

# A unit is enabled and masked by links, so its state is among the files.
list_paths() {
	printf '%s\n' /etc/kubernetes /var/lib/kubelet/config.yaml /var/lib/kubelet/instance-config.yaml /var/lib/kubelet/kubeadm-flags.env \
		/var/lib/kubelet/pki /etc/default/kubelet /etc/sysconfig/kubelet /etc/containerd /etc/crio /etc/crictl.yaml /etc/hosts \
		/etc/fstab /root/.kube/config "$record"
	for unit in $units; do
		for dir in /etc/systemd/system /run/systemd/system /usr/lib/systemd/system; do
			printf '%s\n' "$dir/$unit.service" "$dir/$unit.service.d" "$dir/multi-user.target.wants/$unit.service"
		done
	done
}

keep_files() {
	mkdir -p -- "$keep/files" || fail "mkdir $keep/files"
	for path in $(list_paths); do
		if exists "$root$path"; then
			{ mkdir -p -- "$keep/files${path%/*}" && cp -a -- "$root$path" "$keep/files$path"; } || fail "copying $path"
		fi
	done
	for unit in $units; do
		if systemctl is-active "$unit" >/dev/null 2>&1; then echo "$unit"; fi
	done >"$keep/active"
	printf '%s\n' "$5" >"$keep/wal"
	{ printf '%s\n' "$3" >"$keep/put-back.sh" && printf '%s\n' "$4" >"$keep/undo.sh" && : >"$keep/open" && sync; } || fail "writing to $keep"
	(umask 022 && printf '%s\n' "$1" >"$root/etc/novatui/drill") || fail 'marking the node'
}

# A lab has no timers, and ends with the machine that it runs on.
set_timer() {
	[ -z "$root" ] || return 0
	echo "$(($(date +%s) + $1))" >"$keep/due"
	at=$(date -u -d "@$(cat "$keep/due")" '+%Y-%m-%d %H:%M:%S UTC') || fail date
	umask 022
	printf '%s\n' '[Unit]' "Description=Puts back the files that novatui's drill has broken" '[Service]' Restart=on-failure RestartSec=60 \
		"ExecStart=/bin/sh \"$keep/put-back.sh\" expire \"\" \"$keep\"" >"$system/$timer.service" || fail "writing $timer.service"
	printf '%s\n' '[Timer]' "OnCalendar=$at" AccuracySec=1s Persistent=true '[Install]' WantedBy=multi-user.target >"$system/$timer.timer" ||
		fail "writing $timer.timer"
	{ systemctl daemon-reload && systemctl enable -q "$timer.timer" && systemctl restart "$timer.timer"; } || fail "starting $timer.timer"
}

# The units may be those of a later drill.
end_timer() {
	grep -qsF -- "$keep/" "$system/$timer.service" || return 0
	systemctl disable -q --now "$timer.timer"
	if [ "$what" != expire ]; then systemctl stop "$timer.service"; fi
	mv -- "$system/$timer.timer" "$system/$timer.service" "$keep/" || fail "moving $timer"
	systemctl daemon-reload
}

access() { stat -c '%u:%g %a' -- "$1"; }

is_same() {
	if [ -L "$1" ] || [ -L "$2" ]; then
		[ "$(readlink -- "$1")" = "$(readlink -- "$2")" ]
	elif [ -d "$1" ]; then
		[ -d "$2" ] && [ "$(access "$1")" = "$(access "$2")" ]
	else
		[ -f "$2" ] && cmp -s -- "$1" "$2" && [ "$(access "$1")" = "$(access "$2")" ]
	fi
}

# set_aside PATH COMMAND…: the command gets the file, and its place among the replaced ones.
set_aside() {
	path=$1
	shift
	{ mkdir -p -- "$replaced${path%/*}" && "$@" -- "$root$path" "$replaced$path"; } || fail "keeping $path"
}

# The list outlasts an attempt that is cut off, so that the next one still restarts what has read the drill's files.
note_change() {
	case $1 in "$record" | "$record"/*) ;; *) printf '%s\n' "$1" >>"$keep/changed" ;; esac
}

put_back() {
	old=$keep/files$1
	case $1 in /etc/kubernetes/manifests/*)
		# A run that has moved a manifest wants its pod down, and a member without data may found a second cluster.
		# The rollback of the drill's data starts them.
		if exists "$root$held/${1##*/}"; then
			set -- "$held/${1##*/}"
		elif [ "${1##*/}" = etcd.yaml ] && [ ! -d "$(cat "$keep/wal")" ]; then
			if exists "$root$1"; then set_aside "$1" mv; fi
			set -- "$held/etcd.yaml"
		fi
		;;
	esac
	now=$root$1
	if is_same "$old" "$now"; then return 0; fi
	note_change "$1"
	if [ -d "$old" ] && [ ! -L "$old" ]; then
		if exists "$now" && { [ -L "$now" ] || [ ! -d "$now" ]; }; then set_aside "$1" mv; fi
		{ mkdir -p -- "$now" && chown -- "$(stat -c %u:%g -- "$old")" "$now" && chmod -- "$(stat -c %a -- "$old")" "$now"; } || fail "restoring $1"
		return 0
	fi
	if [ -d "$now" ]; then set_aside "$1" mv; elif exists "$now"; then set_aside "$1" cp -a; fi
	{ mkdir -p -- "${now%/*}" && cp -a -- "$old" "${now%/*}/.novatui-drill" && mv -- "${now%/*}/.novatui-drill" "$now"; } || fail "restoring $1"
}

# list_tree BASE PATH: what is at PATH below BASE, each directory before its entries.
list_tree() { (cd -- "$1/" && find ".$2" 2>/dev/null) | sed 's/^\.//'; }

put_back_all() {
	exec 9>"$keep/lock"
	if have flock; then flock 9; fi
	replaced=$(mktemp -d "$keep/replaced-XXXXXX") || fail "mkdir in $keep"
	for top in $(list_paths); do
		list_tree "$root" "$top" >"$keep/found"
		while IFS= read -r entry; do
			case $entry in *novatui-* | "$held" | "$held"/*) continue ;; esac
			if exists "$root$entry" && ! exists "$keep/files$entry"; then
				note_change "$entry"
				set_aside "$entry" mv
			fi
		done <"$keep/found"
		list_tree "$keep/files" "$top" >"$keep/found"
		while IFS= read -r entry; do put_back "$entry"; done <"$keep/found"
	done
	sh "$keep/undo.sh" "$root" >&2
	sync
	if [ -s "$keep/changed" ]; then
		restart_all
		mv -- "$keep/changed" "$replaced.list"
	fi
	while read -r unit; do systemctl start "$unit" || fail "starting $unit"; done <"$keep/active"
}

# What runs has read the drill's files, and what does not run may wait for five minutes.
restart_all() {
	echo changed
	systemctl daemon-reload
	while read -r unit; do
		systemctl reset-failed "$unit" 2>/dev/null
		if [ "$unit" = kubelet ]; then
			systemctl stop kubelet
			for pod in $(lim 60 crictl pods -q --label io.kubernetes.pod.namespace=kube-system --name '^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)-'); do
				lim 90 crictl --timeout 1m rmp -f "$pod" >/dev/null
			done
		fi
		systemctl restart "$unit" || fail "restarting $unit"
	done <"$keep/active"
}

case $what in
	keep)
		keep_files "$@"
		set_timer "$2"
		;;
	look) if [ -e "$keep/open" ]; then echo open; fi ;;
	close)
		[ -e "$keep/open" ] || exit 0
		put_back_all
		end_timer
		mv -- "$keep/open" "$keep/closed" || fail "closing $keep"
		;;
	expire)
		[ -z "$(find -L /var/lib/novatui/lease -mmin -2 2>/dev/null)" ] || fail 'a run is in progress'
		# After an hour, the files may have been changed on purpose.
		if [ -e "$keep/open" ] && [ -e /etc/novatui/staging ] && [ "$(($(date +%s) - $(cat "$keep/due")))" -lt 3600 ]; then put_back_all; fi
		end_timer
		;;
	cancel) end_timer ;;
	*) refuse "there is nothing called $what" ;;
esac
