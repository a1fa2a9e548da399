# plane.sh ROOT: reports the layers of the control plane on this node, and changes nothing.
# A section begins with a line "@NAME ARGUMENT". What comes from a file is in base64, or has a "|"
# before each line, so it cannot pass for such a line. Of all private keys only that of the
# administrator's kubeconfig is sent.
#include lib.sh
#include pod.sh
#include credentials.sh
root=$1
kube=$root/etc/kubernetes
newline='
'

show_units() {
	units=$(lim 5 systemctl show kubelet.service "$runtime_unit" ${other_unit:+"$other_unit"} --no-pager \
		--property=Id,LoadState,ActiveState,SubState,UnitFileState,MainPID,NRestarts,InvocationID,Environment,ExecStart 2>/dev/null)
}

# A kubelet in a crash loop is active for a moment after each start, so a young one is watched until it is 3 s old.
report_units() {
	pod_runtime
	other_unit=''
	case $runtime in
		*crio*) runtime_unit=crio.service ;;
		*docker*) runtime_unit=cri-docker.service other_unit=cri-dockerd.service ;; # The second is Kubespray's name.
		*) runtime_unit=containerd.service ;;
	esac
	show_units
	kubelet=$newline${units%%"$newline$newline"*}
	case $kubelet in
		*"${newline}NRestarts="[1-9]*)
			pid=${kubelet#*"${newline}MainPID="}
			age=$(ps -o etimes= -p "${pid%%"$newline"*}" 2>/dev/null)
			if [ -n "$age" ] && [ "$((age))" -lt 3 ]; then
				sleep "$((3 - age))"
				show_units
			fi
			;;
	esac
	# A unit's environment may hold a proxy's password, so only the flags that name the kubelet's files are sent.
	printf '@units\n%s\n' "$units" | awk '
		!/^(Environment|ExecStart)=/ { print; next }
		{ for (i = 1; i <= NF; i++) if (match($i, /--(bootstrap-kubeconfig|kubeconfig|config)=\/[^"]*/)) print substr($i, RSTART, RLENGTH) }'
}

# report_kubelet_flags: what the kubelet that runs was told about its node. Of a repeated flag the last one counts.
report_kubelet_flags() {
	pid=${kubelet#*"${newline}MainPID="}
	pid=${pid%%"$newline"*}
	case $pid in '' | 0 | *[!0-9]*) return 0 ;; esac
	if [ -n "$root" ] || [ ! -r "/proc/$pid/cmdline" ]; then return 0; fi
	printf '@kubelet-flags\nhostname=%s\n' "$(uname -n)"
	tr '\0' '\n' <"/proc/$pid/cmdline" | awk '
		flag { print flag "=" $0; flag = "" }
		/^--(hostname-override|node-ip|cloud-provider)$/ { flag = $0 }
		/^--(hostname-override|node-ip|cloud-provider)=/'
	grep -ls -e '^[^#]*--node-ip[= ]' /var/lib/kubelet/kubeadm-flags.env /etc/default/kubelet /etc/sysconfig/kubelet | sed 's/^/node_ip_file=/'
}

# report_component NAME FILE: the age of its process, and where its manifest was moved to. FILE shows
# that the node was set up to run it.
report_component() {
	if [ ! -f "$manifests/$1$yaml" ] && [ ! -f "$2" ] && [ ! -f "$ours/$1$yaml" ]; then return 0; fi
	printf '@component %s\n' "$1"
	if pod_manifest "$1"; then printf 'away=%s\ncopies=%s\n' "$away" "$copies"; fi
	find_processes "$1" "$1.service" | while read -r origin pid _; do
		if [ "$origin" != other ]; then printf 'origin=%s\nage=%s\n' "$origin" "$(ps -o etimes= -p "$pid" 2>/dev/null)"; fi
	done
	if [ -f "$manifests/$1$yaml" ] || operated; then return 0; fi
	if [ -n "$away" ]; then send_file moved "$away"; fi
	report_last_container "$1"
}

# report_last_container NAME: the image and the command of its newest container, until the kubelet removes that.
report_last_container() {
	ids=$(patience=2 pod_containers "$1" -a) && [ -n "$ids" ] || return 0
	echo '@last'
	patience=2 pod_crictl inspect -o go-template --template '{{.status.image.image}}
{{range .info.runtimeSpec.process.args}}{{.}}
{{end}}' "${ids%%[!0-9a-f]*}" | head -n 300 | sed 's/^/|/'
}

# report_usual_files: those of kubeadm that exist. plane-files.sh is asked for whatever else the configuration names.
report_usual_files() {
	set --
	for f in "$kube"/*.conf "$root/var/lib/kubelet/pki/kubelet-client-current.pem" "$root/root/.kube/config" \
		"$kube"/pki/*.crt "$kube"/pki/*.key "$kube"/pki/*.pub "$kube"/pki/etcd/*.crt "$kube"/pki/etcd/*.key; do
		case $f in *"$newline"*) continue ;; esac
		if [ "$f" = "$root/root/.kube/config" ] && [ -L "$f" ] && [ "$f" -ef "$kube/admin.conf" ]; then continue; fi # no copy
		if [ -e "$f" ] && [ "$#" -lt 100 ]; then set -- "$@" "$f"; fi
	done
	report_credentials "$@"
	for f in "$manifests"/*.yaml "$root/var/lib/kubelet/config.yaml" "$root/var/lib/kubelet/kubeadm-flags.env" \
		"$root/etc/default/kubelet" "$root/etc/sysconfig/kubelet" "$root/etc/systemd/system/kubelet.service.d"/*.conf \
		"$root/etc/containerd/config.toml"; do
		case $f in *"$newline"*) continue ;; esac
		if [ -e "$f" ] && [ "$#" -lt 160 ]; then set -- "$@" "$f"; fi
	done
	report_files "$@"
}

# report_upgrade: kubeadm removes its directory of new manifests when it succeeds, and its own rollback changes the backup
# last. So such a directory that is no older than the last backup is of an upgrade that runs or was killed.
report_upgrade() {
	backup='' left='' running=''
	for d in "$kube"/tmp/kubeadm-backup-manifests-*; do backup=$d; done
	for d in "$kube"/tmp/kubeadm-upgraded-manifests*; do
		if [ -d "$d" ] && [ -d "$backup" ] && [ -z "$(find "$backup" -prune -newer "$d")" ]; then left=$d; fi
	done
	if [ -z "$root" ] && [ -d "$backup" ]; then
		for pid in $(printf '%s\n' "$process_table" | awk '$3 ~ /(^|\/)kubeadm$/ && / upgrade / && $2 !~ /^Z/ { print $1 }'); do
			read_cgroup "$pid"
			if started_by_admin "$pid"; then running=1; fi
		done
	fi
	[ -n "$left$running" ] || return 0
	printf '@upgrade\nrunning=%s\nkubeadm=%s\n' "$running" "$(lim 5 kubeadm version -o short 2>/dev/null)"
	grep -hs '^ *image: .*kube-' "$backup"/*.yaml "${left:-$backup}"/*.yaml | head -n 20 | sed 's/^ *image: */|/'
}

echo '@begin'
pod_dirs
if [ -d "$manifests" ] || have kubeadm; then
	report_units
	report_kubelet_flags
	count=0
	for f in "$manifests"/*; do
		count=$((count + 1))
		if [ "$count" -le 40 ]; then send_file manifest "$f"; fi
	done
	process_table=$(list_processes)
	report_component kube-apiserver "$kube/pki/apiserver.crt"
	report_component kube-controller-manager "$kube/controller-manager.conf"
	report_component kube-scheduler "$kube/scheduler.conf"
	report_upgrade
	report_usual_files
	send_file admin "$kube/admin.conf"
	echo '@host'
	if [ -f "$kube/pki/ca.key" ]; then echo 'ca_key=1'; fi
	if [ -f "$kube/pki/front-proxy-ca.key" ]; then echo 'front_proxy_key=1'; fi
	if [ -f "$root/var/lib/kubelet/config.yaml" ]; then
		awk '/^(cgroupDriver|staticPodPath|tlsCertFile|tlsPrivateKeyFile|resolvConf|containerRuntimeEndpoint| +clientCAFile):/ {
			sub(/ +#.*/, ""); sub(/^ +/, ""); sub(/: */, "="); gsub(/["\047\r]/, ""); print
		}' "$root/var/lib/kubelet/config.yaml"
		echo 'kubelet_config=1'
	fi
	if [ -f "$root/etc/containerd/config.toml" ]; then
		awk '/^[ \t]*SystemdCgroup[ \t]*=/ && !found++ { print "systemd_cgroup=" (/=[ \t]*true/ ? "true" : "false") }' "$root/etc/containerd/config.toml"
	fi
fi
echo '@end'
