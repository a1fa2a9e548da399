# check-podman.sh ROOT: refuses unless podman works and has etcd's image, from which OpenShift's restore script
# takes etcdctl. The script runs when etcd is stopped everywhere, which is too late to find that out.
#include lib.sh
root=$1
wider_path
have podman || refuse 'podman is not installed'
settings=$root/etc/kubernetes/static-pod-resources/etcd-certs/configmaps/etcd-scripts/etcd.env
image=$(sed -n 's/^\(export \)\{0,1\}ETCD_IMAGE="\{0,1\}\([^" ]*\).*/\2/p' "$settings" | tail -n 1)
[ -n "$image" ] || refuse "$settings does not set ETCD_IMAGE"
said=$(lim 20 podman image exists "$image" 2>&1 </dev/null)
status=$?
case $status in
	0) ;;
	1) refuse "podman does not have etcd's image. Pull it: podman pull --authfile=/var/lib/kubelet/config.json $image" ;;
	*) refuse "podman failed with status $status: $(printf '%s' "$said" | tail -n 1)" ;;
esac
