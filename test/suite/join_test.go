package suite_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestNewMachine: a master that was installed anew becomes a member again. In
// the full tier the program is killed at the boundary of every kind of step on the way.
func TestNewMachine(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w, c := quick(t), suite.NewMachine
	if !labtest.Full() {
		suite.Run(t, w, c)
		return
	}
	before := c.Break(t, w)
	killed := suite.KillAgainAndAgain(t, w, suite.Plan(t, w, suite.Diagnose(t, w)))
	c.Proved(t, w, before)
	if len(killed) < 20 {
		t.Errorf("killed only at %v", killed)
	}
}

// TestSpareMachine: a machine that never was a member joins a cluster that is healthy.
func TestSpareMachine(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quickWith(t, "--spare", "1")
	before, err := w.Keys(t.Context(), w.Nodes()[0])
	if err != nil {
		t.Fatal(err)
	}
	if d := suite.Diagnose(t, w); d.State != "healthy" || d.Recommended.Procedure != "none" { // a fourth member is no gain
		t.Fatalf("%s, recommended %+v", d.State, d.Recommended)
	}
	suite.Apply(t, w, nil, planWithout(t, w, nil, "join", "--node", w.nodes[3]))
	suite.NewMachine.Proved(t, w, before)
}

// TestNewMachineDies: the new machine dies right after it was added. Its member is removed, and
// once the machine is back the run goes on where it was.
func TestNewMachineDies(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quickWith(t, "--spare", "1")
	before, err := w.Keys(t.Context(), w.Nodes()[0])
	if err != nil {
		t.Fatal(err)
	}
	spare := w.nodes[3]
	if a := w.call(t, []string{"NOVATUI_KILL_AT=step-done:add/" + spare}, "apply", planWithout(t, w, nil, "join", "--node", spare), "--confirm", w.Cluster()); !a.WasKilled() {
		t.Fatal("the run was not killed")
	}
	run := w.last(t, "join").ID
	w.dies(t, spare)
	file := planWithout(t, w, []string{spare}, "remove", "--node", spare)
	w.does(t, 0, append([]string{"apply", file, "--confirm", w.Cluster()}, sayGone([]string{spare})...)...)
	w.must(t, "lab", "power-on", "--dir", w.dir)
	if a := w.does(t, refused, "resume", run); !strings.Contains(string(a.Stderr), "novatui.yaml.before-") {
		t.Errorf("the machine is not in the cluster file: %s", a.Stderr)
	}
	w.listsAgain(t)
	w.does(t, 0, "resume", run, "-o", "json")
	suite.NewMachine.Proved(t, w, before)
}

// TestJoinFinishedByHand: a join was killed before it changed the cluster, and somebody has removed
// the old member and added the new one with etcdctl. The run takes it from there.
func TestJoinFinishedByHand(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quick(t)
	before := suite.NewMachine.Break(t, w)
	file := suite.Plan(t, w, suite.Diagnose(t, w))
	if a := w.call(t, []string{"NOVATUI_KILL_AT=step-done:ready/" + w.nodes[1]}, "apply", file, "--confirm", w.Cluster()); !a.WasKilled() {
		t.Fatal("the run was not killed")
	}
	c, err := w.client(w.nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	list, err := c.MemberList(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range list.Members {
		if m.Name != "etcd2" {
			continue
		}
		if _, err := c.MemberRemove(t.Context(), m.ID); err != nil {
			t.Fatal(err)
		}
		testkit.WaitFor(t, time.Minute, "the member is added", func() error { // etcd takes no change right after another
			_, err := c.MemberAdd(t.Context(), m.PeerURLs)
			return err
		})
	}
	w.does(t, 0, "resume", "-o", "json")
	suite.NewMachine.Proved(t, w, before)
}

// TestRolledBackJoinLeavesNoKeys: the node's certificates would give it all of etcd. It can still join later.
func TestRolledBackJoinLeavesNoKeys(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quickWith(t, "--spare", "1")
	spare := w.nodes[3]
	if a := w.call(t, []string{"NOVATUI_KILL_AT=step-done:ready/" + spare}, "apply", planWithout(t, w, nil, "join", "--node", spare), "--confirm", w.Cluster()); !a.WasKilled() {
		t.Fatal("the run was not killed")
	}
	w.age(t)
	w.does(t, 0, "rollback", w.last(t, "join").ID, "--confirm", w.Cluster())
	requireNoKeys(t, filepath.Join(w.dir, spare))
	suite.Apply(t, w, nil, planWithout(t, w, nil, "join", "--node", spare))
}
