//go:build e2e && linux

package kubeadm_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	joinCommand = "novatui join --confirm=" + hosts.ClusterName + " --node "
	// wipeNode leaves only the packages, and the member in the cluster.
	wipeNode = removeAllPods + `systemctl disable -q kubelet; crictl rmi -a >/dev/null
rm -rf /etc/kubernetes /var/lib/etcd; find /var/lib/kubelet -mindepth 1 -maxdepth 1 ! -name pods -exec rm -rf {} +`
	// addPolicyByHand changes the API server behind kubeadm's back, as most operators do.
	addPolicyByHand = `printf '%s\n' 'apiVersion: audit.k8s.io/v1' 'kind: Policy' 'rules: [{level: None}]' >` + pkiDir + `audit.yaml
add_flag kube-apiserver --audit-policy-file=` + pkiDir + "audit.yaml"
)

// The run is killed in each of its steps, and in some of them the node loses its power too.
func TestJoinOfAReinstalledNodeIsResumed(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	c.perform(on(addPolicyByHand), (*cluster).startKubelets, waitUntilWorking, on(wipeNode, node3), on("kubectl delete node "+node3, node1))
	killed, cutIn := map[string]bool{}, map[string]bool{"copy-images": true, "join-prepare": true, "join-files": true, "start": true, "join-pods": true}
	for line := joinCommand + node3; ; line = "novatui resume --confirm=" + hosts.ClusterName {
		kind, err := killAtNewKind(c.Operate(c.ctx, "bash", "-c", fmt.Sprintf("exec %s/%s -o json", binDir, line)), killed)
		if c.note("killed in %q", kind); kind == "" {
			c.must(err)
			break
		}
		if cutIn[kind] {
			c.must(c.PowerCut(node3))
			c.must(c.Boot(c.ctx, node3))
			c.perform(on("systemctl start prepare-node containerd", node3))
		}
	}
	for kind := range cutIn {
		if !killed[kind] {
			t.Errorf("not killed in %s, only in %v", kind, killed)
		}
	}
	c.perform(waitUntilWorking, findNoPrivateKey,
		on(`grep -a -- --audit-policy-file /proc/"$(pidof kube-apiserver)"/cmdline; systemctl is-enabled kubelet`, node3),
		on(`kubectl get node -l node-role.kubernetes.io/control-plane --field-selector metadata.name=`+node3+` -o yaml | grep 'key: node-role'`, node1))
	c.requireOutput(repairCommand, "etcd is healthy, and Kubernetes works")
}

// The first run is killed before it starts the member, and rolled back. The second is killed in each of its steps.
func TestJoinWithoutQuorumIsRolledBackAndResumed(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	c.perform((*cluster).startKubelets, waitUntilWorking)
	c.perform(retireTwoNodes...)
	kill := func(line string, passed map[string]bool) (string, error) {
		return killAtNewKind(c.Operate(c.ctx, "bash", "-c", fmt.Sprintf("exec %s/%s -o json", binDir, line)), passed)
	}
	before := c.readAllFiles()[node2]
	passed := map[string]bool{"join-check": true, "copy-images": true, "join-prepare": true, "kubelet-off": true, "join-files": true}
	if kind, err := kill(joinCommand+node2, passed); kind != "join-kubelet" {
		t.Fatalf("killed in %q: %v", kind, err)
	}
	c.requireOutput(`novatui rollback "$(ls state/novatui/runs)" --confirm=`+hosts.ClusterName, "")
	if changed := listChangedFiles(before, c.readAllFiles()[node2]); len(changed) > 0 {
		t.Errorf("after the rollback there are other files than before the run: %s", changed)
	}
	killed := map[string]bool{}
	for line := joinCommand + node2; ; line = "novatui resume --confirm=" + hosts.ClusterName {
		kind, err := kill(line, killed)
		if c.note("killed in %q", kind); kind == "" {
			c.must(err)
			break
		}
	}
	c.perform(until("kubectl get namespace shop", node1, node2), findNoPrivateKey)
}

