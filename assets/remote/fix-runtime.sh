# fix-runtime.sh move|check TAG: stops containerd, moves all of its state into the directory novatui-TAG inside its root, and
# starts it again. Its databases refer to each other, so none is kept in place. check changes nothing; its status 4 means
# "not yet".
#include lib.sh
what=$1 tag=$2
wider_path

read_config() { lim 20 containerd config dump 2>/dev/null | sed -n "s/^$1 *= *[\"']\\([^\"']*\\).*/\\1/p" | head -n 1; }

dir=$(read_config root) state=$(read_config state)
[ -d "$dir/" ] && [ -n "$dir" ] || refuse "containerd's root directory is unknown"
sane "$dir"
kept=$dir/novatui-$tag

if [ "$what" = check ]; then
	[ -d "$kept" ] && [ "$(systemctl is-active containerd)" = active ] || exit 4
	exit 0
fi
if [ ! -d "$kept" ]; then
	# Containers outlive containerd, which would not know them any more.
	for f in "${state:-/run/containerd}"/io.containerd.runtime.v2.task/*/*/init.pid; do
		if [ -s "$f" ] && [ -d "/proc/$(cat -- "$f")" ]; then refuse 'containers still run on this node: reboot it, then resume'; fi
	done
	systemctl stop containerd || fail 'systemctl stop containerd'
	# After a power cut in the middle, containerd has made new directories in the place of those that were moved.
	part=$kept.part/$(date +%s)
	mkdir -p -- "$part" || fail "mkdir $part"
	for f in "$dir"/io.containerd.*; do
		if exists "$f"; then mv -- "$f" "$part" || fail "mv $f"; fi
	done
	mv -- "$kept.part" "$kept" || fail "mv $kept.part"
	settle "$dir"
fi
systemctl reset-failed containerd
systemctl start containerd || fail 'systemctl start containerd'
echo 'result=moved'
