package drillsview

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
)

// phase is how far the trainee is.
type phase int

const (
	investigating phase = iota
	choosingCause
	choosingFix
	fixing
)

// taskScreen is the whole drill of a task up to its score: the story, the shell, the quiz and the state of the lab.
type taskScreen struct {
	s    *screens.Wizard
	back backend.Trainer
	backend.Drill
	phase phase
	at    int // the selected answer
	cause string
	// state is what the last check found, and zero before the first.
	state msg.Msg
	// checks counts the checks that were started, so that only the result of the last is taken.
	checks   int
	checking bool
}

type (
	shellPrepared struct{ backend.Shell }
	shellEnded    struct{ err error }
	saveFailed    struct{ err error }
	observed      struct {
		check   int
		attempt drills.Attempt
		state   msg.Msg
		err     error
		// grade is set if the trainee has asked for the result.
		grade bool
	}
)

// NewTask returns the first screen of a drill that has a task.
func NewTask(s *screens.Wizard, back backend.Trainer) screens.Screen {
	p := &taskScreen{s: s, back: back, Drill: back.Drill()}
	if p.Guided || p.Attempt.DecidedMS > 0 {
		p.phase = fixing
	}
	return p
}

func (*taskScreen) Step() screens.Step { return screens.StepDiagnose }
func (*taskScreen) About() msg.Msg     { return msg.M("task.about") }
func (*taskScreen) Place() msg.Msg     { return msg.M("task.place") }
func (p *taskScreen) Init() tea.Cmd    { return p.check(false) }

func (p *taskScreen) Coach() msg.Msg {
	switch {
	case p.s.Graded():
		return msg.M("drill.grade.coach")
	case p.phase == investigating:
		return msg.M("task.coach.investigate")
	case p.phase != fixing:
		return msg.M("drill.coach.commit")
	case !p.Attempt.Proved:
		return msg.M("task.coach.fix")
	case p.Guided:
		return msg.M("task.coach.guided")
	}
	return msg.M("drill.coach.grade")
}

func (p *taskScreen) Keys() keys.Map {
	shell, hint := keys.Binding{Action: keys.Shell, Help: "task.key.shell", Foot: true}, keys.Binding{Action: keys.Hint, Help: "drill.key.hint", Foot: true}
	switch {
	case p.s.Graded():
		return keys.Map{shell, {Action: keys.Quit, Help: "ui.key.quit", Foot: true}}
	case p.phase == investigating:
		return keys.Map{shell, {Action: keys.Enter, Help: "drill.key.commit", Foot: true}, hint}
	case p.phase == fixing && p.Attempt.Proved && !p.Guided:
		return keys.Map{{Action: keys.Enter, Help: "drill.key.grade", Foot: true}, shell}
	case p.phase == fixing:
		return keys.Map{shell, {Action: keys.Enter, Help: "task.key.check", Foot: true}, hint}
	}
	return keys.Map{
		{Action: keys.Enter, Help: "ui.key.choose", Foot: true}, shell, hint, {Action: keys.Back, Help: "ui.key.back", Foot: true},
		{Action: keys.Pick, Help: "ui.key.pickitem"}, {Action: keys.Up, Quiet: true}, {Action: keys.Down, Quiet: true},
	}
}

func (p *taskScreen) Press(press keys.Press) tea.Cmd {
	switch press.Action {
	case keys.Shell:
		return p.openShell()
	case keys.Hint:
		return p.showHint()
	case keys.Enter:
		return p.advance()
	case keys.Back:
		p.phase, p.at = p.phase-1, 0
	case keys.Up:
		p.selectAnswer(p.at - 1)
	case keys.Down:
		p.selectAnswer(p.at + 1)
	case keys.Pick:
		p.selectAnswer(press.Digit - 1)
	}
	return nil
}

func (p *taskScreen) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case zone.Target:
		if m.Kind == zone.Row {
			p.selectAnswer(m.Index)
		}
	case shellPrepared:
		return tea.Exec(m.Shell, func(err error) tea.Msg { return shellEnded{err} })
	case shellEnded:
		if m.err != nil {
			p.s.Flash.Show(describeError(m.err))
		}
		return p.check(false)
	case saveFailed:
		p.s.Flash.Show(describeError(m.err))
	case observed:
		return p.applyCheck(m)
	}
	return nil
}

