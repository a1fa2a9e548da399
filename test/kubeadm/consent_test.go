//go:build e2e && linux

package kubeadm_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// joinAsWorker has kubeadm make a worker of the third node, which was reset.
func joinAsWorker(c *cluster) error {
	join, err := c.shell(node1, "kubectl delete node "+node3+" >/dev/null && kubeadm token create --print-join-command 2>/dev/null")
	if err != nil {
		return fmt.Errorf("preparing the join: %w: %s", err, join)
	}
	return c.onNodes([]string{node3}, strings.TrimSpace(join)+" --skip-phases=preflight")
}

func TestRepairGivesNoKeysToANodeThatHasLeft(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	requireLeftAlone := func() {
		t.Helper()
		c.perform(on(`[ -z "$(find /etc/kubernetes /var/lib/novatui -name '*ca.key' -o -name sa.key 2>/dev/null)" ]`, node3),
			on(defineEtcdctl+`[ "$(etcdctl member list | wc -l)" = 2 ]`, node1))
	}
	c.perform((*cluster).startKubelets, waitUntilWorking, on("kubeadm reset -f >/dev/null", node3))
	c.requireOutput(repairCommand+"; [ $? = 3 ]", node3+" gets the private keys")
	requireLeftAlone()

	c.perform(joinAsWorker, on("systemctl stop kubelet", node3))
	c.requireOutput(repairCommand, "Nothing to repair")
	c.requireOutput(joinCommand+node3+"; [ $? = 3 ]", "no-worker")
	requireLeftAlone()

	c.perform(on("kubeadm reset -f >/dev/null", node3))
	c.requireOutput(joinCommand+node3, "All steps completed")
	c.perform(waitUntilWorking)
}

func TestRepairKeepsTheFlagsOfAManifest(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	const manifest, repaired = "$manifests/kube-apiserver.yaml", "Repaired: etcd is healthy, and Kubernetes works"
	runsWith := func(flag string, nodes ...string) step {
		return until(`grep -qa -- `+flag+` /proc/"$(pidof kube-apiserver)"/cmdline`, nodes...)
	}
	hasEnded := until(`[ -z "$(containers kube-apiserver)" ]`, node2)
	c.perform(on("cp "+manifest+" /root/", node2), on(writeProviders(provider("aescbc", "key1", oldKey))+enableEncryption),
		(*cluster).startKubelets, waitUntilWorking, on("rm "+manifest, node2), hasEnded)
	c.requireOutput(repairCommand, repaired)
	c.perform(runsWith("--encryption-provider-config", node2), on("rm /root/kube-apiserver.yaml; mv "+manifest+" /root/", node2), hasEnded)
	c.requireOutput(repairCommand, "Move /root/kube-apiserver.yaml")

	// A stopped kubelet removes neither the container nor the mirror pod.
	c.perform(on("add_flag kube-apiserver --audit-log-maxage=7", node2), runsWith("--audit-log-maxage", node2), waitUntilWorking,
		until("kubectl -n kube-system get pod kube-apiserver-"+node2+" -o yaml | grep -q audit-log-maxage", node1),
		on("systemctl stop kubelet; rm "+manifest+"; kill_containers kube-apiserver", node2))
	const fix, differs = "novatui fix-cause --node " + node2 + " --confirm=" + hosts.ClusterName, "has last run with other flags: --audit-log-maxage"
	c.requireOutput(fix+"; [ $? = 3 ]", differs)
	c.perform(on("crictl rm $(crictl ps -aq --name '^kube-apiserver$')", node2))
	c.requireOutput(fix+"; [ $? = 3 ]", differs)
	c.requireOutput(fix+" --override 'manifest-flags=manifest-flags "+hosts.ClusterName+"'", "All steps completed")
}
