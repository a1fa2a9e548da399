//go:build unix

package undelete_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const withCluster = `novatui() { command novatui --cluster "$CLUSTER" "$@"; }; `

// TestFullQuota has a client leak ConfigMaps until etcd refuses, and follows the diagnosis until Kubernetes takes writes.
func TestFullQuota(t *testing.T) {
	labtest.OnlyMore(t)
	c := startCluster(t)
	c.waitFor("kubectl get serviceaccount default") // A controller manager that is still starting would exit while etcd restarts.
	clusterFile := strings.TrimSpace(c.run(`echo "$CLUSTER"`).stdout)
	labDir := filepath.Dir(clusterFile)
	c.run(fmt.Sprintf("novatui lab break stop --node master-1 --dir %q", labDir))
	must(t, etcdnode.SetQuota(filepath.Join(labDir, "master-1/etc/etcd.env"), 24<<20))
	c.run(withCluster + "novatui plan restart --node master-1 --out restart.json && novatui apply restart.json --confirm=nova-lab")
	c.waitFor("kubectl create namespace ci")
	c.createDeletionSamples()
	c.fillQuota()

	for what, works := range map[string]bool{
		"configmap sample": true, "secret sample": true, "event sample": true, "job sample": true, "widgets.example.com sample": true,
		"certificatesigningrequest sample": true,
		"namespace sample":                 false, "pod sample": false, "configmap finalized": false, "crd widgets.example.com": false,
	} {
		if r := c.try("kubectl -n sample delete --wait=false " + what); (r.status == 0) != works {
			t.Errorf("delete %s under the alarm: status %d\n%s", what, r.status, r.stderr)
		}
	}

	var d struct {
		Usage       etcdops.UsageFacts
		Causes      []struct{ Commands []etcdops.FixCommand }
		Recommended struct{ Procedure string }
	}
	screen, asJSON := c.run(withCluster+"novatui diagnose").stdout, c.run(withCluster+"novatui diagnose -o json").stdout
	t.Log(screen)
	must(t, json.Unmarshal([]byte(asJSON), &d))
	if u := d.Usage; !u.Overfull() || u.Kinds[0].Name != "ConfigMap" || u.Namespaces[0].Name != "ci" || u.Writers[0].Name != "leaky-operator" {
		t.Fatalf("usage: %+v", u)
	}
	if d.Recommended.Procedure != "fix-cause" || !strings.Contains(screen, "written by leaky-operator") || strings.Contains(screen+asJSON, "hunter2") {
		t.Errorf("recommended %s, with this screen:\n%s", d.Recommended.Procedure, screen)
	}
	if deletion := d.Causes[0].Commands[1].Line; c.try(deletion).status == 0 {
		t.Fatalf("deleted without a snapshot: %s", deletion)
	}
	for _, command := range d.Causes[0].Commands {
		c.run(withCluster + command.Line)
	}
	c.run("kubectl create configmap afterwards && kubectl -n ci get configmap settings")
}

// fillQuota creates ConfigMaps until they alone fill the quota. On a slow machine the leases that are written between
// them leave many free pages, and a defragmentation is the right answer to the first alarm.
func (c *cluster) fillQuota() {
	c.run("head -c 450000 /dev/urandom | base64 -w0 >report")
	for i := 0; ; i++ {
		r := c.try(fmt.Sprintf("kubectl -n ci create configmap report-%d --from-file=report --field-manager=leaky-operator", i))
		switch {
		case r.status == 0:
		case !strings.Contains(r.stderr, "database space exceeded"):
			c.t.Fatal(r.stderr)
		case c.try(withCluster+"novatui plan defrag --out defrag.json").status == 3: // It cannot help any more.
			return
		default:
			c.run(withCluster + "novatui apply defrag.json --confirm=nova-lab")
		}
	}
}

func (c *cluster) createDeletionSamples() {
	c.write("crd.yaml", `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
  spec: {group: example.com, scope: Namespaced, names: {plural: widgets, kind: Widget},
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`)
	c.run("kubectl create -f crd.yaml && kubectl create namespace sample && kubectl -n ci create configmap settings --from-literal=keep=me")
	c.run("kubectl -n ci create secret generic token --from-literal=password=hunter2")
	request := c.run("openssl req -new -key accounts.key -subj /CN=sample | base64 -w0").stdout
	c.write("samples.yaml", `{apiVersion: v1, kind: List, items: [
  {apiVersion: v1, kind: ConfigMap, metadata: {name: sample}},
  {apiVersion: v1, kind: ConfigMap, metadata: {name: finalized, finalizers: [example.com/keep]}},
  {apiVersion: v1, kind: Secret, metadata: {name: sample}},
  {apiVersion: v1, kind: Event, metadata: {name: sample}, involvedObject: {namespace: sample}},
  {apiVersion: example.com/v1, kind: Widget, metadata: {name: sample}},
  {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: sample},
    spec: {signerName: example.com/sample, usages: [client auth], request: `+request+`}},
  {apiVersion: v1, kind: Pod, metadata: {name: sample}, spec: {nodeName: worker, containers: [{name: a, image: a}]}},
  {apiVersion: v1, kind: Node, metadata: {name: worker}},
  {apiVersion: batch/v1, kind: Job, metadata: {name: sample},
    spec: {suspend: true, template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}}]}`)
	c.waitFor("kubectl -n sample apply -f samples.yaml")
}
