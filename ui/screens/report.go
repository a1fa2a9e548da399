package screens

import (
	"context"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/backend"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
)

// Report is the end: what was proved, what was done, what is left to do.
type Report struct {
	s      *Session
	report backend.Report
	run    string
	after  time.Duration // since the wizard was opened

	todo     int // chosen among what can be started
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
func NewReport(s *Session, r backend.Report, run string) *Report {
	return &Report{s: s, report: r, run: run, after: s.Now().Sub(s.Opened)}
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
	return r.s.Push(NewReview(r.s, t.plan.plan, t.plan.req))
}

// startable are the things to do that a procedure can begin.
func (r *Report) startable() []backend.Todo {
	return slices.DeleteFunc(slices.Clone(r.report.Todo), func(t backend.Todo) bool { return !canStart(t) })
}

// Keys implements Screen.
func (r *Report) Keys() keys.Map {
	var m keys.Map
	if r.s.drill.isGradable() {
		m = keys.Map{{Action: keys.Enter, Help: "drill.key.grade", Foot: true}}
	} else if len(r.startable()) > 0 {
		m = keys.Map{{Action: keys.Enter, Help: "ui.key.starttodo", Foot: true}, {Action: keys.NextPane, Help: "ui.key.nexttodo", Foot: len(r.startable()) > 1}}
	}
	return append(m,
		keys.Binding{Action: keys.Guards, Help: "ui.key.guards", Foot: true},
		keys.Binding{Action: keys.Down, Help: "ui.key.scroll", Foot: true},
		keys.Binding{Action: keys.Back, Help: "ui.key.todiagnose", Foot: true},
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
		if n := len(r.startable()); n > 0 {
			r.todo = (r.todo + 1) % n
		}
	case keys.Enter:
		if r.s.drill.isGradable() {
			return r.s.Push(NewGrade(r.s))
		}
		return r.start()
	case keys.Guards:
		r.s.Open(overlay.NewViewer(r.s.Kit, msg.M("ui.report.proofs"), reportView{Painter: r.s.paint(), report: r.report}.renderEvidence))
	case keys.Evidence:
		r.s.Open(overlay.NewViewer(r.s.Kit, msg.M("ui.report.file"), r.markdown))
	case keys.Copy:
		return overlay.Copied(r.report.Markdown)
	case keys.Back:
		r.s.BackTo(StepDiagnose)
		return r.s.Collect()
	}
	return nil
}

func (r *Report) start() tea.Cmd {
	list := r.startable()
	if len(list) == 0 || r.planning {
		return nil
	}
	t := list[min(r.todo, len(list)-1)]
	if len(t.StaleNodes) > 0 {
		r.s.Open(newNodePicker(r.s.Kit, t.StaleNodes, func(names []string) tea.Cmd { return r.plan(t, names) }))
		return nil
	}
	return r.plan(t, nil)
}

func (r *Report) plan(t backend.Todo, deleteNodes []string) tea.Cmd {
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

func canStart(t backend.Todo) bool { return t.Procedure != "" && !byHand(t.Procedure) }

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
