package screens

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

func TestDotIsUnderTheNodeThatRunsTheStep(t *testing.T) {
	v := newPlanView()
	v.Plan.Nodes, v.Plan.Stages[0].Steps = []string{"a", "b"}, []engine.Step{{ID: "remove/a", Node: "b"}}
	if got := v.renderCells(0, v.Plan.Nodes); !strings.HasPrefix(got, "    ") || flatten([]string{got}) != "○" {
		t.Errorf("got %q", got)
	}
}

func TestTilesAnswer(t *testing.T) {
	v := newPlanView()
	v.Plan.Downtime = msg.M("ui.plan.downtime.none")
	for id, want := range map[string]string{
		"restart.way-back": "until etcd is healthy", "renew.way-back": "until old certs expire",
		"renew.no-way-back": "not possible", "practice.way-back": "possible",
	} {
		v.Plan.WayBack = msg.M(id)
		if got := flatten(v.renderTiles(80, false)); !strings.Contains(got, "Downtime none: quorum holds Rollback "+want) {
			t.Errorf("%s: got %q", id, got)
		}
	}
}

func TestConfirmationNamesTheAction(t *testing.T) {
	v := newPlanView()
	v.Plan.NoReturn, v.Plan.NoReturnStage, v.Plan.NoReturnCosts = msg.Raw("why"), "env", true
	c := overlay.NewConfirm(v.Kit, msg.M("ui.plan.confirm.title"), v.renderBriefConfirmation, nil, nil)
	if got := flatten(c.Lines(80, 24)); !strings.HasPrefix(got, "Title From step 1, a rollback loses new writes. y: start this plan.") {
		t.Errorf("got %q", got)
	}
}

func TestRollbackStatesItsLossOnce(t *testing.T) {
	v := newPlanView()
	how := msg.Raw("Quorum is lost.")
	v.Plan.Kept, v.Plan.NoReturn = msg.M("rollback.kept", "aside", ".oak"), msg.M("rollback.ends", "how", how)
	v.Plan.Loss.Kind, v.Plan.Loss.Summary = dataloss.AtMost, msg.M("rollback.lost.writes", "aside", ".oak")
	if got := flatten(v.render(100, 40)); strings.Count(got, ".oak") != 1 || !strings.Contains(got, "run was: “Quorum") {
		t.Errorf("without checks: %q", got)
	}
	for _, id := range []string{"guard.rollback-writes.block", "guard.rollback-serving.block"} {
		v.Plan.Guards = append(v.Plan.Guards, engine.Finding{Result: engine.Block, Override: "yes", Reason: msg.M(id, "aside", ".oak", "how", how)})
	}
	if got := flatten(v.render(100, 40)); strings.Count(got, ".oak") != 1 || strings.Contains(got, "Quorum is lost") {
		t.Errorf("with checks: %q", got)
	}
}

func TestTodoPrecedesTheDetailsOfALoss(t *testing.T) {
	v := reportView{Painter: newPainter(), report: report.Summary{Todo: []report.Todo{{Text: msg.Raw("URGENT")}}}}
	v.report.Loss = dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.AtMost}, Summary: msg.Raw("SUMMARY"), Details: []msg.Msg{msg.Raw("DETAIL")}}
	above, below, _ := strings.Cut(flatten(append(v.renderResult(80), v.renderSections(80)...)), "URGENT")
	if !strings.Contains(above, "SUMMARY") || strings.Contains(above, "DETAIL") || !strings.Contains(below, "DETAIL") {
		t.Errorf("%q stands above the to-do, and %q below", above, below)
	}
}

func TestRollbackSucceedsAboveABrokenCluster(t *testing.T) {
	v := reportView{Painter: newPainter(), report: report.Summary{Proved: true, ClusterState: etcdops.ClusterQuorumLost}}
	v.report.Headline = msg.M("rollback.headline.now", "run", "r1", "how", msg.Raw("Writes fail."), "again", true)
	own, cluster, _ := strings.Cut(flatten(v.renderHeadline(120)), "QUORUM LOST")
	if colour, _ := describeResult(v.report); colour != theme.Good || !strings.Contains(own, "succeeded") || !strings.Contains(cluster, "broken again") {
		t.Errorf("colour %v: %q, and then %q", colour, own, cluster)
	}
}
