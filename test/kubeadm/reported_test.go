//go:build e2e && linux

package kubeadm_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	// forgetRecord leaves a node as if novatui had never seen it. The record is written whenever a repair ends well.
	forgetRecord     = "rm -rf /var/lib/novatui/baseline"
	containerdConfig = "/etc/containerd/config.toml"
	// secretInFile is put into the files that incidents edit, and must reach no screen and no run.
	secretInFile = "hunter2-s3cr3t"
)

// reported is an incident from public reports, or one of its kind, on a cluster of one node.
type reported struct {
	name  string
	steps []step
	// hasRecord says that novatui has seen the node work before.
	hasRecord bool
	// override is the side effect that the operator has to accept.
	override string
	// says is in the output of the repair, and after is a script that has to succeed then.
	says, after string
	// exact says that the repair brings every file back as it was.
	exact bool
}

const addToScheduler = `printf '%s\n' 'apiVersion: kubescheduler.config.k8s.io/v1' 'kind: KubeSchedulerConfiguration' >/etc/kubernetes/tuning.yaml
edit kube-scheduler 's#^    - --leader-elect=true$#    - --config=/etc/kubernetes/tuning.yaml\n&#
	s#\([pP]ath: /etc/kubernetes\)/scheduler.conf$#\1#; s#type: FileOrCreate#type: Directory#'`

const addProxyLogin = `for name in kube-controller-manager kube-scheduler; do
	edit $name 's#^    image: .*#    env:\n    - name: HTTPS_PROXY\n      value: http://ops:` + secretInFile + `@127.0.0.1:3128\n&#'
done`

// fillDisk puts etcd on a small file system that it shares with logs.
const fillDisk = `systemctl stop kubelet; kill_containers 'etcd|kube-apiserver'
mkdir -p /mnt/var /var/log/archive; mount -t tmpfs -o size=300m,mode=755 var /mnt/var; mkdir /mnt/var/log
cp -a --sparse=always /var/lib/etcd /mnt/var/etcd; mount --bind /mnt/var/etcd /var/lib/etcd; mount --bind /mnt/var/log /var/log/archive
head -c 2M /dev/zero >/var/log/archive/audit.log.1; head -c 2M /dev/zero >/var/log/archive/messages
head -c 400M /dev/zero >/var/log/archive/messages.1 || true
systemctl start kubelet`

var editedManifests = []reported{
	{name: "removed-feature-gate", exact: true, says: "- --feature-gates=RemoveSelfLink=false", steps: []step{
		on("add_flag kube-apiserver --feature-gates=RemoveSelfLink=false"), logged("kube-apiserver", "RemoveSelfLink"),
	}},
	{name: "rejected-value-beside-a-new-flag", after: "grep -q -e --profiling=false $manifests/kube-apiserver.yaml; grep -q =Node,RBAC $manifests/kube-apiserver.yaml", steps: []step{
		on(`edit kube-apiserver 's/Node,RBAC/Node,RBCA/; s/^    - kube-apiserver$/&\n    - --profiling=false/'`), logged("kube-apiserver", "RBCA"),
	}},
	{name: "scheduler-config-without-kubeconfig", after: "rm /etc/kubernetes/tuning.yaml; ! grep -q tuning $manifests/kube-scheduler.yaml", steps: []step{
		on(addToScheduler), exited("kube-scheduler"),
	}},
	{name: "proxy-variable-in-manifests", exact: true, steps: []step{on(addProxyLogin), logged("kube-scheduler", "proxyconnect")}},
	{name: "manifest-is-no-yaml", exact: true, steps: []step{
		on(`edit kube-controller-manager 's/^  hostNetwork: true/ hostNetwork: [true/'` + "\n" + removeAllPods + "systemctl start kubelet"), kubeletLogged("Could not process manifest"),
	}},
	{name: "scheduler-manifest-deleted", exact: true, steps: []step{on("rm $manifests/kube-scheduler.yaml"), until(`[ -z "$(containers kube-scheduler)" ]`)}},
	{name: "etcd-rejects-a-value", exact: true, steps: []step{on("add_flag etcd --heartbeat-interval=5000"), logged("etcd", "at least as 5 times")}},
	{name: "memory-limit", exact: true, steps: []step{
		on(`edit kube-scheduler 's/^    resources:$/&\n      limits:\n        memory: 8Mi/'`), until(`[ -z "$(containers kube-scheduler)" ]`),
	}},
}

