# A static pod of the kubelet (kubeadm, OpenShift): its manifest, its containers, its settings, its
# logs. Included by scripts that set root.
#include openshift.sh
#include processes.sh
wider_path
kubelet_state=''

# The kubelet runs every file of its folder whose name does not begin with a dot, whatever
# its ending. So a manifest that is off lies in a folder of ours, outside, where it also
# outlives a reboot.
pod_dirs() {
	manifests="$root/etc/kubernetes/manifests" ours="$root/etc/kubernetes/novatui"
	kept_log="$root/var/lib/novatui/etcd.log"
	if operated; then yaml=-pod.yaml; else yaml=.yaml; fi
}

# pod_labels NAME: the namespace of a component in $namespace, and the label of its pod in $labelled.
pod_labels() {
	namespace=kube-system labelled=component=$1
	if ! operated; then return 0; fi
	namespace=openshift-$1 labelled=app=$1
	case $1 in kube-apiserver | kube-scheduler) labelled=app=openshift-$1 ;; esac
}

# pod_manifest NAME: the manifest of a component in $manifest. Whoever stops one by hand
# moves its manifest away, and keeps it near as a rule: then it is in $away as well.
pod_manifest() {
	pod_dirs
	manifest="$manifests/$1$yaml" away='' copies=''
	if [ -f "$manifest" ]; then return 0; fi
	# The second one is on its way back: see release in hold-pod.sh.
	for away in "$ours/$1$yaml" "$manifests/.$1$yaml.novatui"; do
		manifest=$away
		if [ -f "$away" ]; then return 0; fi
	done
	# kubeadm keeps older ones in tmp, and we those of before a run. One that somebody else than
	# root could have written would become a pod that may do everything.
	away=$(lim 5 find -H "$root/etc/kubernetes" "$root/root" -maxdepth 3 -type f -name "*$1*" -size -512 \
		-user "$(id -u)" ! -perm -020 ! -perm -002 \
		! -path "$root/etc/kubernetes/tmp/*" ! -name '*.novatui-*' ! -name '*.left-*' -exec grep -l "^ *component: *$1 *\$" {} + 2>/dev/null)
	if operated; then away=$(operated_away "$1"); fi
	case $away in
		'')
			manifest=''
			return 1
			;;
		*"
"*) copies=$(printf '%s' "$away" | tr '\n' ' ') away=${away%%"
"*} ;;
	esac
	manifest=$away
}

# pod_runs: whether it is the kubelet that runs etcd here, and not the unit in $shown. What
# runs counts first: files of the other way may be left from before.
pod_runs() {
	case $newline$shown in *"${newline}MainPID="[1-9]*) return 1 ;; esac
	pod_manifest etcd || return 1
	case $shown in *LoadState=loaded* | *LoadState=masked*) ;; *) return 0 ;; esac
	case $processes in *' container'*) return 0 ;; esac
	# A package may bring a unit that nobody uses: one without settings.
	case $shown in *--data-dir* | *--config-file*) return 1 ;; esac
	f=$(env_read)
	! grep -q '^[[:space:]]*ETCD_DATA_DIR' "${f:-$envfile}" 2>/dev/null
}

