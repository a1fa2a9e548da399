//go:build e2e && linux

package kubeadm_test

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	repairCommand = "novatui repair --confirm=" + hosts.ClusterName
	// removeAllPods leaves a node as after a boot.
	removeAllPods = "systemctl stop kubelet; crictl rmp -fa >/dev/null || crictl rmp -fa >/dev/null\n"
	kubeletCert   = "/var/lib/kubelet/pki/kubelet-client-current.pem"
	containerdDB  = "/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db"
	zeroPagesOf   = "dd if=/dev/zero bs=4096 count=2 conv=notrunc,fsync status=none of="
)

// incident is a fault that one `novatui repair` must end.
type incident struct {
	name string
	// blamed are the nodes whose files may change.
	blamed []string
	steps  []step
	// exact says that the repair brings every file back as it was.
	exact bool
}

var incidents = []incident{
	{"flag-typo", []string{node2}, []step{on(misspellFlag, node2), logged("kube-apiserver", "unknown flag", node2)}, true},
	{"kubelet-config-empty", []string{node2}, []step{on(removeAllPods+": >"+kubeletConfig+"; systemctl start kubelet", node2), kubeletLogged("was empty", node2)}, true},
	{"signing-key-missing", []string{node3}, []step{on("rm "+pkiDir+"sa.key; kill_containers kube-apiserver", node3), logged("kube-apiserver", "sa.key", node3)}, true},
	{"kubeconfig-empty", []string{node1}, []step{on(": >"+kubernetesDir+"scheduler.conf; kill_containers kube-scheduler", node1)}, false},
	{"kubelet-certificate-empty", []string{node3}, []step{
		on(": >"+kubeletCert+"; systemctl restart kubelet", node3), kubeletLogged("command failed", node3),
	}, false},
	{"scheduler-manifest-deleted", []string{node3}, []step{on("rm $manifests/kube-scheduler.yaml", node3), until(`[ -z "$(containers kube-scheduler)" ]`, node3)}, true},
	{"etcd-manifest-deleted", []string{node3}, []step{on("rm $manifests/etcd.yaml", node3), until(`[ -z "$(containers etcd)" ]`, node3)}, false},
	{"images-gone", []string{node3}, []step{on(removeAllPods+"crictl rmi -a >/dev/null; systemctl start kubelet", node3), kubeletLogged("CreatePodSandbox|ErrImagePull", node3)}, true},
	{"kubeadm-reset", []string{node3}, []step{on("kubeadm reset -f --skip-phases=remove-etcd-member >/dev/null; rm -rf /var/lib/etcd", node3)}, false},
	{"etc-kubernetes-deleted", []string{node2}, []step{on("rm -rf /etc/kubernetes", node2), until(`[ -z "$(containers etcd)" ]`, node2)}, false},
	{"manifests-deleted", []string{node1}, []step{on("rm -r $manifests", node1), until(`[ -z "$(containers etcd)" ]`, node1)}, false},
	{"two-databases-corrupt", []string{node2}, []step{corruptTwoDatabases}, false},
	{"node-ip-stale", []string{node3}, []step{on(`sed -i 's/\(--node-ip=[0-9.]*\)\.[0-9]*/\1.254/' `+kubeletFlags+"; systemctl restart kubelet", node3)}, true},
	{"host-name-changed", []string{node2}, []step{
		on("hostname cp-2.example.internal; sed -i 's/ *--hostname-override=[^ \"]*//' "+kubeletFlags+"; systemctl restart kubelet", node2), kubeletLogged("cp-2.*forbidden", node2),
	}, false},
	{"new-pki", []string{node2}, []step{func(c *cluster) error { return on(fmt.Sprintf(createPKI, c.Address(node2)), node2)(c) }}, false},
	{"two-credentials", []string{node1, node3}, []step{
		on(": >"+pkiDir+"apiserver.crt; kill_containers kube-apiserver", node1), on("rm "+pkiDir+"ca.crt; kill_containers kube-apiserver", node3),
		logged("kube-apiserver", "ca.crt", node3),
	}, false},
	// Without an API server the restarted kubelet would leave the old etcd running beside the new one.
	{"peer-port-without-api", []string{node2}, []step{
		on(`edit etcd 's/\(--listen-peer-urls=.*\):2380/\1:12380/'`, node2), logged("etcd", "listen-peer-urls.*:12380", node2),
		on("cp "+pkiDir+"front-proxy-ca.key "+pkiDir+"apiserver-etcd-client.key; kill_containers kube-apiserver", node2),
		logged("kube-apiserver", "private key does not match", node2),
	}, false},
	{"two-faults", []string{node1, node2}, []step{
		on(stopKubeletAndPods, node1), on(wrongEndpoint, node2), logged("kube-apiserver", "2739", node2),
	}, false},
}

