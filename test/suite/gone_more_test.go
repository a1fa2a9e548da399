package suite_test

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestRestoreWithTwoGone: the last member has lost its data too, so that nobody tells the ids
// of the old members. What comes back serves the old cluster then, and the diagnosis knows
// which of the two was given up.
func TestRestoreWithTwoGone(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quick(t)
	if err := w.Break(t.Context(), "corrupt-db", w.nodes[0]); err != nil {
		t.Fatal(err)
	}
	dead := w.nodes[1:]
	w.dies(t, dead...)
	path, _, err := w.Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	discard := "--override=newer-data-exists=newer-data-exists " + w.Cluster()
	file := planWithout(t, w, dead, "restore", "--snapshot", path, "--gone", strings.Join(dead, ","), discard)
	w.does(t, 0, append([]string{"apply", file, "--confirm", w.Cluster(), discard}, sayGone(dead)...)...)
	w.listsAgain(t)
	w.must(t, "lab", "power-on", "--dir", w.dir)
	testkit.WaitFor(t, time.Minute, "a rejoin of another node than "+w.nodes[0]+" is recommended", func() error {
		r := suite.Diagnose(t, w).Recommended
		return testkit.Expect(r.Procedure == "rejoin" && r.Nodes[0] != w.nodes[0], "got %+v", r)
	})
	for _, node := range dead { // Each has the writes after the snapshot.
		if r := suite.Diagnose(t, w).Recommended; r.Procedure != "rejoin" || r.Nodes[0] != node {
			t.Fatalf("got %+v, want a rejoin of %s\n%s", r, node, w.does(t, 0, "diagnose").Stdout)
		}
		rejoin := []string{"rejoin", "--node", node, "--confirm", w.Cluster()}
		if said := string(w.does(t, 3, rejoin...).Stderr); !strings.Contains(said, "newer-data-exists") {
			t.Fatalf("the refusal does not name the newer data: %s", said)
		}
		a := w.does(t, 0, append(rejoin, "--override", "newer-data-exists=newer-data-exists "+w.Cluster())...)
		// The two have a quorum of the old cluster until the first is stopped, so nothing bounds what that one accepts.
		said := strings.Join(strings.Fields(string(a.Stderr)), " ")
		isUnbounded := node == dead[0] && strings.Contains(said, "Data loss: unknown") && strings.Contains(said, "objects from etcd2 on "+node+" will be lost")
		if !isUnbounded && !strings.Contains(said, "Data loss, at most") {
			t.Errorf("the rejoin of %s states no loss: %s", node, said)
		}
	}
	suite.Case{Restored: true}.Proved(t, w, nil)
}

// TestTwoOfFiveAreRemoved: five members lose two machines and keep serving. Whoever writes
// loses nothing that was confirmed, and waits for 5 s at most.
func TestTwoOfFiveAreRemoved(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quickOf(t, "systemd", "--nodes", "5")
	dead := w.nodes[3:]
	w.dies(t, dead...)
	w.beside(t, func() {
		file := planWithout(t, w, dead, "remove", "--node", strings.Join(dead, ","))
		w.does(t, 0, append([]string{"apply", file, "--confirm", w.Cluster()}, sayGone(dead)...)...)
	})
	if d := suite.Diagnose(t, w); d.State != "healthy" || len(d.Members) != 3 {
		t.Errorf("afterwards the cluster is %s with %d members", d.State, len(d.Members))
	}
}

// beside has somebody write through the second node while something is done. Nothing that was
// confirmed may be lost.
func (w *labWorld) beside(t *testing.T, do func()) {
	t.Helper()
	keys := suite.Keys{Prefix: "/registry/", Through: w.nodes[1:2], Dial: w.client}.Beside(t, do)
	suite.Kept(t, w, w.nodes[:3], keys)
}

// TestLostMachineAndFullQuota: the quota is used up, and a machine is gone for good. Its member is
// removed beside the alarm, and then there is room to be made, although the machine still stands
// in the cluster file.
func TestLostMachineAndFullQuota(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quick(t)
	if err := w.Break(t.Context(), "nospace"); err != nil {
		t.Fatal(err)
	}
	dead := w.nodes[2:]
	w.dies(t, dead...)
	file := planWithout(t, w, dead, "remove", "--node", dead[0])
	w.does(t, 0, append([]string{"apply", file, "--confirm", w.Cluster()}, sayGone(dead)...)...)
	d := suite.Diagnose(t, w)
	if d.Recommended.Procedure != "defrag" {
		t.Fatalf("recommended %+v", d.Recommended)
	}
	suite.Apply(t, w, nil, suite.Plan(t, w, d))
	if d := suite.Diagnose(t, w); d.State != "healthy" || len(d.Members) != 2 || !w.writeOne(t.Context()) {
		t.Errorf("afterwards the cluster is %s with %d members, or takes no writes", d.State, len(d.Members))
	}
}
