# kube-call.sh SERVER KUBECONFIG PATH [KUBECONFIG PATH]…: gets each PATH from the API server with the credentials of its
# KUBECONFIG, which stay on the node. It stops at the first failure, and prints result= accepted, no-kubectl or the error.
#include lib.sh
wider_path
server=$1
shift
if ! have kubectl; then
	echo 'result=no-kubectl'
	exit 0
fi
while [ "$#" -ge 2 ]; do
	# kubeadm puts the name "kubernetes" into every API server's certificate, but not the loopback address.
	if ! said=$(lim 15 kubectl --kubeconfig "$1" --server "$server" --tls-server-name kubernetes --request-timeout 10s get --raw "$2" 2>&1 >/dev/null </dev/null); then
		printf 'result=%s: %s\n' "$1" "$(printf '%s' "$said" | tail -n 1 | cut -c 1-400)"
		exit 0
	fi
	shift 2
done
echo 'result=accepted'