// hasOneEtcdPod fails if the etcd that runs is not that of the newest pod, which the kubelet keeps alive. A
// kubelet that has had another name leaves a pod of that name, which does not count.
const hasOneEtcdPod = `pod=$(crictl pods -q --latest --name '^etcd-master-')
[ -n "$pod" ] && [ -n "$(crictl ps -q --name '^etcd$' --pod "$pod")" ] ||
	{ crictl pods --name '^etcd-'; crictl ps -a --name '^etcd$'; exit 1; }`

// createPKI has kubeadm make new CAs and all that they sign, as some guides advise for expired certificates.
const createPKI = `cd /etc/kubernetes; rm -r pki admin.conf controller-manager.conf scheduler.conf
flags="--kubernetes-version $(kubeadm version -o short) --apiserver-advertise-address %s"
kubeadm init phase certs all $flags
for user in admin controller-manager scheduler; do kubeadm init phase kubeconfig $user $flags; done
kill_containers 'etcd|kube-apiserver|kube-controller-manager|kube-scheduler'; systemctl restart kubelet`

// corruptTwoDatabases is one power cut that hits etcd's database on one node and containerd's on another, and so costs the quorum.
func corruptTwoDatabases(c *cluster) error {
	for _, s := range []step{
		on(removeAllPods+"systemctl stop containerd", node2, node3),
		on(zeroPagesOf+"/var/lib/etcd/member/snap/db", node2), on(zeroPagesOf+containerdDB, node3),
		on("systemctl start containerd kubelet || true", node2, node3), exited("etcd", node2),
	} {
		if err := s(c); err != nil {
			return err
		}
	}
	return nil
}

// The incidents follow each other on one cluster, so each also shows that the repair before it has left nothing behind.
func TestRepair(t *testing.T) {
	labtest.OnlyFull(t)
	only := regexp.MustCompile(os.Getenv("ONLY"))
	c := startCluster(t, kit.Places()[0], 3)
	c.perform((*cluster).startKubelets, waitUntilWorking)
	c.requireOutput(repairCommand, "Nothing to repair")
	for _, in := range incidents {
		if !only.MatchString(in.name) {
			continue
		}
		c.note("INCIDENT %s", in.name)
		before := c.readAllFiles()
		c.perform(in.steps...)
		c.requireOutput(repairCommand, "Repaired: etcd is healthy, and Kubernetes works")
		c.must(c.checkRepaired())
		c.perform(on(hasOneEtcdPod))
		for node, files := range c.readAllFiles() {
			if changed := listChangedFiles(before[node], files); len(changed) > 0 && (in.exact || !slices.Contains(in.blamed, node)) {
				t.Errorf("%s: %s has other files than before the incident: %s", in.name, node, changed)
			}
		}
	}
	c.requireNoKeyInRuns()
}

func (c *cluster) readAllFiles() map[string]nodeFiles {
	all := map[string]nodeFiles{}
	for _, node := range c.Nodes() {
		files, err := c.readFiles(node)
		c.must(err)
		all[node] = files
	}
	return all
}

func listChangedFiles(before, after nodeFiles) []string {
	both := maps.Clone(before)
	maps.Copy(both, after)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(both)), func(file string) bool {
		was, existed := before[file]
		is, exists := after[file]
		return was == is && existed == exists
	})
}

func (c *cluster) requireNoKeyInRuns() {
	stored, err := c.operate("find state/novatui/runs -type f -exec cat {} +")
	if leaked := regexp.MustCompile("(?m)" + storedSecret).FindString(stored); err != nil || leaked != "" {
		c.t.Errorf("the stored runs have %q (%v)", leaked, err)
	}
}

