package suite_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestRestoreWithoutTools: the nodes have etcd and an etcdctl that no longer restores, as many
// images have. novatui takes its own tool along.
func TestRestoreWithoutTools(t *testing.T) {
	labtest.OnlyFull(t) // CI has it on hosts: TestRestoreWithNovatuiAlone
	t.Parallel()
	w := quick(t)
	c := named(t, "lose-all")
	before := c.Break(t, w)
	for _, node := range w.Nodes() {
		if err := os.Remove(filepath.Join(w.dir, node, "opt/etcd/etcdutl")); err != nil {
			t.Fatal(err)
		}
	}
	file := suite.Plan(t, w, suite.Diagnose(t, w))
	plan, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, node := range w.Nodes() {
		if !bytes.Contains(plan, []byte(`"program/`+node+`"`)) {
			t.Errorf("the plan does not bring the tool to %s", node)
		}
	}
	suite.Apply(t, w, nil, file)
	c.Proved(t, w, before)
}