# pod_runtime: the socket of the runtime that the kubelet uses, in $runtime.
pod_runtime() {
	if [ -n "${runtime:-}" ]; then return 0; fi
	runtime=$(sed -n 's/^containerRuntimeEndpoint: *"\{0,1\}\([^" ]*\).*/\1/p' "$root/var/lib/kubelet/config.yaml" 2>/dev/null)
	runtime=${runtime:-$(sed -n 's/.*--container-runtime-endpoint=\([^" ]*\).*/\1/p' "$root/var/lib/kubelet/kubeadm-flags.env" 2>/dev/null)}
	if [ -S "$root/run/crio/crio.sock" ] && operated; then runtime=unix:///run/crio/crio.sock; fi
	runtime=${runtime:-unix:///run/containerd/containerd.sock}
}

# pod_crictl WORDS…: crictl, at that runtime. It gets $patience seconds, 5 unless told.
pod_crictl() {
	pod_runtime
	lim "${patience:-5}" crictl -r "$runtime" "$@" 2>/dev/null
}

# pod_containers NAME [-a]: ids of the containers of a component that run, or of all, the
# newest first. It fails where the runtime does not answer.
pod_containers() {
	pod_labels "$1"
	pod_crictl ps -q ${2:+"$2"} --label "io.kubernetes.container.name=$1" --label "io.kubernetes.pod.namespace=$namespace"
}

# pod_rival NAME: another manifest of a component in the kubelet's folder, which it runs as
# well: as a rule a copy that somebody left there before an edit.
pod_rival() {
	pod_labels "$1"
	grep -l -e "^ *component: *$1 *\$" -e "\"app\": *\"${labelled#app=}\"" "$manifests"/* 2>/dev/null | while IFS= read -r f; do
		if [ "$f" != "$manifest" ]; then
			printf '%s' "$f"
			break
		fi
	done
}

# pod_plane: what a run would find, or has left, when it takes the control plane beside etcd
# off: parts that it keeps off, and a second manifest of one.
pod_plane() {
	for name in kube-apiserver kube-controller-manager kube-scheduler; do
		pod_manifest "$name" || continue
		case $away in "$ours"/* | *.yaml.novatui) say held "$name $away" ;; esac
		f=$(pod_rival "$name")
		say rival "${f:+$name $f}"
	done
}

# pod_show NAME: what the kubelet and the container runtime say of a component.
pod_show() {
	printf 'manifest=%s\naway=%s\ncopies=%s\nrival=%s\nnow=%s\n' "$manifest" "$away" "$copies" "$(pod_rival "$1")" "$(date +%s)"
	kubelet_state=${kubelet_state:-$(systemctl is-active kubelet 2>/dev/null)}
	printf 'kubelet=%s\n' "$kubelet_state"
	case $away in "$ours"/*) printf 'run=%s\n' "$(cat "$ours/held-by" 2>/dev/null)" ;; esac
	pod_runtime # once, and not in each subshell
	if ! have crictl || ! ids=$(pod_containers "$1" -a); then return 0; fi
	echo 'asked=1'
	for id in $ids; do
		# Which words there are, and how they are told, is crictl's.
		inspected=$(pod_crictl inspect -o go-template --template 'state={{.status.state}}
code={{.status.exitCode}}
reason={{.status.reason}}
started={{.status.startedAt}}
finished={{.status.finishedAt}}
attempt={{.status.metadata.attempt}}
pid={{.info.pid}}
' "$id")
		printf '%s\n' "$inspected"
		# For pod_layers: starting crictl is the slowest thing that a probe does.
		case $1:$inspected in etcd:*pid=*) etcd_container=$id etcd_pid=${inspected##*pid=} ;; esac
		break
	done
}

# pod_args MODE FILE PAIR…: the settings of etcd in a manifest, each by the name that its
# variable has, as env_file has those of an env file: get, want and edit do the same there.
# With args_of=PROGRAM those of another program, which has no variables: each by its flag.
# Status 3: there is no command in it to put them into.
pod_args() {
	args_mode=$1 args_path=$2
	shift 2
	{
		printf '%s %s\n%s\n' "$args_mode" "${args_of:-etcd}" "$#"
		[ "$#" = 0 ] || printf '%s\n' "$@"
		cat -- "$args_path"
	} | awk '
		function name_of(flag) {
			if (program != "etcd") return "--" flag
			flag = toupper(flag)
			gsub(/-/, "_", flag)
			return "ETCD_" flag
		}
		function line(name) {
			if (program != "etcd") return name "="
			name = tolower(substr(name, 6))
			gsub(/_/, "-", name)
			return "--" name "="
		}
		# A word that YAML could read as something else is quoted.
		function quoted(s) {
			if (s ~ /^--[A-Za-z0-9_.\/:,=@%+-]*[A-Za-z0-9_.\/,=@%+-]$/) return s
			gsub(/[\\"]/, "\\\\&", s)
			return "\"" s "\""
		}
		NR == 1 {
			mode = $1
			program = $2
			starts = "^ *- *[\"\047]?(/[^ ]*/)?" program "[\"\047]? *$"
			next
		}
		NR == 2 { n = $0 + 0; next }
		NR <= n + 2 {
			at = index($0, "=")
			name[NR - 2] = substr($0, 1, at - 1)
			want[substr($0, 1, at - 1)] = substr($0, at + 1)
			next
		}
		{ text[++lines] = $0 }
		/^ *- *["\047]?--[a-z0-9-]+=/ {
			word = $0
			sub(/^ *- *["\047]?--/, "", word)
			sub(/["\047] *$/, "", word)
			at = index(word, "=")
			key = name_of(substr(word, 1, at - 1))
			value[key] = substr(word, at + 1)
			key_at[lines] = key
		}
		$0 ~ starts && !command { command = lines }
		END {
			if (mode == "edit") {
				if (!command) exit 3
				indent = text[command]
				sub(/-.*/, "- ", indent)
				for (i = 1; i <= lines; i++) {
					k = key_at[i]
					# kubeadm finds etcd by this note when it upgrades or joins a node.
					if (text[i] ~ /^ *kubeadm\.kubernetes\.io\/etcd\.advertise-client-urls: / && "ETCD_ADVERTISE_CLIENT_URLS" in want)
						print substr(text[i], 1, index(text[i], ": ") + 1) want["ETCD_ADVERTISE_CLIENT_URLS"]
					else if (k in want) print indent quoted(line(k) want[k])
					else print text[i]
					if (i != command) continue
					for (j = 1; j <= n; j++) if (!(name[j] in value)) print indent quoted(line(name[j]) want[name[j]])
				}
				exit 0
			}
			if (mode == "want") for (k in want) value[k] = want[k]
			for (k in value) print k "=" value[k]
		}'
}

# pod_env: the manifest, and etcd's settings in it in $vars.
pod_env() {
	say path "$manifest"
	say exists 1
	if operated; then # they stand in a script there, with the paths of the container
		say operated 1
		vars=$given
	else vars=$(pod_args get "$manifest" | sort); fi
	part env.text
	coded "$manifest"
}

# pod_api: the manifest of an API server that is a static pod, in its place or held by us.
# Whoever else moved it away keeps it off on purpose.
pod_api() {
	pod_dirs
	for f in "$manifests/kube-apiserver$yaml" "$ours/kube-apiserver$yaml" "$manifests/.kube-apiserver$yaml.novatui"; do
		if [ -f "$f" ]; then
			printf '%s' "$f"
			return 0
		fi
	done
	return 1
}

# api_args MODE FILE PAIR…: pod_args for the API server.
api_args() { (args_of=kube-apiserver; pod_args "$@"); }

# api_manifest: the manifest of an API server in which the list of etcd's addresses is an
# argument of its own, so that set-env.sh can change it.
api_manifest() {
	if f=$(pod_api) && api_args edit "$f" 2>/dev/null | grep -q '^ *- *["'\'']*--etcd-servers='; then printf '%s' "$f"; fi
}

# api_arg NAME: what the API server of this node was given for an argument, by its manifest or by the command
# that its unit has started.
api_arg() {
	if f=$(pod_api); then sed -n "s/.*--$1=\([^\"' ]*\).*/\1/p" "$f"
	elif [ -f "$root/etc/systemd/system/kube-apiserver.service" ] || [ -f "$root/usr/lib/systemd/system/kube-apiserver.service" ]; then
		component_args kube-apiserver | sed -n "s/.*--$1[= ]\([^ ]*\).*/\1/p"
	fi | head -n 1
}

# api_keys FILE: the names of the keys in an encryption configuration. The keys themselves stay where they are.
api_keys() {
	sed 's/[,{}]/\
/g' "$1" 2>/dev/null |
		sed -n "s/^[-[:space:]]*[\"']\{0,1\}name[\"']\{0,1\}[[:space:]]*:[[:space:]]*[\"']\{0,1\}\([^\"'[:space:]]*\).*/\1/p" |
		head -n 50 | tr '\n' ' '
}

# pod_readyz: where that API server says whether it is ready.
pod_readyz() {
	api=$(pod_api) || return 0
	port=$(sed -n 's/^ *- --secure-port=\([0-9]*\).*/\1/p' "$api")
	printf 'https://127.0.0.1:%s/readyz' "${port:-6443}"
}

# pod_kept NAME: what runs left of the manifest of a component.
pod_kept() {
	pod_dirs
	for f in "$ours/$1$yaml".novatui-*; do
		if [ -f "$f" ]; then say kept "$f"; fi
	done
}

# pod_tool NAME: a tool of etcd's out of its image, in $f: nodes have no etcdctl, and images no
# shell. It is taken where the runtime keeps the image unpacked, because that path stays when
# the container ends. $silent is set where the runtime did not say where that is.
pod_tool() {
	f='' silent=''
	if [ -z "${layers+asked}" ]; then layers=$(pod_layers); fi
	case $layers in *silent*) silent=1 ;; esac
	set -f
	IFS=$newline
	for layer in $layers; do
		if [ "$layer" = silent ]; then continue; fi
		f=$layer/usr/local/bin/$1
		if operated; then f=$layer/usr/bin/$1; fi
		if exists "$f"; then break; fi
		f=''
	done
	unset IFS
	set +f
	# Within an image a link leads to another place than here. (A lab has no images.)
	if [ -z "$root" ] && [ -L "$f" ]; then f=''; fi
}

# pod_layers: the folders with the layers of etcd's image, the topmost first. A container writes
# into a layer of its own, which is not among them: whatever lies there, root does not run it.
# For the same reason nobody looks for etcd in all the layers that a node has. A runtime that is
# too busy to answer leaves the word "silent".
pod_layers() {
	pod_manifest etcd || return 0
	pod_runtime
	id=${etcd_container:-$(pod_containers etcd -a)} || { pod_late && return 0; }
	id=${id%%"$newline"*}
	if [ -n "$id" ]; then
		pid=${etcd_pid:-$(pod_crictl inspect -o go-template --template '{{.info.pid}}' "$id")}
		found=$(pod_root "$root/proc/${pid:-0}/mountinfo")
		# Of one that has ended the runtime still knows how to mount it.
		found=${found:-$(pod_ctr mounts /x "$id" | pod_mounted)}
	fi
	if [ -z "${found:-}" ]; then
		image=$(sed -n 's/^[ -]*image: *["'\'']*\([^"'\'' ]*\).*/\1/p' "$manifest")
		image=${image:-$(images_in <"$manifest")}
		found=$(pod_image "${image%%"$newline"*}")
	fi
	printf '%s\n' "$found"
}

# pod_late: says that the command before it, if it failed, was given up for its time.
pod_late() { [ "$?" = 124 ] && echo silent; }

# pod_root FILE: the layers under the root of a process, by its mountinfo. Newer kernels tell them
# one by one. Docker and CRI-O name them by short links, from their own folder where there are many.
pod_root() {
	awk '$5 == "/" && / - overlay / {
		n = split($NF, option, ",")
		for (i = 1; i <= n; i++) if (option[i] ~ /^lowerdir\+?=/) print substr(option[i], index(option[i], "=") + 1)
	}' "$1" 2>/dev/null | tr ':' '\n' | while IFS= read -r layer; do
		for store in '' /var/lib/docker/overlay2/ /var/lib/containers/storage/overlay/ \
			/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/; do
			case $store$layer in /*) ;; *) continue ;; esac
			if [ -d "$store$layer" ]; then
				printf '%s\n' "$store$layer"
				break
			fi
		done
	done
}

# pod_ctr WORDS…: what containerd knows of the file systems of images and containers.
pod_ctr() { lim 5 ctr -a "${runtime#unix://}" -n k8s.io snapshots --snapshotter overlayfs "$@" 2>/dev/null || pod_late; }

# pod_mounted: the layers in a line of containerd's that says how to mount them. A single one is
# not an overlay; one that may be written is no image's.
pod_mounted() {
	sed -n -e '/^silent$/p' -e 's/^mount -t overlay .*[ ,]lowerdir=\([^,]*\).*/\1/p' -e 's/^mount -t bind \(.*\) \/x -o ro,.*/\1/p' | tr ':' '\n'
}

# pod_image NAME: the layers of an image of which there is no container, by the runtime's records:
# the kubelet removes the container of a pod whose manifest is away.
pod_image() {
	case $runtime in
		*crio*)
			id=$(pod_crictl inspecti -o go-template --template '{{.status.id}}' "$1")
			store=$root/var/lib/containers/storage
			top=$(tr ',{' '\n' <"$store/overlay-images/images.json" | id=${id#sha256:} awk -F '"' '
				$2 == "id" { on = $4 == ENVIRON["id"] }
				on && $2 == "layer" { print $4; exit }')
			[ -n "$top" ] || return 0
			printf '%s\n' "$store/overlay/$top/diff"
			if [ -f "$store/overlay/$top/lower" ]; then tr ':' '\n' <"$store/overlay/$top/lower" | sed "s|^|$store/overlay/|"; fi
			;;
		*docker*) lim 5 docker image inspect -f '{{.GraphDriver.Data.UpperDir}}:{{.GraphDriver.Data.LowerDir}}' "$1" 2>/dev/null | tr ':' '\n' ;;
		*)
			id=$(pod_crictl inspecti -o go-template --template '{{.info.chainID}}' "$1") || pod_late
			case $id in sha256:*) ;; *) return 0 ;; esac
			# containerd says where layers are only of what could be mounted. This is a record of
			# a moment, and mounts nothing.
			pod_ctr view -t /x "novatui-$$" "$id" | pod_mounted
			pod_ctr remove "novatui-$$"
			;;
	esac
}

# pod_log: the last lines of etcd's log, those of its last containers one after the other.
# The kubelet removes the logs of a pod that is off, so a run keeps them while it holds etcd
# down ($kept_log). Later they would tell of what was repaired.
pod_log() {
	pod_labels etcd
	dir=$(ls -td "$root/var/log/pods/$namespace"_etcd-*/etcd 2>/dev/null | head -n 1)
	if [ -n "$dir" ]; then
		for f in $(ls -tr "$dir"/*.log 2>/dev/null | tail -n 3); do tail -n 100 -- "$f"; done
	elif [ "$away" != "$ours/etcd$yaml" ]; then return 0
	elif [ -f "$kept_log" ]; then tail -n 300 -- "$kept_log"
	else
		# Older versions have left it in a folder that others may replace: /var/log can be open to
		# a group. Once inside of one that is root's alone, nobody can put anything else there.
		(cd -P -- "$root/var/log/novatui" && roots_alone . && [ -f etcd.log ] && [ ! -L etcd.log ] && tail -n 300 etcd.log) 2>/dev/null
	fi
}
