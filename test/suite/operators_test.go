package suite_test

import (
	"errors"
	"io/fs"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// contested are repairs over which two operators meet, each with a kind of step in its middle.
var contested = []struct {
	suite.Case
	middle string
}{
	{suite.Case{Name: "defrag", Fault: "nospace", Procedure: "defrag"}, "step-intent:defrag/"},
	{suite.Case{Name: "renew", Fault: "cert-expired", Nodes: []int{1}, Procedure: "renew"}, "step-done:cert-server/"},
	{suite.Case{Name: "readdress", Fault: "new-address", Nodes: []int{1}, Procedure: "readdress"}, "step-done:stop/"},
	{suite.Case{Name: "relieve", Fault: "disk-full", Nodes: []int{1}, Procedure: "relieve"}, "step-done:wait/"},
	{suite.Case{Name: "join", Fault: "new-machine", Nodes: []int{1}, Procedure: "join"}, "step-done:add/"},
	{suite.Case{Name: "remove", Fault: "dead-node", Nodes: []int{2}, Procedure: "remove"}, "step-intent:remove/"},
}

// bothPlan breaks a lab as a case says, and has each of two operators make his own plan, both at
// once. apply gives what each types to apply it.
func bothPlan(t *testing.T, c suite.Case, operators [2]*labWorld) (before map[string]string, apply [2][]string) {
	t.Helper()
	if c.Fault == "disk-full" && (os.Geteuid() != 0 || runtime.GOOS != "linux") {
		t.Skip("only root on Linux can give a node a small disk")
	}
	before = c.Break(t, operators[0])
	for i, w := range operators {
		var file string
		var gone []string
		if c.Procedure == "remove" {
			gone = []string{w.nodes[c.Nodes[0]]}
			file = planWithout(t, w, gone, "remove", "--node", gone[0])
		} else {
			file = suite.Plan(t, w, suite.Diagnose(t, w))
		}
		apply[i] = append([]string{"apply", file, "--confirm", w.Cluster()}, sayGone(gone)...)
	}
	return before, apply
}

// repaired judges the end as the second operator sees it.
func repaired(t *testing.T, w *labWorld, c suite.Case, before map[string]string) {
	t.Helper()
	if c.Procedure != "remove" {
		c.Proved(t, w, before)
		return
	}
	if d := suite.Diagnose(t, w); d.State != "healthy" || len(d.Members) != 2 {
		t.Errorf("afterwards the cluster is %s with %d members", d.State, len(d.Members))
	}
	suite.Kept(t, w, w.nodes[:2], before)
}

// ageWhereTaken is age where the lease could not be taken on every node: one is off, or its disk is
// full.
func (w *labWorld) ageWhereTaken(t *testing.T) {
	t.Helper()
	old := time.Now().Add(-time.Minute)
	for _, node := range w.nodes {
		if err := os.Chtimes(w.lease(node), old, old); err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
	}
}

// TestTwoApplyAtOnce: two operators have made the same plan and apply it in the same moment. One of
// them works; the other one is told who holds the cluster, and has begun no run. Whoever tries once
// more afterwards is told that there is nothing left to do.
func TestTwoApplyAtOnce(t *testing.T) {
	labtest.OnlyFull(t)
	for _, c := range contested {
		t.Run(c.Name, func(t *testing.T) {
			first := quick(t)
			both := [2]*labWorld{first, first.elsewhere(t)}
			before, apply := bothPlan(t, c.Case, both)
			var answers [2]suite.Answer
			var applying sync.WaitGroup
			for i, w := range both {
				applying.Go(func() { answers[i] = w.Novatui(t.Context(), nil, apply[i]...) })
			}
			applying.Wait()
			done := 0
			for i, a := range answers {
				switch said := string(a.Stderr); {
				case a.Exit == 0:
					done++
				case c.Name == "relieve" && a.Exit == 3 && strings.Contains(said, "The plan is out of date") && len(runFolders(t, both[i])) == 0:
					t.Logf("operator %d came after the other had repaired it", i+1) // A relief takes only a moment.
				case a.Exit != 5 || !strings.Contains(said, "holds the lock") || len(runFolders(t, both[i])) > 0:
					t.Errorf("operator %d: want a refusal and no run, got exit %d, runs %v\n%s\n%s", i+1, a.Exit, runFolders(t, both[i]), a.Stdout, a.Stderr)
				}
			}
			if done != 1 {
				t.Fatalf("%d of them repaired it:\n%s\n%s", done, answers[0].Stderr, answers[1].Stderr)
			}
			for i, w := range both {
				if a := w.Novatui(t.Context(), nil, apply[i]...); a.Exit != 3 && a.Exit != 2 {
					t.Errorf("operator %d, once more: exit %d\n%s\n%s", i+1, a.Exit, a.Stdout, a.Stderr)
				}
			}
			repaired(t, both[1], c.Case, before)
			first.unleased(t)
		})
	}
}

// TestTakenOverFromASlowOne: an operator's machine stands still in the middle of a run, another
// one takes the run over and ends it. Woken up, the first one changes nothing.
func TestTakenOverFromASlowOne(t *testing.T) {
	labtest.OnlyFull(t)
	for _, c := range contested {
		t.Run(c.Name, func(t *testing.T) {
			first := quick(t)
			second := first.elsewhere(t)
			before, apply := bothPlan(t, c.Case, [2]*labWorld{first, second})
			at := ""
			for _, point := range suite.Boundaries(t, apply[0][1]) {
				if at == "" && strings.HasPrefix(point, c.middle) {
					at = point
				}
			}
			if at == "" {
				t.Fatalf("no %s in %v", c.middle, suite.Boundaries(t, apply[0][1]))
			}
			wake := first.frozen(t, at, apply[0][1], apply[0][4:]...)
			run := onlyRun(t, first)
			first.ageWhereTaken(t)
			if a := second.Novatui(t.Context(), nil, append([]string{"resume", "--take-over"}, apply[0][4:]...)...); a.Exit != 0 {
				t.Fatalf("taken over at %s: exit %d\n%s\n%s", at, a.Exit, a.Stdout, a.Stderr)
			}
			a := wake()
			// Where it comes by nothing that is still to be done, it may prove the end as well.
			if said := string(a.Stderr); a.Exit != 0 && !strings.Contains(said, "lost the lock") {
				t.Errorf("woken up: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
			}
			if changed := changesAfter(t, first, run, strings.Split(at, ":")[0]); len(changed) > 0 {
				t.Errorf("woken up, it ran %v", changed)
			}
			repaired(t, second, c.Case, before)
			first.unleased(t)
		})
	}
}
