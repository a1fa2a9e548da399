package screens

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

type gradedDrill struct {
	grade drills.Grade
	err   error
}

type backedUp struct{ err error }

// Grade is the end of a drill: what it was worth, and what the fault was about.
type Grade struct {
	s     *Wizard
	grade drills.Grade
	err   error
	done  bool
	// isCut means that the screen has no space for the entire debrief.
	isCut bool
	// isSaving is set while the backup is saved that a restore owes.
	isSaving bool
}

// NewGrade makes the screen.
func NewGrade(s *Wizard) *Grade { return &Grade{s: s} }

// Step implements Screen.
func (g *Grade) Step() Step { return StepReport }

// About implements Screen.
func (g *Grade) About() msg.Msg { return msg.M("drill.grade.about") }

// Place implements Screen.
func (g *Grade) Place() msg.Msg { return msg.M("drill.grade.place") }

// Coach implements Screen.
func (g *Grade) Coach() msg.Msg {
	if g.s.drill.Attempt.OwesBackup() {
		return msg.M("drill.backup.coach", "saving", g.isSaving)
	}
	if !g.done {
		return msg.M("drill.grade.wait")
	}
	if g.s.Seat != nil {
		return msg.M("host.grade.coach")
	}
	return msg.M("drill.grade.coach")
}

// Init implements Screen.
func (g *Grade) Init() tea.Cmd {
	d := g.s.drill
	if d.Attempt.OwesBackup() {
		return nil
	}
	d.graded = true
	a := d.Attempt
	return g.s.Do(func(ctx context.Context) tea.Msg {
		grade, err := d.trainer.Grade(ctx, a)
		return gradedDrill{grade, err}
	})
}

// Update implements Screen.
func (g *Grade) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case gradedDrill:
		g.grade, g.err, g.done = m.grade, m.err, true
	case backedUp:
		g.isSaving, g.err, g.s.drill.Attempt.BackedUp = false, m.err, m.err == nil
		return g.Init()
	}
	return nil
}

// Keys implements Screen.
func (g *Grade) Keys() keys.Map {
	if g.s.drill.Attempt.OwesBackup() {
		return keys.Map{{Action: keys.Backup, Help: "ui.snapshots.key.backup", Foot: true}, {Action: keys.Back, Help: "ui.key.back", Foot: true}}
	}
	return keys.Map{{Action: keys.More, Help: "drill.key.debrief", Foot: g.isCut}, {Action: keys.Back, Help: "ui.key.back", Foot: true}, {Action: keys.Quit, Help: "ui.key.quit", Foot: true}}
}

// Press implements Screen.
func (g *Grade) Press(p keys.Press) tea.Cmd {
	if p.Action == keys.Back {
		g.s.Screens.Pop()
	} else if p.Action == keys.More {
		g.s.Open(overlay.NewViewer(g.s.Kit, msg.M("ui.drills.debrief"), g.renderDebrief))
	} else if p.Action == keys.Backup && !g.isSaving {
		g.isSaving = true
		trainer := g.s.drill.trainer
		return g.s.Do(func(ctx context.Context) tea.Msg { return backedUp{trainer.BackUp(ctx)} })
	}
	return nil
}

func (g *Grade) renderDebrief(w int) []string {
	s, d := g.s, g.s.drill
	lines := s.paint().Paragraph(theme.Plain, msg.Raw(d.In(s.P.Lang()).Debrief), w, wholeText)
	if d.Incident != "" {
		lines = append(lines, s.T.S(theme.Dim, s.P.T("drill.grade.incident")+" ")+s.T.S(theme.Command, text.Clean(d.Incident)))
	}
	return lines
}

// Lines implements Screen. The score shows at once, and becomes final when the cluster has stayed healthy.
func (g *Grade) Lines(w, h int) []string {
	s, d, grade := g.s, g.s.drill, g.grade
	if d.Attempt.OwesBackup() {
		lines := s.paint().Paragraph(theme.Strong, msg.M("drill.backup.due"), w, wholeText)
		if g.err != nil {
			lines = append(lines, s.paint().Paragraph(theme.Bad, errText(g.err), w, wholeText)...)
		}
		return s.paint().Shorten(lines, h)
	}
	if !g.done {
		grade = d.Judge(d.Attempt)
	}
	token, id := theme.Bad, "drill.grade.failed"
	if grade.Passed {
		token, id = theme.Good, "drill.grade.passed"
	}
	head := []string{text.Cut(widget.Badge(s.T, token, s.P.T(id, "points", grade.Points)), w)}
	if g.err != nil {
		head = append(head, s.paint().Paragraph(theme.Warn, errText(g.err), w, 2)...)
	}
	if !g.done {
		left := max(0, d.Attempt.StableAt().Sub(s.Now()))
		head = append(head, s.paint().Paragraph(theme.Accent, msg.M("ui.drills.provisional", "left", text.Clock(left)), w, 2)...)
	}
	ways := d.CompareWays(d.Attempt, s.P.Duration)
	if len(ways) == 0 {
		ways = []msg.Msg{msg.M("drill.grade.times", "decided", s.P.Duration(time.Duration(d.Attempt.DecidedMS)*time.Millisecond),
			"recovered", s.P.Duration(time.Duration(d.Attempt.RecoveredMS)*time.Millisecond))}
	}
	for _, way := range ways {
		head = append(head, s.paint().Paragraph(theme.Dim, way, w, 2)...)
	}
	inner := w - widget.PanelFrame
	score := widget.Panel{Title: s.P.T("ui.drills.score"), Focused: true}
	score.Lines = append(g.parts("drill.grade.diagnosis", grade.Diagnosis, inner), g.parts("drill.grade.repair", grade.Repair, inner)...)
	debrief := widget.Panel{Title: s.P.T("ui.drills.debrief"), Lines: g.renderDebrief(inner)}
	lines := append(head, score.Render(s.T, w, len(score.Lines)+2)...)
	g.isCut = len(lines)+len(debrief.Lines)+2 > h
	if h-len(lines) < minCauseHeight { // No space for borders.
		return append(lines, s.paint().Shorten(debrief.Lines, h-len(lines))...)
	}
	debrief.Lines = s.paint().Shorten(debrief.Lines, h-len(lines)-2)
	return append(lines, debrief.Render(s.T, w, h-len(lines))...)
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
		out = append(out, widget.Hang("  "+s.T.S(token, points)+"  ", text.WrapMax(s.P.S(p.What)+": "+s.P.S(p.Why), min(w, widget.Readable)-13, 3))...)
	}
	return out
}
