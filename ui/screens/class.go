package screens

import (
	"context"
	"errors"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// Class is the trainer's table: how each trainee is, and what can be done for him.
type Class struct {
	s       *Wizard
	back    backend.Class
	info    backend.ClassInfo
	rows    []backend.Trainee
	busy    []msg.Msg // by trainee: what is being done for him
	at      int
	looking bool
}

type (
	classSeen []backend.Trainee
	classDid  struct {
		i    int
		said msg.Msg
		err  error
	}
)

// NewClass makes the screen.
func NewClass(s *Wizard, back backend.Class) *Class {
	info := back.About()
	return &Class{s: s, back: back, info: info, rows: make([]backend.Trainee, len(info.Trainees)), busy: make([]msg.Msg, len(info.Trainees))}
}

// Title is the drill, for the header.
func (c *Class) Title() msg.Msg { return msg.Raw(c.info.In(c.s.P.Lang()).Title) }

// Leaving says what becomes of the trainees when the trainer leaves.
func (c *Class) Leaving() msg.Msg { return msg.M("host.quit.class", "n", c.count(isConnected)) }

func (c *Class) count(which func(backend.Trainee) bool) int {
	n := 0
	for _, t := range c.rows {
		if which(t) {
			n++
		}
	}
	return n
}

func isConnected(t backend.Trainee) bool { return t.Connected }

// Step implements Screen.
func (c *Class) Step() Step { return StepConnect }

// About implements Screen.
func (c *Class) About() msg.Msg { return msg.M("host.about") }

// Coach implements Screen.
func (c *Class) Coach() msg.Msg { return msg.Msg{} }

// Place implements Screen.
func (c *Class) Place() msg.Msg { return msg.M("host.place") }

// Init implements Screen: the trainer first hands out the keys.
func (c *Class) Init() tea.Cmd {
	c.invite()
	return c.look()
}

func (c *Class) look() tea.Cmd {
	if c.looking {
		return nil
	}
	c.looking = true
	return c.s.Do(func(ctx context.Context) tea.Msg { return classSeen(c.back.Look(ctx)) })
}

// Update implements Screen.
func (c *Class) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case Tick:
		return c.look()
	case classSeen:
		c.looking, c.rows = false, m
	case classDid:
		c.busy[m.i] = msg.Msg{}
		c.s.Flash.Show(m.said)
		if m.err != nil {
			c.s.Flash.Show(msg.M("host.failed", "who", c.info.Trainees[m.i].Name, "why", why(m.err)))
		}
		return c.look()
	}
	return nil
}

// why is an error in the trainer's language, where it has words of its own.
func why(err error) msg.Msg {
	var said interface{ Message() msg.Msg }
	if errors.As(err, &said) {
		return said.Message()
	}
	return errText(err)
}

// Keys implements Screen.
func (c *Class) Keys() keys.Map {
	pause, all := "host.key.pause", "host.key.pause-all"
	if c.rows[c.at].Word.Paused {
		pause = "host.key.continue"
	}
	if !c.anyRuns() {
		all = "host.key.continue-all"
	}
	return keys.Map{
		{Action: keys.Hint, Help: "host.key.hint", Foot: true}, {Action: keys.Pause, Help: pause, Foot: true},
		{Action: keys.Strike, Help: "host.key.strike", Foot: true}, {Action: keys.Abort, Help: "host.key.end", Foot: true},
		{Action: keys.Enter, Help: "host.key.invitations", Foot: true},
		{Action: keys.PauseAll, Help: all}, {Action: keys.EndAll, Help: "host.key.end-all"},
		{Action: keys.Up, Quiet: true}, {Action: keys.Down, Quiet: true}, {Action: keys.NextPane, Quiet: true}, {Action: keys.PrevPane, Quiet: true},
		{Action: keys.Home, Quiet: true}, {Action: keys.End, Quiet: true},
	}
}

// anyRuns reports whether a trainee goes on who could be paused.
func (c *Class) anyRuns() bool {
	return slices.ContainsFunc(c.rows, func(t backend.Trainee) bool { return !t.Word.Paused && !t.Word.Ended })
}

