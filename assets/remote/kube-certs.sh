# kube-certs.sh WHAT ARGUMENT…: the certificates of Kubernetes that `kubeadm certs renew` does not cover. Private keys
# stay in variables of this shell and in the files. A replaced FILE is kept as FILE.novatui-TAG.
#   show FILE…                      prints the certificates in the files
#   kubelet FILE TAG KUBEADM USER   gives the kubelet's kubeconfig, or the file that it rotates, a new certificate
#   copy FILE TAG SOURCE            gives a kubeconfig the certificate of another one
#   restored TAG FILE…              answers whether each file is as it was before the run of TAG
#include lib.sh
#include credentials.sh
#include cert-model.sh
what=$1
shift

resolve() { if [ -L "$1" ]; then readlink -f -- "$1"; else printf '%s' "$1"; fi; }

# take_credentials KUBECONFIG-TEXT: its client certificate and key, in $certificate and $key.
take_credentials() {
	certificate=$(printf '%s\n' "$1" | awk '$1 == "client-certificate-data:" { print $2 }')
	key=$(printf '%s\n' "$1" | awk '$1 == "client-key-data:" { print $2 }')
	[ -n "$certificate" ] && [ -n "$key" ] || fail "there is no client certificate and key for $file"
}

# print_kubeconfig: $file with those credentials, and all else as it is.
print_kubeconfig() {
	{
		printf '%s\n' "$certificate" "$key"
		cat -- "$file"
	} | awk '
		NR <= 2 { value[NR == 1 ? "client-certificate-data:" : "client-key-data:"] = $0; next }
		$1 in value { $0 = substr($0, 1, index($0, ":")) " " value[$1]; replaced++ }
		{ print }
		END { exit replaced != 2 }'
}

print_pem() { printf '%s' "$certificate" | base64 -d && printf '%s' "$key" | base64 -d; }

# replace FUNCTION: puts what it prints in the place of $file, at once or not at all.
replace() {
	[ -f "$file" ] || refuse "$file does not exist"
	new="$file.novatui-new" kept="$file.novatui-$tag"
	no_links "$new" "$kept" "$kept.part"
	text=$("$1") || refuse "$file does not have exactly one embedded client certificate and key"
	cp -p -- "$file" "$new" || fail "cp $file"
	l=$(label "$file")
	if [ -n "$l" ] && have chcon; then chcon -- "$l" "$new" || fail "chcon $new"; fi
	printf '%s\n' "$text" >"$new" || fail "writing $new"
	settle "$new"
	keep_old "$file" "$kept"
	mv -- "$new" "$file" || fail "mv $new"
	settle "${file%/*}"
	echo 'result=renewed'
}

case $what in
	show)
		echo '@begin'
		report_credentials "$@"
		echo '@end'
		;;
	kubelet)
		# The kubelet's next rotation fails unless kubelet-client-current.pem is still a link.
		file=$(resolve "$1") tag=$2
		# Without a configuration kubeadm asks the API server, and then the internet.
		config=$(print_kubeadm_config "$3" "$file" || lim 60 "$3" config print init-defaults </dev/null) || fail 'kubeadm config print'
		# This command ignores the lifetime in its configuration.
		period=$(printf '%s\n' "$config" | sed -n 's/^certificateValidityPeriod: //p')
		issued=$(printf '%s\n' "$config" | lim 60 "$3" kubeconfig user --config /dev/stdin --org system:nodes --client-name "$4" \
			${period:+--validity-period "$period"}) || fail 'kubeadm kubeconfig user'
		take_credentials "$issued"
		case $1 in *.pem) replace print_pem ;; *) replace print_kubeconfig ;; esac
		;;
	copy)
		file=$(resolve "$1") tag=$2
		take_credentials "$(cat -- "$3")"
		replace print_kubeconfig
		;;
	restored)
		tag=$1
		shift
		for file in "$@"; do
			file=$(resolve "$file")
			if exists "$file.novatui-$tag" && ! cmp -s "$file" "$file.novatui-$tag"; then exit 4; fi
		done
		;;
	*) fail "argument $what" ;;
esac
