//go:build e2e && linux

package kubeadm_test

import (
	"context"
	"regexp"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	// addWorkers registers three workers. Only a loop in place of worker-live's kubelet renews its lease.
	addWorkers = `for name in worker-live worker-lost worker-off; do kubectl create -f - <<END
{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "$name", "labels": {"rack": "r7"}}, "spec": {"unschedulable": true}}
{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": "$name", "namespace": "kube-node-lease"},
 "spec": {"holderIdentity": "$name", "leaseDurationSeconds": 40, "renewTime": "2020-01-01T00:00:00.000000Z"}}
END
done
cat >/run/worker-live <<'END'
while sleep 5; do
	kubectl -n kube-node-lease patch lease worker-live -p "{\"spec\": {\"renewTime\": \"$(date -u +%FT%T.000000Z)\"}}"
done
END
systemd-run -q --setenv=HOME=/root --setenv=PATH="$PATH" sh /run/worker-live
kubectl -n shop create secret generic planted --from-literal=password=` + plantedSecret
	plantedSecret = "planted-for-postrestore"
	// plantedBase64 is how the API serves plantedSecret.
	plantedBase64 = "cGxhbnRlZC1mb3ItcG9zdHJlc3RvcmU"

	// workerReported must hold before the backup: a restore waits only for the nodes that were alive in its snapshot.
	workerReported = `kubectl -n kube-node-lease get lease worker-live -o jsonpath='{.spec.renewTime}' | grep -v ^2020-`

	kubeletPID    = `systemctl show kubelet -p MainPID`
	noTestObjects = `[ -z "$(kubectl -n default get deployments,replicasets -l app.kubernetes.io/name=novatui-smoke-test -o name)" ]`
	brokenSecret  = "/registry/secrets/shop/broken"
)

var postRestoreSituations = []situation{{
	// The snapshot has two workers that are down, and lacks the third control-plane node.
	name: "postrestore-3", nodes: 3,
	live: []step{
		on(addWorkers+"\nkubectl delete node "+node3, node1), until(workerReported), backup,
		restoreBackup, finishRestore, deleteLostWorker, failOnUnreadableSecret,
	},
	symptom: works,
}}

// runAsPrinted runs a plan and the apply that it prints, and returns the report.
func (c *cluster) runAsPrinted(line string) string {
	o := &operator{cluster: c}
	o.runNovatui(line, true)
	for _, finding := range o.findings {
		c.t.Fatal(finding)
	}
	return c.readReport()
}

func (c *cluster) readReport() string {
	report, err := c.operate("novatui report")
	c.note("$ novatui report\n%s", report)
	c.must(err)
	return report
}

// expectText fails the test for each regular expression that a text lacks.
func (c *cluster) expectText(text string, patterns ...string) {
	c.t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			c.t.Errorf("%q is not in:\n%s", pattern, text)
		}
	}
}

func restoreBackup(c *cluster) error {
	report := c.runAsPrinted("novatui plan restore --snapshot " + node1 + ":" + backupPath + " --out restore.json")
	c.expectText(report, `revision bump`, `restart the kubelets on master-1, master-2, master-3`, `(?m)novatui plan postrestore( --cluster \S+)?$`,
		`(?m)--delete-node worker-lost,worker-off$`, `other nodes: worker-live\. `)
	return nil
}

// finishRestore runs the offer as it stands, which deletes no Node.
func finishRestore(c *cluster) error {
	c.must(c.onNodes(nil, kubeletPID+" >/run/kubelet.before"))
	report := c.runAsPrinted("novatui plan postrestore --out postrestore.json")
	c.expectText(report, `kubectl creates objects and reads Secrets, and controllers react`, `leases renewed: master-1, master-2, master-3`,
		`other nodes: worker-live\. `)
	mark := regexp.MustCompile(`kubectl label node master-3 .*`).FindString(report)
	c.must(c.onNodes(nil, `[ "$(`+kubeletPID+`)" != "$(cat /run/kubelet.before)" ]; `+kubeletPID+" >/run/kubelet.before"))
	return on(mark+"\n"+noTestObjects+`
kubectl get node worker-live worker-lost worker-off
kubectl get node master-3 -o yaml | grep 'key: node-role.kubernetes.io/control-plane'`, node1)(c)
}

// deleteLostWorker also makes one API server older than its etcd, as is one that a restore did not restart.
func deleteLostWorker(c *cluster) error {
	for name, want := range map[string]string{"worker-live": "is alive", node2: "is alive", "worker-9": "no Node worker-9", "../x": "not a valid Node name"} {
		out, err := c.operate("novatui plan postrestore --delete-node " + name)
		if err == nil || !strings.Contains(unwrap(out), want) {
			c.t.Errorf("deleting %s: %v, want %q in:\n%s", name, err, want, out)
		}
	}
	c.must(on(`containers kube-apiserver >/run/api.before; crictl rm -f "$(containers etcd)"`, node2)(c))
	c.must(waitUntilWorking(c))
	report := c.runAsPrinted("novatui plan postrestore --delete-node worker-lost --out postrestore.json")
	c.expectText(report, `Deleted Node worker-lost`, `(?m)--delete-node worker-off$`)
	c.must(on(`[ "$(containers kube-apiserver)" != "$(cat /run/api.before)" ]`, node2)(c))
	c.must(on(`[ "$(`+kubeletPID+`)" = "$(cat /run/kubelet.before)" ]`, node1, node3)(c))
	saved := regexp.MustCompile(`(master-\d):(/\S+/node-worker-lost\.yaml)`).FindStringSubmatch(report)
	if saved == nil {
		c.t.Fatalf("the report names no saved YAML:\n%s", report)
	}
	return on(`[ -z "$(kubectl get node worker-lost --ignore-not-found)" ]; kubectl get node worker-off
kubectl create -f `+saved[2]+`; kubectl get node -l rack=r7 | grep worker-lost`, saved[1])(c)
}

// failOnUnreadableSecret checks that the smoke test can fail, cleans up even so, and passes on resume.
func failOnUnreadableSecret(c *cluster) error {
	write := func(op clientv3.Op) {
		c.must(c.withEtcd(node1, time.Minute, func(ctx context.Context, client *clientv3.Client) error {
			_, err := client.Do(ctx, op)
			return err
		}))
	}
	write(clientv3.OpPut(brokenSecret, "k8s:enc:aescbc:v1:lost-key:0123456789abcdef"))
	c.must(until(`kubectl get secrets -A >/dev/null && exit 1; true`)(c))
	out, err := c.operate("novatui plan postrestore --out postrestore.json >/dev/null && novatui apply postrestore.json --debug")
	c.note("with an unreadable Secret: %v\n%s", err, out)
	if err == nil {
		c.t.Error("the smoke test passes with an unreadable Secret")
	}
	c.expectText(unwrap(out), `cannot read the Secrets`)
	c.must(on(noTestObjects, node1)(c))

	write(clientv3.OpDelete(brokenSecret))
	c.must(until(`kubectl get secrets -A`)(c))
	out, err = c.operate("novatui resume --debug")
	c.note("$ novatui resume: %v\n%s", err, out)
	c.expectText(unwrap(out), `controllers react`)

	// The operator's directory has the plans, journals, transcripts, reports and debug logs.
	if found, _ := c.operate("grep -rlE '" + plantedSecret + "|" + plantedBase64 + "' ."); found != "" {
		c.t.Errorf("a Secret's value is in: %s", found)
	}
	return on(noTestObjects, node1)(c)
}
