# kube-address.sh set|check ROOT TAG [UNDONE] OLD=NEW…: puts new addresses in the place of old ones in what
# the parts of Kubernetes on this node read: their kubeconfigs and root's, and the manifest of the API server,
# whose probes ask it at its address. Or it says whether that is done (status 0 or 4). What was
# there stays as ….novatui-TAG. The kubelet reads its own file only when it starts, so it is
# restarted; etcd and the API server have to be off meanwhile (hold-pod.sh). With UNDONE, the tag of
# a run that is rolled back, only the files that this run has changed are touched.
#include lib.sh
#include pod.sh
what=$1 root=$2 tag=$3
shift 3
case ${1:-=} in *=*) undone='' ;; *) undone=$1 && shift ;; esac
pod_dirs
own="$root/etc/kubernetes/kubelet.conf"

# renamed FILE OLD=NEW…: its text with the new addresses, all put in at once: two machines may
# have changed theirs with each other. 10.0.0.1 is not part of 10.0.0.12.
renamed() {
	file=$1
	shift
	{
		printf '%s\n' "$#" "$@"
		cat -- "$file"
	} | awk '
		function part(c, address) { return c ~ /[0-9A-Za-z.]/ || c == ":" && index(address, ":") }
		NR == 1 { n = $0 + 0; next }
		NR <= n + 1 { at = index($0, "="); old[NR - 1] = substr($0, 1, at - 1); new[NR - 1] = substr($0, at + 1); next }
		{
			left = $0
			out = before = ""
			while (left != "") {
				first = 0
				for (i = 1; i <= n; i++) {
					at = index(left, old[i])
					if (at && (!first || at < first || at == first && length(old[i]) > length(old[which]))) { first = at; which = i }
				}
				if (!first) break
				long = length(old[which])
				if (first > 1) before = substr(left, first - 1, 1)
				whole = !part(before, old[which]) && !part(substr(left, first + long, 1), old[which])
				out = out substr(left, 1, first - 1) (whole ? new[which] : old[which])
				before = substr(old[which], long)
				left = substr(left, first + long)
			}
			print out left
		}'
}

changed=''
home=$root/root/.kube/config
for file in "$root"/etc/kubernetes/*.conf "$home" "$(pod_api)"; do
	[ -f "$file" ] || continue
	if [ "$file" = "$home" ] && { [ -L "$home" ] || [ -L "${home%/*}" ]; }; then continue; fi
	text=$(renamed "$file" "$@") || fail "reading $file"
	current=$(cat -- "$file")
	[ "$text" != "$current" ] || continue
	# The kubelet would run a second file in its folder.
	beside=$file
	case $file in "$manifests"/*) beside="$ours/${file##*/}" ;; esac
	new="$beside.novatui-new" kept="$beside.novatui-$tag"
	if [ -n "$undone" ]; then
		original=$beside.novatui-$undone
		[ -f "$original" ] && [ "$(cat -- "$original")" != "$current" ] || continue
	fi
	# Where one node has another's old address, only the kept file tells whether this one is done.
	if [ -f "$kept" ] && [ "$(renamed "$kept" "$@")" = "$current" ]; then continue; fi
	[ "$what" = set ] || { echo 'result=differs'; exit 4; }
	mkdir -p -- "${beside%/*}" || fail "mkdir ${beside%/*}"
	no_links "$new" "$kept" "$kept.part"
	cp -p -- "$file" "$new" || fail "cp $file"
	printf '%s\n' "$text" >"$new" || fail "writing $new"
	settle "$new"
	keep_old "$file" "$kept"
	mv -- "$new" "$file" || fail "mv $new"
	settle "${file%/*}"
	changed=1
done
if [ -f "$own" ] && note_changes "$own" && ! started_after_changes "$(main_pid kubelet.service)"; then
	[ "$what" = set ] || { echo 'result=differs'; exit 4; }
	wait_after_changes
	systemctl restart kubelet || fail 'systemctl restart kubelet'
fi
echo "result=${changed:-already}"
