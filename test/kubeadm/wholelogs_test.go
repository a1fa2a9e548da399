//go:build e2e && linux

package kubeadm_test

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/logarchive"
)

// makeHealthyLogs names the directory for the whole logs of clusters that end healthy.
const makeHealthyLogs = "NOVATUI_MAKE_HEALTHY_LOGS"

// chapter is something that happens to a cluster, after which it is healthy. Its logs include the earlier chapters,
// as far as the kubelet has kept them.
type chapter struct {
	name, how string
	steps     []step
	// repair is set if the steps leave a fault in the third node's etcd.
	repair []step
}

var chapters = []chapter{
	{name: "cold-start", how: "three nodes are booted at once", steps: []step{(*cluster).startKubelets, waitUntilSettled}},
	{name: "rolling-restart", how: "the static pods are restarted, node by node", steps: []step{restartStaticPods}},
	{name: "defragmentation", how: "each member is defragmented", steps: []step{
		on(defineEtcdctl+`etcdctl --command-timeout 1m defrag --cluster`, node1), waitUntilSettled,
	}},
	{name: "member-replaced", how: "a node is reset, and joins under a new name", steps: []step{replaceSecondNode, waitUntilSettled}},
	{
		name: "wrong-flag", how: "a misspelled flag is put into a manifest of etcd, and taken out",
		steps: []step{
			on(`add_flag etcd --quota-backend-byes=8589934592`, node3),
			until(`[ "$(grep -l 'flag provided but not defined' /var/log/pods/kube-system_etcd-*/etcd/*.log | wc -l)" -ge 2 ]`, node3),
		},
		repair: []step{on(`edit etcd /quota-backend-byes/d`, node3), waitUntilSettled},
	},
	// The saved cluster has no logs of its setup. This comes last, because it replaces the seeded objects and the CAs.
	{name: "first-start", how: "kubeadm init and two joins on wiped nodes", steps: []step{
		on(readSettings+replaceSettings("none", "")+appendKubeletSettings, node1), on(wipeNodeAndLogs),
		on(`kubeadm init --config /root/kubeadm.yaml --skip-phases=preflight,addon`+"\n"+copyAdminLogin, node1),
		joinAs(node2, node2), joinAs(node3, node3), on(copyAdminLogin), until(podsAreReady),
	}},
}

const (
	appendKubeletSettings = `{ echo ---; kubectl -n kube-system get configmap kubelet-config -o jsonpath='{.data.kubelet}'; } >>/root/kubeadm.yaml`
	copyAdminLogin        = `cp /etc/kubernetes/admin.conf /root/.kube/config`
	wipeNodeAndLogs       = `systemctl stop kubelet; kill_containers 'etcd|kube-.*'; crictl rmp -af
rm -rf /etc/kubernetes/* /var/lib/etcd/* /var/lib/kubelet/* /var/log/pods/* /var/log/containers/*; mkdir $manifests
journalctl --rotate; rm -f /var/log/journal/*/*@* /run/log/journal/*/*@*`
	// proveHealth also waits for what the dump shows of nodes and pods, which lags behind.
	proveHealth = defineEtcdctl + `etcdctl endpoint health --cluster
kubectl --server "https://$(sed -n 's/.*--advertise-address=//p' $manifests/kube-apiserver.yaml):6443" --request-timeout=10s \
	annotate --overwrite namespace default "written-by-$(hostname)=$(date +%s)"
kubectl wait --timeout=5s --for=condition=Ready nodes --all
[ "$(kubectl -n kube-system get pods --no-headers | grep -c ' 1/1 *Running ')" = 12 ]`
)

func TestMakeHealthyLogs(t *testing.T) {
	dir := os.Getenv(makeHealthyLogs)
	if dir == "" {
		t.Skip("set " + makeHealthyLogs + " to a directory to keep the whole logs of healthy clusters (make healthy-logs)")
	}
	t.Run("kubeadm", func(t *testing.T) {
		c := startCluster(t, kit.Places()[0], 3)
		defer func() {
			if t.Failed() {
				c.noteNodes()
			}
		}()
		for _, ch := range chapters {
			logs := map[string]string{}
			c.must(c.runSteps(ch.steps...))
			if ch.repair != nil {
				c.must(c.keepLog(logs, node3+".etcd.during.log", node3, printPodLogs("etcd")))
				c.must(c.runSteps(ch.repair...))
			}
			c.must(until(proveHealth)(c))
			c.must(c.keepAllLogs(logs))
			c.must(logarchive.Write(dir, "kubeadm-"+ch.name, "kubeadm: "+ch.how, logs))
			t.Logf("%s is kept after %s", ch.name, time.Since(c.began).Round(time.Second))
		}
	})
}

func restartStaticPods(c *cluster) error {
	// The API server goes before its etcd, as in a node's orderly shutdown.
	const stop = `crictl stop -t 5 $(containers 'kube-.*'); crictl stop -t 20 $(containers etcd)`
	for _, node := range c.Nodes() {
		if err := c.runSteps(on(stop, node), waitUntilSettled); err != nil {
			return err
		}
	}
	return nil
}

// printPodLogs is a script that prints every start of a container that the kubelet has kept, the oldest first.
func printPodLogs(container string) string {
	return `ls -tr /var/log/pods/kube-system_*/` + container + `/*.log | xargs -r cat`
}

func (c *cluster) keepAllLogs(logs map[string]string) error {
	errs := []error{c.keepLog(logs, "cluster-info-dump.log", node1, `kubectl cluster-info dump --namespaces kube-system`)}
	for _, node := range c.Nodes() {
		errs = append(errs,
			c.keepLog(logs, node+".kubelet.log", node, `journalctl -u kubelet -o short-iso --no-pager`),
			c.keepLog(logs, node+".etcd.log", node, printPodLogs("etcd")),
			c.keepLog(logs, node+".kube-apiserver.log", node, printPodLogs("kube-apiserver")))
	}
	return errors.Join(errs...)
}

// credentials matches private keys, bootstrap tokens and JSON web tokens.
var credentials = regexp.MustCompile(`(?s)-----BEGIN [A-Z ]*PRIVATE KEY.*?PRIVATE KEY-----|\b[a-z0-9]{6}\.[a-z0-9]{16}\b|\beyJ[\w-]+\.[\w-]+\.[\w-]+`)

func (c *cluster) keepLog(logs map[string]string, name, node, script string) error {
	out, err := c.shell(node, script)
	if err != nil || out == "" {
		return errors.Join(fmt.Errorf("%s was not read: %.500s", name, out), err)
	}
	logs[name] = credentials.ReplaceAllString(out, "REDACTED")
	return nil
}
