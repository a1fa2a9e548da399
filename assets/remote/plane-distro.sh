# plane-distro.sh ROOT KUBECONFIG: the admin kubeconfig of a K3s, RKE2 or k0s server, and the certificates and the key
# that it refers to. The sections are those of plane.sh.
#include lib.sh
#include credentials.sh
config=$2

echo '@begin'
send_file admin "$config"
for key in certificate-authority client-certificate client-key; do
	send_file "$key" "$(sed -n "s/^ *$key: *\\(\\/.*\\)/\\1/p" "$config" 2>/dev/null | head -n 1)"
done
echo '@end'
