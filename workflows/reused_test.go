package workflows

import (
	"errors"
	"testing"

	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/restore"
)

func TestReapplyAfterAnEarlierRun(t *testing.T) {
	t.Parallel()
	facts, _ := guardtest.NewFacts(3)
	for i := range facts.Nodes {
		facts.Nodes[i].Endpoint = nodeops.NodeFacts{}.Endpoint
	}
	verdict := diagnosis.Diagnose(facts)
	site := planningSite{saved: planning.Stored{Snapshots: []nodeops.Snapshot{goodSnapshot("master-1")}}}
	plan := mustBuild(t, site, facts, verdict, restoreFrom("master-1"))
	node := &facts.Nodes[1]
	aside, staging := nodeops.AsidePath(node.Data, plan.Tag), nodeops.StagingPath(node.Data, plan.Tag)
	runDir, mark := []string{"/var/lib/novatui/" + plan.Tag}, []string{staging + ".ok"}
	for name, c := range map[string]struct {
		asides, kept, runs []string
		want               error
		stagesAhead        bool
	}{
		"none":            {stagesAhead: true},
		"of another plan": {asides: []string{nodeops.AsidePath(node.Data, "20200101-000000")}, runs: []string{"/var/lib/novatui/20200101-000000"}, stagesAhead: true},
		"staged":          {asides: []string{staging}, kept: mark, runs: runDir},
		"renamed":         {asides: []string{aside, staging}, kept: mark, runs: runDir, want: ErrPlanUsed},
		"partly renamed":  {asides: []string{aside + ".part", staging}, kept: mark, runs: runDir, want: ErrPlanUsed},
		"rolled back":     {kept: mark, runs: runDir, want: ErrPlanUsed},
	} {
		node.Asides, node.Kept, node.Runs = c.asides, c.kept, c.runs
		fresh, err := Reapply(t.Context(), site, facts, verdict, plan, nil)
		if !errors.Is(err, c.want) || (restore.Ahead(fresh) != "") != c.stagesAhead {
			t.Errorf("%s: got %v, and stages up to %q before the confirmation", name, err, restore.Ahead(fresh))
		}
	}
}