func describeError(err error) msg.Msg { return msg.M("ui.error.plain", "error", err.Error()) }

// listAnswers returns the answers to the open question. The first is "I don't know".
func (p *taskScreen) listAnswers() []string {
	answers, fixes := p.Task.Quiz()
	if p.phase == choosingFix {
		answers = fixes
	}
	return append([]string{""}, answers...)
}

func (p *taskScreen) selectAnswer(i int) { p.at = max(0, min(i, len(p.listAnswers())-1)) }

func (p *taskScreen) advance() tea.Cmd {
	switch p.phase {
	case investigating:
	case choosingCause:
		p.cause = p.listAnswers()[p.at]
	case choosingFix:
		p.Attempt.Cause, p.Attempt.Procedure, p.Attempt.DecidedMS = p.cause, p.listAnswers()[p.at], p.measureElapsed()
		p.phase = fixing
		return tea.Batch(p.save(), p.check(false))
	case fixing:
		return p.check(!p.Guided)
	}
	p.phase, p.at = p.phase+1, 0
	return nil
}

// measureElapsed returns the milliseconds since the drill began; never 0, which an attempt reads as "not yet".
func (p *taskScreen) measureElapsed() int64 {
	return max(1, p.s.Now().Sub(p.Attempt.At).Milliseconds())
}

func (p *taskScreen) save() tea.Cmd {
	if p.s.Graded() { // It would reopen the drill.
		return nil
	}
	attempt := p.Attempt
	return p.s.Do(func(ctx context.Context) tea.Msg {
		if err := p.back.Keep(ctx, attempt); err != nil {
			return saveFailed{err}
		}
		return nil
	})
}

func (p *taskScreen) openShell() tea.Cmd {
	if p.Attempt.SeenMS == 0 {
		p.Attempt.SeenMS = p.measureElapsed()
	}
	p.checks++ // What a running check finds may be outdated after the shell.
	lang := p.s.P.Lang()
	return tea.Batch(p.save(), p.s.Do(func(ctx context.Context) tea.Msg {
		shell, err := p.back.PrepareTaskShell(ctx, lang)
		if err != nil {
			return shellEnded{err}
		}
		return shellPrepared{shell}
	}))
}

func (p *taskScreen) showHint() tea.Cmd {
	p.Attempt.Hints = min(p.Attempt.Hints+1, drills.MostHints)
	title := msg.M("drill.hint.title", "n", p.Attempt.Hints, "of", drills.MostHints)
	if p.Guided {
		p.Attempt.Hints, title = drills.MostHints, msg.M("task.hints")
	}
	p.s.Open(overlay.NewViewer(p.s.Kit, title, p.renderHints))
	return p.save()
}

// check observes the lab. It does nothing before the quiz is answered, because the state gives the answer away.
func (p *taskScreen) check(grade bool) tea.Cmd {
	if p.phase != fixing || p.s.Graded() {
		return nil
	}
	p.checks++
	p.checking = true
	result := observed{check: p.checks, attempt: p.Attempt, grade: grade}
	return p.s.Do(func(ctx context.Context) tea.Msg {
		result.attempt, result.state, result.err = p.back.ObserveTask(ctx, result.attempt)
		return result
	})
}

func (p *taskScreen) applyCheck(m observed) tea.Cmd {
	if m.check != p.checks {
		return nil
	}
	a := &p.Attempt
	p.checking, p.state = false, m.state
	a.Proved, a.Lost, a.Restarted = m.attempt.Proved && m.err == nil, m.attempt.Lost, m.attempt.Restarted
	if m.err != nil {
		p.state = msg.M("task.unknown", "error", m.err.Error())
	}
	if !a.Proved {
		a.RecoveredMS = 0
		return nil
	}
	if a.RecoveredMS == 0 {
		a.RecoveredMS = p.measureElapsed()
	}
	if !m.grade {
		return nil
	}
	p.s.Train(finishedTask{p.back, p.Drill})
	return p.s.Screens.Push(screens.NewGrade(p.s))
}

// finishedTask hands the final attempt to the screen with the score.
type finishedTask struct {
	backend.Trainer
	final backend.Drill
}

func (f finishedTask) Drill() backend.Drill { return f.final }
