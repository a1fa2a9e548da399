//go:build e2e && linux

package kubeadm_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// restoreOnOne follows a tutorial: on one node, with etcdutl's default flags.
const restoreOnOne = `/proc/$(crictl inspect -o go-template --template '{{.info.pid}}' "$(containers etcd)")/root/usr/local/bin/etcdutl \
	snapshot restore /var/lib/etcd/snapshot.db --data-dir /var/lib/etcd/restored
mv /var/lib/etcd/restored /var/lib/etcd-from-backup
edit etcd 's#path: /var/lib/etcd$#path: /var/lib/etcd-from-backup#'`

// advice is the recommendation in a diagnosis.
type advice struct {
	Procedure string   `json:"procedure"`
	Nodes     []string `json:"nodes"`
	Why       string   `json:"why"`
}

func (c *cluster) readAdvice() advice {
	out, _ := c.operate("novatui diagnose -o json 2>/dev/null") // the exit status repeats the state
	var d struct {
		Recommended advice `json:"recommended"`
	}
	c.must(json.Unmarshal([]byte(out), &d))
	c.note("advice: %+v", d.Recommended)
	return d.Recommended
}

func (c *cluster) perform(steps ...step) { c.must(c.runSteps(steps...)) }

// requireOutput runs a command of the operator, which has to succeed and print some text.
func (c *cluster) requireOutput(command, want string) {
	out, err := c.operate(command)
	if c.note("$ %s\n%s", command, out); err != nil || !strings.Contains(unwrap(out), want) {
		c.t.Fatalf("%s: %v, want %q in:\n%s", command, err, want, out)
	}
}

// The restored node's kubelet and controllers write more objects than people have written to the majority.
func TestRestoreByHandOnOneNodeKeepsTheMajority(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	const alone = "kubectl --server https://127.0.0.1:6443 --tls-server-name kubernetes "
	c.perform((*cluster).startKubelets, waitUntilWorking,
		on("kubectl create deployment busy --image=none --replicas=30", node1), until(`[ "$(kubectl get pods -l app=busy -o name | wc -l)" = 30 ]`, node1),
		backup, on("kubectl create configmap after-backup; cp "+backupPath+" /var/lib/etcd/snapshot.db\n"+restoreOnOne, node1),
		until(alone+"get deployment busy; ! "+alone+"get configmap after-backup", node1),
		until(`for pod in $(`+alone+`get pods -l app=busy -o name); do `+alone+`patch $pod --subresource=status -p '{"status":{"message":"waiting"}}'; done`, node1))
	// The control plane of the restored node marks the others as lost after a while, and evicts their pods later.
	every := time.NewTicker(30 * time.Second)
	defer every.Stop()
	for i := range 10 {
		if a := c.readAdvice(); a.Procedure != "rejoin" || !slices.Equal(a.Nodes, []string{node1}) || !strings.Contains(a.Why, "Only Kubernetes itself") {
			t.Fatalf("diagnosis %d recommends %+v\n%s", i+1, a, c.readScreen())
		}
		<-every.C
	}
	c.requireOutput("novatui plan rejoin --node "+node1, "Remove member") // It needs no override.
	c.perform(on(alone+"create configmap only-here --from-literal=a=b", node1))
	c.requireOutput("novatui diagnose || true", "as YAML")
	c.requireOutput("novatui rejoin --node "+node1+" --confirm "+hosts.ClusterName+` --override "newer-data-exists=newer-data-exists `+hosts.ClusterName+`"`, "diverged-objects.yaml")
	saved, err := c.operate("cat state/novatui/runs/*/diverged-objects.yaml")
	if strings.Count(saved, "\nkind: ") != 1 {
		t.Errorf("want only the ConfigMap: %v\n%s", err, saved)
	}
	c.perform(waitUntilWorking, on("kubectl get configmap after-backup\ncat >/root/saved.yaml <<'END'\n"+saved+"\nEND\n"+
		"kubectl diff -f /root/saved.yaml | grep only-here; kubectl apply -f /root/saved.yaml; kubectl get configmap only-here", node2))
}

// The last node's --initial-cluster still lists the two that were removed, and there is no backup.
func TestLastMemberIsRescued(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	c.perform((*cluster).startKubelets, waitUntilWorking, on("grep -E -e '--initial-cluster=.*,.*,' $manifests/etcd.yaml", node3))
	for _, node := range []string{node1, node2} {
		c.perform(on("kubeadm reset -f", node), until("kubectl delete node --ignore-not-found "+node, node3))
		c.must(c.PowerCut(node))
	}
	c.perform(on(startWriter, node3), until(`[ "$(wc -l </root/acknowledged)" -ge 20 ]`, node3))
	c.must(errors.Join(c.PowerCut(node3), corruptDatabase(node3)(c), c.Boot(c.ctx, node3), exited("etcd", node3)(c)))
	c.requireOutput("sed -i '/name: master-[12],/d' novatui.yaml", "")
	if a := c.readAdvice(); a.Procedure != "restore" || strings.Contains(c.readScreen(), "of 3") {
		t.Fatalf("the diagnosis recommends %+v\n%s", a, c.readScreen())
	}
	// etcd 3.6 sends a new member a snapshot, so its WAL cannot verify the older values. That takes consent, and nothing else does.
	c.requireOutput("novatui restore --rescue --confirm "+hosts.ClusterName+` --override "rescue-exact=rescue-exact `+hosts.ClusterName+`"`, "etcd is healthy")
	c.perform(until(hasAllWritten, node3))
}

// There is no backup.
func TestPowerCutThatDamagesAllMembersLosesNoWrite(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	c.perform((*cluster).startKubelets, waitUntilWorking, damageAllMembers, exited("etcd"))
	c.requireOutput(repairCommand, "Repaired: etcd is healthy, and Kubernetes works")
	c.perform(until(hasAllWritten, node1))
}
