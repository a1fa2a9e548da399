# join-check.sh ROOT RUNTIME KUBEADM VERSION: refuses unless this node has the programs to join a control plane of that
# minor version of Kubernetes, such as v1.34. It changes nothing.
#include lib.sh
#include pod.sh
root=$1 runtime=$2 kubeadm=$3 version=$4
patience=20

for program in kubelet kubectl crictl; do have "$program" || refuse "$program is not installed"; done
for said in "$("$kubeadm" version -o short)" "$(kubelet --version)"; do
	case $said in *"$version".*) ;; *) refuse "the cluster runs Kubernetes $version: install kubeadm and the kubelet of that version, not ${said##* }" ;; esac
done
pod_crictl version >/dev/null || refuse "no container runtime answers at $runtime: start it"
