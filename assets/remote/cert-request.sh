# cert-request.sh DIR NAME KEY USER GROUP MODE LABEL SUBJECT EXTENSION…: makes DIR/NAME.csr, a
# signing request for a private key of this node, which never leaves it. A key that is not there
# yet is made, with the given owner, mode and SELinux label, and noted in DIR/NAME.generated for a rollback.
#include lib.sh
dir=$1 name=$2 key=$3 user=$4 group=$5 mode=$6 selinux=$7 subject=$8
shift 8
sane "$dir"
have openssl || refuse "this node has no openssl"
no_links "$dir" "$key.part"
mkdir -p -- "$dir" || fail "mkdir $dir"
chmod 700 -- "$dir" || fail "chmod $dir"
if ! exists "$key"; then
	if [ ! -d "${key%/*}" ]; then (umask 022 && mkdir -p -- "${key%/*}") || fail "mkdir ${key%/*}"; fi
	openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out "$key.part" 2>/dev/null </dev/null ||
		fail "making a private key"
	give "$key.part" "$user" "$group" "$mode" "$selinux"
	printf '%s %s\n' "$(sum "$key.part")" "$key" >"$dir/$name.generated" || fail "writing $dir/$name.generated"
	settle_all "$key.part" "$dir"
	mv -- "$key.part" "$key" || fail "mv $key.part"
	settle "${key%/*}"
fi
# With a passphrase on the command line openssl asks nobody for one.
openssl pkey -in "$key" -passin pass: -noout 2>/dev/null </dev/null || refuse "$key is no private key that can be read without a passphrase"
cd -- "$dir" || fail "cd $dir"
{
	printf '%s\n' '[req]' 'prompt = no' 'distinguished_name = name' 'req_extensions = extensions' 'string_mask = utf8only' '[name]' '[extensions]'
	printf '%s\n' "$@"
} >"$name.cnf" || fail "writing $name.cnf"
openssl req -new -sha256 -utf8 -config "$name.cnf" -subj "$subject" -key "$key" -passin pass: -out "$name.csr" </dev/null ||
	fail "making a signing request"
echo 'result=written'
