// Package runbookview guides through a repair that the operator performs by hand: first the preflight checks, then the
// steps beside the live members. A step is ticked only when a probe shows its effect.
package runbookview

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/workflows"
)

// screen shows the steps. It is the wizard's Manual until it is finished or abandoned, and observes while other
// screens are on top.
type screen struct {
	s       *screens.Wizard
	guide   backend.Guide
	plan    workflows.Opened
	tracker *monitor.Tracker
	stop    context.CancelFunc
	// seen is the observation that is shown.
	seen monitor.Observation
	// savedAs is the path of the runbook's text; empty if that could not be written.
	savedAs string

	// at is an index into listRows. It never moves to another step by itself: the next key might copy or open that one.
	at int
	// onWarning shows the warnings in place of the selected step.
	onWarning   bool
	rollingBack bool
	// zoomed gives the whole screen to the selected step.
	zoomed bool
	// openingShell keeps a repeated key from opening a second shell after the first.
	openingShell bool
}

type saved struct {
	by   *screen
	path string
	err  error
}

// begin shows the steps of a plan, starts to observe, and saves the commands: they cannot be planned again once the
// cluster is half repaired.
func begin(s *screens.Wizard, guide backend.Guide, plan workflows.Opened) tea.Cmd {
	if earlier, ok := s.Manual.(*screen); ok {
		earlier.stop()
	}
	r := &screen{s: s, guide: guide, plan: plan}
	r.tracker = monitor.NewTracker(plan.Book, monitor.Probe{Facts: plan.Before.Facts, Verdict: plan.Before.Verdict})
	r.seen, s.Manual = r.tracker.Last(), r
	var watch tea.Cmd
	watch, r.stop = s.DoCancellable(func(ctx context.Context) tea.Msg {
		guide.WatchEtcd(ctx, r.tracker.Record)
		return nil
	})
	content := formatRunbook(s.P, plan)
	return tea.Batch(s.Screens.Push(r), watch, s.Do(func(ctx context.Context) tea.Msg {
		path, err := s.Back.Save(ctx, "runbook-"+plan.Procedure+"-"+plan.Tag+".txt", []byte(content))
		return saved{r, path, err}
	}))
}

func (*screen) Step() screens.Step { return screens.StepReview }
func (*screen) About() msg.Msg     { return msg.M("ui.manual.about") }
func (*screen) Coach() msg.Msg     { return msg.Msg{} }
func (*screen) Place() msg.Msg     { return msg.M("ui.manual.place") }
func (*screen) Init() tea.Cmd      { return nil }

// Describe implements screens.ManualRepair.
func (r *screen) Describe() msg.Msg {
	return msg.M("ui.manual.progress", "title", r.plan.Title, "done", len(r.seen.ObservedAt), "all", r.plan.Book.CountObservable())
}

// WarnOfLeaving implements screens.ManualRepair.
func (r *screen) WarnOfLeaving() msg.Msg {
	if r.isFinished() {
		return msg.Msg{}
	}
	return msg.M("ui.manual.leaving", "runbook", r.Describe(), "path", r.savedAs)
}

func (r *screen) findCurrent() int { return r.plan.Book.FindCurrent(r.seen.Progress) }

func (r *screen) isLastObserved() bool { return r.findCurrent() == len(r.plan.Book.Steps) }

func (r *screen) isFinished() bool { return r.isLastObserved() && len(r.seen.Warnings) == 0 }

func (r *screen) isOnTop() bool { return r.s.Screens.Top() == screens.Screen(r) }

func (r *screen) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case screens.Tick:
		return r.catchUp()
	case saved:
		if m.by == r && m.err != nil {
			r.s.Flash.Show(msg.M("ui.save-failed", "error", m.err.Error()))
		} else if m.by == r {
			r.savedAs = m.path
		}
	case shellReady:
		return r.runShell(m)
	case shellEnded:
		r.openingShell = false
		if m.err != nil {
			r.s.Flash.Show(msg.M("ui.shell.failed", "node", m.node, "error", m.err.Error()))
		}
		return r.catchUp()
	case zone.Target:
		if m.Kind == zone.Row {
			r.selectRow(m.Index)
		}
	}
	return nil
}

