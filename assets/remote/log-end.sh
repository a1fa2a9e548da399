# log-end.sh MARK DIR MOST: the end of the raft log whose files are in DIR. etcd
# fills the last of them with zeros in advance, so what was written last is found by
# halving, and at most MOST bytes of it are sent; 0 sends the whole file. Parts begin
# with the line "MARK name", as in probe.sh. The beginning of the file, which names
# cluster and member, comes with it. Nothing is changed.
#include lib.sh
mark=$1 dir=$2 most=$3
block=65536 gzip=''
if have gzip; then gzip=1; fi

part() { printf '\n%s %s\n' "$mark" "$1"; }

# packed <DATA: compressed where that is possible, as text.
packed() {
	if have base64; then echo b64; squeezed | base64
	elif have openssl; then echo b64; squeezed | openssl base64
	else echo hex; squeezed | od -An -v -tx1; fi
}
squeezed() { if [ -n "$gzip" ]; then gzip -1 -c; else cat; fi; }

# piece FROM COUNT: blocks of the file.
piece() { tail -c "+$(($1 * block + 1))" <"$last" | head -c "$(($2 * block))"; }

# Not every node has a cmp that takes a length and an offset.
if cmp -s -n 1 /dev/zero /dev/zero 1 2>/dev/null; then compares=1; else compares=''; fi

# written BLOCK: whether anything but zeros is in it. od, which is ten times as slow as cmp, tells lines that
# repeat by a star, so a block that is not all zeros shows that within three lines.
written() {
	if [ -n "$compares" ]; then
		left=$((size - $1 * block))
		! cmp -s -n "$((left < block ? left : block))" "$last" /dev/zero "$(($1 * block))"
		return
	fi
	case $(od -An -tx1 -j "$(($1 * block))" -N "$block" "$last" | head -n 3) in *[1-9a-f]*) return 0 ;; esac
	return 1
}

last=''
for f in "$dir"/*.wal; do
	if [ -f "$f" ]; then last=$f; fi
done
[ -n "$last" ] || refuse "$dir holds no log"
size=$(size "$last")
from=0 end=$(((size + block - 1) / block))
if [ "$most" -gt 0 ]; then
	low=0
	while [ "$low" -lt "$end" ]; do
		middle=$(((low + end) / 2))
		if written "$middle"; then low=$((middle + 1)); else end=$middle; fi
	done
	from=$((end - most / block))
	if [ "$from" -lt 0 ]; then from=0; fi
fi
part file
printf 'name=%s\nsize=%s\nfrom=%s\ngzip=%s\n' "${last##*/}" "$size" "$((from * block))" "$gzip"
part head
head -c 512 <"$last" | packed
part tail
piece "$from" "$((end - from))" | packed
part end
