package runner

import (
	"bytes"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// TestPlanSaysWhetherItNeedsConfirmation compares the text of a plan with what apply does without --confirm.
func TestPlanSaysWhetherItNeedsConfirmation(t *testing.T) {
	for _, c := range []struct {
		effect        remote.Effect
		noReturn      string
		want          string
		wantIsRefused bool
	}{
		{remote.Change, "", "starts without asking for confirmation: --confirm is optional", false},
		{remote.Change, "s", "although it cannot be fully rolled back: --confirm is optional", false},
		{remote.Destroy, "", "requires the cluster name: --confirm=prod", true},
		{remote.Destroy, "s", "requires the cluster name: --confirm=prod", true},
	} {
		plan := engine.Plan{Cluster: "prod", NoReturnStage: c.noReturn, Stages: []engine.Stage{{ID: "s", Steps: []engine.Step{{Effect: c.effect}}}}}
		var out bytes.Buffer
		if err := output.WritePlan(&out, plan, msg.New("en")); err != nil || !strings.Contains(strings.Join(strings.Fields(out.String()), " "), c.want) {
			t.Errorf("%+v: %v\n%s", c, err, &out)
		}
		if err := newRunner(&out, &out).CheckConfirmed(plan, engine.Approval{}, false); (err != nil) != c.wantIsRefused {
			t.Errorf("%+v: without --confirm: %v", c, err)
		}
	}
}

// TestABlockedPlanSaysSoAtOnce: no stages, figures and promises of a plan that cannot
// run stand before the answer.
func TestABlockedPlanSaysSoAtOnce(t *testing.T) {
	plan := engine.Plan{
		Title: msg.M("rejoin.title", "member", "etcd2", "node", "m2"), Cluster: "prod", Estimate: 15, Kept: msg.M("restart.kept"),
		Stages: []engine.Stage{{ID: "stop", Title: msg.M("restore.stage.stop"), Steps: []engine.Step{{Title: msg.M("step.disarm.title")}}}},
		Guards: []engine.Finding{{ID: "data-cause", Result: engine.Block, Override: "yes", Reason: msg.M("guard.data-cause.block", "node", "m2")}},
	}
	for _, lang := range msg.Languages {
		var out, refused bytes.Buffer
		r := Runner{Console: output.Console{Stderr: &refused, Printer: msg.New(lang)}}
		if err := output.WritePlan(&out, plan, r.Printer); err != nil {
			t.Fatal(err)
		}
		if lines := strings.Count(out.String(), "\n"); lines > 3 || strings.Contains(out.String(), "15") {
			t.Errorf("%s: before the refusal stand %d lines:\n%s", lang, lines, out.String())
		}
		if r.Refuse("rejoin", plan.Guards) == nil || !strings.Contains(refused.String(), "data-cause: ") {
			t.Errorf("%s: refused with\n%s", lang, refused.String())
		}
		plan.Guards[0].Overridden = true
		out.Reset()
		if err := output.WritePlan(&out, plan, r.Printer); err != nil || !strings.Contains(out.String(), msg.New(lang).T("restore.stage.stop")) {
			t.Errorf("%s: with the override the plan is\n%s", lang, out.String())
		}
		plan.Guards[0].Overridden = false
	}
}
