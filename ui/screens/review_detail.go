package screens

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/internal/text/pernode"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// explainFrom is the width of the panel from which it also says why a step is needed.
const explainFrom = 90

// renderDetail returns a panel with the commands of the selected step, its checks, its undo and what a failure means.
// The nodes of a step mostly do the same, so it shows the first unless allNodes is set.
func (v planView) renderDetail(w, h int, allNodes bool) []string {
	stage, inner := v.Plan.Stages[v.selected], w-widget.PanelFrame
	var nodes, lines []string
	for _, step := range stage.Steps {
		nodes = lists.AppendNew(nodes, step.Node)
	}
	shown, note := nodes, ""
	if !allNodes && len(nodes) > 1 {
		shown, note = nodes[:1], v.Say(theme.Dim, "ui.plan.all-nodes", "n", len(nodes))
	}
	steps := slices.DeleteFunc(slices.Clone(stage.Steps), func(s engine.Step) bool { return !slices.Contains(shown, s.Node) })
	for _, step := range steps {
		lines = append(lines, v.Wrap(theme.Strong, step.Title, inner)...)
		for _, c := range step.Commands {
			lines = append(lines, v.renderCommand(c, step.Node, inner)...)
		}
	}
	facts := v.renderStepFacts(steps, inner, w >= explainFrom)
	if len(lines)+len(facts) < h-borderRows {
		lines = append(lines, "")
	}
	return widget.Panel{
		Title: v.P.T("ui.plan.step", "at", v.selected+1, "nodes", shown),
		Note:  note,
		Lines: v.shorten(append(lines, facts...), h-borderRows, inner, "ui.plan.more-step"),
	}.Render(v.T, w, h)
}

// canPaste reports whether a command's line does the same when it is pasted into a shell on its node. It does not if
// it holds a script, a secret or a value that the run fills in, or if it reads input.
func canPaste(c engine.NodeCommand) bool {
	line := c.Command.Line()
	bare := c.Command
	bare.Secrets = nil
	return line == bare.Line() && c.Command.Stdin == "" && !strings.Contains(line, "\n") && !strings.Contains(line, "@{")
}

// renderCommand returns a command behind a prompt if it can be pasted as shown, or else its summary behind a bullet.
func (v planView) renderCommand(c engine.NodeCommand, node string, w int) []string {
	where := ""
	if c.Node != node {
		where = v.T.S(theme.Dim, text.Clean(c.Node)+" ")
	}
	w -= text.Width(where) + 2
	line := text.Clean(c.Command.ShortIn(v.P.S))
	if c.Command.Summary == "" && canPaste(c) {
		// Wrap shortens a word that is longer than a line.
		if lines := text.Wrap(text.Glued(line), w); !strings.Contains(strings.Join(lines, ""), text.Ellipsis) {
			return widget.Hang(where+v.T.S(theme.Dim, "$ "), v.Style(theme.Command, lines))
		}
	}
	return widget.Hang(where+v.T.S(theme.Dim, "• "), v.Style(theme.Command, wrapSummary(line, w)))
}

// wrapSummary returns a summary as lines. If it needs more than one, its paths lose their directories first.
func wrapSummary(summary string, w int) []string {
	if text.Width(summary) > w {
		summary = text.Near(summary)
	}
	return text.Wrap(summary, w)
}

// renderStepFacts returns the labelled rows below the commands. What several steps share is said once.
func (v planView) renderStepFacts(steps []engine.Step, w int, explain bool) []string {
	width := v.MeasureLabels("ui.plan.why", "ui.plan.checks", v.nameUndoRow(), "ui.plan.on-failure")
	w -= width
	var checks, checkLines []string
	var reasons, failures []msg.Msg
	for _, step := range steps {
		for _, c := range step.Checks {
			// A check that is named like a command of its step would only repeat that line.
			if !slices.ContainsFunc(step.Commands, func(run engine.NodeCommand) bool { return run.Command.Short() == c.Command.Short() }) {
				checks = lists.AppendNew(checks, text.Clean(c.Command.ShortIn(v.P.S)))
			}
		}
		reasons, failures = append(reasons, step.Why), append(failures, step.IfItFails)
	}
	for _, check := range checks {
		checkLines = append(checkLines, wrapSummary(check, w)...)
	}
	var lines []string
	if explain {
		lines = v.Label("ui.plan.why", width, v.wrapMerged(theme.Plain, reasons, w))
	}
	if !explain && !v.open { // They only read, and space opens them.
		checkLines = nil
	}
	return slices.Concat(lines,
		v.Label(v.nameUndoRow(), width, v.renderUndo(steps, w)),
		v.Label("ui.plan.on-failure", width, v.wrapMerged(theme.Plain, failures, w)),
		v.Label("ui.plan.checks", width, checkLines))
}

// wrapMerged returns messages in full, merged across nodes.
func (v planView) wrapMerged(token theme.Token, messages []msg.Msg, w int) []string {
	var lines []string
	merged, _ := pernode.MergeSentences(messages)
	for _, m := range merged {
		lines = append(lines, v.Wrap(token, m, w)...)
	}
	return lines
}

// nameUndoRow returns the ID of that row's label, which on a rollback's own plan must not be the word for a rollback.
func (v planView) nameUndoRow() string {
	if v.Plan.Undoes != "" {
		return "ui.plan.undo.of-rollback"
	}
	return "ui.plan.undo"
}

// renderUndo returns how the run is rolled back once the selected step is done.
func (v planView) renderUndo(steps []engine.Step, w int) []string {
	at := v.Plan.NoReturnAt()
	switch past := at > 0 && v.selected+1 >= at; {
	case past && v.Plan.NoReturnCosts:
		return v.Wrap(theme.Warn, msg.M("ui.plan.undo.costs", "why", v.Plan.NoReturn), w)
	case past:
		return v.Wrap(theme.Warn, msg.M("ui.plan.undo.none", "why", v.Plan.NoReturn), w)
	case !slices.ContainsFunc(steps, changesNode):
		return v.Wrap(theme.Plain, msg.M("ui.effect.read"), w)
	case at > 0:
		return v.Wrap(theme.Command, msg.M("ui.plan.undo.rollback"), w)
	}
	token, label := v.LabelWayBack()
	return v.Wrap(token, label, w)
}

func changesNode(step engine.Step) bool { return step.Effect != "read" }
