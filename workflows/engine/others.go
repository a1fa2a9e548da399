package engine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

const (
	// stopFile in a run's folder is the wish of another process that the run stops.
	stopFile = "stop"
	// heedEvery is how often a run looks for it.
	heedEvery = 500 * time.Millisecond
)

// ErrNotRunning says that no process of this machine has the run under way.
var ErrNotRunning = errors.New("the run is not in progress on this machine")

// AskStop asks the process of this machine that has a run under way to stop it at its
// next boundary, as Run.Stop would. It is a file and no signal: a second signal aborts,
// and whoever asks twice does not mean that.
func AskStop(dir, id string) error {
	info, err := Info(dir, id)
	if err != nil {
		return err
	}
	if !info.Active {
		return fmt.Errorf("run %s: %w", id, ErrNotRunning)
	}
	if err := WriteFile(filepath.Join(info.Dir, stopFile), nil); err != nil {
		return fmt.Errorf("%w: %w", ErrStateDir, err)
	}
	return nil
}

// heedOthers stops the run when another process asks for it. The function that it
// gives ends that, and waits for the end.
func (r *Run) heedOthers(ctx context.Context) (end func()) {
	if r.dry {
		return func() {}
	}
	path := filepath.Join(r.dir, stopFile)
	_ = os.Remove(path) // a wish that came when the run had ended
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		tick := time.NewTicker(heedEvery)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			if _, err := os.Lstat(path); err == nil {
				r.Stop()
				_, _ = r.recorder.emit(Event{Type: Warning, Text: msg.M("runs.asked-to-stop")})
				return
			}
		}
	})
	return func() {
		cancel()
		wg.Wait()
		_ = os.Remove(path) // heeded, or too late
	}
}

// View is what is seen of a run from outside: the events of its journal, and whether
// somebody is at it.
type View struct {
	Events []Event
	Alive  bool
}

// LocalView looks at a run of this machine.
func LocalView(dir, id string) (View, error) {
	// Whoever lets the cluster go has written everything before.
	info, err := Info(dir, id)
	if err != nil {
		return View{}, err
	}
	_, events, err := LoadRun(dir, id)
	return View{Events: events, Alive: info.Active}, err
}

// Watched is a run of another process, followed by what its journal says. Its feed has
// the journalled events and no output of commands.
type Watched struct {
	id     string
	plan   Plan
	feed   *Feed
	stop   func() error
	done   chan struct{}
	result Result
}

// Watch follows a run until it has ended, or until ctx does. look is asked every so
// often; what it cannot see now, it may see the next time. stop asks the run to stop.
func Watch(ctx context.Context, plan Plan, id string, every time.Duration, look func(context.Context) (View, error), stop func() error) *Watched {
	w := &Watched{id: id, plan: plan, feed: newFeed(plan.nodes()), stop: stop, done: make(chan struct{})}
	go func() {
		defer close(w.done)
		w.follow(ctx, every, look)
	}()
	return w
}

func (w *Watched) follow(ctx context.Context, every time.Duration, look func(context.Context) (View, error)) {
	tick := time.NewTicker(every)
	defer tick.Stop()
	seen := uint64(0)
	for {
		view, err := protect("watching a run", func() (View, error) { return look(ctx) })
		if err == nil {
			for _, e := range view.Events {
				if e.Seq > seen {
					w.feed.event(e)
					seen = e.Seq
				}
			}
			if s := Replay(view.Events); s.Outcome != "" || !view.Alive {
				w.result = resultOf(w.id, s)
				return
			}
		}
		select {
		case <-ctx.Done():
			w.result = Result{Run: w.id, Err: context.Cause(ctx)}
			return
		case <-tick.C:
		}
	}
}

// resultOf is how a run ended, as far as its journal tells. One that died has the
// outcome that a resume starts from.
func resultOf(id string, s State) Result {
	res := Result{Run: id, Outcome: s.Outcome, Started: s.Started, Ended: s.Ended, Unknown: s.Unknown(), Changed: s.Changed}
	cause := s.Cause()
	if s.Outcome == "" {
		res.Outcome, cause = OutcomeStopped, msg.Error{Msg: msg.M("runs.died")}
		if len(res.Unknown) > 0 {
			res.Outcome = OutcomeUnknown
		}
	}
	if res.Outcome != OutcomeDone {
		res.Err = &toldError{cause, wrapOutcome(res.Outcome, cause)}
	}
	return res
}

// Cause is the error that a run ended with, as far as its journal tells.
func (s State) Cause() error {
	for _, known := range []error{ErrTerminalClosed, ErrInterrupted} {
		if s.Outcome == OutcomeInterrupted && s.Error == known.Error() {
			return known
		}
	}
	if s.Why.Zero() || s.Why.ID == "raw" {
		return errors.New(s.Error)
	}
	return &toldError{errors.New(s.Error), msg.Error{Msg: s.Why}}
}

// toldError is an error as a journal tells it, whose text says the outcome already.
type toldError struct {
	error
	as error
}

// Unwrap matches what the outcome stands for.
func (e *toldError) Unwrap() error { return e.as }

// ID names the run.
func (w *Watched) ID() string { return w.id }

// Feed is what can be seen of the run.
func (w *Watched) Feed() *Feed { return w.feed }

// Done is closed when the run has ended, or is not followed any more.
func (w *Watched) Done() <-chan struct{} { return w.done }

// Wait waits until Done is closed and says how the run ended. A Result without an
// Outcome means that the run goes on and is not followed any more.
func (w *Watched) Wait() Result {
	<-w.done
	return w.result
}

// Stop asks the run to stop at its next boundary.
func (w *Watched) Stop() error { return w.stop() }
