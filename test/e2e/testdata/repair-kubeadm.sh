# shellcheck shell=sh
# The stages of the fastest restore and rejoin by hand that are known for kubeadm, for BenchmarkKubeadm. Those of a
# restore are called on all nodes at once, with the snapshot, the node's NAME=URL and those of all members.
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

# use_etcdctl: ctl runs the etcdctl of this node's member.
use_etcdctl() { image=/proc/$(crictl inspect -o go-template --template '{{.info.pid}}' "$(running etcd)")/root; }
ctl() {
	pki=/etc/kubernetes/pki/etcd
	"$image/usr/local/bin/etcdctl" --endpoints https://127.0.0.1:2379 --cacert $pki/ca.crt --cert $pki/server.crt --key $pki/server.key "$@"
}

# add_again NAME URL: prints the new member's ID and its initial cluster.
add_again() {
	use_etcdctl
	ctl member remove "$(ctl member list | awk -F ', ' -v url="$2" '$4 == url { print $1 }')" >/dev/null
	until added=$(ctl member add "$1" --learner --peer-urls "$2" 2>/dev/null); do sleep 0.5; done
	printf '%s\n' "$added" | sed -n 's/^Member *\([0-9a-f]*\) added.*/\1/p; s/^ETCD_INITIAL_CLUSTER="\(.*\)"/\1/p' | tr '\n' ' '
}

join() {
	sed -i -e '/--initial-cluster-state=/d' \
		-e "s|^\( *- \)--initial-cluster=.*|\1--initial-cluster=$1\n\1--initial-cluster-state=existing|" /root/etcd.yaml
	start etcd
}

promote() {
	use_etcdctl
	until ctl member promote "$1" >/dev/null 2>&1; do sleep 0.2; done
}
