//go:build unix

package undelete_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// plantedValue is in a request body that the audit log has.
const plantedValue = "planted-in-a-body"

// TestWho deletes objects in each way that the audit log shows differently, and asks who did it through SSH.
// With NOVATUI_TEST_RECORD=FILE it saves the lines that are the fixture of app/audit/auditlog.
func TestWho(t *testing.T) {
	labtest.OnlyMore(t)
	c := startAuditedCluster(t)
	pod := c.createVictims()
	c.deleteVictims()
	if file := os.Getenv("NOVATUI_TEST_RECORD"); file != "" {
		c.run(fmt.Sprintf(`gzip -dcf %q/audit* | grep -E '"namespace":"(shop|doomed|loud)"' | grep -E '"resource":"(configmaps|pods|deployments|replicasets|namespaces)"' |
			grep -vE '"verb":"(get|list|watch)"|"subresource":"status"' >%q`, c.logs[0], file))
	}
	c.rotateLog()

	const byAlice = "is not in etcd. User alice deleted "
	for object, want := range map[string][]string{
		"cm shop/plain": {byAlice + "it at ", "from 127.0.0.1, with kubectl/", "snapshot get live configmap shop/plain",
			"master-1: " + c.logs[0], "master-2: " + c.logs[1], "master-3: not searched: auditing is off"},
		"configmap shop/denied":  {"exists. User bob was refused the deletion", "invalid credentials (401): 1"},
		"configmaps shop/dry":    {"exists. User alice asked to delete it", "may have been a dry run"},
		"cm loud/dry":            {"exists. User alice did a dry run"},
		"cm doomed/inside":       {byAlice + "its Namespace doomed", "snapshot get live namespace doomed"},
		"pod shop/" + pod:        {byAlice + "its owner Deployment shop/web", "snapshot get live deployment shop/web"},
		"cm shop/label":          {byAlice + "the collection ConfigMap shop/* (n=label)"},
		"po shop/drained":        {byAlice + "it by eviction"},
		"cm shop/as":             {"User alice (as carol) deleted it"},
		"cm shop/raw":            {"No request that deleted it was found", "the files begin at"},
		"limitrange shop/absent": {"the audit policy leaves these requests out", "No snapshot found on the nodes has it"},
		"":                       {"Changes by people", "alice (as carol) delete ConfigMap shop/as ok", "bob delete ConfigMap shop/denied refused (403)"},
	} {
		c.askWho(object, want...)
	}
	c.askWho("cm loud/dry -o json --debug", `"schema": "novatui/who/v1"`, `"outcome": "dry-run"`)
	c.run(fmt.Sprintf("gzip -dcf %q/audit* %q/audit* | grep -q %s", c.logs[0], c.logs[1], plantedValue))
	if r := c.try("grep -r " + plantedValue + " .local"); r.status != 1 {
		t.Errorf("a request body is in the state directory, or there is none: %+v", r)
	}

	// Once etcd's history is compacted, the snapshot supplies the owners and the object.
	c.run(c.etcdctl + ` compact --physical "$(` + c.etcdctl + ` put /compacted yes -w fields | sed -n 's/^"Revision" : //p')"`)
	c.askWho("pod shop/"+pod, byAlice+"its owner Deployment shop/web", "snapshot get @local:")
	c.run("rm backup.db") // The node's copy is left.
	for _, object := range []string{"shop/plain", "doomed/inside"} {
		out := c.askWho("cm "+object, "from a snapshot")
		c.run("set -e\n" + out[strings.LastIndex(out, ":\n")+2:])
		c.askWho("cm "+object, "exists. User alice", "created again")
	}

	must(t, c.lab.Break(t.Context(), "stop", "master-1", "master-2"))
	c.askWho("cm shop/as", "etcd could not be read", "alice (as carol) asked to delete it", "snapshot get master-1:")
	plan := c.try(fmt.Sprintf(`novatui plan restore --cluster "$CLUSTER" --snapshot master-1:%q/tmp/etcd_snapshot_test.db`, c.lab.NodeRoot("master-1")))
	_, since, hinted := strings.Cut(plan.stdout, "novatui who ")
	if since, _, _ = strings.Cut(since, "\n"); !hinted {
		t.Errorf("the plan does not say how to list the changes that it discards: %+v", plan)
	}
	c.askWho(since, "Changes by people", "- alice: ", "- alice (as carol): 1 change (a deletion)")
	must(t, c.lab.Break(t.Context(), "dead-node", "master-3"))
	c.askWho("--since 1d", "Changes by people", "master-3: not searched: unreachable")
}

