package screens

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
)

// Commit asks a trainee what is wrong, then what he would do, and then says what the program thinks.
type Commit struct {
	s     *Wizard
	asks  int // what is wrong, what to do; then it compares
	at    int
	cause string
}

// The questions, in their order.
const (
	asksCause = iota
	asksProcedure
	compares
)

// NewCommit makes the screen.
func NewCommit(s *Wizard) *Commit { return &Commit{s: s} }

// Step implements Screen.
func (c *Commit) Step() Step { return StepChoose }

// About implements Screen.
func (c *Commit) About() msg.Msg { return msg.M("drill.commit.about") }

// Place implements Screen.
func (c *Commit) Place() msg.Msg { return msg.Msg{} }

// Coach implements Screen.
func (c *Commit) Coach() msg.Msg {
	if c.asks == compares {
		return msg.M("drill.coach.compared")
	}
	if ids, _ := c.answers(); c.asks == asksProcedure && c.at < len(ids) && msg.Known("ui.runbook."+ids[c.at]) {
		if ids[c.at] == string(nodeops.ProcedureRestore) { // It stands for both kinds, as in nameAnswer.
			return msg.M("drill.commit.restore.about")
		}
		return msg.M("ui.runbook." + ids[c.at])
	}
	return msg.M("drill.coach.commit")
}

// Init implements Screen.
func (c *Commit) Init() tea.Cmd { return nil }

// Update implements Screen.
func (c *Commit) Update(m tea.Msg) tea.Cmd {
	if clicked, ok := m.(zone.Target); ok && clicked.Kind == zone.Row {
		c.at = clicked.Index
	}
	if _, tick := m.(Tick); tick && c.s.Screens.Top() == Screen(c) && c.asks != compares { // The members stay above the question.
		return c.s.Refresh()
	}
	return nil
}

// Keys implements Screen.
func (c *Commit) Keys() keys.Map {
	if c.asks == compares {
		return keys.Map{{Action: keys.Enter, Help: "ui.key.continue", Foot: true}, {Action: keys.Evidence, Help: "ui.key.details", Foot: true}}
	}
	return keys.Map{
		{Action: keys.Enter, Help: "ui.key.choose", Foot: true}, {Action: keys.Hint, Help: "drill.key.hint", Foot: true},
		{Action: keys.Back, Help: "ui.key.back", Foot: true}, {Action: keys.Pick, Help: "ui.key.pickitem"},
		{Action: keys.Up, Quiet: true}, {Action: keys.Down, Quiet: true},
	}
}

// answers are what can be chosen, the first being that one does not know.
func (c *Commit) answers() (ids []string, words []string) {
	list, name := c.s.drill.Choices(), c.s.drill.DescribeAnswer
	if c.asks == asksProcedure {
		list = append(workflows.Repairs(), string(nodeops.ProcedureRebuild))
		if c.s.drill.Begun.Procedure != "" {
			list = append(list, drills.Resume, drills.Rollback)
		}
		name = func(id string) msg.Msg { return procedureName(nodeops.Procedure(id)) }
	}
	ids, words = []string{""}, []string{c.s.P.T("drill.unsure")}
	for _, id := range list {
		ids, words = append(ids, id), append(words, c.s.P.S(name(id)))
	}
	return ids, words
}

// Press implements Screen.
func (c *Commit) Press(p keys.Press) tea.Cmd {
	if c.asks == compares {
		switch p.Action {
		case keys.Enter:
			c.s.Screens.Pop()
			return c.s.Collect()
		case keys.Evidence:
			c.s.Open(NewChoose(c.s).causes())
		}
		return nil
	}
	ids, _ := c.answers()
	switch p.Action {
	case keys.Up:
		c.at = max(0, c.at-1)
	case keys.Down:
		c.at = min(len(ids)-1, c.at+1)
	case keys.Pick:
		c.at = min(len(ids), p.Digit) - 1
	case keys.Hint:
		return c.s.drill.hint(c.s.Open)
	case keys.Back:
		if c.asks == asksProcedure {
			c.asks, c.at = asksCause, 0
			return nil
		}
		c.s.Screens.Pop()
	case keys.Enter:
		return c.choose(ids[c.at])
	}
	return nil
}

func (c *Commit) choose(id string) tea.Cmd {
	c.at = 0
	if c.asks == asksCause {
		c.cause, c.asks = id, asksProcedure
		return nil
	}
	c.asks = compares
	d := c.s.drill
	d.Attempt.Cause, d.Attempt.Procedure, d.Attempt.DecidedMS = c.cause, id, d.sinceBegin(c.s.Now())
	c.s.Verdict, c.s.Assessed = d.verdict, d.assessed // from here on the program says what it knows
	c.s.setUnfinished(d.left)
	return c.s.drill.keep()
}

