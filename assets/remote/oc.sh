# oc.sh ROOT WORDS…: oc as the administrator, at this master's own API server. The second kubeconfig is for the time
# when the certificate with which that serves has expired.
#include lib.sh
configs=$1/etc/kubernetes/static-pod-resources/kube-apiserver-certs/secrets/node-kubeconfigs
shift
wider_path
{ said=$(oc --kubeconfig="$configs/localhost.kubeconfig" --request-timeout=10s "$@" 2>&1 >&3); } 3>&1 && exit 0
case $said in *x509:*) exec oc --kubeconfig="$configs/localhost-recovery.kubeconfig" --request-timeout=10s "$@" ;; esac
fail "$said"