// catchUp shows the newest observation. A new warning rings the bell and comes to the front, on any screen.
func (r *screen) catchUp() tea.Cmd {
	before, wasLastObserved := r.seen, r.isLastObserved()
	r.seen = r.tracker.Last()
	r.onWarning = r.onWarning && len(r.seen.Warnings) > 0
	if r.isLastObserved() && !wasLastObserved && !r.rollingBack {
		r.at = len(r.plan.Book.Steps) // The result has no commands.
	}
	if len(r.seen.ListNewWarnings(before.Warnings)) == 0 {
		return nil
	}
	r.onWarning = true
	if _, covered := r.s.Overlays.Top(); covered || !r.isOnTop() {
		r.s.Overlays.OpenByItself(overlay.NewViewer(r.s.Kit, msg.M("ui.manual.warning"), r.renderWarnings), r.s.Now())
	}
	return tea.Raw("\a")
}

// listRows returns the steps, then the result and the follow-up; or the rollback while that is shown.
func (r *screen) listRows() []row {
	book := r.plan.Book
	if r.rollingBack {
		return listRows(book.Rollback, "R")
	}
	result := row{Step: runbook.Step{Title: msg.M("ui.manual.result")}, kind: resultRow}
	return slices.Concat(listRows(book.Steps, ""), []row{result}, listRows(book.FollowUp, "F"))
}

func (r *screen) selectRow(i int) {
	r.at, r.onWarning = max(0, min(i, len(r.listRows())-1)), false
}

// findNext returns the row that follows the selected one in the order of work: the current step, or the one below a row
// that is finished or cannot be observed.
func (r *screen) findNext() int {
	rows := r.listRows()
	_, ahead := r.findSkipped()
	switch current := r.findCurrent(); {
	case r.onWarning:
		return r.at
	case !r.rollingBack && (r.at < current || ahead):
		return current
	case r.seen.Progress[rows[r.at].ID] == runbook.Observed || rows[r.at].Effect.Kind == "" || rows[r.at].kind == otherRow:
		return min(r.at+1, len(rows)-1)
	}
	return r.at
}

// findSkipped returns the first step before the selected row whose effect is still awaited.
func (r *screen) findSkipped() (row, bool) {
	if r.rollingBack {
		return row{}, false
	}
	steps := listRows(r.plan.Book.Steps, "")
	for i := r.findCurrent(); i < min(r.at, len(steps)); i++ {
		if steps[i].Effect.Kind != "" && r.seen.Progress[steps[i].ID] != runbook.Observed {
			return steps[i], true
		}
	}
	return row{}, false
}

