#!/bin/bash
# As much of podman as it takes to get at the files of etcd's image.
set -eu
store=/var/lib/containers/storage/overlay
words=()
for word; do [[ $word == -* ]] || words+=("$word"); done
set -- "${words[@]}"

fail() {
	echo "Error: $1" >&2
	exit 125
}
make_from() {
	[ "$1" = '@ETCD_IMAGE@' ] || fail "$1: image not known"
	mkdir -p "$store/$2/merged"
}

case $1 in
create)
	id=$(sha256sum /proc/sys/kernel/random/uuid | cut -c -64)
	make_from "$2" "$id"
	echo "$id"
	exit
	;;
image)
	make_from "$3" "${3##*:}"
	set -- "$2" "${3##*:}"
	;;
esac
merged=$store/${2-}/merged
[ -d "$merged" ] || fail "no such container: ${2-}"
case $1 in
exists) ;;
mount)
	mountpoint -q "$merged" || mount --bind -o ro /opt/images/etcd "$merged"
	echo "$merged"
	;;
umount | unmount | rm)
	if mountpoint -q "$merged"; then umount "$merged"; fi
	if [ "$1" = rm ]; then rmdir "$merged" "$store/$2"; fi
	echo "$2"
	;;
*) fail "the stand-in has no command $1" ;;
esac
