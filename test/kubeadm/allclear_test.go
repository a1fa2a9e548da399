//go:build e2e && linux

package kubeadm_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	addProxy      = `for c in kube-controller-manager kube-scheduler; do edit $c 's|^    image: .*|    env:\n    - {name: HTTPS_PROXY, value: "http://127.0.0.1:3128"}\n&|'; done`
	removeProxy   = `for c in kube-controller-manager kube-scheduler; do edit $c '/^    env:$/d; /HTTPS_PROXY/d'; done`
	homeLogin     = "/root/.kube/config"
	plainKubectl  = "env -u KUBECONFIG HOME=/root kubectl get --request-timeout=10s namespace kube-system"
	earlierCopy   = "/etc/kubernetes/tmp/kubeadm-backup-manifests/kube-apiserver.yaml"
	schedulerAged = `[ "$(ps -o etimes= -C kube-scheduler)" -gt 70 ]`
)

// awaitStatus waits until `novatui status` says all of some things.
func awaitStatus(wants ...string) step {
	return func(c *cluster) error {
		var out string
		defer func() { c.note("$ novatui status\n%s", out) }()
		return c.waitFor(settleLimit, func() error {
			out, _ = c.operate("novatui status")
			for _, want := range wants {
				if !strings.Contains(unwrap(out), want) {
					return fmt.Errorf("want %q in:\n%s", want, out)
				}
			}
			return nil
		})
	}
}

func TestControllersWithoutALeader(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 1)
	c.perform((*cluster).startKubelets, waitUntilWorking)
	c.requireOutput("novatui status", "The only member is healthy")

	c.perform(until(allAreReady), on(addProxy), awaitStatus("Kubernetes is degraded", "has no leader",
		"kube-scheduler fails since kube-scheduler.yaml", "kube-controller-manager fails since kube-controller-manager.yaml", "127.0.0.1:3128"))
	c.requireOutput("novatui diagnose", "proxyconnect")
	c.perform(on(removeProxy), waitUntilWorking)
	c.requireOutput(repairCommand, "Nothing to repair")

	// The lease stays behind, and is no fault.
	c.perform(on(`edit kube-scheduler 's/--leader-elect=true/--leader-elect=false/'`), until(`pgrep -f 'kube-scheduler .*--leader-elect=fals[e]'`), until(schedulerAged))
	c.requireOutput("novatui status", "Nothing to do")
}

func TestRootsKubeconfigFollowsAdminConf(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 1)
	c.perform((*cluster).startKubelets, waitUntilWorking)
	const damage = `sed -i 's/\(client-certificate-data: \)..../\1/'`
	c.perform(on(damage + " " + adminLogin + "; cp " + adminLogin + " " + homeLogin + "; cp " + homeLogin + " /run/damaged; if " + plainKubectl + "; then exit 1; fi"))
	c.requireOutput(repairCommand, "Repaired: etcd is healthy, and Kubernetes works")
	c.perform(on(plainKubectl), operatorRuns("novatui rollback "+lastRun+" --override 'rollback-serving=rollback-serving "+hosts.ClusterName+"'"), on("cmp "+homeLogin+" /run/damaged"))
	c.requireOutput(repairCommand, "Repaired")

	// A copy that differs is the operator's own, so it only gets a command.
	c.perform(on(damage+" "+homeLogin), awaitStatus("plain kubectl fails there"))
	c.perform(operatorRuns(`novatui status -o json | grep -o 'cp -p /root[^"]*admin.conf /root/.kube/config' | sed 's/\\u0026/\&/g' >line`))
	line, err := c.operate("cat line")
	c.must(err)
	c.perform(on(line + plainKubectl))
}

// An upgrade writes a manifest without the flags that were added by hand.
func TestDroppedEncryptionFlag(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 1)
	c.perform(on("key=old\n"+writeKey+enableEncryption), (*cluster).startKubelets, waitUntilWorking, on(rewriteSecrets), until(isEncrypting),
		on(`install -D $manifests/kube-apiserver.yaml `+earlierCopy+`; edit kube-apiserver '/--encryption-provider-config/d'`),
		awaitStatus("missing encryption key", "- --encryption-provider-config"))
	c.requireOutput("novatui diagnose", earlierCopy)
	c.requireOutput("novatui diagnose", "has a key of that name in "+encryptionConfig)
	c.requireOutput(repairCommand, "Kubernetes works")
	c.perform(on("kubectl get secrets -A"))
}
