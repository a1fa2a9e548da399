package engine

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Start begins a run. What refuses it comes back here, with nothing changed
// and nothing held: ErrInvalidPlan, ErrPlanStale (the hash is not the plan's),
// ErrNotConfirmed, ErrStateDir, ErrLocked, ErrRefused (a *RefusedError), or
// the error of collecting fresh facts. The end of ctx aborts the run.
func Start(ctx context.Context, o Options) (*Run, error) {
	r, err := newRun(o)
	if err != nil {
		return nil, err
	}
	if r.ahead, err = newAhead(o); err != nil {
		return nil, err
	}
	if err := r.confirmed(); err != nil && r.ahead == nil {
		return nil, err
	}
	id, err := newRunID(o.Plan)
	if err != nil {
		return nil, err
	}
	r.setID(id, o.Dir)
	if err := r.acquire(ctx, o); err != nil {
		return nil, err
	}
	if err := r.replan(o); err != nil {
		return nil, errors.Join(err, r.lease.release())
	}
	if !r.plan.FactsAt.After(r.now()) { // otherwise a clock was set
		r.facts.whole, r.facts.collected = r.plan.FactsAt, r.plan.FactsAt
	}
	var findings []Finding
	if err = r.checkUndone(o.Dir, false); err == nil {
		findings, err = r.admitPlan(ctx)
	}
	if err == nil && !r.dry {
		err = r.create(o)
	}
	if err == nil {
		_, err = r.recorder.emit(r.opening(RunStarted))
	}
	if err != nil {
		return nil, r.discard(err)
	}
	r.noteLease()
	r.recorder.emitFindings("", nil, findings)
	r.launch(ctx, o.Mirror)
	return r, nil
}

// replan takes the plan of Options.Replan, so that the guards judge its facts.
func (r *Run) replan(o Options) error {
	if o.Replan == nil || r.dry {
		return nil
	}
	plan, err := o.Replan()
	if err != nil {
		return fmt.Errorf("checking the plan under the lock: %w", err)
	}
	if plan.Hash != r.plan.Hash {
		return ErrPlanStale
	}
	r.plan = plan
	return nil
}

// newRunID is <tag>-<procedure>-<4 hex>.
func newRunID(p Plan) (string, error) {
	var b [2]byte
	if _, err := rand.Read(b[:]); err != nil {
		return "", fmt.Errorf("generating the run ID: %w", err)
	}
	return p.Tag + "-" + p.Procedure + "-" + hex.EncodeToString(b[:]), nil
}

// IsRunOf reports whether the ID of a run names a procedure.
func IsRunOf(id, procedure string) bool { return strings.Contains(id, "-"+procedure+"-") }

// admitPlan asks the plan's guards on fresh facts.
func (r *Run) admitPlan(ctx context.Context) ([]Finding, error) {
	if err := r.facts.refresh(ctx, FreshFor, nil); err != nil {
		return nil, fmt.Errorf("refreshing the cluster state: %w", err)
	}
	findings, err := r.facts.ask(r.plan.Checks)
	if err != nil {
		return nil, err
	}
	return findings, refusal("", findings)
}

// create makes the folder of the run with the plan in it. The plan is there
// before the journal, so a folder without a journal never ran.
func (r *Run) create(o Options) error {
	if err := os.Mkdir(r.dir, 0o700); err != nil {
		return fmt.Errorf("%w: %w", ErrStateDir, err)
	}
	b, err := EncodePlan(r.plan)
	if err != nil {
		return err
	}
	if err := WriteFile(filepath.Join(r.dir, planFile), b); err != nil {
		return fmt.Errorf("%w: %w", ErrStateDir, err)
	}
	if err := o.Origin.write(r.dir); err != nil {
		return err
	}
	if err := syncDir(filepath.Dir(r.dir)); err != nil {
		return fmt.Errorf("%w: %w", ErrStateDir, err)
	}
	if r.recorder.journal, err = openJournal(r.dir, 0, o.openJournal); err != nil {
		return fmt.Errorf("%w: %w", ErrStateDir, err)
	}
	return nil
}

// discard takes back what Start had made before it was refused: the folder
// that this very call created, and the lease.
func (r *Run) discard(cause error) error {
	errs := []error{cause, r.recorder.closeFiles()}
	if !r.dry {
		for _, name := range []string{journalFile, reserveFile, originFile, planFile} {
			if err := os.Remove(filepath.Join(r.dir, name)); err != nil && !errors.Is(err, os.ErrNotExist) {
				errs = append(errs, err)
			}
		}
		if err := os.Remove(r.dir); err != nil && !errors.Is(err, os.ErrNotExist) {
			errs = append(errs, err)
		}
	}
	return errors.Join(append(errs, r.lease.release())...)
}
