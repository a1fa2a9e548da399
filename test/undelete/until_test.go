//go:build unix

package undelete_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestUntil gets back objects that no backup has and that etcd has compacted, with the commands that the errors print.
func TestUntil(t *testing.T) {
	labtest.OnlyFull(t)
	c := startAuditedCluster(t)
	c.run(`novatui snapshot save before.db --cluster "$CLUSTER"`)
	c.run("kubectl create namespace mail && kubectl -n mail create configmap app --from-literal=level=first")
	c.run(`kubectl -n mail create secret generic db --from-literal=password=` + plantedValue)
	c.run(`kubectl -n mail patch configmap app -p '{"data":{"level":"last"},"metadata":{"finalizers":["example.com/hold"]}}'`)
	c.run(`kubectl -n mail delete configmap app --wait=false`)
	c.run(`kubectl -n mail patch configmap app -p '{"data":{"level":"terminating"},"metadata":{"finalizers":null}}'`)
	c.run("kubectl delete namespace mail --timeout=3m")
	c.run(c.etcdctl + ` compact --physical "$(` + c.etcdctl + ` put /compacted yes -w fields | sed -n 's/^"Revision" : //p')"`)
	c.run(`novatui snapshot save after.db --cluster "$CLUSTER"`) // The newest snapshot is of no help.

	// This cluster still has its first entry, so it needs no snapshot at all.
	c.run("chmod 666 before.db") // Such a file is never chosen.
	alone := c.run(`novatui snapshot get live cm mail/app --until 'before cm mail/app was deleted' --cluster "$CLUSTER"`)
	if !strings.Contains(alone.stdout, "level: last") || !strings.Contains(alone.stderr, "first entry") {
		t.Errorf("without a snapshot: %+v", alone)
	}
	c.run("chmod 600 before.db")

	for _, object := range []string{"namespace mail", "configmap mail/app"} {
		missing := c.try(`novatui snapshot get live ` + object + ` --cluster "$CLUSTER"`)
		offered := regexp.MustCompile(`(?m)^ *novatui snapshot get live .*$`).FindAllString(missing.stderr, -1)
		if missing.status != 2 || len(offered) != 1 {
			t.Fatalf("%s after the compaction: %+v", object, missing)
		}
		c.runSteps(c.run(offered[0] + " --debug >FILE").stderr)
	}
	if level := c.get("configmap app", "{.data.level}"); level != "last" {
		t.Errorf("the ConfigMap came back with the level %q", level)
	}
	if password := c.run(`kubectl -n mail get secret db -o jsonpath={.data.password} | base64 -d`).stdout; password != plantedValue {
		t.Errorf("the Secret came back with the password %q", password)
	}
	if r := c.try("grep -r " + plantedValue + " .local"); r.status != 1 {
		t.Errorf("a Secret is left in the state directory, or there is none: %+v", r)
	}
}
