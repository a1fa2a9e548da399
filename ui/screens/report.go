package screens

import (
	"context"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/report"
)

// Report is the end: what was proved, what was done, what is left to do.
type Report struct {
	s      *Wizard
	report report.Summary
	run    string
	after  time.Duration // since the wizard was opened
	// isStored marks a report from the history, with which no repair continues.
	isStored bool

	todo     int // chosen among what can be started, or noTask
	top      int
	page     int
	planning bool
}

// todoPlanned is the plan of something that was left to do.
type todoPlanned struct {
	run  string
	plan planned
}

// NewReport makes the screen.
func NewReport(s *Wizard, r report.Summary, run string) *Report {
	screen := &Report{s: s, report: r, run: run, after: s.Now().Sub(s.Opened)}
	screen.todo = screen.chooseFirstTask()
	return screen
}

// noTask means that enter continues with a fresh diagnosis.
const noTask = -1

// chooseFirstTask returns the task that enter starts unless the operator selects another. What is still broken comes
// before any task, and only the operator can choose Node objects to delete.
func (r *Report) chooseFirstTask() int {
	tasks := r.startable()
	if len(tasks) == 0 || len(tasks[0].StaleNodes) > 0 {
		return noTask
	}
	isBroken := len(r.report.StillDown) > 0 || r.report.KubernetesFails() || slices.ContainsFunc(r.report.Todo, isRecommendation)
	if isBroken && tasks[0].Procedure != nodeops.ProcedureRollback {
		return noTask
	}
	return 0
}

// Step implements Screen.
func (r *Report) Step() Step { return StepReport }

// About implements Screen.
func (r *Report) About() msg.Msg { return msg.M("ui.report.about") }

// Place implements Screen.
func (r *Report) Place() msg.Msg { return msg.Msg{} }

// Init implements Screen.
func (r *Report) Init() tea.Cmd { return nil }

// Update implements Screen.
func (r *Report) Update(m tea.Msg) tea.Cmd {
	t, ok := m.(todoPlanned)
	if !ok || t.run != r.run || !r.planning {
		return nil
	}
	r.planning = false
	if t.plan.err != nil {
		r.s.Open(t.plan.explainFailure(r.s))
		return nil
	}
	return r.s.Screens.Push(NewReview(r.s, t.plan.plan, t.plan.req))
}

// startable are the things to do that a procedure can begin.
func (r *Report) startable() []report.Todo {
	return slices.DeleteFunc(slices.Clone(r.report.Todo), func(t report.Todo) bool { return !canStart(t) })
}

// Keys implements Screen.
func (r *Report) Keys() keys.Map {
	var m keys.Map
	tasks, continues := len(r.startable()), false
	nextTask := keys.Binding{Action: keys.NextPane, Help: "ui.key.nexttodo", Foot: tasks > 1 || r.todo == noTask}
	switch {
	case r.s.drill.isGradable():
		m = keys.Map{{Action: keys.Enter, Help: "drill.key.grade", Foot: true}}
	case r.todo != noTask:
		m = keys.Map{{Action: keys.Enter, Help: "ui.key.starttodo", Foot: true}, nextTask}
	case !r.isStored:
		m, continues = keys.Map{{Action: keys.Enter, Help: "ui.loop.key.continue", Foot: true}}, true
		if tasks > 0 {
			m = append(m, nextTask)
		}
	}
	return append(m,
		keys.Binding{Action: keys.Guards, Help: "ui.key.guards", Foot: true},
		keys.Binding{Action: keys.Down, Help: "ui.key.scroll", Foot: true},
		keys.Binding{Action: keys.Back, Help: "ui.key.todiagnose", Foot: !continues},
		keys.Binding{Action: keys.Quit, Help: "ui.key.quit", Foot: true},
		keys.Binding{Action: keys.Evidence, Help: "ui.key.details"},
		keys.Binding{Action: keys.Copy, Help: "ui.key.copyreport"},
		keys.Binding{Action: keys.Up, Quiet: true}, keys.Binding{Action: keys.PageUp, Quiet: true},
		keys.Binding{Action: keys.PageDown, Quiet: true}, keys.Binding{Action: keys.Home, Quiet: true},
		keys.Binding{Action: keys.End, Quiet: true},
	)
}

