# join-files.sh ROOT DIR KUBEADM RUNTIME NAME ADDRESS PORT TRANSLATE JOIN DATA OWNER: makes the bundle DIR/files.tar, which
# rebuild-files.sh installs, of what join-send.sh prints on a peer. Nothing outside DIR changes.
# The node's kubeadm issues its certificates and kubeconfigs, from the cluster's own config. TRANSLATE is the sed script
# that makes the peer's files this node's, and JOIN that for etcd's manifest. DATA, if given, must have a WAL of OWNER.
#   shared    replaces what the node has
#   own       is taken only where the node has none
#   pod       is a manifest, and taken likewise
#   held      is etcd's manifest, which stays outside the kubelet's directory
#include lib.sh
#include kubelet-pem.sh
#include wal-owner.sh
root=$1 dir=$2 kubeadm=$3 runtime=$4 name=$5 address=$6 port=$7 translate=$8 join=$9
shift 9
sane "$dir"
if [ -n "$1" ]; then require_wal_of "$1" "$2"; fi
work=$dir/join
tree=$work/tree items=$work/items
kube=$tree/etc/kubernetes
no_links "$dir" "$work"
# It holds only copies, among them the keys of the CAs.
clear_temporary() { rm -rf -- "$work"; }
clear_temporary
trap clear_temporary EXIT
mkdir -p -- "$tree" "$items" || fail "mkdir $work"

receive() {
	while IFS= read -r line; do
		case $line in
			end) tar -xmof - -C "$tree" && cat >/dev/null; return ;;
			'|certificatesDir:'*) ;;
			'|'*) printf '%s\n' "${line#?}" >>"$work/kubeadm.yaml" ;;
			*) printf '%s\n' "$line" >>"$work/sent" ;;
		esac
	done
	return 1
}

# add KIND OWNER MODE PATH: the input is its content.
number=0
add() {
	number=$((number + 1))
	cat >"$items/$number" && printf '%s %s %s %s %s\n' "$number" "$@" >>"$items/index" || fail "writing $items/$number"
}

# adapt FILE: a kubelet that is not told its name takes the host's, which the cluster may not know it by.
adapt() {
	sed -e "$translate" "$tree$1" >"$work/adapted" || fail "editing $1"
	case $1 in */kubeadm-flags.env) ;; *) return 0 ;; esac
	if [ "$(uname -n | tr '[:upper:]' '[:lower:]')" != "$name" ] && ! grep -q -e --hostname-override= "$work/adapted"; then
		sed -e "$translate" -e "s/^KUBELET_KUBEADM_ARGS=\"/&--hostname-override=$name /" "$tree$1" >"$work/adapted" || fail "editing $1"
	fi
}

add_sent() {
	while read -r kind owner mode file <&3; do
		case $file/ in */../*) refuse "the peer has sent $file" ;; esac
		case $kind in
			dir) [ -d "$root$file" ] || add dir "$owner" "$mode" "$file" </dev/null ;;
			shared) add file "$owner" "$mode" "$file" <"$tree$file" ;;
			held)
				sed -e "$translate" -e "$join" "$tree$file" >"$work/adapted" || fail "editing $file"
				add held "$owner" "$mode" "/etc/kubernetes/novatui/${file##*/}" <"$work/adapted"
				;;
			*)
				if [ -s "$root$file" ]; then continue; fi
				case $kind:$file in pod:* | *:/var/lib/kubelet/*) adapt "$file" ;; *) cp -- "$tree$file" "$work/adapted" ;; esac
				if [ "$kind" = own ]; then kind='file'; fi
				add "$kind" "$owner" "$mode" "$file" <"$work/adapted"
				;;
		esac
	done 3<"$work/sent"
}

issue() {
	version=$(grep '^apiVersion:' "$work/kubeadm.yaml")
	printf 'certificatesDir: "%s"\n---\n%s\nkind: InitConfiguration\nlocalAPIEndpoint: {advertiseAddress: "%s", bindPort: %s}\n' \
		"$kube/pki" "$version" "$address" "$port" >>"$work/kubeadm.yaml"
	printf 'nodeRegistration: {name: "%s", criSocket: "%s"}\n' "$name" "$runtime" >>"$work/kubeadm.yaml"
	"$kubeadm" init phase certs all --config "$work/kubeadm.yaml" >&2 || fail 'kubeadm init phase certs'
	for user in admin controller-manager scheduler kubelet; do
		"$kubeadm" init phase kubeconfig "$user" --config "$work/kubeadm.yaml" --kubeconfig-dir "$kube" >&2 || fail "kubeadm init phase kubeconfig $user"
	done
}

# add_kubelet: as after kubeadm's kubelet-finalize, the certificate is where the kubelet rotates it.
add_kubelet() {
	current=/var/lib/kubelet/pki/kubelet-client-current.pem first=/var/lib/kubelet/pki/kubelet-client-${dir##*/}.pem
	print_credentials "$kube/kubelet.conf" >"$work/adapted"
	add file 0:0 600 "$first" <"$work/adapted"
	printf '%s' "$root$first" >"$work/adapted"
	add link 0:0 777 "$current" <"$work/adapted"
	sed -e "s#client-certificate-data: .*#client-certificate: $root$current#" -e "s#client-key-data: .*#client-key: $root$current#" \
		"$kube/kubelet.conf" >"$work/adapted" || fail 'editing kubelet.conf'
	add file 0:0 600 /etc/kubernetes/kubelet.conf <"$work/adapted"
}

add_issued() {
	for file in "$kube"/pki/*.* "$kube"/pki/etcd/*.* "$kube/admin.conf" "$kube/controller-manager.conf" "$kube/scheduler.conf"; do
		case $file in *.crt) mode=644 ;; *) mode=600 ;; esac
		if [ -f "$file" ] && ! cut -d ' ' -f 4- "$work/sent" | grep -qxF -- "${file#"$tree"}"; then
			add file 0:0 "$mode" "${file#"$tree"}" <"$file"
		fi
	done
}

receive || fail 'the peer has not sent all files'
issue
add_sent
add_issued
add_kubelet
tar -cf "$dir/files.tar.part" -C "$items" . || fail "writing $dir/files.tar.part"
settle "$dir/files.tar.part"
mv -- "$dir/files.tar.part" "$dir/files.tar" || fail "mv $dir/files.tar.part"
settle "$dir"
echo 'result=installed'
