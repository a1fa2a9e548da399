//go:build e2e && linux

package kubeadm_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	// forgetRecord leaves a node as if novatui had never seen it. The record is written whenever a repair ends well.
	forgetRecord = "rm -rf /var/lib/novatui/baseline"
	// secretInFile is put into the files that incidents edit, and must reach no screen and no run.
	secretInFile = "hunter2-s3cr3t"
)

// reported is an incident from public reports, or one of its kind.
type reported struct {
	name  string
	steps []step
	// hasRecord says that novatui has seen the node work before.
	hasRecord bool
	// decision is the command that repair leaves to the operator, and override the checks whose phrases that needs.
	decision, override string
	// lasts says that the next incident needs a new cluster.
	lasts bool
	// says is in the output of the repair, and after is a script that has to succeed then.
	says, after string
	// isOnlyNamed marks a known miss: status names the cause, and repair may fail.
	isOnlyNamed bool
	// exact says that the repair brings every file back as it was.
	exact bool
}

var editedManifests = []reported{
	{name: "rejected-value-beside-a-new-flag", after: "grep -q -e --profiling=false $manifests/kube-apiserver.yaml; grep -q =Node,RBAC $manifests/kube-apiserver.yaml", steps: []step{
		asInDrill("audit-week"), logged("kube-apiserver", "RBCA"),
	}},
	{name: "manifest-is-no-yaml", exact: true, steps: []step{
		asInDrill("no-replicas"), kubeletLogged("Could not process manifest"),
	}},
	{name: "scheduler-manifest-deleted", exact: true, steps: []step{on("rm $manifests/kube-scheduler.yaml"), until(`[ -z "$(containers kube-scheduler)" ]`)}},
	{name: "etcd-manifest-deleted", exact: true, steps: []step{on("rm $manifests/etcd.yaml"), until(`[ -z "$(containers etcd)" ]`)}},
	{name: "all-manifests-deleted", exact: true, steps: []step{on("rm -r $manifests\n" + removeAllPods + "systemctl start kubelet")}},
	{name: "etcd-rejects-a-value", exact: true, steps: []step{on("add_flag etcd --heartbeat-interval=5000"), logged("etcd", "at least as 5 times")}},
	{name: "memory-limit", exact: true, steps: []step{
		on(`edit kube-scheduler 's/^    resources:$/&\n      limits:\n        memory: 8Mi/'`), until(`[ -z "$(containers kube-scheduler)" ]`),
	}},
}

var editedHosts = []reported{
	{name: "kubelet-config-invalid", exact: true, steps: []step{
		on("sed -i 's/^imageGCHighThresholdPercent:.*/imageGCHighThresholdPercent: 150/' " + kubeletConfig + "; systemctl restart kubelet"), kubeletLogged("imageGCHighThresholdPercent"),
	}},
	{name: "kubelet-kubeconfig-deleted", after: "grep -q 'client-key: .*current.pem' " + kubernetesDir + "kubelet.conf", steps: []step{
		on("rm " + kubernetesDir + "kubelet.conf; systemctl restart kubelet"), kubeletLogged("unable to load bootstrap"),
	}},
	{name: "kubelet-state-corrupt", steps: []step{
		on("systemctl stop kubelet; echo '{' >/var/lib/kubelet/cpu_manager_state; systemctl start kubelet"), kubeletLogged("cpu_manager_state"),
	}},
	{name: "runtime-config-has-a-copy", after: "cmp " + containerdConfig + " " + containerdConfig + ".bak; rm " + containerdConfig + ".bak", steps: []step{
		on("cp " + containerdConfig + " " + containerdConfig + `.bak; echo 'password = "` + secretInFile + `' >>` + containerdConfig + "; systemctl restart containerd || true"), showChanges,
	}},
	{name: "new-drop-in", hasRecord: true, after: "[ ! -e /etc/systemd/system/kubelet.service.d/20-own.conf ]", steps: []step{
		on(`printf '[Service]\nEnvironment=API_TOKEN=` + secretInFile + `\nExecStartPre=/opt/gone\n' >/etc/systemd/system/kubelet.service.d/20-own.conf
			systemctl daemon-reload; systemctl restart kubelet || true`), showChanges,
	}},
	{name: "new-drop-in-without-a-record", exact: true, steps: []step{
		on(`printf '[Service]\nEnvironmentFile=/etc/gone\n' >` + kubeletDropIns + `20-own.conf; systemctl daemon-reload; systemctl restart kubelet || true`),
	}},
	{name: "kubelet-not-executable", hasRecord: true, after: "[ -x /usr/bin/kubelet ]", steps: []step{on("chmod 644 /usr/bin/kubelet; systemctl restart kubelet || true")}},
	{name: "ca-certificate-deleted", hasRecord: true, exact: true, steps: []step{
		on("rm " + pkiDir + "front-proxy-ca.crt; kill_containers kube-apiserver"), logged("kube-apiserver", "front-proxy-ca.crt: no such"),
	}},
}

func TestEditedManifestsOnOneNode(t *testing.T) { repairReported(t, 1, editedManifests) }

func TestEditedHostOfOneNode(t *testing.T) { repairReported(t, 1, editedHosts) }

