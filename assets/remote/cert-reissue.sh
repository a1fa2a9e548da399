# cert-reissue.sh WHAT ARGUMENT…: replaces a certificate, a key or a CA file that is missing or wrong. A replaced FILE is
# kept as FILE.novatui-TAG, and FILE.novatui-TAG.absent records that there was none. A link is replaced itself, because
# it may lead to a file that is right. USER and GROUP, which may be empty, own a file that was not there.
# USER also gets a key that everybody could read.
#   key KEY TAG USER GROUP                        creates a private key, which waits in KEY.novatui-TAG.new
#   place FILE KEY CA TAG CERTIFICATE USER GROUP  installs that key with its certificate (base64 of DER, or a file)
#   trust FILE TAG USER GROUP CERTIFICATE…        installs CA certificates (base64 of DER)
#   back TAG KEEP FILE…                           undoes the run of TAG, and keeps its files as FILE.novatui-KEEP
#   restored TAG FILE…                            answers whether each file is as it was before the run of TAG
#include lib.sh
#include cert-model.sh
what=$1
shift
have openssl || refuse "this node has no openssl"

# reset SCRATCH: what an interrupted run left there is replaced by an empty file, so that nothing is written through it.
reset() {
	if exists "$1"; then t=$(mktemp "$1.XXXXXX") && mv -- "$t" "$1" || fail "replacing $1"; fi
}

# prepare FILE NEW USER GROUP MODE: creates NEW, empty, with the owner, mode and SELinux label that FILE is to have.
prepare() {
	if [ -d "$1" ]; then refuse "$1 is a directory"; fi
	if [ ! -d "${1%/*}" ]; then (umask 022 && mkdir -p -- "${1%/*}") || fail "mkdir ${1%/*}"; fi
	no_links "$2"
	reset "$2"
	if [ -f "$1" ]; then
		cp -p -- "$1" "$2" && chmod u+w -- "$2" && : >"$2" || fail "cp $1"
		copy_label "$1" "$2"
		return 0
	fi
	: >"$2" && chmod "$5" -- "$2" || fail "writing $2"
	if [ -n "$3" ]; then give "$2" "$3" "$4" "$5" ''; fi
}

copy_label() {
	l=$(label "$1")
	if [ -n "$l" ] && [ ! -L "$2" ] && have chcon; then chcon -- "$l" "$2" || fail "chcon $2"; fi
}

# copy FROM TO: TO appears whole or not at all.
copy() {
	reset "$2.part"
	cp -pP -- "$1" "$2.part" || fail "cp $1"
	copy_label "$1" "$2.part"
	if [ ! -L "$2.part" ]; then settle "$2.part"; fi
	mv -- "$2.part" "$2" || fail "mv $2.part"
	settle "${2%/*}"
}

# keep FILE TAG: only the first call counts, so that a resumed run does not take its own file for the old one.
keep() {
	if exists "$1.novatui-$2" || exists "$1.novatui-$2.absent"; then return 0; fi
	if exists "$1"; then copy "$1" "$1.novatui-$2"; else : >"$1.novatui-$2.absent" || fail "writing $1.novatui-$2.absent"; fi
}

decode() { printf '%s' "$1" | openssl base64 -d -A | openssl x509 -inform DER; }

# is_restored FILE TAG
is_restored() {
	if exists "$1.novatui-$2.absent"; then ! exists "$1"
	elif [ -L "$1.novatui-$2" ]; then [ "$(readlink -- "$1")" = "$(readlink -- "$1.novatui-$2")" ]
	else ! exists "$1.novatui-$2" || cmp -s "$1" "$1.novatui-$2"; fi
}

case $what in
	key)
		pending="$1.novatui-$2.new"
		no_links "$pending"
		if [ ! -f "$pending" ]; then
			prepare "$1" "$pending.part" "$3" "$4" 600
			# etcd may have read the old key only because everybody could.
			m=$(meta "$pending.part") || fail "cannot read the mode of $pending.part"
			case ${m% * * * *} in
				"$3 "*) ;;
				*[4567]) if [ -n "$3" ]; then chown -- "$3" "$pending.part" || fail "chown $3 $pending.part"; fi ;;
			esac
			chmod o-rwx -- "$pending.part" || fail "chmod $pending.part"
			make_key_like "$1" >"$pending.part" || fail "making a private key"
			settle "$pending.part"
			mv -- "$pending.part" "$pending" || fail "mv $pending.part"
		fi
		echo 'result=written'
		;;
	place)
		file=$1 key=$2 ca=$3 tag=$4 new="$1.novatui-new" pending="$2.novatui-$4.new"
		case $5 in
			/*) text=$(tr -d '\r' <"$5" | awk '/-----BEGIN CERTIFICATE-----/ { on = 1 } on; /-----END CERTIFICATE-----/ { on = 0 }') ;;
			*) text=$(decode "$5") ;;
		esac
		[ -n "$text" ] || refuse "this is no certificate"
		public=$(openssl pkey -in "$pending" -passin pass: -pubout 2>/dev/null </dev/null) || refuse "$pending cannot be read"
		[ "$(printf '%s\n' "$text" | openssl x509 -noout -pubkey)" = "$public" ] || refuse "the certificate does not belong to $pending"
		prepare "$file" "$new" "$6" "$7" 644
		printf '%s\n' "$text" >"$new" || fail "writing $new"
		if ! said=$(openssl verify -no-CApath -partial_chain -untrusted "$new" -CAfile "$ca" "$new" 2>&1 </dev/null); then
			refuse "the certificate is not valid on this node: $(printf '%s' "$said" | tr '\n' ' ')"
		fi
		settle "$new"
		keep "$key" "$tag"
		keep "$file" "$tag"
		# The waiting key is moved last, so that a run that is killed between the two files can finish with it.
		copy "$pending" "$key"
		mv -- "$new" "$file" || fail "mv $new"
		settle "${file%/*}"
		mv -- "$pending" "$key" || fail "mv $pending"
		echo 'result=placed'
		;;
	trust)
		file=$1 tag=$2 new="$1.novatui-new"
		prepare "$file" "$new" "$3" "$4" 644
		shift 4
		for certificate in "$@"; do decode "$certificate" >>"$new" || fail "writing $new"; done
		settle "$new"
		keep "$file" "$tag"
		mv -- "$new" "$file" || fail "mv $new"
		settle "${file%/*}"
		echo 'result=placed'
		;;
	back)
		tag=$1 later=$2
		shift 2
		for file in "$@"; do
			if is_restored "$file" "$tag"; then continue; fi
			keep "$file" "$later"
			if exists "$file.novatui-$tag"; then copy "$file.novatui-$tag" "$file"; else mv -- "$file" "$file.novatui-$later" || fail "mv $file"; fi
		done
		echo 'result=restored'
		;;
	restored)
		tag=$1
		shift
		for file in "$@"; do is_restored "$file" "$tag" || exit 4; done
		;;
	*) fail "argument $what" ;;
esac
