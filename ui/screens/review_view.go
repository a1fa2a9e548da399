package screens

import (
	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// Coach implements Screen.
func (r *Review) Coach() msg.Msg {
	hard, soft := r.blocks()
	switch {
	case len(hard) > 0:
		return msg.M("ui.coach.review-blocked")
	case r.starting:
		return msg.M("ui.coach.starting")
	case workflows.OnlyIfGone(r.plan.Guards):
		return msg.M("ui.coach.review-gone")
	case len(soft) > 0 && !r.recommended && !planterms.NeedsOnlyConfirmation(soft):
		return msg.M("ui.coach.review-advised-against")
	case r.needsName():
		return msg.M("ui.coach.review-typed", "cluster", r.plan.Cluster)
	}
	return msg.M("ui.coach.review-yes")
}

// Lines implements Screen. The plan stays above its confirmation if both fit. Otherwise the confirmation stands alone,
// with all the terms.
func (r *Review) Lines(w, h int) []string {
	if top, open := r.s.Overlays.Top(); !open || top != r.confirmation {
		return r.buildView().render(w, h)
	}
	r.planShown = true
	var lines []string
	lines, r.planShown = r.buildView().renderUncut(w, h-len(r.confirmation.Lines(w, h))-1)
	return lines
}

func (r *Review) renderConfirmation(w int) []string {
	if r.planShown {
		return r.buildView().renderBriefConfirmation(w)
	}
	return r.buildView().renderConfirmation(w)
}

func (r *Review) buildView() planView {
	v := planView{View: planterms.View{Painter: r.s.paint(), Plan: r.plan, Source: r.source}, recommended: r.recommended, selected: r.at, open: r.open, ahead: r.ahead, now: r.s.readClusterClock()}
	switch {
	case r.starting:
		v.busy = msg.M("ui.plan.starting")
	case r.again:
		v.busy = msg.M("ui.review.replanning")
	case r.searching:
		v.busy = msg.M("ui.snapshots.busy.who")
	case r.ahead.under:
		v.busy = describeUpload(r.s.T, r.s.Back.Preparer)
	}
	return v
}

// findSource returns the snapshot that a plan restores as the planner inspected it, or else as it was requested.
func findSource(plan engine.Plan, req backend.PlanRequest) nodeops.Snapshot {
	if opened, err := workflows.Open(plan); err == nil && len(opened.Before.Snapshots) > 0 {
		return opened.Before.Snapshots[0]
	}
	return nodeops.Snapshot{Node: req.SnapshotNode, Path: req.Snapshot}
}
