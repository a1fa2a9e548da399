# hold-pod.sh hold|release|restart ROOT GRACE NAME…: keeps the kubelet from running static
# pods, also after a reboot, and ends them; or lets them run again; or starts etcd's
# container anew. GRACE: the most seconds that the runtime gives a container to end.
#include lib.sh
#include pod.sh
what=$1 root=$2 grace=$3
shift 3
names=$*

have crictl || refuse 'there is no crictl, which tells whether a container runs'
# Without the kubelet a manifest means nothing: nothing stops because it is gone, and
# nothing starts because it is back.
[ "$(systemctl is-active kubelet 2>/dev/null)" = active ] || refuse 'the kubelet does not run here; start it first: systemctl start kubelet'

# ours_to_move: finds the manifest of $name. Of the control plane beside etcd it fails where
# the node has no such part, and where somebody has moved its manifest away: that stays so.
ours_to_move() {
	if [ "$name" = etcd ]; then
		pod_manifest etcd || refuse 'there is no manifest of etcd'
		[ -z "$copies" ] || refuse "the manifest of etcd was moved away, and there are several of them: $copies; put the right one back into $manifests"
		return 0
	fi
	pod_manifest "$name" || return 1
	case $away in '' | "$ours"/* | "$manifests"/*) ;; *) return 1 ;; esac
}

nap() { sleep 0.2 2>/dev/null || sleep 1; }

# until_gone SECONDS: waits until the kubelet has ended the pod. That no container runs is
# not enough: until the kubelet has seen that the manifest is gone, it starts another one.
until_gone() {
	turns=$(($1 * 5))
	while :; do
		if ids=$(pod_containers "$name") && [ -z "$ids" ] &&
			pods=$(pods_of "$name" ready) && [ -z "$pods" ]; then
			return 0
		fi
		[ "$turns" -gt 0 ] || return 1
		turns=$((turns - 1))
		nap
	done
}

# stop_containers: asks the runtime, which gives them the grace.
stop_containers() {
	ids=$(pod_containers "$name") || fail 'the container runtime does not answer'
	for id in $ids; do patience=$((grace + 10)) pod_crictl stop -t "$grace" "$id" >/dev/null; done
}

# keep_log keeps the log of the pod that is about to go: see pod_log.
keep_log() {
	away=''
	mkdir -p -- "${kept_log%/*}"
	pod_log >"$kept_log"
}

# forget_pods: makes the runtime forget the pods of before, and waits until the kubelet is
# through with them. A manifest that comes back with the same text is the same pod, whose
# every start counts as a crash and waits longer than the one before (measured: 14 s, 27 s,
# 41 s); one with another text waits for the old pod's end.
forget_pods() {
	for pod in $(pods_of "$name"); do
		uid=$(pod_crictl inspectp -o go-template --template '{{.status.metadata.uid}}' "$pod")
		patience=20 pod_crictl rmp -f "$pod" >/dev/null
		turns=50
		while [ -n "$uid" ] && [ -d "$root/var/lib/kubelet/pods/$uid" ] && [ "$turns" -gt 0 ]; do
			turns=$((turns - 1))
			nap
		done
	done
}

# no_rival: refuses where the kubelet's folder has a second manifest of $name.
no_rival() {
	f=$(pod_rival "$name")
	[ -z "$f" ] || refuse "$f is a manifest of $name too, and the kubelet runs whatever lies there; move it out of that folder first"
}

# move_away: takes the manifest of $name out of the kubelet's folder.
move_away() {
	if [ "$manifest" = "$ours/$name$yaml" ]; then return 0; fi
	mkdir -p -- "$ours" || fail "mkdir $ours"
	[ "$name" != etcd ] || keep_log
	# One that an earlier run has left there is kept: somebody has put another one into its
	# place since.
	if [ -f "$ours/$name$yaml" ]; then
		mv -- "$ours/$name$yaml" "$ours/$name$yaml.left-$(date +%s)" || fail "mv $ours/$name$yaml"
	fi
	mv -- "$manifest" "$ours/$name$yaml" || fail "mv $manifest"
	[ "$name" != etcd ] || lease_run "$root" >"$ours/held-by"
	settle "$ours"
	settle "$manifests"
}

# end_pod: the kubelet ends a pod whose manifest is gone, in its own time. Later, or with
# less grace, what runs is stopped as often as the kubelet starts it. Status 5: the pod is
# still there.
end_pod() {
	# An API server uses up its grace, so that begins at once. If the runtime is too busy, it is asked again below.
	if [ "$name" = kube-apiserver ] && [ "$grace" -lt 10 ]; then
		# Its controllers stop with it only when all members stop, and then no client gains from a request that still ends.
		[ "$names" = "$name" ] || grace=0
		(stop_containers) 2>/dev/null
	fi
	# Such a kubelet keeps the pod even if the runtime has nothing of it, as just after a boot.
	if knows_no_api; then return 5; fi
	if until_gone "$((grace < 10 ? 1 : 11))"; then return 0; fi
	for _ in 1 2; do
		stop_containers
		if until_gone 3; then return 0; fi
	done
	return 5
}

# knows_no_api: whether the kubelet has not reached the API server since its start, by its log.
# Where that does not go back so far, it is not known. A kubelet of an earlier boot may have had the same PID.
knows_no_api() {
	said=$(lim 5 journalctl --boot --no-pager -o cat "_PID=$(systemctl show --property=MainPID --value kubelet)" 2>/dev/null)
	case $said in *'Standalone mode, no API client'*) return 1 ;; esac # It waits for none.
	case $said in *'Successfully registered node'* | *'Node was previously registered'*) return 1 ;; *'Kubelet version'*) return 0 ;; esac
	return 1
}

# end_for_kubelet: since its own start a kubelet ends no pod until it has reached the API
# server once, and starts no other one in its place. After a power failure it never does,
# where etcd is what is broken. Started anew without the manifest it knows nothing of the pod.
# A part whose manifest somebody else has moved away is his to end, and stays as it is.
end_for_kubelet() {
	echo 'the kubelet has not ended what was taken from it, like any that has not reached its API server since its start: restarting the kubelet'
	systemctl restart kubelet || fail 'systemctl restart kubelet'
	for name in $names; do
		ours_to_move || continue
		stop_containers
		# A busy runtime may not answer in time whose pods there are.
		for left in 3 2 1 0; do
			for pod in $(pods_of "$name"); do patience=20 pod_crictl rmp -f "$pod" >/dev/null; done
			if until_gone 5; then break; fi
			[ "$left" != 0 ] || fail "the kubelet does not end $name"
		done
	done
}

# pods_of NAME [STATE]: ids of the pods of a component, also of those that have ended.
pods_of() {
	pod_labels "$1"
	pod_crictl pods -q ${2:+--state "$2"} --label "$labelled" --label "io.kubernetes.pod.namespace=$namespace"
}

# move_back: the kubelet must never read half of a manifest, so it goes first onto its file
# system, then to its name. The power may have gone between the two.
move_back() {
	if [ -z "$away" ]; then return 0; fi
	half="$manifests/.$name$yaml.novatui"
	forget_pods
	if [ "$manifest" != "$half" ]; then
		mv -- "$manifest" "$half" || fail "mv $manifest"
		settle "$half"
	fi
	mv -- "$half" "$manifests/$name$yaml" || fail "mv $half"
	settle "$manifests"
	if [ "$name" = etcd ] && [ -f "$ours/held-by" ]; then
		rm -f -- "$ours/held-by"
		settle "$ours"
	fi
}

# side_by_side FUNCTION: calls it for each part at once, because most of it is waiting for
# the kubelet. Status 5 of one is that of all; after any other failure the script ends.
side_by_side() {
	calls='' worst=0
	for name in $names; do
		if ours_to_move; then
			"$1" &
			calls="$calls $!"
		fi
	done
	for call in $calls; do
		wait "$call" || {
			status=$?
			[ "$status" = 5 ] || exit "$status"
			worst=5
		}
	done
	return "$worst"
}

pod_runtime # once, and not in each subshell
case $what in
	hold)
		# A refusal must have changed nothing, so all are asked about before one is moved.
		for name in $names; do if ours_to_move; then no_rival; fi; done
		for name in $names; do if ours_to_move; then move_away; fi; done
		side_by_side end_pod || end_for_kubelet
		echo 'result=held'
		;;
	release)
		side_by_side move_back
		echo 'result=released'
		;;
	restart)
		name=etcd
		ours_to_move
		# Who stops a static pod moves its manifest away: it starts when that is back.
		if [ -n "$away" ]; then
			move_back
		else
			stop_containers
			# What has ended and waits for its next start, starts at once when it is forgotten.
			for id in $(pod_containers etcd -a); do pod_crictl rm "$id" >/dev/null; done
		fi
		echo 'result=restarted'
		;;
	*) fail "argument $what" ;;
esac
