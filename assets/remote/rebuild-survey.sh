# rebuild-survey.sh ROOT RUNTIME ITEM…: what decides whether a blank node can be rebuilt, as lines KEY=VALUE. It
# changes nothing. An ITEM is KIND:NAME, and its result has the key ITEM. Kinds: image, etcd (an image, whose tools are
# looked for), host (a name to resolve), file, user, group, and dir (one of etcd's).
#include lib.sh
#include pod.sh
root=$1 runtime=$2
shift 2
newline='
'
patience=20
pod_dirs
pod_runtime

tell() { printf '%s=%s\n' "$1" "$2"; }

# tell_if KEY COMMAND…: whether it succeeds.
tell_if() {
	key=$1
	shift
	if "$@" >/dev/null 2>&1; then tell "$key" yes; else tell "$key" no; fi
}

# tell_tool IMAGE: its etcdutl, if root may run that.
tell_tool() {
	layers=$(pod_image "$1")
	pod_tool etcdutl
	if [ -z "$f" ] || ! only_roots "$f"; then return 0; fi
	tell etcdutl "$f"
	tell etcdutl-version "$(lim 20 "$f" version 2>/dev/null | head -n 1)"
}

# tell_dir KEY PATH
tell_dir() {
	free=$(space "$(present "$2")")
	tell "$1:free" "${free#* }"
	if ! exists "$2"; then
		tell "$1" absent
		return
	fi
	real=$(cd -P -- "$2" 2>/dev/null && pwd -P) || real=''
	# In the middle of a rollback a link leads to a directory that was renamed.
	tell "$1:real" "${real:-$(readlink -f -- "$2" 2>/dev/null)}"
	[ -z "$real" ] || tell_if "$1:mount" is_mount "$real"
	if [ -z "$real" ]; then tell "$1" used
	elif is_mount "$real" && [ -z "$(left_in "$real")" ]; then tell "$1" empty
	elif is_empty "$real"; then tell "$1" empty
	else tell "$1" used; fi
}

# Starting a program is slow on a node that has just booted, so they run side by side. Each writes single lines.
if have kubelet; then tell kubelet "$(lim 20 kubelet --version 2>/dev/null)" & fi
tell_if crictl have crictl
{ pods=$(pod_crictl pods -q --state ready) && tell pods "$(printf '%s' "$pods" | grep -c .)"; } &
for item in "$@"; do
	name=${item#*:}
	case $item in
		image:*) tell_if "$item" pod_crictl inspecti -q "$name" & ;;
		etcd:*) tell_tool "$name" & ;;
		host:*) tell "$item" "$(lim 5 getent ahosts "$name" | awk '{ printf "%s ", $1 }')" & ;;
		file:*) tell_if "$item" test -f "$root$name" ;;
		user:*) tell_if "$item" id "$name" ;;
		group:*) tell_if "$item" getent group "$name" ;;
		dir:*) tell_dir "$item" "$root$name" ;;
		*) fail "argument $item" ;;
	esac
done
tell unit "$(systemctl is-enabled kubelet 2>/dev/null)"
tell active "$(systemctl is-active kubelet 2>/dev/null)"
tell swap "$(sed 1d "$root/proc/swaps" 2>/dev/null | grep -c .)"
tell manifest "$(ls -- "$manifests" 2>/dev/null | head -n 1)"
tell ports "$(listening | awk '{ sub(/.*:/, "", $1); printf "%s ", $1 }')"
wait
tell end 1
