# print_credentials KUBECONFIG: its embedded client certificate and key, as the file that the kubelet rotates has them.
print_credentials() {
	for part in certificate key; do
		sed -n "s/^ *client-$part-data: //p" "$1" | base64 -d || fail "reading the $part in $1"
	done
}
