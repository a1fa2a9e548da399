package screens

import (
	"context"
	"errors"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// runActions resumes, rolls back and watches a stored run. The first screen and the History tab each own one, so both
// ask the same questions and show the same refusals.
type runActions struct {
	s     *Wizard
	owner Screen
	// resuming, planning and attaching are the IDs of the runs for which the backend's response is pending.
	resuming, planning, attaching string
}

// runResumed is the backend's response to a resume.
type runResumed struct {
	by *runActions
	Started
}

// askToResume opens the question that precedes every resume.
func (a *runActions) askToResume(run engine.RunInfo) {
	s := a.s
	s.Open(overlay.NewConfirm(s.Kit, msg.M("ui.connect.resume-title"), func(w int) []string {
		out := text.Wrap(s.P.T("ui.connect.resume-text", "what", run.Title), min(w, widget.Readable))
		for _, m := range planterms.ListLossSentences(run.Loss) {
			out = append(out, s.paint().Paragraph(planterms.ColourLoss(run.Loss), m, w, 4)...)
		}
		return append(out, s.paint().Paragraph(theme.Dim, msg.M("ui.history.run", "run", run.ID), w, 1)...)
	}, nil, func([]string) tea.Cmd {
		s.drill.recordRun(drills.Resume, 0)
		return a.resume(run.ID)
	}))
}

func (a *runActions) resume(id string) tea.Cmd {
	a.resuming, a.s.Run.Starting = id, true
	return a.s.Do(func(ctx context.Context) tea.Msg {
		run, plan, err := a.s.Back.ResumeRun(ctx, id)
		return runResumed{a, Started{Run: run, Plan: plan, Err: err}}
	})
}

// planRollback requests the plan of a rollback, which then opens for review.
func (a *runActions) planRollback(id string) tea.Cmd {
	a.planning = id
	return a.s.planRollback(id)
}

// watch follows a run of another process.
func (a *runActions) watch(r engine.RunInfo) tea.Cmd {
	if a.attaching != "" {
		return nil
	}
	a.attaching = r.ID
	return a.s.Do(func(ctx context.Context) tea.Msg {
		run, plan, err := a.s.Back.Watch(ctx, r.ID)
		return watching{by: a, run: run, plan: plan, here: r.Holder == nil, err: err}
	})
}

// isBusy reports whether a resume or the plan of a rollback is pending.
func (a *runActions) isBusy() bool { return a.resuming != "" || a.planning != "" }

// update handles the backend's responses, and reports whether it has opened another screen.
func (a *runActions) update(m tea.Msg) (cmd tea.Cmd, opened bool) {
	switch m := m.(type) {
	case runResumed:
		if m.by == a {
			return a.showResumed(m.Started)
		}
	case rollbackPlanned:
		if m.run != a.planning {
			break
		}
		if a.planning = ""; m.plan.err != nil {
			a.s.Open(refusal(a.s, msg.M("rollback.no-plan"), m.plan.err))
			break
		}
		return a.show(NewReview(a.s, m.plan.plan, m.plan.req))
	case watching:
		if m.by != a {
			break
		}
		if a.attaching = ""; m.err != nil {
			a.s.Open(refusal(a.s, msg.M("runs.watch-failed"), m.err))
			break
		}
		return a.show(NewWatch(a.s, m.plan, m.run, m.here))
	}
	return nil, false
}

// showResumed opens the screen of a resumed run wherever the operator is, or shows why it was refused.
func (a *runActions) showResumed(m Started) (cmd tea.Cmd, opened bool) {
	id := a.resuming
	a.resuming = ""
	if m.Err == nil {
		a.s.Unfinished = nil
		return a.showAboveDiagnosis(NewExecute(a.s, m.Plan, m.Run)), true
	}
	a.s.Open(refused(a.s, msg.M("ui.connect.resume-failed"), m.Err, func() tea.Cmd { return a.resume(id) }))
	if errors.Is(m.Err, engine.ErrOvertaken) { // The run is closed now.
		return a.s.askUnfinished(), false
	}
	return nil, false
}

// show opens a screen that changes nothing by itself. It is dropped if the operator has left the tab that asked for it.
func (a *runActions) show(screen Screen) (cmd tea.Cmd, opened bool) {
	switch {
	case a.owner.Step() == StepConnect:
		return a.showAboveDiagnosis(screen), true
	case a.s.Screens.Top() == a.owner:
		return a.s.Screens.Push(screen), true
	}
	return nil, false
}

// showAboveDiagnosis opens a screen above a new diagnosis, which is where the end of a run leads back to.
func (a *runActions) showAboveDiagnosis(screen Screen) tea.Cmd {
	a.s.Screens.BackTo(StepConnect)
	return tea.Batch(a.s.Screens.Push(NewDiagnose(a.s)), a.s.Screens.Push(screen))
}

// rollbackPlanned is the plan to take a run back, or why there is none.
type rollbackPlanned struct {
	run  string
	plan planned
}

// planRollback asks for the plan to take a run back. It changes nothing.
func (s *Wizard) planRollback(run string) tea.Cmd {
	req := backend.PlanRequest{Procedure: nodeops.ProcedureRollback, Run: run}
	return s.Do(func(ctx context.Context) tea.Msg { return rollbackPlanned{run, requestPlan(ctx, s.Back, req)} })
}
