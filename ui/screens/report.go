package screens

import (
	"context"
	"sort"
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
	"github.com/novatui/novatui/workflows"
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
		r.s.Open(refusal(r.s, msg.M("ui.choose.plan-failed", "procedure", procedureName(t.plan.req.Procedure)), t.plan.err))
		return nil
	}
	return r.s.Push(NewReview(r.s, t.plan.plan, t.plan.req))
}

// startable are the things to do that a procedure can begin.
func (r *Report) startable() []backend.Todo {
	var out []backend.Todo
	for _, t := range r.report.Todo {
		if t.Procedure != "" && !byHand(t.Procedure) {
			out = append(out, t)
		}
	}
	return out
}

// Keys implements Screen.
func (r *Report) Keys() keys.Map {
	var m keys.Map
	if r.s.gradable() {
		m = keys.Map{{Action: keys.Enter, Help: "drill.key.grade", Foot: true}}
	} else if len(r.startable()) > 0 {
		m = keys.Map{{Action: keys.Enter, Help: "ui.key.starttodo", Foot: true}, {Action: keys.NextPane, Help: "ui.key.nexttodo"}}
	}
	return append(m,
		keys.Binding{Action: keys.Evidence, Help: "ui.key.proofs", Foot: true},
		keys.Binding{Action: keys.Down, Help: "ui.key.scroll", Foot: true},
		keys.Binding{Action: keys.Again, Help: "ui.key.todiagnose", Foot: true},
		keys.Binding{Action: keys.Quit, Help: "ui.key.quit", Foot: true},
		keys.Binding{Action: keys.Runbook, Help: "ui.key.markdown"},
		keys.Binding{Action: keys.Copy, Help: "ui.key.copyreport"},
		keys.Binding{Action: keys.Back, Help: "ui.key.todiagnose"},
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
		if r.s.gradable() {
			return r.s.Push(NewGrade(r.s))
		}
		return r.start()
	case keys.Evidence:
		r.s.Open(overlay.NewViewer(r.s.Kit, msg.M("ui.report.proofs"), r.proofDetails))
	case keys.Runbook:
		r.s.Open(overlay.NewViewer(r.s.Kit, msg.M("ui.report.file"), r.markdown))
	case keys.Copy:
		return overlay.Copied(r.report.Markdown)
	case keys.Again, keys.Back:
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
	r.planning = true
	t := list[min(r.todo, len(list)-1)]
	req := backend.PlanRequest{Procedure: t.Procedure, Nodes: t.Nodes, Run: t.Run}
	run := r.run
	return r.s.Do(func(ctx context.Context) tea.Msg {
		plan, err := r.s.Back.Plan(ctx, req)
		return todoPlanned{run: run, plan: planned{plan: plan, err: err, req: req}}
	})
}

// Coach implements Screen.
func (r *Report) Coach() msg.Msg {
	switch {
	case r.s.gradable():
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
	s := r.s
	token, mark := theme.Good, theme.Done
	switch {
	case !r.report.Proved:
		token, mark = theme.Bad, theme.Fail
	case len(r.report.StillDown) > 0, r.report.KubernetesFails():
		token, mark = theme.Warn, theme.Caution
	}
	var head []string
	if len(r.report.Happened) > 0 {
		head = s.para(theme.Plain, r.report.Happened[0], w, 2)
	}
	proved := s.para(token, r.report.Headline, w-3, 2)
	if len(proved) > 0 {
		proved[0] = s.T.S(token, s.T.Glyph(mark)) + " " + proved[0]
	}
	head = append(head, proved...)
	head = append(head, s.para(theme.Plain, r.report.Kubernetes, w, 3)...)
	if len(r.report.Lost) == 0 && r.report.Proved {
		head = append(head, s.para(theme.Plain, msg.M("ui.report.nothing-lost"), w, 1)...)
	}
	for _, m := range r.report.Lost {
		head = append(head, s.para(theme.Bad, m, w, 30)...)
	}
	if r.planning {
		head = append(head, s.T.Status(theme.Busy, theme.Accent, text.Cut(s.P.T("ui.report.planning"), w-3)))
	}
	body := r.story(w)
	if w >= wideFrom {
		lw := (w - 4) / 2
		rw := w - lw - 4
		right := append(r.section("ui.report.section.todo", r.todoLines(rw), rw), r.rest(rw)...)
		body = append(body, columns(r.proofs(lw), right, lw, 4)...)
	} else {
		if todo := r.section("ui.report.section.todo", r.todoLines(w), w); len(todo) > 0 {
			body = append(append(body, todo...), "")
		}
		body = append(append(body, r.proofs(w)...), r.rest(w)...)
	}
	if len(head) > h/2 { // what is long scrolls with the rest
		head, body = nil, append(append(head, ""), body...)
	}
	room := max(0, h-len(head)-1)
	r.page = max(1, room-1)
	if len(body) > room {
		room = max(0, room-1)
		r.top = max(0, min(r.top, len(body)-room))
		shown := append([]string(nil), body[r.top:min(len(body), r.top+room)]...)
		below := len(body) - r.top - room
		id := "ui.below"
		if below <= 0 {
			id, below = "ui.above", r.top
		}
		body = append(shown, s.T.S(theme.Dim, "  "+s.P.T(id, "n", below)))
	} else {
		r.top = 0
	}
	return s.pack(h, block{lines: head}, block{lines: body})
}

// story is what the opening sentence leaves to tell: what the fault meant for users,
// and how long nothing could be written.
func (r *Report) story(w int) []string {
	if len(r.report.Happened) < 2 {
		return nil
	}
	said := make([]string, 0, len(r.report.Happened))
	for _, m := range r.report.Happened[1:] {
		said = append(said, r.s.P.S(m))
	}
	return append(text.Wrap(strings.Join(said, " "), min(w, readable)), "")
}

// proofs lists what was proved, one a line.
func (r *Report) proofs(w int) []string {
	s := r.s
	out := []string{s.T.S(theme.Dim, text.Cut(s.P.T("ui.report.section.proofs"), w))}
	for _, p := range r.report.Proofs {
		l := proofLook(p.Result)
		line := "  " + s.T.S(l.token, s.T.Glyph(l.mark)) + " " + s.P.S(p.Title)
		if p.Result != workflows.Proved {
			line += "  " + s.T.S(l.token, s.P.T("ui.proof."+string(p.Result)))
		}
		if d := s.P.S(p.Detail); d != "" {
			line += s.T.S(theme.Dim, "  "+d)
		}
		out = append(out, text.Cut(line, w))
	}
	return out
}

func proofLook(p workflows.ProofResult) look {
	switch p {
	case workflows.Proved:
		return look{theme.Done, theme.Good}
	case workflows.Disproved:
		return look{theme.Fail, theme.Bad}
	case workflows.Unproved:
	}
	return look{theme.Unknown, theme.Warn}
}

// section is lines under their heading; nothing where there are none.
func (r *Report) section(id string, lines []string, w int) []string {
	if len(lines) == 0 {
		return nil
	}
	return append([]string{r.s.T.S(theme.Dim, text.Cut(r.s.P.T(id), w))}, lines...)
}

// rest is files, changes and the commands for later: in full, since they are there
// to be copied.
func (r *Report) rest(w int) []string {
	s := r.s
	var out []string
	section := func(id string, lines []string) {
		if lines = r.section(id, lines, w); len(lines) > 0 {
			out = append(append(out, ""), lines...)
		}
	}
	var files []string
	for i, f := range r.report.Files {
		if title := s.P.S(f.Title); i == 0 || title != s.P.S(r.report.Files[i-1].Title) {
			files = append(files, "  "+text.Cut(title, w-2))
		}
		where := f.Path
		if f.Node != "" {
			where = f.Node + ":" + f.Path
		}
		for _, l := range text.Wrap(text.Clean(where), max(10, w-4)) {
			files = append(files, "    "+s.T.S(theme.Command, l))
		}
	}
	section("ui.report.section.files", files)
	section("ui.report.section.changes", r.changes(w))
	var cleanup []string
	for _, c := range r.report.Cleanup {
		cleanup = append(cleanup, r.s.toCopy(c.Node, text.Clean(c.Line), w)...)
	}
	section("ui.report.section.cleanup", cleanup)
	return out
}

// toCopy shows a command of a node so that it can be copied from the screen as it is:
// beside the node's name where it fits there, else below it, and a line that is broken
// ends in a backslash.
func (s *Session) toCopy(node, command string, w int) []string {
	name := "  " + s.T.S(theme.Accent, text.Left(node, 11))
	if text.Width(command) <= w-14 {
		return []string{name + " " + s.T.S(theme.Command, command)}
	}
	return append([]string{name}, s.commandToCopy(command, w)...)
}

// commandToCopy is a command on lines of its own, which a shell takes as they stand on the screen.
func (s *Session) commandToCopy(command string, w int) []string {
	lines := text.Wrap(text.Glued(command), max(10, w-4))
	for i, l := range lines {
		lines[i] = "    " + s.T.S(theme.Command, l)
	}
	return lines
}

// changes is what was done, node by node.
func (r *Report) changes(w int) []string {
	s := r.s
	var nodes []string
	byNode := map[string][]string{}
	for _, c := range r.report.Changes {
		if byNode[c.Node] == nil {
			nodes = append(nodes, c.Node)
		}
		byNode[c.Node] = append(byNode[c.Node], text.Wrap(s.P.S(c.Text), max(10, min(w, readable)-14))...)
	}
	sort.Strings(nodes)
	var out []string
	for _, node := range nodes {
		name := node
		for _, l := range byNode[node] {
			out = append(out, "  "+s.T.S(theme.Accent, text.Left(name, 11))+" "+l)
			name = ""
		}
	}
	return out
}

func (r *Report) todoLines(w int) []string {
	s := r.s
	var out []string
	n := 0
	for _, t := range r.report.Todo {
		lead := "  " + s.T.Glyph(theme.Bullet) + " "
		token := theme.Plain
		if t.Procedure != "" && !byHand(t.Procedure) {
			if n == r.todo {
				lead = s.cursor(true) + s.T.Glyph(theme.Bullet) + " "
				token = theme.Accent
			}
			n++
		}
		for i, l := range text.Wrap(s.P.Whole(t.Text), max(10, min(w, readable)-4)) {
			if i > 0 {
				lead = text.Spaces(4)
			}
			out = append(out, lead+s.T.S(token, l))
		}
		out = append(out, indent(s.fixCommands(t.Commands, w-4), 4)...)
	}
	return out
}

// proofDetails is every proof with what it rests on.
func (r *Report) proofDetails(w int) []string {
	s := r.s
	var out []string
	for _, p := range r.report.Proofs {
		l := proofLook(p.Result)
		out = append(out, text.Cut(s.T.Status(l.mark, l.token, s.P.T("ui.proof."+string(p.Result)))+"  "+s.T.S(theme.Strong, s.P.S(p.Title)), w))
		out = append(out, indent(s.para(theme.Plain, p.Detail, w-4, 10), 4)...)
		for _, e := range p.Evidence {
			for _, t := range text.Wrap(text.Clean(s.P.S(e)), max(20, w-6)) {
				out = append(out, "      "+s.T.S(theme.Command, t))
			}
		}
	}
	return out
}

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
