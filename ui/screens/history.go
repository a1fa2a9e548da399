package screens

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/launch"
	"github.com/novatui/novatui/ui/internal/rowquery"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/report"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// How often the list is read while it is shown. Reading parses every journal and runs a script on each node.
const (
	historyEvery       = time.Minute
	historyEveryActive = 5 * time.Second
)

// historyPage is how many rows a page key moves the selection.
const historyPage = 10

// historyTab lists the runs of the cluster, and leads to their reports, resumes and rollbacks.
type historyTab struct {
	*rowquery.Query[runhistory.Run]
	s       *Wizard
	source  runhistory.Source
	actions runActions

	list     runhistory.History
	listedAt time.Time // zero before the first response
	loading  bool
	request  int // counts the requests, so that an old response does not replace a newer one
	// selectedID keeps the selection on its run when rows are added. It is empty for the newest run.
	selectedID string
}

type runsListed struct {
	request int
	list    runhistory.History
}

// NewHistory returns the History screen. It needs Services.History.
func NewHistory(s *Wizard) Screen {
	h := &historyTab{Query: newRunQuery(s), s: s, source: s.Back.History}
	h.actions = runActions{s: s, owner: h}
	return h
}

func (*historyTab) Step() Step     { return StepChoose }
func (*historyTab) About() msg.Msg { return msg.M("ui.history.about") }
func (*historyTab) Coach() msg.Msg { return msg.Msg{} }
func (*historyTab) Place() msg.Msg { return msg.Msg{} }

// Init drops the list of the last visit, and reads this machine's runs first: a node that hangs must not hold them back.
func (h *historyTab) Init() tea.Cmd {
	h.list, h.listedAt, h.selectedID = runhistory.History{}, time.Time{}, ""
	return h.load(false)
}

func (h *historyTab) load(askNodes bool) tea.Cmd {
	h.request++
	h.loading = true
	request := h.request
	return h.s.Do(func(ctx context.Context) tea.Msg { return runsListed{request, h.source.ListRuns(ctx, askNodes)} })
}

func (h *historyTab) Update(m tea.Msg) tea.Cmd {
	cmd, opened := h.actions.update(m)
	switch m := m.(type) {
	case runsListed:
		if m.request != h.request {
			return nil
		}
		h.list, h.listedAt, h.loading = m.list, h.s.Now(), false
		if !m.list.NodesAsked {
			return h.load(true)
		}
	case zone.Target:
		if m.Index < len(h.listShown()) {
			h.selectedID = h.listShown()[m.Index].ID
		}
	case runResumed, watching:
		if !opened && h.s.Screens.Top() == Screen(h) { // A refusal shows that the list is out of date.
			return tea.Batch(cmd, h.load(true))
		}
	case Tick:
		if h.s.Screens.Top() == Screen(h) && !h.actions.isBusy() {
			return tea.Batch(h.s.Refresh(), h.refresh())
		}
	}
	return cmd
}

func (h *historyTab) refresh() tea.Cmd {
	every := historyEvery
	if h.list.HasActive() {
		every = historyEveryActive
	}
	if h.loading || h.s.Now().Sub(h.listedAt) < every {
		return nil
	}
	return h.load(true)
}

func (h *historyTab) listShown() []runhistory.Run { return h.SelectRows(h.list.Runs) }

func (h *historyTab) findSelected() int {
	return max(0, slices.IndexFunc(h.listShown(), func(r runhistory.Run) bool { return r.ID == h.selectedID }))
}

func (h *historyTab) Keys() keys.Map {
	if h.actions.resuming != "" { // Pick takes the digits from the tabs: the run's screen comes next.
		return keys.Map{{Action: keys.Back, Quiet: true}, {Action: keys.Pick, Quiet: true}}
	}
	var m keys.Map
	if len(h.listShown()) > 0 {
		for _, action := range h.list.ListActions(h.listShown()[h.findSelected()]) {
			m = append(m, bindAction(action))
		}
		m = append(m, keys.Binding{Action: keys.Evidence, Help: "ui.key.details", Foot: true},
			keys.Binding{Action: keys.Down, Help: "ui.history.key.select", Foot: len(h.listShown()) > 1})
		m = slices.Concat(m, keys.Movement, keys.Map{{Action: keys.Enter, Help: "ui.key.details"}})
	}
	if len(h.list.Runs) > 0 || h.listedAt.IsZero() {
		m = append(m, rowquery.Bindings...)
	}
	return append(m, keys.Binding{Action: keys.Again, Help: "ui.key.lookagain", Foot: true},
		keys.Binding{Action: keys.Back, Help: "ui.key.back", Foot: true})
}

