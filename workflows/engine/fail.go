package engine

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
)

// failureOutcome sorts an error of a step whose place is known.
func failureOutcome(ctx context.Context, err error) Outcome {
	switch {
	case ctx.Err() != nil, errors.Is(err, ErrInterrupted):
		return OutcomeInterrupted
	case errors.Is(err, ErrRefused):
		return OutcomeRefused
	case errors.Is(err, ErrLocked):
		return OutcomeLocked
	}
	return OutcomeFailed
}

// fail journals that a step failed.
func (r *Run) fail(stage *stageRun, end stepEnd) stepEnd {
	stage.failed.Store(true) // before anybody hears of it
	e := Event{Type: StepFailed, Effect: end.step.Effect, Stage: stage.id, Step: end.step.ID, Node: end.step.Node,
		Outcome: end.outcome, Error: safeError(end.step, end.err), Changed: end.changed}
	if words := Explain(end.err); words.ID != "raw" {
		e.Text = Rewritten(words, func(s string) string { return safe(end.step, s) })
	}
	if _, err := r.recorder.emit(e); err != nil {
		end.err = errors.Join(end.err, err)
	}
	return end
}

// safeError is an error's text without secrets and escapes, of bounded length.
func safeError(step *Step, err error) string {
	if err == nil {
		return ""
	}
	return safe(step, err.Error())
}

func safe(step *Step, text string) string {
	return clip(newRedactor(step.secrets()...).safe(text))
}

// secrets are the step's commands, for what they must not show.
func (s *Step) secrets() []remote.Command {
	var all []remote.Command
	for _, c := range slices.Concat(s.Commands, s.Checks) {
		if len(c.Command.Secrets) > 0 {
			all = append(all, c.Command)
		}
	}
	return all
}

// maxText bounds what an event says of an error or a command line, in bytes.
const maxText = 16 << 10

func clip(s string) string { return untrusted.Truncate(s, maxText) }

func firstLine(s string) string {
	line, _, more := strings.Cut(s, "\n")
	if more {
		line += " …"
	}
	return line
}
