package report

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

func TestRollbackSaysAsBeforeOnlyOfTheSameState(t *testing.T) {
	var plan workflows.Opened
	plan.Undoes, plan.Before.Undone = "r1", &planning.Undone{}
	for _, c := range []struct {
		before, after etcdops.ClusterState
		want          bool
	}{
		{etcdops.ClusterQuorumLost, etcdops.ClusterQuorumLost, true},
		{etcdops.ClusterDegraded, etcdops.ClusterQuorumLost, false},
		{etcdops.ClusterHealthy, etcdops.ClusterHealthy, false},
	} {
		plan.Before.Undone.Verdict.State = c.before
		r := Report{Summary: Summary{Proved: true}}
		r.rolledBack(plan, Look{Known: true, Verdict: etcdops.Verdict{State: c.after, Headline: msg.Raw("State.")}})
		result, cluster := r.Summary.SplitRollback()
		for _, lang := range msg.Languages {
			pr := msg.New(lang)
			if got := pr.S(cluster); (got != "State.") != c.want || pr.S(result)+" "+got != pr.S(r.Summary.Headline) {
				t.Errorf("%s to %s: %q and %q, in %q", c.before, c.after, pr.S(result), got, pr.S(r.Summary.Headline))
			}
		}
	}
}

func TestRollbackListsEachTaskOnceWithItsCommand(t *testing.T) {
	plan := engine.Plan{Procedure: "rollback", Undoes: "r1", Afterwards: msg.M("rollback.afterwards"), Input: []byte("{}"), Basis: []byte(`{"verdict":{"state":"healthy"}}`)}
	after := Look{Known: true, Verdict: etcdops.Verdict{State: etcdops.ClusterQuorumLost}}
	after.Verdict.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureSalvage, Nodes: []string{"m1"}, Why: msg.Raw("Salvage.")}
	for _, node := range []string{"m2", "m3"} {
		after.Verdict.Causes = append(after.Verdict.Causes, etcdops.Cause{
			ID: "already-bootstrapped", Node: node, Confidence: etcdops.Certain, Title: msg.Raw("data lost"),
			Do: []msg.Msg{msg.M("diagnosis.do.check-mount", "node", node)},
		})
	}
	summary, pr := Build(t.TempDir(), opened(t, plan), engine.State{Outcome: engine.OutcomeDone}, after, GoneFile{}).Summary, msg.New("en")
	var list string
	for _, todo := range summary.Todo {
		list += pr.S(todo.Text) + "\n"
	}
	if !strings.Contains(list, "mounted on m2, m3.\nSalvage. Start with: novatui repair\n") || strings.Count(list, "First") != 1 {
		t.Errorf("got\n%s", list)
	}
	if got := pr.S(summary.Happened[0]); !strings.Contains(got, "before this rollback") {
		t.Errorf("the story begins with %q", got)
	}
}
