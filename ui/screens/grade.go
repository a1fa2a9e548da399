package screens

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/drills"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
)

type gradedDrill struct {
	grade drills.Grade
	err   error
}

// Grade is the end of a drill: what it was worth, and what the fault was about.
type Grade struct {
	s     *Session
	grade drills.Grade
	err   error
	done  bool
}

// NewGrade makes the screen.
func NewGrade(s *Session) *Grade { return &Grade{s: s} }

// Step implements Screen.
func (g *Grade) Step() Step { return StepReport }

// About implements Screen.
func (g *Grade) About() msg.Msg { return msg.M("drill.grade.about") }

// Place implements Screen.
func (g *Grade) Place() msg.Msg { return msg.M("drill.grade.place") }

// Coach implements Screen.
func (g *Grade) Coach() msg.Msg {
	if !g.done {
		return msg.M("drill.grade.wait")
	}
	if g.s.Seated() {
		return msg.M("host.grade.coach")
	}
	return msg.M("drill.grade.coach")
}

// Init implements Screen.
func (g *Grade) Init() tea.Cmd {
	d := g.s.drill
	d.graded = true
	a := d.Attempt
	return g.s.Do(func(ctx context.Context) tea.Msg {
		grade, err := d.trainer.Grade(ctx, a)
		return gradedDrill{grade, err}
	})
}

// Update implements Screen.
func (g *Grade) Update(m tea.Msg) tea.Cmd {
	if m, ok := m.(gradedDrill); ok {
		g.grade, g.err, g.done = m.grade, m.err, true
	}
	return nil
}

// Keys implements Screen.
func (g *Grade) Keys() keys.Map {
	return keys.Map{{Action: keys.Back, Help: "ui.key.back", Foot: true}, {Action: keys.Quit, Help: "ui.key.quit", Foot: true}}
}

// Press implements Screen.
func (g *Grade) Press(p keys.Press) tea.Cmd {
	if p.Action == keys.Back {
		g.s.Pop()
	}
	return nil
}

// Lines implements Screen.
func (g *Grade) Lines(w, h int) []string {
	s, d := g.s, g.s.drill
	if !g.done {
		return s.pack(h, block{lines: s.para(theme.Accent, msg.M("drill.grade.busy"), w, 2)})
	}
	token, id := theme.Bad, "drill.grade.failed"
	if g.grade.Passed {
		token, id = theme.Good, "drill.grade.passed"
	}
	head := s.para(token, msg.M(id, "points", g.grade.Points), w, 2)
	if g.err != nil {
		head = append(head, s.para(theme.Warn, errText(g.err), w, 2)...)
	}
	times := msg.M("drill.grade.times", "decided", s.P.Duration(time.Duration(d.Attempt.DecidedMS)*time.Millisecond),
		"recovered", s.P.Duration(time.Duration(d.Attempt.RecoveredMS)*time.Millisecond))
	debrief := s.para(theme.Plain, msg.Raw(d.In(s.P.Lang()).Debrief), w, 12)
	if d.Incident != "" {
		debrief = append(debrief, text.Cut(s.T.S(theme.Dim, s.P.T("drill.grade.incident")+" ")+s.T.S(theme.Command, text.Clean(d.Incident)), w))
	}
	return s.pack(h, block{lines: append(head, s.para(theme.Dim, times, w, 1)...)},
		block{lines: append(g.parts("drill.grade.diagnosis", g.grade.Diagnosis, w), g.parts("drill.grade.repair", g.grade.Repair, w)...), rank: 1, min: 6},
		block{lines: debrief, rank: 2, min: 2})
}

func (g *Grade) parts(title string, parts []drills.Part, w int) []string {
	s := g.s
	out := []string{s.T.S(theme.Dim, text.Cut(s.P.T(title), w))}
	for _, p := range parts {
		token := theme.Good
		if p.Points < p.Of || p.Points < 0 {
			token = theme.Warn
		}
		points := text.Right(s.P.T("drill.grade.points", "n", p.Points, "of", p.Of), 9)
		for i, l := range text.WrapMax(s.P.S(p.What)+": "+s.P.S(p.Why), min(w, readable)-13, 3) {
			if i > 0 {
				points = text.Spaces(9)
			}
			out = append(out, "  "+s.T.S(token, points)+"  "+l)
		}
	}
	return out
}