var editedHosts = []reported{
	{name: "kubelet-flag-removed-by-upgrade", after: "! grep -q network-plugin " + kubeletFlags, steps: []step{
		on(`sed -i 's/^KUBELET_KUBEADM_ARGS="/&--network-plugin=cni /' ` + kubeletFlags + "; systemctl restart kubelet"), kubeletLogged("unknown flag: --network-plugin"),
	}},
	{name: "kubelet-config-invalid", exact: true, steps: []step{
		on("sed -i 's/^imageGCHighThresholdPercent:.*/imageGCHighThresholdPercent: 150/' " + kubeletConfig + "; systemctl restart kubelet"), kubeletLogged("imageGCHighThresholdPercent"),
	}},
	{name: "kubelet-state-corrupt", steps: []step{
		on("systemctl stop kubelet; echo '{' >/var/lib/kubelet/cpu_manager_state; systemctl start kubelet"), kubeletLogged("cpu_manager_state"),
	}},
	{name: "runtime-config-has-a-copy", after: "cmp " + containerdConfig + " " + containerdConfig + ".bak; rm " + containerdConfig + ".bak", steps: []step{
		on("cp " + containerdConfig + " " + containerdConfig + `.bak; echo 'password = "` + secretInFile + `' >>` + containerdConfig + "; systemctl restart containerd || true"),
	}},
	{name: "new-drop-in", hasRecord: true, after: "[ ! -e /etc/systemd/system/kubelet.service.d/20-own.conf ]", steps: []step{
		on(`printf '[Service]\nEnvironment=API_TOKEN=` + secretInFile + `\nExecStartPre=/opt/gone\n' >/etc/systemd/system/kubelet.service.d/20-own.conf
			systemctl daemon-reload; systemctl restart kubelet || true`),
	}},
	{name: "kubelet-not-executable", hasRecord: true, after: "[ -x /usr/bin/kubelet ]", steps: []step{on("chmod 644 /usr/bin/kubelet; systemctl restart kubelet || true")}},
	{name: "ca-certificate-deleted", hasRecord: true, exact: true, steps: []step{
		on("rm " + pkiDir + "front-proxy-ca.crt; kill_containers kube-apiserver"), logged("kube-apiserver", "front-proxy-ca.crt: no such"),
	}},
	{name: "webhook-blocks-after-outage", override: "webhook", says: "create -f /var/lib/novatui/", steps: []step{
		on(applyObjects(deadWebhook, "ValidatingWebhookConfiguration", "configmaps")), until("! " + createConfigMap),
	}, after: "kubectl --kubeconfig /etc/kubernetes/admin.conf create -f /var/lib/novatui/*/files/1-gate/old; kubectl delete validatingwebhookconfiguration gate"},
	{name: "logs-fill-etcd-volume", override: "deleted-logs", says: "-/var/log/archive/messages.1", steps: []step{on(fillDisk), logged("etcd", "no space left")},
		after: "cd /var/log/archive; [ -s audit.log.1 ]; [ -s messages ]; [ ! -e messages.1 ]"},
}

func TestEditedManifestsOnOneNode(t *testing.T) { repairReported(t, editedManifests) }

func TestEditedHostOfOneNode(t *testing.T) { repairReported(t, editedHosts) }

// repairReported brings the incidents about one after the other, on one cluster.
func repairReported(t *testing.T, incidents []reported) {
	t.Helper()
	labtest.OnlyFull(t)
	only := regexp.MustCompile(os.Getenv("ONLY"))
	c := startCluster(t, kit.Places()[0], 1)
	c.perform((*cluster).startKubelets, waitUntilWorking)
	for _, in := range incidents {
		if only.MatchString(in.name) {
			c.repairIncident(in)
		}
	}
	c.requireNoKeyInRuns()
	if out, err := c.operate("grep -rl " + secretInFile + " state/novatui"); err == nil {
		t.Errorf("a secret is stored in %s", out)
	}
}

// awaitRecord runs status until the record has every program. One that has only just started is not recorded.
func awaitRecord(c *cluster) error {
	return c.waitFor(settleLimit, func() error {
		c.operate("novatui status")
		return c.onNodes(nil, `for name in etcd kube-apiserver kube-controller-manager kube-scheduler kubelet containerd; do
			grep -q " $name /" /var/lib/novatui/baseline/index.v1
		done
		! grep -rq 'PRIVATE KEY' /var/lib/novatui/baseline`)
	})
}

// allAreReady fails until etcd has a ready mirror pod of each manifest, as it has long before any real incident.
const allAreReady = `[ "$(kubectl -n kube-system get pods -l tier=control-plane --no-headers | grep -c ' 1/1 ')" = 4 ]`

func (c *cluster) repairIncident(in reported) {
	c.note("INCIDENT %s", in.name)
	c.perform(until(allAreReady), on(forgetRecord))
	if in.hasRecord {
		c.perform(awaitRecord)
	}
	before := c.readAllFiles()
	c.perform(in.steps...)
	began, out := time.Now(), ""
	if in.override != "" {
		c.requireOutput(repairCommand+" || [ $? = 3 ]", "It needs --override '"+in.override+"=")
		out = c.runOrFail(fmt.Sprintf("novatui fix-cause --node %s --confirm=%s --override '%[3]s=%[3]s %[2]s'", node1, hosts.ClusterName, in.override))
	}
	c.runOrFail("novatui status; novatui changes")
	if out += c.runOrFail(repairCommand); !strings.Contains(unwrap(out), in.says) || !strings.Contains(unwrap(out), "Kubernetes works") {
		c.t.Errorf("%s: want %q in:\n%s", in.name, in.says, out)
	}
	c.t.Logf("%s: repaired in %s", in.name, time.Since(began).Round(time.Second))
	c.perform(waitUntilWorking, on(in.after))
	if changed := listChangedFiles(before[node1], c.readAllFiles()[node1]); in.exact && len(changed) > 0 {
		c.t.Errorf("%s: other files than before the incident: %s", in.name, changed)
	}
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
