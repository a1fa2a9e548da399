package engine

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// control is how the operator steers a run.
type control struct {
	abort context.CancelCauseFunc

	stopOnce *sync.Once
	stopped  chan struct{} // closed by Stop and HangUp
	why      error         // which of them it was; set before stopped is closed

	mu     *sync.Mutex
	paused chan struct{} // not nil while a pause is wanted; closed by Continue
}

func newControl() control {
	return control{stopOnce: &sync.Once{}, stopped: make(chan struct{}), mu: &sync.Mutex{}}
}

// Pause holds the run before its next stage, until Continue.
func (r *Run) Pause() {
	r.control.mu.Lock()
	defer r.control.mu.Unlock()
	if r.control.paused == nil {
		r.control.paused = make(chan struct{})
	}
}

// Continue ends a pause, or takes back the wish for one.
func (r *Run) Continue() {
	r.control.mu.Lock()
	defer r.control.mu.Unlock()
	if r.control.paused != nil {
		close(r.control.paused)
		r.control.paused = nil
	}
}

// Pausing reports whether a pause is wanted; the event Paused says that it has
// begun.
func (r *Run) Pausing() bool {
	r.control.mu.Lock()
	defer r.control.mu.Unlock()
	return r.control.paused != nil
}

// Stop ends the run at the next boundary between steps: what runs ends well,
// nothing new begins. It can be resumed.
func (r *Run) Stop() { r.control.stopFor(ErrInterrupted) }

// HangUp is Stop for a run whose terminal was closed. Whoever reads of its end is told
// so, and not that somebody wanted it.
func (r *Run) HangUp() { r.control.stopFor(ErrTerminalClosed) }

func (c *control) stopFor(why error) {
	c.stopOnce.Do(func() {
		c.why = why
		close(c.stopped)
	})
}

// Abort ends the run now: commands in flight are cut off, and the result says
// what is not known because of that.
func (r *Run) Abort() { r.control.abort(ErrInterrupted) }

func (c *control) stopping() bool {
	select {
	case <-c.stopped:
		return true
	default:
		return false
	}
}

// boundary is the place between two stages: here a pause is kept. The error
// says why the run must not go on.
func (r *Run) boundary(ctx context.Context) error {
	for {
		if err := r.halted(ctx); err != nil {
			return err
		}
		r.control.mu.Lock()
		paused := r.control.paused
		r.control.mu.Unlock()
		if paused == nil {
			return nil
		}
		_, _ = r.recorder.emit(Event{Type: Paused})
		select {
		case <-paused:
			_, _ = r.recorder.emit(Event{Type: Continued})
		case <-r.control.stopped:
		case <-ctx.Done():
		}
	}
}

// halted says why nothing new may begin, nil if it may.
func (r *Run) halted(ctx context.Context) error {
	switch {
	case ctx.Err() != nil:
		return interrupted(ctx)
	case r.control.stopping():
		return r.control.why
	}
	return r.recorder.failure()
}

// interrupted is the error of a run whose context ended.
func interrupted(ctx context.Context) error {
	cause := context.Cause(ctx)
	if errors.Is(cause, ErrInterrupted) {
		return cause
	}
	return fmt.Errorf("%w: %w", ErrInterrupted, cause)
}