func (h *historyTab) Press(p keys.Press) tea.Cmd {
	switch {
	case h.actions.resuming != "":
		h.s.Flash.Show(msg.M("ui.history.resuming"))
	case h.HandleAction(p.Action):
	case p.Action == keys.Back:
		h.s.Screens.Pop()
	case p.Action == keys.Again && !h.loading:
		return h.load(true)
	case len(h.listShown()) > 0:
		return h.pressOnList(p.Action)
	}
	return nil
}

func (h *historyTab) pressOnList(key keys.Action) tea.Cmd {
	runs := h.listShown()
	at, _ := keys.MoveCursor(key, h.findSelected(), len(runs), historyPage)
	run := runs[at]
	h.selectedID = run.ID
	if key == keys.Evidence || key == keys.Enter && !slices.Contains(h.list.ListActions(run), runhistory.ShowReport) {
		h.s.Open(overlay.NewViewer(h.s.Kit, msg.M("ui.history.run", "run", run.ID), h.buildDetails().renderAll))
		return nil
	}
	// The palette may be older than the list, so the key is checked against the run again.
	for _, action := range h.list.ListActions(run) {
		if bindAction(action).Action == key && !h.actions.isBusy() {
			return h.perform(action, run)
		}
	}
	return nil
}

func (h *historyTab) perform(action runhistory.Action, run runhistory.Run) tea.Cmd {
	switch action {
	case runhistory.ShowReport:
		return h.s.Screens.Push(newStoredReport(h.s, *run.Report))
	case runhistory.Watch:
		return h.actions.watch(run.RunInfo)
	case runhistory.Resume:
		h.actions.askToResume(run.RunInfo)
	case runhistory.Rollback:
		return h.actions.planRollback(run.ID)
	case runhistory.Replay: // It prints to a terminal of its own.
		if h.s.Back.Launcher != nil {
			return launch.Run(run.FormatCommand(action))
		}
		return overlay.Copied(run.FormatCommand(action))
	}
	return nil
}

// describePending names the action that the backend is working on.
func (h *historyTab) describePending() msg.Msg {
	switch {
	case h.actions.resuming != "":
		return msg.M("ui.history.resuming")
	case h.actions.planning != "":
		return msg.M("ui.history.planning")
	case h.actions.attaching != "":
		return msg.M("ui.history.attaching")
	}
	return msg.Msg{}
}

// storedReport is the report of an earlier run. It starts none of its to-dos, because they may be long done.
type storedReport struct {
	*Report
	started time.Time
}

func newStoredReport(s *Wizard, r report.Report) *storedReport {
	summary := r.Summary
	summary.Markdown = r.Markdown(msg.New(s.P.Lang()))
	summary.Todo = slices.Clone(summary.Todo)
	for i := range summary.Todo {
		summary.Todo[i].Procedure = ""
	}
	screen := NewReport(s, summary, r.Run)
	screen.isStored = true
	return &storedReport{screen, r.Started}
}

func (*storedReport) Place() msg.Msg { return msg.M("ui.tab.history") }

// Lines puts the run and its date first, because the report speaks of that time in the present tense.
func (r *storedReport) Lines(w, h int) []string {
	title := r.s.paint().Paragraph(theme.Dim, msg.M("ui.history.report", "run", r.run, "time", msg.Stamp(r.started)), w, 2)
	return append(title, r.Report.Lines(w, max(0, h-len(title)))...)
}

func (r *storedReport) Update(m tea.Msg) tea.Cmd {
	if _, tick := m.(Tick); tick && r.s.Screens.Top() == Screen(r) {
		return r.s.Refresh()
	}
	return nil
}

func (r *storedReport) Keys() keys.Map {
	inherited := slices.DeleteFunc(r.Report.Keys(), func(b keys.Binding) bool { return b.Action == keys.Back })
	return append(keys.Map{{Action: keys.Back, Help: "ui.key.back", Foot: true}}, inherited...)
}

func (r *storedReport) Press(p keys.Press) tea.Cmd {
	if p.Action == keys.Back {
		r.s.Screens.Pop()
		return nil
	}
	return r.Report.Press(p)
}

// bindAction returns the key of an action.
func bindAction(a runhistory.Action) keys.Binding {
	switch a {
	case runhistory.ShowReport:
		return keys.Binding{Action: keys.Enter, Help: "ui.history.key.report", Foot: true}
	case runhistory.Watch:
		return keys.Binding{Action: keys.Watch, Help: "ui.history.key.watch", Foot: true}
	case runhistory.Resume:
		return keys.Binding{Action: keys.Resume, Help: "ui.history.key.resume", Foot: true}
	case runhistory.Rollback:
		return keys.Binding{Action: keys.Rollback, Help: "ui.history.key.rollback", Foot: true}
	case runhistory.Replay:
	}
	return keys.Binding{Action: keys.Watch, Help: "ui.history.key.replay"} // A run is either active or can be replayed.
}
