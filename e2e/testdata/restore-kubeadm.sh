# shellcheck shell=sh
# The stages of the fastest restore by hand that is known for kubeadm, for BenchmarkRestoreKubeadm.
# Each is called on all nodes at once, with the snapshot, the node's NAME=URL and those of all members.
set -eu
manifests=/etc/kubernetes/manifests

running() { crictl ps -q --label "io.kubernetes.container.name=$1"; }
uid_of() { crictl inspectp -o go-template --template '{{.status.metadata.uid}}' "$(crictl pods -q --latest --label "component=$1")"; }

# A kubelet that still knows the old pod would wait before it starts the new one.
forget() {
	crictl pods -q --label "component=$1" | xargs -r crictl rmp -f || true # the kubelet may be faster
	for _ in $(seq 100); do
		[ -d "/var/lib/kubelet/pods/$2" ] || break
		sleep 0.1
	done
}

start() {
	mv "/root/$1.yaml" "$manifests"
	until [ -n "$(running "$1")" ]; do sleep 0.1; done
}

take_tool() {
	cp "/proc/$(crictl inspect -o go-template --template '{{.info.pid}}' "$(running etcd)")/root/usr/local/bin/etcdutl" /root
}

api_off() {
	uid=$(uid_of kube-apiserver)
	mv "$manifests/kube-apiserver.yaml" /root
	running kube-apiserver | xargs -r crictl stop -t 2
	forget kube-apiserver "$uid"
}

etcd_off() {
	uid=$(uid_of etcd)
	mv "$manifests/etcd.yaml" /root
	while [ -n "$(running etcd)" ]; do sleep 0.1; done
	forget etcd "$uid"
	mv /var/lib/etcd/member /var/lib/etcd-old
}

restore() {
	/root/etcdutl snapshot restore "$1" --name "${2%%=*}" --initial-advertise-peer-urls "${2#*=}" --initial-cluster "$3" \
		--bump-revision 1000000000 --mark-compacted --data-dir /var/lib/etcd/new
	mv /var/lib/etcd/new/member /var/lib/etcd
	rmdir /var/lib/etcd/new
}

etcd_on() { start etcd; }
api_on() { start kube-apiserver; }