// askWho returns what `novatui who` prints, and checks that it says each text, however it is wrapped.
func (c *auditedCluster) askWho(args string, want ...string) string {
	c.t.Helper()
	r := c.run(`novatui who --cluster "$CLUSTER" ` + args)
	c.t.Logf("novatui who %s\n%s", args, r.stdout)
	for _, text := range want {
		if !strings.Contains(strings.Join(strings.Fields(r.stdout), " "), text) {
			c.t.Errorf("who %s does not say %q", args, text)
		}
	}
	if strings.Contains(r.stdout+r.stderr, plantedValue) {
		c.t.Errorf("who %s prints a request body", args)
	}
	return r.stdout
}

// createVictims creates the objects and a snapshot of them on the first node. It returns the Deployment's pod.
func (c *auditedCluster) createVictims() string {
	manifests := ""
	for _, name := range []string{"shop", "doomed", "loud"} {
		manifests += fmt.Sprintf("---\n{apiVersion: v1, kind: Namespace, metadata: {name: %s}}\n", name)
	}
	for _, object := range []string{"shop/plain", "shop/dry", "shop/denied", "shop/as", "shop/label", "shop/raw", "doomed/inside", "loud/dry"} {
		namespace, name, _ := strings.Cut(object, "/")
		manifests += fmt.Sprintf("---\n{apiVersion: v1, kind: ConfigMap, metadata: {namespace: %s, name: %s, labels: {'n': %[2]s}}, data: {key: %s}}\n",
			namespace, name, plantedValue)
	}
	c.create(manifests)
	c.waitFor("kubectl -n shop run drained --image=none")
	c.run("kubectl -n shop create deployment web --image=none")
	c.waitFor("kubectl -n shop get pods -l app=web -o name | grep pod/")
	c.run(fmt.Sprintf(`novatui snapshot save backup.db --cluster "$CLUSTER" && cp backup.db %q/tmp/etcd_snapshot_test.db`, c.lab.NodeRoot("master-1")))
	return c.run("kubectl -n shop get pods -l app=web -o jsonpath={.items[0].metadata.name}").stdout
}

func (c *auditedCluster) deleteVictims() {
	c.write("eviction.json", `{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "drained"}}`)
	for _, args := range []string{
		"delete namespace doomed --wait=false",
		"-n shop delete deployment web",
		"-n shop delete cm plain",
		"-n shop delete cm dry --dry-run=server",
		"-n loud delete cm dry --dry-run=server",
		"-n shop delete cm as --as=carol --as-group=system:masters",
		"delete --raw '/api/v1/namespaces/shop/configmaps?labelSelector=n%3Dlabel'",
		"create --raw /api/v1/namespaces/shop/pods/drained/eviction -f eviction.json",
	} {
		c.run("kubectl --token=alice-token " + args)
	}
	c.run("! kubectl --token=bob-token -n shop delete cm denied")
	c.run("! kubectl --token=wrong delete --raw /api/v1/namespaces/shop/configmaps/denied")
	c.run(c.etcdctl + " del /registry/configmaps/shop/raw")
	c.waitFor(`test -z "$(kubectl -n shop get pods -o name; kubectl get namespace doomed --ignore-not-found -o name)"`)
}

// rotateLog makes the API server rotate and compress its log, and moves the rotated files to the second node.
func (c *auditedCluster) rotateLog() {
	c.write("filler", strings.Repeat("x", 600_000))
	c.run("for name in a b; do kubectl -n loud create configmap filler-$name --from-file=filler; done")
	c.waitFor(fmt.Sprintf("ls %[1]q/audit-*.log.gz && ! ls %[1]q/audit-*.log", c.logs[0]))
	c.run(fmt.Sprintf("mv %q/audit-*.log.gz %q", c.logs[0], c.logs[1]))
}