// Lines implements Screen. The members and the log stay above the question where there is space.
func (c *Commit) Lines(w, h int) []string {
	s := c.s
	panel := widget.Panel{Title: s.P.T("drill.commit.cause"), Focused: true}
	if s.drill.IsScripted() {
		panel.Title = s.P.T("drill.commit.changed")
	}
	inner := w - widget.PanelFrame
	switch c.asks {
	case compares:
		panel.Title, panel.Lines = strings.TrimRight(s.P.T("drill.compare.head"), ":"), c.compare(inner)
	case asksProcedure:
		panel.Title = s.P.T("drill.commit.procedure")
		fallthrough
	default:
		ids, words := c.answers()
		for i, word := range words {
			if c.asks == asksProcedure && ids[i] != "" {
				word = c.formatFix(ids[i])
			}
			panel.Lines = append(panel.Lines, widget.ListRow(s.T, zone.Target{Kind: zone.Row, Index: i}, i == c.at, word, inner))
		}
	}
	var above []string
	evidence := len(s.Info.Nodes) + 5 // the table, and a panel with the service's state
	stack := s.Screens.List()
	if rest := max(evidence, h-len(panel.Lines)-2); h-rest >= 6 && len(stack) > 1 {
		if d, ok := stack[len(stack)-2].(*Diagnose); ok {
			above = d.renderUndiagnosed(w, rest)
		}
	}
	h -= len(above)
	panel.Lines = s.paint().Window(panel.Lines, c.at, h-2)
	return append(above, panel.Render(s.T, w, h)...)
}

// nameAnswer returns the label of a fix. The restore includes the WAL replay in every drill, so that its label gives
// none away.
func (c *Commit) nameAnswer(id string) string {
	if id == string(nodeops.ProcedureRestore) {
		return c.s.P.T("drill.commit.restore")
	}
	return c.s.P.Or("ui.purpose."+id, c.s.P.S(procedureName(nodeops.Procedure(id))))
}

// formatFix returns an answer with its command.
func (c *Commit) formatFix(id string) string {
	width := max(32, text.Width(c.nameAnswer(string(nodeops.ProcedureRestore))))
	return text.Left(c.nameAnswer(id), width) + "  " + c.s.T.S(theme.Dim, id)
}

// compare says whether what the trainee has chosen is as good as what the program would do, and why not.
func (c *Commit) compare(w int) []string {
	s, d := c.s, c.s.drill
	line := func(right bool, answer string, said, best msg.Msg) []string {
		l, id := look{theme.Fail, theme.Bad}, "drill.compare.wrong"
		switch {
		case right:
			l, id = look{theme.Done, theme.Good}, "drill.compare.right"
		case answer == "":
			l, id = look{theme.Unknown, theme.Warn}, "drill.compare.unsure"
		}
		out := s.paint().Paragraph(l.token, msg.M(id, "said", said, "best", best), w-3, 3)
		out[0] = s.T.S(l.token, s.T.Glyph(l.mark)) + " " + out[0]
		return out
	}
	cause, procedure := msg.M("drill.unsure"), msg.M("drill.unsure")
	if d.Attempt.Cause != "" {
		cause = d.DescribeAnswer(d.Attempt.Cause)
	}
	if d.Attempt.Procedure != "" {
		procedure = msg.Raw(c.nameAnswer(d.Attempt.Procedure))
	}
	good := slices.Contains(d.Repairs, d.Attempt.Procedure)
	out := line(slices.Contains(d.ListAnswers(), d.Attempt.Cause), d.Attempt.Cause, cause, d.DescribeAnswer(d.ListAnswers()[0]))
	out = append(out, line(good, d.Attempt.Procedure, procedure, msg.Raw(c.nameAnswer(d.Repairs[0])))...)
	for _, a := range d.assessed {
		if !good && string(a.Procedure) == d.Attempt.Procedure && !a.Why.Zero() {
			out = append(out, s.paint().Paragraph(theme.Plain, msg.M("drill.compare.why", "procedure", procedure, "why", a.Why), w, 4)...)
		}
	}
	return append(append(out, ""), s.paint().Paragraph(theme.Plain, shortenPath(d.verdict.Recommended.Why, w/3), w, 4)...)
}
