package screens

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// renderUnfinished returns the advice on a run that has to be resumed or rolled back before anything else.
func (c *Choose) renderUnfinished(w int) []string {
	run, _ := c.s.halfDone()
	switch {
	case run.Active: // The top of the screen describes it.
		return c.s.paint().Paragraph(theme.Strong, msg.M("runs.coach"), w, wholeText)
	case run.Standing == engine.MustRollBack:
		return c.s.paint().Paragraph(theme.Strong, msg.M("runs.open.remark", "what", run.Title, "standing", runhistory.DescribeStanding(run)), w, wholeText)
	case run.Undoable:
		return c.s.paint().Paragraph(theme.Strong, msg.M("ui.diagnose.unfinished", "what", run.Title), w, wholeText)
	}
	return c.s.paint().Paragraph(theme.Strong, msg.M("ui.diagnose.unfinished-past", "what", run.Title), w, wholeText)
}

// renderRemarks returns what else bears on the choice: earlier runs, lost nodes, what fills the database, threats.
func (c *Choose) renderRemarks(w int) []string {
	var remarks []msg.Msg
	switch run, half := c.s.halfDone(); {
	case len(c.s.Unfinished) == 0 || half:
	case c.s.healed():
		remarks = append(remarks, msg.M("ui.diagnose.needless", "what", run.Title, "run", run.ID))
	case run.Standing == engine.Waiting:
		remarks = append(remarks, msg.M("ui.diagnose.then", "what", run.Title))
	case run.Why.ID == "runs.why.replanned":
		remarks = append(remarks, msg.M("ui.diagnose.no-help", "what", run.Title))
	default:
		remarks = append(remarks, msg.M("runs.open.remark", "what", run.Title, "standing", runhistory.DescribeStanding(run)))
	}
	if c.s.Verdict.Recommended.Procedure == nodeops.ProcedureNone {
		remarks = append(remarks, c.s.tasks.describe()...)
	}
	remarks = append(remarks, c.s.buildAdvice().describeIfGone())
	if usage := c.s.Facts.Usage; !usage.Measured() { // A measurement is drawn in the Cause panel.
		remarks = append(remarks, usage.Lines()...)
	}
	var lines []string
	for _, m := range remarks {
		lines = append(lines, c.s.paint().Paragraph(theme.Plain, m, w, wholeText)...)
	}
	// A broken cluster has more urgent things to read. Without a cause, they are in the Cause panel or on the dashboard.
	if v := c.s.Verdict; v.State == etcdops.ClusterHealthy && len(v.Causes) > 0 {
		for _, m := range v.Risks.ListWarnings() {
			lines = append(lines, c.s.paint().Paragraph(theme.Warn, m, w, wholeText)...)
		}
	}
	return lines
}

// findCauseToFix returns the best cause that has commands, unless a procedure is recommended instead.
func (c *Choose) findCauseToFix() etcdops.Cause {
	at := slices.IndexFunc(c.s.Verdict.Causes, func(c etcdops.Cause) bool { return c.IsRoot() && len(c.Commands) > 0 })
	if at < 0 || c.s.Manual != nil || !byHand(c.s.Verdict.Recommended.Procedure) {
		return etcdops.Cause{}
	}
	return c.s.Verdict.Causes[at]
}

func (c *Choose) listFixCommands() []etcdops.FixCommand { return c.findCauseToFix().Commands }

// fitCommands returns those commands in h lines. They stand in full below their cause's advice, which may be a
// warning, or not at all.
func (c *Choose) fitCommands(w, h int) block {
	var lines []string
	for _, do := range c.findCauseToFix().Do {
		lines = append(lines, c.s.paint().Paragraph(theme.Plain, do, w, wholeText)...)
	}
	if lines = append(lines, c.s.paint().RenderCommands(c.listFixCommands(), w)...); len(lines) > h {
		lines = c.s.paint().Paragraph(theme.Strong, msg.M("ui.diagnose.commands-elsewhere"), w, 2)
	}
	return block{lines: lines}
}

// allGuards shows every procedure with its guards.
func (c *Choose) allGuards() overlay.Overlay {
	return overlay.NewViewer(c.s.Kit, msg.M("ui.guards.title"), func(w int) []string {
		var out []string
		for _, a := range c.s.Assessed {
			out = widget.JoinBlocks(out, c.s.buildAdvice().assessment(a, w))
		}
		return c.s.buildEvidence().withGrounds(out, nil, w)
	})
}