// Press implements Screen.
func (c *Class) Press(p keys.Press) tea.Cmd {
	n := len(c.rows)
	i := c.at
	switch p.Action {
	case keys.Up, keys.PrevPane:
		c.at = (c.at + n - 1) % n
	case keys.Down, keys.NextPane:
		c.at = (c.at + 1) % n
	case keys.Home:
		c.at = 0
	case keys.End:
		c.at = n - 1
	case keys.Enter:
		c.invite()
	case keys.Hint:
		return c.do(i, msg.M("host.doing.hint"), msg.M("host.did.hint", "who", c.info.Trainees[i].Name), c.back.Hint)
	case keys.Strike:
		return c.do(i, msg.M("host.doing.strike"), msg.M("host.did.strike", "who", c.info.Trainees[i].Name), c.back.Strike)
	case keys.Pause:
		return c.pause(i, !c.rows[i].Word.Paused)
	case keys.PauseAll:
		paused, cmds := c.anyRuns(), []tea.Cmd(nil)
		for i := range c.rows {
			cmds = append(cmds, c.pause(i, paused))
		}
		return tea.Batch(cmds...)
	case keys.Abort:
		c.ask(msg.M("host.end.one", "who", c.info.Trainees[i].Name), []int{i})
	case keys.EndAll:
		all := make([]int, n)
		for i := range all {
			all[i] = i
		}
		c.ask(msg.M("host.end.all"), all)
	}
	return nil
}

func (c *Class) pause(i int, paused bool) tea.Cmd {
	if c.rows[i].Word.Ended {
		return nil
	}
	return c.do(i, msg.Msg{}, msg.Msg{}, func(ctx context.Context, i int) error { return c.back.Pause(ctx, i, paused) })
}

// do does something for a trainee, one thing after the other.
func (c *Class) do(i int, doing, did msg.Msg, work func(context.Context, int) error) tea.Cmd {
	if !c.busy[i].Zero() {
		return nil
	}
	c.busy[i] = doing
	return c.s.Do(func(ctx context.Context) tea.Msg { return classDid{i, did, work(ctx, i)} })
}

// ask asks before trainees are sent home.
func (c *Class) ask(title msg.Msg, who []int) {
	body := func(w int) []string {
		return c.s.paint().Paragraph(theme.Plain, msg.M("host.end.text", "n", len(who)), w, 4)
	}
	c.s.Open(overlay.NewConfirm(c.s.Kit, title, body, nil, func([]string) tea.Cmd {
		var cmds []tea.Cmd
		for _, i := range who {
			if !c.rows[i].Word.Ended {
				cmds = append(cmds, c.do(i, msg.M("host.doing.end"), msg.Msg{}, c.back.End))
			}
		}
		return tea.Batch(cmds...)
	}))
}

// invite shows how the trainees get in, the chosen one first.
func (c *Class) invite() {
	list := append(slices.Clone(c.info.Trainees[c.at:]), c.info.Trainees[:c.at]...)
	c.s.Open(overlay.NewViewer(c.s.Kit, msg.M("host.invite.title"), func(w int) []string {
		out := c.s.paint().Paragraph(theme.Plain, msg.M("host.invite.text"), w, 4)
		for _, t := range list {
			out = append(out, "", c.s.T.S(theme.Strong, text.Clean(t.Name))+"  "+c.s.T.S(theme.Dim, text.Cut(text.Clean(t.Key), w-text.Width(t.Name)-2)))
			out = append(out, widget.Indent(c.s.paint().WrapText(theme.Command, text.Glued(text.Clean(t.Command)), w-2), 2)...)
		}
		return append(append(out, ""), c.s.paint().Paragraph(theme.Dim, msg.M("host.invite.fingerprint", "key", c.info.Fingerprint), w, 3)...)
	}))
}

// Lines implements Screen.
func (c *Class) Lines(w, h int) []string {
	s := c.s
	head := s.paint().Paragraph(theme.Strong, msg.M("host.head", "n", c.count(isConnected), "of", len(c.rows), "done", c.count(hasResult)), w, 2)
	cols := []column{
		{title: s.P.T("host.col.who")}, {title: s.P.T("host.col.where"), min: 18}, {title: s.P.T("host.col.cause"), mid: true, drop: 3},
		{title: s.P.T("host.col.way"), mid: true, drop: 3}, {title: s.P.T("host.col.time"), right: true, min: 5, drop: 2},
		{title: s.P.T("host.col.hints"), right: true, drop: 4}, {title: s.P.T("host.col.points"), right: true}, {title: s.P.T("host.col.keys"), drop: 5},
	}
	cells := make([][]cell, len(c.rows))
	for i := range c.rows {
		cells[i] = c.cells(i, max(12, min(48, w-66)))
	}
	about := c.about(c.at, w)
	table := renderTable(s.T, zone.Row, cols, cells, c.at, w)
	table = append(table[:1:1], s.paint().Window(table[1:], c.at, max(4, h-len(head)-len(about)-3))...)
	return pack(s.paint(), h, block{lines: head}, block{lines: table}, block{lines: about, rank: 1, min: 1})
}

func hasResult(t backend.Trainee) bool { return t.Finished }

