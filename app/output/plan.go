package output

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text/pernode"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// WritePlan prints a plan as the review screen shows it: what it is, what
// is kept and lost, every stage with its exact commands, the guards. Of a plan that
// cannot run it says only that: whoever refuses it says why, and a hundred lines of
// commands between the two would hide the answer.
func WritePlan(w io.Writer, plan engine.Plan, pr *msg.Printer) error {
	var b strings.Builder
	b.WriteString(Wrap(pr.T("cmd.plan.head", "title", plan.Title, "cluster", plan.Cluster,
		"environment", plan.Environment), "", Width) + "\n")
	if slices.ContainsFunc(plan.Guards, engine.Finding.Stops) {
		if slices.ContainsFunc(plan.Guards, func(f engine.Finding) bool { return f.ID == "newer-data-exists" && f.Stops() }) {
			writeAuditHint(&b, plan, pr)
		}
		b.WriteString(Wrap(pr.T("cmd.plan.cannot"), "", Width) + "\n") // The blocking checks follow this line.
	} else if plan.Manual {
		if err := writeRunbook(&b, plan, pr); err != nil {
			return err
		}
	} else {
		writeStages(&b, plan, pr)
		b.WriteString("\n")
		writeGuards(&b, plan, pr)
		fmt.Fprintf(&b, "\n%s\n", pr.T("cmd.plan.hash", "hash", plan.Hash))
	}
	return WriteText(w, "the plan", b.String())
}

// writeAuditHint prints the command that lists the changes which a restore discards.
func writeAuditHint(b *strings.Builder, plan engine.Plan, pr *msg.Printer) {
	if since, restores := workflows.LostSince(plan); restores {
		b.WriteString(Wrap(pr.Marked().T("who.lost", "since", since.UTC().Format(time.RFC3339)), "", Width) + "\n")
	}
}

// WriteTerms prints how long a plan takes, and what it keeps and loses.
func WriteTerms(b *strings.Builder, plan engine.Plan, pr *msg.Printer) {
	writeCourse(b, plan, pr, false)
	b.WriteString("\n")
	writeLoss(b, plan, pr)
}

// writeCourse prints how long a plan takes, what it keeps, and the way back.
func writeCourse(b *strings.Builder, plan engine.Plan, pr *msg.Printer, omitsSteps bool) {
	for _, d := range plan.Diffs {
		b.WriteString(Wrap(pr.S(d.Title), "", Width) + "\n")
		for _, line := range d.ListShown() {
			b.WriteString("  " + remote.Clean(line) + "\n")
		}
		b.WriteString("\n")
	}
	b.WriteString(Wrap(pr.T("cmd.plan.size", "stages", pr.T("cmd.plan.stages", "n", len(plan.Stages)),
		"seconds", int(plan.Estimate), "omitted", omitsSteps), "", Width) + "\n")
	for _, m := range []msg.Msg{plan.Kept, describeNoReturn(plan), plan.WayBack, plan.Afterwards} {
		if !m.Zero() {
			b.WriteString(Wrap(pr.Marked().S(m), "", Width) + "\n")
		}
	}
}

// writeLoss prints what a plan loses, and its side effects.
func writeLoss(b *strings.Builder, plan engine.Plan, pr *msg.Printer) {
	mark := ""
	for _, m := range describeLoss(plan) {
		if !m.Zero() {
			b.WriteString(WrapItem(pr.Marked().S(m), mark, Width) + "\n")
			mark = "  - "
		}
	}
	if len(plan.SideEffects) > 0 {
		b.WriteString(pr.T("side-effect.label") + ":\n")
	}
	for _, e := range plan.SideEffects {
		b.WriteString(WrapItem(pr.Marked().S(e.Text), "  - ", Width) + "\n")
	}
}

// describeLoss keeps, for a complete replay, the sentence that says up to when that holds: a saved plan is applied later.
func describeLoss(plan engine.Plan) []msg.Msg {
	if loss := plan.Loss; loss.Kind == dataloss.None {
		return append([]msg.Msg{loss.DescribeBriefly(), loss.Reason, loss.Complete}, loss.Details...)
	}
	merged, _ := pernode.MergeSentences(plan.Loss.Describe())
	return merged
}

