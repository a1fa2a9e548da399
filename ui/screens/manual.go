package screens

import (
	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/workflows/engine"
)

// ManualRepair is the screen of a runbook that the operator has begun. It gets messages while it is not on the stack.
type ManualRepair interface {
	Screen
	// Describe names the repair and its progress.
	Describe() msg.Msg
	// WarnOfLeaving says what is lost by abandoning it; zero once it is finished.
	WarnOfLeaving() msg.Msg
	// RenderBand returns what replaces the status band, or nothing.
	RenderBand(w int) string
}

// ShowManualPlan asks the root model for the screen of a manual plan, which is in a package above this one.
type ShowManualPlan struct {
	From Screen
	Plan engine.Plan
}

// ShowPlan opens the review of a plan.
func (s *Wizard) ShowPlan(plan engine.Plan, req backend.PlanRequest) tea.Cmd {
	if !plan.Manual {
		return s.Screens.Push(NewReview(s, plan, req))
	}
	m := ShowManualPlan{From: s.Screens.Top(), Plan: plan}
	return func() tea.Msg { return m }
}

// OpenChecks shows all preflight checks of a plan, with their evidence.
func (s *Wizard) OpenChecks(plan engine.Plan) {
	s.Open(overlay.NewViewer(s.Kit, msg.M("ui.guards.of", "procedure", plan.Title), func(w int) []string {
		return s.buildEvidence().withGrounds(guardLines(s.paint(), plan.Guards, true, w), plan.Nodes, w)
	}))
}

// RenderMembers returns the endpoint status table of a probe, without a cursor.
func (s *Wizard) RenderMembers(p monitor.Probe, w int) []string {
	return renderMemberTable(s.paint(), judged(p.Facts, p.Verdict), -1, w)
}

// CanChange reports whether novatui itself may change the cluster.
func (s *Wizard) CanChange() bool { return !s.Facts.Platform().Foreign() }

// HasEtcdAccess reports whether novatui can back up the cluster's etcd and plan a restore, or a rebuild of blank nodes.
func (s *Wizard) HasEtcdAccess() bool { return s.Facts.Diagnosed() || s.Facts.IsBlank() }