// repairReported brings the incidents about one after the other, on as few clusters as they allow.
func repairReported(t *testing.T, nodes int, incidents []reported) {
	t.Helper()
	labtest.OnlyFull(t)
	only, place := regexp.MustCompile(os.Getenv("ONLY")), kit.Places()[0]
	incidents = slices.DeleteFunc(slices.Clone(incidents), func(in reported) bool { return !only.MatchString(in.name) })
	incidents = labtest.ChooseCases(t, incidents, func(in reported) []string { return []string{in.name} })
	c, isUsed := startCluster(t, place, nodes), false
	for _, in := range incidents {
		if c.t = t; isUsed {
			c.must(c.replace(place))
		}
		isUsed = !t.Run(in.name, func(t *testing.T) {
			c.t, c.record, c.began = t, openRecord(t), time.Now()
			c.perform((*cluster).startKubelets, waitUntilWorking)
			c.repairIncident(in)
			c.requireNoSecretStored()
		}) || in.lasts
	}
}

// requireNoSecretStored looks into the runs, a bundle, the changes and the nodes' records.
func (c *cluster) requireNoSecretStored() {
	stored, _ := c.operate(`novatui changes -o json; novatui diagnose --save bundle.json >/dev/null; cat bundle.json; rm bundle.json
		find state/novatui -type f -exec cat {} +`)
	for _, node := range c.Nodes() {
		record, _ := c.shell(node, "cat /var/lib/novatui/baseline/files/* | grep -a -A 1 -e 'PRIVATE KEY' -e key-data")
		stored += record
	}
	if leaked := regexp.MustCompile("(?m)" + storedSecret + "|" + secretInFile).FindString(stored); leaked != "" || !strings.Contains(stored, `"verdict"`) {
		c.t.Errorf("the secret %q is stored, or there is no bundle", leaked)
	}
}

// awaitRecord runs status until the record has every program. One that has only just started is not recorded.
func awaitRecord(c *cluster) error {
	const each = "for name in etcd kube-apiserver kube-controller-manager kube-scheduler kubelet containerd; do %s; done"
	isRecorded := on(fmt.Sprintf(each, `grep -q " $name /" /var/lib/novatui/baseline/index.v1`))
	return c.waitFor(settleLimit, func() error {
		if isRecorded(c) != nil && c.onNodes(nil, fmt.Sprintf(each, `[ "$(ps -o etimes= -p "$(pidof -s $name)")" -gt 30 ]`)) == nil {
			c.operate("novatui status")
		}
		return isRecorded(c)
	})
}

// allAreReady fails until etcd has a ready mirror pod of each manifest, as it has long before any real incident.
const allAreReady = `[ "$(kubectl -n kube-system get pods -l tier=control-plane --no-headers | grep -c ' 1/1 ')" = $((4 * $(kubectl get nodes -o name | wc -l))) ]`

var copyHomeLogin = regexp.MustCompile(`cp -p /root/.kube/config .*`)

func (c *cluster) repairIncident(in reported) {
	c.perform(until(allAreReady, node1), on(forgetRecord), on("kubectl create configmap before-"+in.name, node1))
	if in.hasRecord {
		c.perform(awaitRecord)
	}
	before := c.readAllFiles()
	c.perform(in.steps...)
	if in.isOnlyNamed {
		c.must(c.waitFor(2*time.Minute, func() error {
			_, err := c.operate("novatui status | tr '\\n' ' ' | grep -q -e '" + in.says + "'")
			return err
		}))
		return
	}
	began, out := time.Now(), ""
	if in.decision != "" {
		out = c.decide(in)
	}
	if out += c.runOrFail(repairCommand); !strings.Contains(unwrap(out), in.says) || !strings.Contains(unwrap(out), "Kubernetes works") {
		c.t.Errorf("want %q in:\n%s", in.says, out)
	}
	if line := copyHomeLogin.FindString(out); line != "" { // That file may be meant for another cluster, so it is left to the operator.
		c.perform(on(line, node1))
	}
	c.t.Logf("repaired in %s", time.Since(began).Round(time.Second))
	if err := c.waitFor(2*time.Minute, c.checkRepaired); err != nil {
		c.noteNodes()
		c.t.Fatalf("after the repair: %v", err)
	}
	c.perform(on("kubectl get configmap before-" + in.name + "\n" + in.after))
	for node, files := range c.readAllFiles() {
		if changed := listChangedFiles(before[node], files); in.exact && len(changed) > 0 {
			c.t.Errorf("%s has other files than before the incident: %s", node, changed)
		}
	}
}

// decide does what repair has left to the operator. A member that keeps crashing can be up for a moment, and so outdate the plan.
func (c *cluster) decide(in reported) string {
	command := "novatui " + in.decision + " --confirm=" + hosts.ClusterName
	asked, _ := c.operate(repairCommand)
	c.note("$ %s\n%s", repairCommand, asked)
	wants := []string{"needs your decision"}
	for id := range strings.FieldsSeq(in.override) {
		flag := fmt.Sprintf("--override '%[1]s=%[1]s %[2]s'", id, hosts.ClusterName)
		command, wants = command+" "+flag, append(wants, flag)
	}
	if !lists.All(wants, func(want string) bool { return strings.Contains(unwrap(asked), want) }) {
		c.t.Fatalf("want %q in:\n%s", wants, asked)
	}
	return c.runOrFail("for try in 1 2 3; do " + command + " >out.txt 2>&1 && { cat out.txt; exit; }; grep -q 'out of date' out.txt || break; done; cat out.txt; false")
}

// runOrFail returns the output of an operator's command, which has to succeed and to show no planted secret.
func (c *cluster) runOrFail(command string) string {
	out, err := c.operate(command)
	if c.note("$ %s\n%s", command, out); err != nil || strings.Contains(out, secretInFile) {
		c.noteNodes()
		c.t.Fatalf("%s: %v\n%s", command, err, out)
	}
	return out
}

// showChanges has runOrFail look for the planted secret in the commands that print differences.
func showChanges(c *cluster) error {
	c.runOrFail("novatui status; novatui changes")
	return nil
}