func TestJoinIsRolledBackAndKeepsTheMember(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	c.perform((*cluster).startKubelets, waitUntilWorking)
	listMembers := func() string {
		out, err := c.shell(node1, defineEtcdctl+"etcdctl member list")
		c.must(err)
		return out
	}
	members := listMembers()
	c.perform(on("rm -rf /etc/kubernetes", node2), until(`[ -z "$(containers etcd)" ]`, node2))
	const listFiles = `find /etc/kubernetes /var/lib/kubelet/pki /var/lib/kubelet/*.* ! -type d -exec sha256sum {} + 2>/dev/null | sort; systemctl is-enabled kubelet`
	before, _ := c.shell(node2, listFiles)

	// It is killed in the first kind of step that is not listed, which starts the kubelet on the new files.
	passed := map[string]bool{"join-check": true, "copy-images": true, "join-prepare": true, "kubelet-off": true, "join-files": true}
	kind, err := killAtNewKind(c.Operate(c.ctx, "bash", "-c", fmt.Sprintf("exec %s/%s -o json", binDir, joinCommand+node2)), passed)
	if kind != "join-kubelet" {
		t.Fatalf("killed in %q: %v", kind, err)
	}
	c.requireOutput(`novatui rollback "$(ls state/novatui/runs)" --confirm=`+hosts.ClusterName, "")
	if after, _ := c.shell(node2, listFiles); after != before {
		t.Errorf("before the run:\n%s\nafter the rollback:\n%s", before, after)
	}
	c.perform(on(hasNoKeyCopies, node2))
	c.requireOutput(repairCommand, "Repaired")
	c.perform(on(hasNoKeyCopies, node2))
	c.must(c.checkRepaired())
	if now := listMembers(); now != members {
		t.Errorf("members before:\n%s\nnow:\n%s", members, now)
	}
}

// joinByScript is kubeadm's own way for a node that was reset. The node cannot pull images, which its preflight would.
func joinByScript(c *cluster) error {
	const key = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"
	join, err := c.shell(node1, "kubectl delete node "+node3+" >/dev/null && kubeadm init phase upload-certs --upload-certs --certificate-key "+key+
		" >/dev/null 2>&1 && kubeadm token create --print-join-command 2>/dev/null")
	if err != nil {
		return fmt.Errorf("preparing the join: %w: %s", err, join)
	}
	return c.onNodes([]string{node3}, strings.TrimSpace(join)+" --control-plane --skip-phases=preflight --certificate-key "+key)
}

// BenchmarkRepair reports the time until kubectl reads through a node again, beside `kubeadm reset` and `kubeadm join`.
func BenchmarkRepair(b *testing.B) {
	c := startCluster(b, kit.Places()[0], 3)
	c.perform((*cluster).startKubelets, waitUntilWorking)
	reset := on("kubeadm reset -f >/dev/null", node3)
	measure := func(steps ...step) time.Duration {
		began := time.Now()
		c.perform(steps...)
		c.perform(until("kubectl --kubeconfig "+adminLogin+" --server https://127.0.0.1:6443 --tls-server-name kubernetes get namespace shop", node3))
		took := time.Since(began)
		c.perform(waitUntilWorking)
		return took
	}
	breakFile := []step{on("rm "+pkiDir+"sa.key; kill_containers kube-apiserver", node3), logged("kube-apiserver", "sa.key", node3)}
	var fix, join, script, scriptJoin testkit.Rounds
	for b.Loop() {
		c.perform(breakFile...)
		fix = append(fix, measure(operate(repairCommand)))
		c.perform(breakFile...)
		began := time.Now()
		c.perform(reset)
		resetting := time.Since(began)
		took := measure(joinByScript)
		script, scriptJoin = append(script, resetting+took), append(scriptJoin, took)
		c.perform(reset)
		join = append(join, measure(operate(joinCommand+node3)))
	}
	whole := script.Report(b, "reset-and-join")
	scriptJoin.Report(b, "kubeadm-join")
	testkit.ReportAgainst(b, "fix/script", fix.Report(b, "fix")/whole, 0.5)
	testkit.ReportAgainst(b, "join/script", join.Report(b, "join")/whole, 1)
}
