package screens

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// Seat is the link of a trainee to the trainer who hosts the drill. Without a trainer it is nil, which the exported
// methods allow.
type Seat struct {
	s       *Wizard
	trainer backend.Seated
	heard   drills.Word
	typed   []string
	telling bool
	halted  time.Time // when the trainer paused; zero while the drill goes on
	goOn    func() tea.Cmd
	notice  overlay.Overlay // that the cluster is broken again
}

// toldTrainer is the trainer's answer.
type toldTrainer struct {
	word drills.Word
	err  error
}

// Sit makes this the wizard of a trainee with a trainer.
func (s *Wizard) Sit(t backend.Seated) { s.Seat = &Seat{s: s, trainer: t, heard: t.Heard()} }

// Halted reports whether the trainer has paused: then no key counts.
func (t *Seat) Halted() bool { return t != nil && !t.halted.IsZero() }

// Typed notes a key for the trainer, but none of an answer that may be a secret.
func (t *Seat) Typed(k tea.KeyPressMsg) {
	if t == nil {
		return
	}
	if top, ok := t.s.Overlays.Top(); ok {
		if _, asks := top.(*overlay.Prompt); asks {
			return
		}
	}
	typed := append(t.typed, k.String())
	t.typed = typed[max(0, len(typed)-drills.MostKeys):]
}

// TellTrainer says how far the trainee is. The answer of one look is waited for before the next.
func (t *Seat) TellTrainer() tea.Cmd {
	if t == nil || t.s.drill == nil || t.telling {
		return nil
	}
	t.telling = true
	trainer := t.trainer
	attempt := t.s.drill.Attempt
	if t.Halted() {
		attempt.At = attempt.At.Add(t.s.Now().Sub(t.halted))
	}
	seen := drills.Seen{Place: t.whereabouts(), Attempt: attempt, Keys: append([]string(nil), t.typed...), Heard: t.heard}
	return t.s.Do(func(ctx context.Context) tea.Msg {
		word, err := trainer.Tell(ctx, seen)
		return toldTrainer{word, err}
	})
}

// whereabouts is how far the trainee is.
func (t *Seat) whereabouts() string {
	top, open := t.s.Overlays.Top()
	_, answers := t.s.Screens.Top().(*Commit)
	switch {
	case t.s.drill.graded:
		return drills.PlaceDone
	case t.s.Run.IsActive():
		return drills.PlaceRepairs
	case t.s.drill.Attempt.Proved:
		return drills.PlaceMended
	case open && top == t.s.drill.story:
		return drills.PlaceStory
	case answers && t.s.drill.isBlind():
		return drills.PlaceAnswers
	case t.s.drill.isBlind():
		return drills.PlaceLooks
	}
	return drills.PlaceChooses
}

// hear does what the trainer wants. A trainer who cannot be heard changes nothing.
func (t *Seat) hear(m toldTrainer) tea.Cmd {
	t.telling = false
	if m.err != nil {
		return nil
	}
	if m.word.Ended {
		return func() tea.Msg { return Leave{} }
	}
	cmds := []tea.Cmd{t.halt(m.word.Paused)}
	if m.word.Hints > t.heard.Hints && t.s.HaveFacts { // a hint is made of them
		t.heard.Hints = m.word.Hints
		cmds = append(cmds, t.s.drill.hint(t.appear))
	}
	if m.word.Strikes > t.heard.Strikes && !t.s.Run.IsActive() { // a run is left to its end
		t.heard.Strikes = m.word.Strikes
		cmds = append(cmds, t.struck())
	}
	return tea.Batch(cmds...)
}

// appear shows what the trainee has not asked for: the keys that he is pressing are not meant for it.
func (t *Seat) appear(o overlay.Overlay) { t.s.Overlays.OpenByItself(o, t.s.Now()) }

// halt stops the drill while the trainer speaks, and the run that goes on with it. The time does not count.
func (t *Seat) halt(paused bool) tea.Cmd {
	switch {
	case paused && t.halted.IsZero():
		t.halted, t.goOn = t.s.Now(), t.s.Run.Hold()
	case !paused && !t.halted.IsZero():
		t.s.drill.Attempt.At = t.s.drill.Attempt.At.Add(t.s.Now().Sub(t.halted))
		t.halted = time.Time{}
		return tea.Batch(t.goOn(), t.s.drill.keep())
	}
	return nil
}

// struck begins with the cluster anew, because the trainer has broken it again. Whoever has his result
// already begins another attempt.
func (t *Seat) struck() tea.Cmd {
	d := t.s.drill
	if d.graded {
		d.graded, d.Attempt = false, drills.Attempt{Drill: d.Attempt.Drill, At: t.s.Now().UTC()}
	}
	d.Attempt.Proved, d.Attempt.RecoveredMS = false, 0
	t.s.Screens.BackTo(StepDiagnose)
	t.s.Forget()
	t.s.Overlays.Close(t.notice)
	t.notice = overlay.NewViewer(t.s.Kit, msg.M("host.struck.title"), func(w int) []string {
		return t.s.paint().Paragraph(theme.Plain, msg.M("host.struck.text"), w, 4)
	})
	t.appear(t.notice)
	return tea.Batch(t.s.drill.keep(), t.s.Collect())
}

// Halt is what a trainee sees while the trainer has paused.
func (t *Seat) Halt() overlay.Overlay { return halt{t.s} }

type halt struct{ s *Wizard }

// Title implements overlay.Overlay.
func (halt) Title() msg.Msg { return msg.M("host.halt.title") }

// Lines implements overlay.Overlay.
func (h halt) Lines(w, _ int) []string {
	return append(h.s.paint().Paragraph(theme.Strong, msg.M("host.halt.text"), w, 3),
		h.s.T.S(theme.Dim, text.Clock(h.s.Now().Sub(h.s.Seat.halted))))
}

// Press implements overlay.Overlay.
func (halt) Press(tea.KeyPressMsg) (bool, tea.Cmd) { return false, nil }

// Paste implements overlay.Overlay.
func (halt) Paste(string) {}

// Keys implements overlay.Overlay.
func (halt) Keys() keys.Map { return nil }
