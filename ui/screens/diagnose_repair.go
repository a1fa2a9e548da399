package screens

import (
	"slices"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// repairState follows the loop of `novatui repair` through the wizard's diagnoses and runs, to tell what enter offers.
type repairState struct {
	loop     workflows.Loop
	next     workflows.Next
	decision workflows.Decision
	// keys has the key of each run that has followed the recommendation, by its ID. A resumed run keeps its ID.
	keys map[string]string
}

// decide takes a diagnosis. That the cluster was repaired holds for as long as it works.
func (r *repairState) decide(next workflows.Next, now time.Time) {
	r.next = next
	if decision := r.loop.Decide(next, now); decision != workflows.NothingToFix || r.decision != workflows.Repaired {
		r.decision = decision
	}
}

func (r *repairState) recordStart(run string, req backend.PlanRequest) {
	if req.Procedure != r.next.Procedure || choosesNodes(req.Procedure) && !slices.Equal(req.Nodes, r.next.Nodes) {
		return
	}
	if r.keys == nil {
		r.keys = map[string]string{}
	}
	r.keys[run] = r.next.Key
}

// recordCompletion begins the wait for a run's effect. A rollback has none to wait for, and makes its fix untried again.
func (r *repairState) recordCompletion(run string, plan engine.Plan, now time.Time) {
	if plan.Undoes != "" {
		*r = repairState{}
		return
	}
	r.loop.RecordRun(r.keys[run], now)
	r.decision = workflows.Settle
}

// withholdsFixes reports whether the Fix panel says why enter plans nothing, in place of its list. Only f opens that then.
func (d *Diagnose) withholdsFixes() bool {
	s := d.s
	_, half := s.halfDone()
	return slices.Contains([]workflows.Decision{workflows.Settle, workflows.StopTried, workflows.StopLimit}, s.repair.decision) &&
		s.HaveFacts && !half && s.Manual == nil && !s.drill.isBlind() && !d.showsDashboard() && !s.drill.isMended(s.Verdict)
}

// buildFixPanel returns the fixes, or why none is offered, for w by h cells.
func (d *Diagnose) buildFixPanel(w, h int) widget.Panel {
	s := d.s
	if !d.withholdsFixes() || s.EvaluateStatus().Superseded {
		return d.fix.buildPanel(w, h, !d.onMembers)
	}
	w -= widget.PanelFrame
	lines := s.paint().WrapMarked(theme.Busy, theme.Accent, theme.Plain, msg.M("ui.loop.waiting"), w)
	if s.repair.decision != workflows.Settle {
		why := msg.M("loop.stop.limit")
		if s.repair.decision == workflows.StopTried {
			why = msg.M("ui.loop.tried", "procedure", s.buildAdvice().nameRow(d.fix.ranked()[0]))
		}
		lines = s.paint().WrapMarked(theme.Caution, theme.Warn, theme.Plain, why, w)
	}
	return widget.Panel{
		Title: s.P.T("ui.incident.fix"), Note: s.paint().FormatKey(keys.Fix, "ui.key.tochoose"), Focused: true,
		Lines: pack(s.paint(), h-2, block{lines: lines, rank: 1, min: 1, width: w}),
	}
}

// renderRepairOutcome returns how the recommended fixes have ended, unless a poll has contradicted the diagnosis since.
func (d *Diagnose) renderRepairOutcome(w int) []string {
	s := d.s
	if _, half := s.halfDone(); half || s.Manual != nil || s.CollectErr != nil || s.EvaluateStatus().Outdated {
		return nil
	}
	switch decision := s.repair.decision; {
	case decision == workflows.Repaired:
		works := workflows.DescribeWorking(s.Verdict, true)
		return s.paint().WrapMarked(theme.Done, theme.Good, theme.Good, works, w)
	case !s.repair.loop.HasFixed():
	case decision == workflows.Settle && d.showsDashboard():
		return s.paint().WrapMarked(theme.Busy, theme.Accent, theme.Plain, msg.M("ui.loop.waiting"), w)
	case decision == workflows.StopByHand:
		return s.paint().WrapMarked(theme.Caution, theme.Warn, theme.Warn, msg.M("ui.loop.by-hand"), w)
	case decision == workflows.StopUnknown:
		return s.paint().WrapMarked(theme.Unknown, theme.Warn, theme.Warn, msg.M("ui.loop.unknown"), w)
	}
	return nil
}
