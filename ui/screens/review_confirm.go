package screens

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// renderConfirmation returns what the operator agrees to, in full. The losses come first, because a small screen
// shows the rest on later pages.
func (v planView) renderConfirmation(w int) []string {
	width := v.MeasureLabels("ui.plan.loss", "ui.plan.source", "ui.plan.nodes", "ui.plan.downtime", v.nameRollbackTile(), "ui.plan.kept", "ui.plan.next")
	w = min(w, planterms.MaxTextWidth) - width
	var source, downtime []string
	if v.Source.Path != "" {
		source = text.Wrap(v.FormatSourceNode()+text.Clean(v.Source.Path), w)
	}
	if v.StopsCluster() {
		downtime = v.Wrap(theme.Warn, msg.M("ui.plan.downtime.cluster"), w)
	}
	return slices.Concat(
		v.Wrap(theme.Strong, v.Plan.Title, w+width),
		v.RenderRollbackCosts(w+width),
		v.RenderSideEffects(w+width),
		v.Label("ui.plan.loss", width, v.RenderLoss(w)),
		v.Label("ui.plan.source", width, source),
		v.Label("ui.plan.nodes", width, text.Wrap(text.Clean(strings.Join(v.listChangedNodes(), ", ")), w)),
		v.Label("ui.plan.downtime", width, downtime),
		v.Label(v.nameRollbackTile(), width, v.renderRollbackTerms(w)),
		v.Label("ui.plan.kept", width, v.Wrap(theme.Plain, v.DescribeKept(), w)),
		v.Label("ui.plan.next", width, v.Wrap(theme.Plain, v.Plan.Afterwards, w)))
}

// renderBriefConfirmation returns what stands below renderUncut, which has the loss: what starts, why a rollback
// is limited, what this one costs, and the side effects.
func (v planView) renderBriefConfirmation(w int) []string {
	var lines []string
	if !v.Plan.Destroys() { // One key starts it.
		lines = v.Wrap(theme.Strong, v.Plan.Title, w)
	}
	if at := v.Plan.NoReturnAt(); at > 0 {
		limit := msg.M("ui.plan.confirm.from-step", "at", at, "costs", v.Plan.NoReturnCosts, "why", v.Plan.NoReturn)
		lines = append(lines, v.Wrap(theme.Warn, limit, w)...)
	}
	return slices.Concat(lines, v.RenderRollbackCosts(w), v.RenderSideEffects(w))
}

// renderRollbackTerms returns from which step a rollback is impossible or loses data, and why.
func (v planView) renderRollbackTerms(w int) []string {
	at, limit, how := v.Plan.NoReturnAt(), v.OmitIfChecked(v.Plan.NoReturn), v.DescribeWayBack()
	switch {
	case at > 0 && v.Plan.NoReturnCosts:
		limit = msg.M("ui.plan.confirm.no-return-costs", "at", at, "why", limit)
	case at > 0:
		limit = msg.M("ui.plan.confirm.no-return", "at", at, "why", limit)
	case limit.Zero() && how.Zero():
		limit = msg.M("ui.plan.unknown")
	}
	return append(v.Wrap(theme.Warn, limit, w), v.Wrap(theme.Plain, how, w)...)
}

// listChangedNodes returns the nodes on which the plan changes anything.
func (v planView) listChangedNodes() []string {
	return slices.DeleteFunc(slices.Clone(v.Plan.Nodes), func(node string) bool {
		return !slices.ContainsFunc(v.Plan.Stages, func(stage engine.Stage) bool {
			return slices.ContainsFunc(stage.Steps, func(step engine.Step) bool { return step.Node == node && changesNode(step) })
		})
	})
}