func (r *screen) Keys() keys.Map {
	var bindings keys.Map
	if r.findNext() != r.at {
		bindings = append(bindings, keys.Binding{Action: keys.Enter, Help: "ui.manual.key.next", Foot: true})
	}
	task := r.findTask()
	if len(task.commands) > 0 || task.node != "" {
		bindings = append(bindings, keys.Binding{Action: keys.Shell, Help: "ui.manual.key.shell", Foot: true})
	}
	if len(task.commands) > 0 {
		bindings = append(bindings, keys.Binding{Action: keys.Copy, Help: "ui.key.copy", Foot: true})
	}
	if len(r.seen.Warnings) > 0 {
		help := map[bool]string{true: "ui.manual.key.steps", false: "ui.manual.key.warning"}[r.onWarning]
		bindings = append(bindings, keys.Binding{Action: keys.NextPane, Help: help, Foot: true})
	}
	bindings = append(bindings, keys.Binding{Action: keys.Zoom, Help: "ui.key.zoom", Foot: r.zoomed}, keys.Binding{Action: keys.Back, Help: "ui.key.back", Foot: true})
	if task.node != "" {
		bindings = append(bindings, keys.Binding{Action: keys.Log, Help: "ui.key.log", Foot: true})
	}
	if len(r.plan.Book.Rollback) > 0 {
		help := map[bool]string{true: "ui.manual.key.forward", false: "ui.manual.key.rollback"}[r.rollingBack]
		bindings = append(bindings, keys.Binding{Action: keys.Rollback, Help: help, Foot: true})
	}
	return append(bindings, keys.Map{
		{Action: keys.Evidence, Help: "ui.key.details"}, {Action: keys.Guards, Help: "ui.key.guards"}, {Action: keys.Abort, Help: "ui.manual.key.abandon"},
		{Action: keys.Up, Quiet: true}, {Action: keys.Down, Quiet: true}, {Action: keys.Home, Quiet: true}, {Action: keys.End, Quiet: true},
	}...)
}

func (r *screen) Press(p keys.Press) tea.Cmd {
	switch p.Action {
	case keys.Enter:
		r.selectRow(r.findNext())
	case keys.Shell:
		return r.prepareShell()
	case keys.Copy:
		return overlay.Copied(joinCommands(r.findTask().commands))
	case keys.NextPane:
		r.onWarning = !r.onWarning
	case keys.Zoom:
		r.zoomed = !r.zoomed
	case keys.Log:
		return r.s.FollowLog(r.findTask().node)
	case keys.Evidence:
		r.openDetails()
	case keys.Guards:
		r.s.OpenChecks(r.plan.Plan)
	case keys.Rollback:
		r.toggleRollback()
	case keys.Abort:
		r.askToAbandon()
	case keys.Back:
		return r.leave()
	default:
		n := len(r.listRows())
		r.selectRow(r.at + map[keys.Action]int{keys.Up: -1, keys.Down: 1, keys.Home: -n, keys.End: n}[p.Action])
	}
	return nil
}

func (r *screen) toggleRollback() {
	if r.rollingBack = !r.rollingBack; r.rollingBack {
		r.selectRow(0)
	} else {
		r.selectRow(r.findCurrent())
	}
}

func (r *screen) openDetails() {
	viewer := overlay.NewViewer(r.s.Kit, r.findTask().title, func(w int) []string { return r.buildDetail(w).join() })
	if commands := r.findTask().commands; len(commands) > 0 {
		viewer.Wide, viewer.Plain = true, func() string { return joinCommands(commands) }
	}
	r.s.Open(viewer)
}

func (r *screen) askToAbandon() {
	if r.isFinished() {
		r.s.Flash.Show(msg.M("ui.manual.finished"))
		return
	}
	r.s.Open(overlay.NewMenu(r.s.Kit, msg.M("ui.manual.abandon.title"), r.WarnOfLeaving(), []overlay.Item{
		{Label: msg.M("ui.manual.abandon.no")},
		{Label: msg.M("ui.manual.abandon.yes"), Do: r.close},
	}))
}

// leave goes back to the diagnosis. An unfinished runbook is observed further.
func (r *screen) leave() tea.Cmd {
	if !r.isFinished() {
		r.s.Screens.Pop()
		r.s.Apply(screens.FactsCollected{Facts: r.seen.Facts, Verdict: r.seen.Verdict}) // The last diagnosis is from before the repair.
		return r.s.Collect()
	}
	if r.savedAs != "" && len(r.plan.Book.FollowUp) > 0 {
		r.s.Flash.Show(msg.M("ui.manual.follow-up-saved", "path", r.savedAs))
	}
	return r.close()
}

func (r *screen) close() tea.Cmd {
	r.stop()
	r.s.Manual = nil
	r.s.Screens.Pop()
	r.s.Forget()
	return r.s.Collect()
}
