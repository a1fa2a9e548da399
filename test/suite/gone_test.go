package suite_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// sayGone are the flags with which an operator says of some machines that they are gone.
func sayGone(nodes []string) []string {
	var flags []string
	for _, n := range nodes {
		flags = append(flags, "--override", "gone:"+n+"="+n+" is gone")
	}
	return flags
}

// planWithout plans a procedure that takes some machines for gone.
func planWithout(t *testing.T, w *labWorld, gone []string, args ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "plan.json")
	w.does(t, 0, slices.Concat([]string{"plan", "--out", file}, args, sayGone(gone))...)
	return file
}

// does runs novatui, which must end with a status.
func (w *labWorld) does(t *testing.T, exit int, args ...string) suite.Answer {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
	defer cancel()
	a := w.Novatui(ctx, nil, args...)
	if a.Exit != exit {
		t.Fatalf("%s: exit %d, want %d\n%s\n%s", strings.Join(args, " "), a.Exit, exit, a.Stdout, a.Stderr)
	}
	return a
}

func (w *labWorld) dies(t *testing.T, nodes ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
	defer cancel()
	if err := w.Break(ctx, "dead-node", nodes...); err != nil {
		t.Fatal(err)
	}
}

// listsAgain puts the cluster file back that a run has changed, as the report says.
func (w *labWorld) listsAgain(t *testing.T) {
	t.Helper()
	file := filepath.Join(w.dir, "novatui.yaml")
	kept, err := filepath.Glob(file + ".before-*")
	for _, old := range kept {
		err = errors.Join(err, os.Rename(old, file))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// comesBack switches the machines on again, and waits until each of their members has heard
// that it was removed. Nobody may be served old data meanwhile: what they answer is collected.
func (w *labWorld) comesBack(t *testing.T, nodes ...string) {
	t.Helper()
	w.listsAgain(t)
	w.must(t, "lab", "power-on", "--dir", w.dir)
	served := func(node string) bool {
		c, err := w.client(node)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = c.Close() }()
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		defer cancel()
		_, err = c.Get(ctx, "/", clientv3.WithPrefix(), clientv3.WithCountOnly(), clientv3.WithSerializable())
		return err == nil
	}
	for end := time.Now().Add(10 * time.Second); time.Now().Before(end); {
		for _, node := range nodes {
			if served(node) {
				t.Fatalf("%s was given up, came back, and serves", node)
			}
		}
	}
	d := suite.Diagnose(t, w)
	for _, m := range d.Members {
		if slices.Contains(nodes, m.Node) != (m.State == "removed") {
			t.Errorf("%s is %s", m.Node, m.State)
		}
	}
	if d.Recommended.Procedure != "rejoin" || !slices.Contains(nodes, d.Recommended.Nodes[0]) {
		t.Errorf("recommended %+v", d.Recommended)
	}
}

// rejoins takes the machines back into the cluster, one after the other, as the diagnosis says.
func (w *labWorld) rejoins(t *testing.T, n int) {
	t.Helper()
	for range n {
		suite.Apply(t, w, nil, suite.Plan(t, w, suite.Diagnose(t, w)))
	}
}

// TestRemove: a machine is gone for good and its member is removed. When it comes back after
// all, it can do no harm, and takes its place again as a new member.
func TestRemove(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	before, err := w.Keys(t.Context(), w.nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	dead := w.nodes[2]
	w.does(t, 3, "plan", "remove", "--node", dead) // nobody has said anything yet
	w.dies(t, dead)
	w.does(t, 3, "plan", "remove", "--node", dead)
	file := planWithout(t, w, []string{dead}, "remove", "--node", dead)
	w.does(t, 0, append([]string{"apply", file, "--confirm", w.Cluster()}, sayGone([]string{dead})...)...)
	if d := suite.Diagnose(t, w); d.State != "healthy" || len(d.Members) != 2 {
		t.Errorf("afterwards the cluster is %s with %d members", d.State, len(d.Members))
	}
	if text, err := os.ReadFile(filepath.Join(w.dir, "novatui.yaml")); err != nil || strings.Contains(string(text), dead) {
		t.Errorf("the cluster file still has %s: %v\n%s", dead, err, text)
	}
	if !labtest.Full() {
		return
	}
	w.comesBack(t, dead)
	w.rejoins(t, 1)
	suite.Case{}.Proved(t, w, before)
}

// TestSalvageOfOneSurvivor: two machines of three are gone for good. What the third one has
// becomes a cluster of one. Both come back together, a majority of the old cluster, and are
// told to stop; then the cluster grows to its old size.
func TestSalvageOfOneSurvivor(t *testing.T) {
	labtest.OnlyFull(t) // test/e2e has it on hosts: TestGone
	t.Parallel()
	w := quick(t)
	before, err := w.Keys(t.Context(), w.nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	dead := w.nodes[1:]
	w.dies(t, dead...)
	w.does(t, 3, "plan", "salvage")
	file := planWithout(t, w, dead, "salvage", "--gone", strings.Join(dead, ","))
	w.does(t, 0, append([]string{"apply", file, "--confirm", w.Cluster()}, sayGone(dead)...)...)
	w.comesBack(t, dead...)
	w.rejoins(t, 2)
	suite.Case{}.Proved(t, w, before)
}
