package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	"github.com/novatui/novatui/assets/msg"
)

// Resume continues a run that stopped, was stopped, or died. Options.Plan was
// built again from the stored plan's Input and Basis; where it lacks a step that the run has
// begun, the error is ErrPlanStale. Steps that are done stay done, every
// other is probed before anything else. Approvals given before still hold.
// Other errors: those of Start, ErrJournal, ErrRunDone.
func Resume(ctx context.Context, o Options, runID string) (*Run, error) {
	r, err := newRun(o)
	if err != nil {
		return nil, err
	}
	if !isFileName(runID) {
		return nil, fmt.Errorf("run %q: no such run: %w", runID, os.ErrNotExist)
	}
	if _, err := os.Stat(filepath.Join(o.Dir, runID)); err != nil {
		return nil, fmt.Errorf("run %s: %w", runID, err)
	}
	r.setID(runID, o.Dir)
	if err := r.acquire(ctx, o); err != nil {
		return nil, err
	}
	if err := r.restore(ctx, o); err != nil {
		return nil, errors.Join(err, r.lease.release())
	}
	r.launch(ctx, o.Mirror)
	return r, nil
}

// restore brings a run back from its folder and opens its journal again. The
// caller holds the lease, so nobody else writes there.
func (r *Run) restore(ctx context.Context, o Options) error {
	stored, journal, err := loadRun(o.Dir, r.id)
	if err != nil {
		return err
	}
	r.state = Replay(journal.events)
	began := r.state.Version
	other, err := r.goOnWith(stored)
	if err != nil {
		return err
	}
	if err := r.checkUndone(o.Dir, true); err != nil {
		return err
	}
	r.recorder.seq = r.state.LastSeq
	if r.state.Outcome == OutcomeDone {
		return fmt.Errorf("%w: %s", ErrRunDone, r.id)
	}
	if why := r.state.Overtaken; !why.Zero() {
		return &OvertakenError{Run: r.id, Why: why}
	}
	given := r.facts.approval
	r.state.approve(&given, false)
	r.facts.approval = r.state.Typed
	if err := r.confirmed(); err != nil {
		return err
	}
	r.values.all = maps.Clone(r.state.Values)
	r.book.used = maps.Clone(r.state.JobsOver)
	open := func() error {
		if r.dry {
			return nil
		}
		if err = o.Origin.write(r.dir); err == nil {
			r.recorder.journal, err = openJournal(r.dir, journal.size, o.openJournal)
		}
		return err
	}
	findings, overtaken, err := r.admitAgain(ctx)
	if err == nil && !overtaken.Zero() {
		if err = open(); err == nil {
			err = cmp.Or(r.overtake(overtaken, o.Mirror), error(&OvertakenError{Run: r.id, Why: overtaken}))
		}
	}
	if err == nil {
		err = r.compareTaken(ctx)
	}
	if err == nil {
		err = open()
	}
	if err != nil {
		return err
	}
	r.recorder.feed.history(journal.events)
	if _, err := r.recorder.emit(r.opening(RunResumed)); err != nil {
		return errors.Join(err, r.recorder.closeFiles())
	}
	r.noteLease()
	r.noteVersion(began, other)
	if journal.torn {
		_, _ = r.recorder.emit(Event{Type: Warning, Text: msg.M("engine.torn-line")})
	}
	r.recorder.emitFindings("", nil, findings)
	return nil
}
