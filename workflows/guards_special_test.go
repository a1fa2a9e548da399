package workflows

import (
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
)

// TestOpenShiftIsNotRestoredAtNewAddresses: a restore would readdress the members, which is the operator's job there.
func TestOpenShiftIsNotRestoredAtNewAddresses(t *testing.T) {
	f, v := factsOf(3)
	f.Config.Platform = "openshift"
	move(&f, &v, 1)
	for name, want := range map[nodeops.Procedure]bool{nodeops.ProcedureRestore: true, nodeops.ProcedureRestart: false} {
		p, _ := procedureOf(name)
		rule, refused := notHere(p, f)
		got := rule.Evaluate(f, v)
		if refused != want || refused && (got.Status != engine.Block || got.Overridable || got.Reason.ID != "openshift.theirs.readdress") {
			t.Errorf("%s: refused %t, %+v", name, refused, got)
		}
	}
}

// TestRunOfAnotherMachineHasNoPhrase: what the nodes' own facts do not lead to is never run.
func TestRunOfAnotherMachineHasNoPhrase(t *testing.T) {
	c := newGuardState()
	down(&c.base.Facts, &c.base.Verdict, 1, brokenDB)
	c.stop(1)
	c.plan(nodeops.ProcedureRejoin)
	if got, _ := c.planner().Taken(c.request.Nodes); got.Result != engine.Pass {
		t.Fatalf("before any change: %+v", got)
	}
	c.planned().Data.Owner = "guest"
	if got, _ := c.planner().Taken(c.request.Nodes); got.Result != engine.Block || got.Override != "" {
		t.Errorf("got %+v", got)
	}
}