// Press implements Screen.
func (r *Report) Press(p keys.Press) tea.Cmd {
	switch p.Action {
	case keys.Up:
		r.top--
	case keys.Down:
		r.top++
	case keys.PageUp:
		r.top -= r.page
	case keys.PageDown:
		r.top += r.page
	case keys.Home:
		r.top = 0
	case keys.End:
		r.top = 1 << 30
	case keys.NextPane:
		if r.todo++; r.todo == len(r.startable()) {
			r.todo = noTask
		}
	case keys.Enter:
		if r.s.drill.isGradable() {
			return r.s.Screens.Push(NewGrade(r.s))
		}
		if r.todo == noTask {
			return r.diagnoseAgain()
		}
		return r.start()
	case keys.Guards:
		r.s.Open(overlay.NewViewer(r.s.Kit, msg.M("ui.report.proofs"), reportView{Painter: r.s.paint(), report: r.report}.renderEvidence))
	case keys.Evidence:
		r.s.Open(overlay.NewViewer(r.s.Kit, msg.M("ui.report.file"), r.markdown))
	case keys.Copy:
		return overlay.Copied(r.report.Markdown)
	case keys.Back:
		return r.diagnoseAgain()
	}
	return nil
}

func (r *Report) diagnoseAgain() tea.Cmd {
	r.s.Screens.BackTo(StepDiagnose)
	return r.s.Collect()
}

func (r *Report) start() tea.Cmd {
	if r.planning {
		return nil
	}
	t := r.startable()[r.todo]
	if len(t.StaleNodes) > 0 {
		r.s.Open(newNodePicker(r.s.Kit, t.StaleNodes, func(names []string) tea.Cmd { return r.plan(t, names) }))
		return nil
	}
	return r.plan(t, nil)
}

func (r *Report) plan(t report.Todo, deleteNodes []string) tea.Cmd {
	r.planning = true
	req := backend.PlanRequest{Procedure: t.Procedure, Nodes: t.Nodes, Run: t.Run, DeleteNodes: deleteNodes}
	run := r.run
	return r.s.Do(func(ctx context.Context) tea.Msg {
		return todoPlanned{run, requestPlan(ctx, r.s.Back, req)}
	})
}

// Coach implements Screen.
func (r *Report) Coach() msg.Msg {
	switch {
	case r.s.drill.isGradable():
		return msg.M("drill.coach.grade")
	case r.report.Proved && len(r.report.StillDown) > 0:
		return msg.M("ui.coach.stilldown")
	case r.report.Proved:
		return msg.M("ui.coach.proved", "d", r.s.P.Duration(r.after))
	}
	return msg.M("ui.coach.notproved")
}

// Lines implements Screen.
func (r *Report) Lines(w, h int) []string {
	s, view := r.s, reportView{Painter: r.s.paint(), report: r.report, selected: r.todo}
	head, body := view.renderResult(w), view.renderSections(w)
	if r.planning {
		head = append(head, s.T.Status(theme.Busy, theme.Accent, text.Cut(s.P.T("ui.report.planning"), w-3)))
	}
	if len(head) > h/4 { // what is long scrolls with the rest
		head, body = nil, append(head, body...)
	}
	rows := max(0, h-len(head))
	r.page = max(1, rows-2)
	if len(body) <= rows {
		r.top = 0
		return append(head, body...)
	}
	rows = max(0, rows-1)
	r.top = max(0, min(r.top, len(body)-rows))
	id, hidden := "ui.below", len(body)-r.top-rows
	if hidden <= 0 {
		id, hidden = "ui.above", r.top
	}
	return slices.Concat(head, body[r.top:r.top+rows], []string{s.T.S(theme.Dim, "  "+s.P.T(id, "n", hidden))})
}

// canStart reports whether the report plans a to-do itself. The next fix is planned from a fresh diagnosis instead,
// because the report's may have seen components that were still starting.
func canStart(t report.Todo) bool { return t.Procedure != "" && !isRecommendation(t) }

// isRecommendation reports whether a to-do is the fix that the diagnosis after the run has recommended.
func isRecommendation(t report.Todo) bool { return t.Text.ID == "report.todo.procedure" }

// markdown is the report file as it was written. Its commands stand between backquotes.
func (r *Report) markdown(w int) []string {
	var out []string
	for _, l := range strings.Split(ansi.Strip(r.report.Markdown), "\n") {
		parts := strings.Split(text.Clean(l), "`")
		for i := 1; i < len(parts); i += 2 {
			parts[i] = text.Glued(parts[i])
		}
		out = append(out, text.Wrap(strings.Join(parts, "`"), w)...)
	}
	return out
}
