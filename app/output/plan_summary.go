package output

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// WritePlanSummary prints a plan without its commands, so that its losses and warnings stay on the screen beside the
// question that follows.
func WritePlanSummary(w io.Writer, plan engine.Plan, pr *msg.Printer) error {
	var b strings.Builder
	b.WriteString(Wrap(pr.S(plan.Title), "", Width) + "\n\n")
	for i, stage := range plan.Stages {
		fmt.Fprintf(&b, "%2d  %s\n", i+1, remote.OneLine(pr.S(stage.Title)))
	}
	b.WriteString("\n")
	WriteTerms(&b, plan, pr)
	writeGuardSummary(&b, plan, pr)
	return WriteText(w, "the plan", msg.Unmarked(b.String()))
}

// WritePlanTerms is WritePlanSummary without the steps, which the run is about to print.
func WritePlanTerms(w io.Writer, plan engine.Plan, pr *msg.Printer) error {
	var b strings.Builder
	b.WriteString(Wrap(pr.S(plan.Title), "", Width) + "\n")
	if planning.Replaces(nodeops.Procedure(plan.Procedure)) {
		plan.Afterwards = msg.Msg{} // The run ends with the commands for it.
	}
	if plan.NoReturnCosts && plan.NoReturnAt() > 0 {
		plan.WayBack = msg.Msg{} // The step from which a rollback loses writes says that there is one.
	}
	if !plan.Loss.Complete.Zero() {
		plan.Loss.Reason = msg.Msg{} // That sentence has the same revisions, and up to when that holds.
	}
	writeCourse(&b, plan, pr, true)
	if plan.Loss.Kind != dataloss.None || len(plan.Loss.Details) > 0 { // Only a warning needs to stand apart.
		b.WriteString("\n")
	}
	writeLoss(&b, plan, pr)
	writeGuardSummary(&b, plan, pr)
	return WriteText(w, "the plan", msg.Unmarked(b.String()))
}

// writeGuardSummary only names an overridden guard: the operator has accepted its reason.
func writeGuardSummary(b *strings.Builder, plan engine.Plan, pr *msg.Printer) {
	var overridden []string
	rest := engine.Plan{}
	for _, g := range plan.Guards {
		if g.Fact = ""; g.Overridden {
			overridden = append(overridden, g.ID)
		} else {
			rest.Guards = append(rest.Guards, g)
		}
	}
	writeGuards(b, rest, pr)
	if len(overridden) > 0 {
		b.WriteString(Wrap(pr.T("cmd.guard.overridden")+": "+strings.Join(slices.Compact(overridden), ", "), "  ", Width) + "\n")
	}
}
