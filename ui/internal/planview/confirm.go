package planview

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// maxTextWidth is the longest line of the confirmation that is still easy to read.
const maxTextWidth = 118

// RenderConfirmation returns what the operator agrees to, in full. The losses come first, because a small screen
// shows the rest on later pages.
func (v View) RenderConfirmation(w int) []string {
	width := v.measureLabels("ui.plan.loss", "ui.plan.source", "ui.plan.nodes", "ui.plan.downtime", "ui.plan.rollback", "ui.plan.kept", "ui.plan.next")
	w = min(w, maxTextWidth) - width
	var source, downtime []string
	if v.Source.Path != "" {
		source = text.Wrap(v.formatSourceNode()+text.Clean(v.Source.Path), w)
	}
	if v.Plan.Kept.ID == keptByRestore {
		downtime = v.wrap(theme.Warn, msg.M("ui.plan.downtime.cluster"), w)
	}
	return slices.Concat(
		v.wrap(theme.Strong, v.Plan.Title, w+width),
		v.label("ui.plan.loss", width, v.renderLoss(w)),
		v.label("ui.plan.source", width, source),
		v.label("ui.plan.nodes", width, text.Wrap(text.Clean(strings.Join(v.listChangedNodes(), ", ")), w)),
		v.label("ui.plan.downtime", width, downtime),
		v.label("ui.plan.rollback", width, v.renderRollbackTerms(w)),
		v.label("ui.plan.kept", width, v.wrap(theme.Plain, v.describeKept(), w)),
		v.label("ui.plan.next", width, v.wrap(theme.Plain, v.Plan.Afterwards, w)))
}

// RenderBriefConfirmation returns what stands below RenderUncut, which has the loss: why a rollback is limited.
func (v View) RenderBriefConfirmation(w int) []string {
	at := v.Plan.NoReturnAt()
	if at == 0 {
		return nil
	}
	return v.wrap(theme.Warn, msg.M("ui.plan.confirm.from-step", "at", at, "why", v.Plan.NoReturn), w)
}

// describeKept returns Plan.Kept, shortened to the place where it is about the old data.
func (v View) describeKept() msg.Msg {
	switch kept := v.Plan.Kept; kept.ID {
	case keptByRejoin:
		return msg.M("ui.plan.kept.node", "aside", kept.Args["aside"])
	case keptByRestore:
		return msg.M("ui.plan.kept.cluster", "aside", kept.Args["aside"])
	default:
		return kept
	}
}

// renderRollbackTerms returns from which step a rollback is impossible or loses data, and why.
func (v View) renderRollbackTerms(w int) []string {
	at, limit, how := v.Plan.NoReturnAt(), v.Plan.NoReturn, v.Plan.WayBack
	switch {
	case at > 0 && v.Plan.NoReturnCosts:
		limit = msg.M("ui.plan.confirm.no-return-costs", "at", at, "why", limit)
	case at > 0:
		limit = msg.M("ui.plan.confirm.no-return", "at", at, "why", limit)
	case limit.Zero() && how.Zero():
		limit = msg.M("ui.plan.unknown")
	}
	if at > 0 && how.ID == rollbackOfRejoin { // It only says that a rollback works until then.
		how = msg.Msg{}
	}
	return append(v.wrap(theme.Warn, limit, w), v.wrap(theme.Plain, how, w)...)
}

// listChangedNodes returns the nodes on which the plan changes anything.
func (v View) listChangedNodes() []string {
	return slices.DeleteFunc(slices.Clone(v.Plan.Nodes), func(node string) bool {
		return !slices.ContainsFunc(v.Plan.Stages, func(stage engine.Stage) bool {
			return slices.ContainsFunc(stage.Steps, func(step engine.Step) bool { return step.Node == node && changesNode(step) })
		})
	})
}

// LabelOverrides returns the prompt for the phrase of each block. A reason that several nodes share stands once, in the
// first of their prompts.
func LabelOverrides(blocks []engine.Finding) []msg.Msg {
	var reasons, labels []msg.Msg
	for _, f := range blocks {
		reasons = append(reasons, f.Reason)
	}
	merged, into := mergeAcrossNodes(reasons)
	for i, f := range blocks {
		id := "ui.confirm.override"
		switch {
		case slices.Index(into, into[i]) < i:
			id = "ui.plan.confirm.also"
		case NeedsConsent(f):
			id = "recovery.confirm.accept"
		case workflows.OnlyIfGone(blocks[i : i+1]):
			id = "ui.confirm.gone"
		}
		labels = append(labels, msg.M(id, "reason", merged[into[i]], "phrase", f.Override))
	}
	return labels
}
