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

// seat is the wizard of a trainee whose drill a trainer hosts.
type seat struct {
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

// Sit makes the session the one of a trainee with a trainer.
func (s *Wizard) Sit(t backend.Seated) { s.seat = &seat{trainer: t, heard: t.Heard()} }

// Seated reports whether a trainer hosts the drill: then nothing may lead out of it.
func (s *Wizard) Seated() bool { return s.seat != nil }

// Halted reports whether the trainer has paused: then no key counts.
func (s *Wizard) Halted() bool { return s.seat != nil && !s.seat.halted.IsZero() }

// Typed notes a key for the trainer, but none of an answer that may be a secret.
func (s *Wizard) Typed(k tea.KeyPressMsg) {
	if s.seat == nil {
		return
	}
	if top, ok := s.Overlays.Top(); ok {
		if _, asks := top.(*overlay.Prompt); asks {
			return
		}
	}
	t := append(s.seat.typed, k.String())
	s.seat.typed = t[max(0, len(t)-drills.MostKeys):]
}

// TellTrainer says how far the trainee is. The answer of one look is waited for before the next.
func (s *Wizard) TellTrainer() tea.Cmd {
	if s.seat == nil || s.drill == nil || s.seat.telling {
		return nil
	}
	s.seat.telling = true
	trainer := s.seat.trainer
	attempt := s.drill.Attempt
	if s.Halted() {
		attempt.At = attempt.At.Add(s.Now().Sub(s.seat.halted))
	}
	seen := drills.Seen{Place: s.whereabouts(), Attempt: attempt, Keys: append([]string(nil), s.seat.typed...), Heard: s.seat.heard}
	return s.Do(func(ctx context.Context) tea.Msg {
		word, err := trainer.Tell(ctx, seen)
		return toldTrainer{word, err}
	})
}

// whereabouts is how far the trainee is.
func (s *Wizard) whereabouts() string {
	top, open := s.Overlays.Top()
	_, answers := s.Top().(*Commit)
	switch {
	case s.drill.graded:
		return drills.PlaceDone
	case s.Running:
		return drills.PlaceRepairs
	case s.drill.Attempt.Proved:
		return drills.PlaceMended
	case open && top == s.drill.story:
		return drills.PlaceStory
	case answers && s.drill.isBlind():
		return drills.PlaceAnswers
	case s.drill.isBlind():
		return drills.PlaceLooks
	}
	return drills.PlaceChooses
}

// hear does what the trainer wants. A trainer who cannot be heard changes nothing.
func (s *Wizard) hear(m toldTrainer) tea.Cmd {
	t := s.seat
	t.telling = false
	if m.err != nil {
		return nil
	}
	if m.word.Ended {
		return func() tea.Msg { return Leave{} }
	}
	cmds := []tea.Cmd{s.halt(m.word.Paused)}
	if m.word.Hints > t.heard.Hints && s.HaveFacts { // a hint is made of them
		t.heard.Hints = m.word.Hints
		cmds = append(cmds, s.hint(s.appear))
	}
	if m.word.Strikes > t.heard.Strikes && !s.Running { // a run is left to its end
		t.heard.Strikes = m.word.Strikes
		cmds = append(cmds, s.struck())
	}
	return tea.Batch(cmds...)
}

// appear shows what the trainee has not asked for: the keys that he is pressing are not meant for it.
func (s *Wizard) appear(o overlay.Overlay) { s.Overlays.OpenByItself(o, s.Now()) }

// halt stops the drill while the trainer speaks, and the run that goes on with it. The time does not count.
func (s *Wizard) halt(paused bool) tea.Cmd {
	t := s.seat
	switch {
	case paused && t.halted.IsZero():
		t.halted, t.goOn = s.Now(), s.Hold()
	case !paused && !t.halted.IsZero():
		s.drill.Attempt.At = s.drill.Attempt.At.Add(s.Now().Sub(t.halted))
		t.halted = time.Time{}
		return tea.Batch(t.goOn(), s.keep())
	}
	return nil
}

// struck begins with the cluster anew, because the trainer has broken it again. Whoever has his result
// already begins another attempt.
func (s *Wizard) struck() tea.Cmd {
	d := s.drill
	if d.graded {
		d.graded, d.Attempt = false, drills.Attempt{Drill: d.Attempt.Drill, At: s.Now().UTC()}
	}
	d.Attempt.Proved, d.Attempt.RecoveredMS = false, 0
	s.BackTo(StepDiagnose)
	s.Forget()
	s.Overlays.Close(s.seat.notice)
	s.seat.notice = overlay.NewViewer(s.Kit, msg.M("host.struck.title"), func(w int) []string {
		return s.paint().Paragraph(theme.Plain, msg.M("host.struck.text"), w, 4)
	})
	s.appear(s.seat.notice)
	return tea.Batch(s.keep(), s.Collect())
}

// Halt is what a trainee sees while the trainer has paused.
func (s *Wizard) Halt() overlay.Overlay { return halt{s} }

type halt struct{ s *Wizard }

// Title implements overlay.Overlay.
func (halt) Title() msg.Msg { return msg.M("host.halt.title") }

// Lines implements overlay.Overlay.
func (h halt) Lines(w, _ int) []string {
	return append(h.s.paint().Paragraph(theme.Strong, msg.M("host.halt.text"), w, 3),
		h.s.T.S(theme.Dim, text.Clock(h.s.Now().Sub(h.s.seat.halted))))
}

// Press implements overlay.Overlay.
func (halt) Press(tea.KeyPressMsg) (bool, tea.Cmd) { return false, nil }

// Paste implements overlay.Overlay.
func (halt) Paste(string) {}

// Keys implements overlay.Overlay.
func (halt) Keys() keys.Map { return nil }
