# node-program.sh WHAT ROOT DIR NAME SIZE SHA256 KNOWN LIMIT [ARGUMENT…]: sees to it that novatui
# itself lies in DIR as NAME, whole and root's alone, and starts. Then it is run as "NAME on-node
# ARGUMENT…", for LIMIT seconds at most, if there are arguments. WHAT is "look", which changes
# nothing; "feed", which also passes standard input on to it;
# "tool", which also asks whether DIR/etcdutl leads to it, as which it restores snapshots;
# or "put", which sees to both and gets the program on standard input, packed by gzip. KNOWN is the
# stamp of a file that was found good before, and is not read again.
#
# The answer comes before the output of the program: lines KEY=VALUE, and an empty one. It says
# result=there, result=missing (status 4), or why it cannot be used on this node (status 3).
#include lib.sh
what=$1 root=$2 dir=$3 name=$4 size=$5 sha=$6 known=$7 limit=$8
shift 8
file=$dir/$name
sane "$file"

no() {
	printf 'why=%s\nsaid=%s\n\n' "$1" "$(printf '%s' "${2:-}" | tr '\n' ' ' | head -c 300)"
	refuse "no program of novatui's on this node ($1${2:+: $2})"
}

# roots PATH: refuses what is not root's alone.
roots() {
	if only_roots "$1"; then return 0; fi
	no owner "$(printf '%s' "$doubt" | sed -e 's/^.*|//' -e 1q)"
}

# takes_one: refuses where a program would find no place, or could not be started.
takes_one() {
	have gzip || no gzip
	near=$(present "$dir")
	roots "$near"
	case $(mounted "$near") in
		*,noexec,*) no noexec "$near" ;;
		*,ro,*) no read-only "$near" ;;
	esac
	free=$(space "$near")
	free=${free#* }
	# What etcd takes at once when it begins a new log must still fit in.
	if [ -n "$free" ] && [ "$((size / 1024 + 131072))" -gt "$free" ]; then no room "$((free / 1024))"; fi
}

# there: whether the whole program lies there. It ends the script where it does and cannot be run.
there() {
	if ! exists "$file"; then return 1; fi
	if [ -z "$lab" ] && { [ -L "$file" ] || [ ! -f "$file" ]; }; then no owner "$file"; fi
	roots "$file"
	if [ -n "$known" ] && [ "$known" = "$stamp" ]; then return 0; fi
	# The power may have failed before all of it was on the disk.
	if [ -z "$lab" ] && [ "$(sum "$file")" != "$sha" ]; then return 1; fi
	said=$(lim 20 "$file" on-node ready 2>&1 </dev/null | head -c 300)
	if [ "$said" = ready ]; then return 0; fi
	[ -z "$lab" ] || no lab
	case $(mounted "$dir") in *,noexec,*) no noexec "$dir" ;; esac
	case $said in
		*'ermission denied'* | *'not permitted'*) no policy "$said" ;;
	esac
	no start "$said"
}

# put: stores standard input, and removes what other tries left half done, and the other versions: nobody but this
# script makes them. The newest of those stays if it came within a day, because another operator may be using it.
put() {
	takes_one
	mkdir -p -- "$dir" 2>/dev/null || no write "$dir"
	for old in "$dir"/novatui-*.part-*; do
		if [ -f "$old" ] && ! kill -0 "${old##*-}" 2>/dev/null; then rm -- "$old"; fi
	done
	part=$file.part-$$
	trap 'rm -f -- "$part"' EXIT
	said=$({ gzip -dc | head -c "$((size + 1))" >"$part"; } 2>&1)
	case $said in *'No space left'*) no room 0 ;; esac
	[ -f "$part" ] || no write "$said"
	[ "$(sum "$part")" = "$sha" ] || fail "what arrived is not the program that was sent: $said"
	chmod 0700 -- "$part" && mv -f -- "$part" "$file" || no write "$file"
	(cd -- "$dir" && ls -t) | grep -x 'novatui-[0-9a-f]\{16\}' | grep -v -x -e "$name" | sed 1d | while read -r old; do
		if [ -f "$dir/$old" ] && [ ! -L "$dir/$old" ]; then rm -- "$dir/$old"; fi
	done
	find "$dir" -type f -name 'novatui-????????????????' ! -name "$name" -mmin +1440 -exec rm -- {} +
}

# linked: whether the program is called etcdutl too.
linked() { [ -n "$lab" ] || [ "$(readlink -- "$dir/etcdutl" 2>/dev/null)" = "$name" ]; }
link() {
	if exists "$dir/etcdutl" && [ ! -L "$dir/etcdutl" ]; then no owner "$dir/etcdutl"; fi
	rm -f -- "$dir/etcdutl.part"
	ln -s -- "$name" "$dir/etcdutl.part" && mv -f -- "$dir/etcdutl.part" "$dir/etcdutl" || no write "$dir/etcdutl"
}

# A node of a lab has a link to the program that plays it, and nothing is sent there.
lab=''
if [ -n "${NOVATUI_LAB:-}" ]; then
	lab=1 file=$root/usr/lib/novatui/novatui
	[ -L "$file" ] || no lab
fi
missing() {
	printf 'result=missing\n\n'
	exit 4
}
if ! there; then
	if [ "$what" != put ]; then
		takes_one
		missing
	fi
	put
	there || fail "$file is not whole"
fi
if [ "$what" != look ] && [ "$what" != feed ] && ! linked; then
	[ "$what" = put ] || missing
	link
fi
printf 'result=there\nstamp=%s\nlab=%s\n\n' "$stamp" "$lab"
if [ "$#" = 0 ]; then exit 0; fi
if [ "$what" != feed ]; then exec </dev/null; fi
lim "$limit" "$file" on-node "$@"