// cells are a trainee's row.
func (c *Class) cells(i, room int) []cell {
	s, t := c.s, c.rows[i]
	mark, token, where := c.state(i)
	hints, points, took := "", "", ""
	if t.Came && t.Problem.Zero() {
		hints, points = text.Int(int64(t.Attempt.Hints)), text.Int(int64(t.Grade.Points))
	}
	if d := c.took(t); d > 0 {
		took = text.Clock(d)
	}
	verdict := theme.Plain
	if t.Finished {
		verdict = theme.Bad
		if t.Grade.Passed {
			verdict = theme.Good
		}
	}
	return []cell{
		{text: text.Clean(c.info.Trainees[i].Name)}, {s.T.Glyph(mark) + " " + s.P.S(where), token},
		c.answer(t, t.Attempt.Cause, c.info.Causes), c.answer(t, t.Attempt.Procedure, c.info.Repairs),
		{took, theme.Dim}, {hints, theme.Dim}, {points, verdict}, {widget.FormatKeys(t.Keys, room), theme.Dim},
	}
}

// took is how long a trainee has needed, or has been at it.
func (c *Class) took(t backend.Trainee) time.Duration {
	if t.Attempt.RecoveredMS > 0 {
		return time.Duration(t.Attempt.RecoveredMS) * time.Millisecond
	}
	if t.Attempt.At.IsZero() || t.Word.Ended {
		return 0
	}
	return c.s.Now().Sub(t.Attempt.At)
}

// answer says whether what a trainee has committed to is right.
func (c *Class) answer(t backend.Trainee, said string, right []string) cell {
	switch {
	case t.Attempt.DecidedMS == 0:
		return cell{}
	case said == "":
		return cell{c.s.T.Glyph(theme.Unknown), theme.Warn}
	case slices.Contains(right, said):
		return cell{c.s.T.Glyph(theme.Done), theme.Good}
	}
	return cell{c.s.T.Glyph(theme.Fail), theme.Bad}
}

// state says where a trainee is.
func (c *Class) state(i int) (theme.Mark, theme.Token, msg.Msg) {
	t := c.rows[i]
	switch {
	case !c.busy[i].Zero():
		return theme.Busy, theme.Accent, c.busy[i]
	case !t.Problem.Zero():
		return theme.Fail, theme.Bad, msg.M("host.state.problem")
	case t.Finished && t.Place == drills.PlaceDone:
		return theme.Done, theme.Good, msg.M("host.state.done")
	case t.Word.Ended:
		return theme.Idle, theme.Dim, msg.M("host.state.ended")
	case !t.Came:
		return theme.Idle, theme.Dim, msg.M("host.state.never")
	case !t.Connected:
		return theme.Unknown, theme.Warn, msg.M("host.state.away")
	case t.Word.Paused:
		return theme.Caution, theme.Warn, msg.M("host.state.paused")
	}
	return theme.OK, theme.Plain, msg.M("host.state." + t.Place)
}

// about is what the table had no room for: what the chosen trainee has said and typed.
func (c *Class) about(i, w int) []string {
	t, name := c.rows[i], c.info.Trainees[i].Name
	switch {
	case !t.Problem.Zero():
		return c.s.paint().Paragraph(theme.Warn, t.Problem, w, 3)
	case !t.Came:
		return c.s.paint().Paragraph(theme.Dim, msg.M("host.one.never", "who", name), w, 2)
	}
	lead := c.s.P.T("host.one.keys") + " "
	return append(c.answers(t, name, w), c.s.T.S(theme.Dim, lead+widget.FormatKeys(t.Keys, min(w, widget.Readable)-text.Width(lead))))
}

// answers are those of a trainee in words, beside the right ones.
func (c *Class) answers(t backend.Trainee, name string, w int) []string {
	if t.Attempt.DecidedMS == 0 {
		return c.s.paint().Paragraph(theme.Plain, msg.M("host.one.open", "who", name, "cause", c.info.DescribeAnswer(c.info.Causes[0]), "procedure", procedure(c.info.Repairs[0])), w, 3)
	}
	cause, way := msg.M("drill.unsure"), msg.M("drill.unsure")
	if msg.Known("diagnosis." + t.Attempt.Cause + ".title") {
		cause = c.info.DescribeAnswer(t.Attempt.Cause)
	}
	if t.Attempt.Procedure != "" {
		way = procedure(t.Attempt.Procedure)
	}
	return c.s.paint().Paragraph(theme.Plain, msg.M("host.one.said", "who", name, "cause", cause, "procedure", way, "right", c.info.DescribeAnswer(c.info.Causes[0]), "best", procedure(c.info.Repairs[0])), w, 4)
}

// procedure is one in words, or as it came.
func procedure(name string) msg.Msg {
	if !msg.Known("ui.procedure." + name) {
		return msg.Raw(name)
	}
	return procedureName(nodeops.Procedure(name))
}