// lastRun prints the ID of the newest run.
const lastRun = `"$(ls -t state/novatui/runs | grep fix-cause | head -n 1)"`

// fixWithInterruptions kills fix-cause once in each of its steps. In the first few the node loses its power too.
func (c *cluster) fixWithInterruptions(node string, powerCuts int) {
	killed := map[string]bool{}
	for line := "novatui fix-cause --node " + node; ; line = "novatui resume" {
		kind, err := killAtNewKind(c.Operate(c.ctx, "bash", "-c", fmt.Sprintf("exec %s/%s --confirm=%s -o json", binDir, line, hosts.ClusterName)), killed)
		if c.note("killed in %q", kind); kind == "" {
			c.must(err)
			break
		}
		if strings.HasPrefix(kind, "fix-") && len(killed) <= powerCuts {
			c.must(c.PowerCut(node))
			c.must(c.Boot(c.ctx, node))
			c.perform(on("systemctl start prepare-node containerd kubelet || true", node)) // They may be what is broken.
		}
	}
	if len(killed) < powerCuts+2 {
		c.t.Errorf("killed only in %v", killed)
	}
}

func TestFixesOfRuntimeAndKubeletAreResumed(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	c.perform((*cluster).startKubelets, waitUntilWorking,
		on(removeAllPods+"systemctl stop containerd; "+zeroPagesOf+containerdDB+"; systemctl start containerd kubelet || true", node3))
	c.fixWithInterruptions(node3, 2)
	c.perform(waitUntilWorking, on("find /var/lib/containerd/novatui-* -name meta.db | grep .", node3),
		on(": >"+kubeletCert+"; systemctl restart kubelet", node2), kubeletLogged("command failed", node2))
	c.fixWithInterruptions(node2, 1)
	c.perform(waitUntilWorking, until("kubectl --kubeconfig "+kubernetesDir+"kubelet.conf get node "+node2, node2))
	c.requireNoKeyInRuns()
}

func TestFixIsResumedAndRolledBack(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	c.perform((*cluster).startKubelets, waitUntilWorking,
		on("rm "+pkiDir+"sa.key; cp $manifests/kube-scheduler.yaml $manifests/kube-scheduler.yaml.bak; "+misspellFlag, node2),
		logged("kube-apiserver", "unknown flag", node2))
	broken := c.readAllFiles()
	c.fixWithInterruptions(node2, 3)
	c.perform(waitUntilWorking)
	c.requireOutput("novatui rollback "+lastRun+" || true", "take it down again")
	c.requireOutput("novatui rollback "+lastRun+" --override 'rollback-serving=rollback-serving "+hosts.ClusterName+"'", "")
	for node, files := range c.readAllFiles() {
		if changed := listChangedFiles(broken[node], files); len(changed) > 0 {
			t.Errorf("after the rollback %s has other files than before the run: %s", node, changed)
		}
	}
	c.requireNoKeyInRuns()
}

// The second manifest is what the scheduler runs from, so taking it away leaves the one that cannot start.
func TestFixThatMakesThingsWorseIsUndone(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 1)
	c.perform(on(`cp $manifests/kube-scheduler.yaml $manifests/scheduler-edited.yaml; edit kube-scheduler 's/--leader-elect=true/--leader-elect=maybe/'`),
		(*cluster).startKubelets, waitUntilScheduling)
	before := c.readAllFiles()
	out, err := c.operate(repairCommand)
	if c.note("%s", out); err == nil || !strings.Contains(unwrap(out), "the earlier files are back") {
		t.Errorf("repair: %v\n%s", err, out)
	}
	if changed := listChangedFiles(before[node1], c.readAllFiles()[node1]); len(changed) > 0 {
		t.Errorf("other files than before the run: %s", changed)
	}
	c.perform(waitUntilScheduling)
	c.requireOutput(repairCommand+" || true", "Not repaired")
	c.requireOutput("ls state/novatui/runs | wc -l", "1")
}

// waitUntilScheduling accepts a second manifest, which waitUntilWorking does not.
func waitUntilScheduling(c *cluster) error {
	return c.waitFor(settleLimit, func() error {
		if t := c.observe(); !t.works() {
			return fmt.Errorf("not working: %s", t)
		}
		return nil
	})
}