// writeStages prints the terms of a plan, and what it does.
func writeStages(b *strings.Builder, plan engine.Plan, pr *msg.Printer) {
	WriteTerms(b, plan, pr)
	writeAuditHint(b, plan, pr)
	b.WriteString(Wrap(pr.Marked().S(describeConfirmation(plan)), "", Width) + "\n")
	for i, stage := range plan.Stages {
		fmt.Fprintf(b, "\n%2d  %s", i+1, remote.OneLine(pr.S(stage.Title)))
		switch {
		case i+1 != plan.NoReturnAt():
		case plan.NoReturnCosts:
			b.WriteString("   <- " + pr.T("rollback.here-costs"))
		default:
			b.WriteString("   <- " + pr.T("cmd.plan.no-return"))
		}
		b.WriteString("\n")
		for _, step := range stage.Steps {
			writeStep(b, step, pr)
		}
	}
	b.WriteString("\n" + Wrap(pr.T("cmd.plan.scripts"), "", Width) + "\n")
}

// describeConfirmation says whether the plan needs --confirm. A point of no return does not decide that: a
// compaction cannot be rolled back and needs none, a restore can and needs it.
func describeConfirmation(plan engine.Plan) msg.Msg {
	if plan.Destroys() {
		return msg.M("saved-plan.confirm.required", "cluster", plan.Cluster)
	}
	return msg.M("saved-plan.confirm.optional", "final", plan.NoReturnAt() > 0)
}

// describeNoReturn says from which stage there is no rollback, and why.
func describeNoReturn(plan engine.Plan) msg.Msg {
	at := plan.NoReturnAt()
	if at == 0 {
		return plan.NoReturn
	}
	args := []any{"at", at, "stage", plan.Stages[at-1].Title, "why", plan.NoReturn}
	if plan.NoReturnCosts {
		return msg.M("rollback.no-return-costs", args...)
	}
	return msg.M("rollback.no-return", args...)
}

func writeStep(b *strings.Builder, step engine.Step, pr *msg.Printer) {
	head := "[" + step.Node + "] " + remote.OneLine(pr.S(step.Title))
	if step.Effect != remote.Read {
		head += " (" + pr.T("cmd.effect."+string(step.Effect)) + ")"
	}
	b.WriteString(Wrap(head, "    ", Width) + "\n")
	for _, c := range step.Commands {
		where := ""
		if c.Node != step.Node {
			where = "[" + c.Node + "] "
		}
		b.WriteString("      " + where + commandText(c.Command, pr) + "\n")
	}
}

// commandText is a command on one line. It is not wrapped, so that it can be
// copied. A script is named by its summary: it fills a screen, and -o script has
// it in full.
func commandText(c remote.Command, pr *msg.Printer) string {
	if line := c.Line(); c.Summary == "" || !strings.Contains(line, "\n") {
		return "$ " + remote.OneLine(line)
	}
	return "* " + remote.OneLine(msg.Unmarked(c.ShortIn(pr.S)))
}

func writeGuards(b *strings.Builder, plan engine.Plan, pr *msg.Printer) {
	passed := 0
	for _, g := range plan.Guards {
		if g.Result == engine.Pass {
			passed++
		}
	}
	b.WriteString(pr.T("cmd.plan.guards-passed", "n", passed) + "\n")
	for _, g := range plan.Guards {
		if g.Result == engine.Pass {
			continue
		}
		word := pr.T("cmd.guard." + string(g.Result))
		if g.Overridden {
			word = pr.T("cmd.guard.overridden")
		}
		b.WriteString(Wrap(word+" "+g.ID+": "+pr.Marked().S(g.Reason), "  ", Width) + "\n")
		if g.Fact != "" {
			b.WriteString("      " + remote.OneLine(g.Fact) + "\n")
		}
	}
}
