# plane-logs.sh ROOT INVOCATION RUNTIME-INVOCATION RUNTIME-IS-UP NAME=IMAGE…: reports why layers of the control plane fail,
# and changes nothing: the kubelet's journal of that invocation alone, that of a runtime which is down or has no CRI,
# and the newest container of each named component with its log.
# The sections are those of plane.sh.
#include lib.sh
#include pod.sh
root=$1 invocation=$2 runtime_invocation=$3 has_cri=$4
shift 4

quote_log() { tail -n 200 -- "$1" 2>/dev/null | cut -c 1-2000 | sed 's/^/|/'; }

echo '@begin'
echo '@host'
printf 'now=%s\n' "$(date +%s)"
awk 'NR > 1 && NR < 10 { all = all " " $1 } END { print "swap=" all }' "$root/proc/swaps" 2>/dev/null
if grep -qs '^[^#].*[[:space:]]swap[[:space:]]' "$root/etc/fstab"; then echo 'fstab_swap=1'; fi
if grep -qs '^[[:space:]]*disabled_plugins.*cri"' "$root/etc/containerd/config.toml"; then echo 'cri_disabled=1'; fi

echo '@units'
lim 5 systemctl show haproxy.service keepalived.service nginx.service --no-pager \
	--property=Id,LoadState,ActiveState,SubState,UnitFileState 2>/dev/null

if [ -n "$invocation" ]; then
	echo '@kubelet'
	said=$(lim 5 journalctl "_SYSTEMD_INVOCATION_ID=$invocation" -n 300 --no-pager -q -o short-unix 2>/dev/null | cut -c 1-2000)
	printf '%s\n' "$said" | sed 's/^/|/'
	case $said in *'sandbox image'*)
		echo '@sandbox-images'
		pod_crictl images | awk '$1 ~ /\/pause$/ && $2 != "<none>" { print "|" $1 ":" $2 }'
		;;
	esac
fi

# A runtime that is only slow, or has just started, gives other errors.
pod_runtime
if [ "$has_cri" = true ] && said=$(lim 5 crictl -r "$runtime" version 2>&1 | grep -m 1 'unknown service runtime\.v1\.'); then
	printf '@cri\n|%s\n' "${said##*desc = }"
	has_cri=false
fi
if [ "$has_cri" = false ] && [ -n "$runtime_invocation" ]; then
	echo '@runtime'
	lim 5 journalctl "_SYSTEMD_INVOCATION_ID=$runtime_invocation" -n 500 --no-pager -q -o short-unix 2>/dev/null |
		grep -E 'level=(warning|error|fatal)|: (panic|containerd): ' | tail -n 30 | cut -c 1-2000 | sed 's/^/|/'
fi

# From Kubernetes 1.31 on, the kubelet takes the cgroup driver from a runtime that answers this.
if [ "$#" != 0 ] && pod_crictl runtime-config >/dev/null; then echo '@negotiated'; fi

for pod in "$@"; do
	name=${pod%%=*} image=${pod#*=}
	pod_labels "$name"
	ids=$(pod_containers "$name" -a) || break
	# crictl fails for other reasons too.
	if [ -n "$image" ]; then
		pod_runtime
		case $(lim 5 crictl -r "$runtime" inspecti -q -- "$image" 2>&1 >/dev/null) in *'no such image'*) printf '@no-image %s\n' "$name" ;; esac
	fi
	[ -n "$ids" ] || continue
	printf '@attempt %s\n' "$name"
	status=$(pod_crictl inspect -o go-template --template 'state={{.status.state}}
code={{.status.exitCode}}
created={{.status.createdAt}}
attempt={{.status.metadata.attempt}}
log={{.status.logPath}}' "${ids%%[!0-9a-f]*}")
	printf '%s\n' "$status"
	if pod_manifest "$name"; then printf 'changed=%s\n' "$(stat -c %Z -- "$manifest" 2>/dev/null)"; fi
	printf 'sandboxes=%s\n' "$(pod_crictl pods -q --label "$labelled" | wc -l)"
	log=${status##*log=}
	case $log in "$root"/var/log/pods/*) ;; *) continue ;; esac
	quote_log "$log"
	# A container in a crash loop may be caught while it runs. Its log is N.log, and that of the one before is beside it.
	number=${log##*/}
	number=${number%.log}
	case $status in state=CONTAINER_EXITED*) continue ;; esac
	case $number in '' | 0* | *[!0-9]*) continue ;; esac
	echo '@previous'
	quote_log "${log%/*}/$((number - 1)).log"
done
echo '@end'
