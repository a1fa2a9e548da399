//go:build e2e && linux

package kubeadm_test

import (
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// In each test here the record is from before something that must not be undone. No run refreshes it, and no mirror pod
// knows better, because the agent cannot run.

const (
	keepRecord = "cp -a /var/lib/novatui/baseline /root/record"
	ageRecord  = forgetRecord + "; cp -a /root/record /var/lib/novatui/baseline; rm -rf /var/lib/novatui/bin; touch /var/lib/novatui/bin"
	// stopEtcd is an edit that etcd rejects.
	stopEtcd = "add_flag etcd --heartbeat-interval=5000"
)

// The older etcd is the same program under the tag of the minor version before.
func TestGoingBackKeepsANewMinorVersionOfEtcd(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 1)
	const becomeOlder = `image=$(sed -n 's/^ *image: //p' $manifests/etcd.yaml); cp $manifests/etcd.yaml /root/new.yaml
		ctr -n k8s.io images tag "$image" "${image%:*}:3.5.24-0"; edit etcd "s#$image#${image%:*}:3.5.24-0#"`
	c.perform(on(becomeOlder), (*cluster).startKubelets, waitUntilWorking, awaitRecord,
		on(keepRecord+"\n"+removeAllPods+"cp /root/new.yaml $manifests/etcd.yaml; systemctl start kubelet"), waitUntilWorking,
		on(ageRecord+"\n"+stopEtcd), logged("etcd", "at least as 5 times"))
	c.requireOutput("novatui changes || true", "etcd:3.5.24-0")
	c.runOrFail(repairCommand)
	c.perform(waitUntilWorking, on("cmp /root/new.yaml $manifests/etcd.yaml"))
}

// The first node's recorded manifest founds a cluster of its own.
func TestGoingBackKeepsAReplacedMember(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	c.perform((*cluster).startKubelets, waitUntilWorking, awaitRecord, on(keepRecord),
		on(removeAllPods+zeroPagesOf+databasePath+"; systemctl start kubelet", node1), exited("etcd", node1))
	c.requireOutput(repairCommand, "Repaired")
	c.perform(waitUntilWorking, on(ageRecord), on("cp $manifests/etcd.yaml /root/new.yaml; "+stopEtcd, node1), logged("etcd", "at least as 5 times", node1))
	c.requireOutput("novatui changes || true", "--initial-cluster-state=existing")
	c.runOrFail(repairCommand)
	c.perform(waitUntilWorking, on("cmp /root/new.yaml $manifests/etcd.yaml", node1))
}

func TestGoingBackKeepsANewCA(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 1)
	const rotate = ownImages + `cd ` + pkiDir + `; mv front-proxy-* /root
		for name in front-proxy-ca front-proxy-client; do kubeadm init phase certs $name $version; done; kill_containers kube-apiserver`
	c.perform((*cluster).startKubelets, waitUntilWorking, awaitRecord, on(keepRecord+"\n"+rotate), waitUntilWorking,
		on(ageRecord+"; rm "+pkiDir+"front-proxy-ca.crt; kill_containers kube-apiserver"), logged("kube-apiserver", "front-proxy-ca.crt: no such"))
	c.requireOutput("novatui changes || true", "front-proxy-ca.crt")
	c.requireOutput(repairCommand+" || true", "Not repaired")
	c.perform(on("[ ! -e " + pkiDir + "front-proxy-ca.crt ]"))
}
