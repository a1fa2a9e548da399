package session

import (
	"context"
	"errors"
	"fmt"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/restore"
)

// aheadRun is a run that was begun while its plan is still being read.
type aheadRun struct {
	*engine.Run
	hash string
}

// BeginAhead begins what a plan does first and what costs nothing. The run waits then for its Approve.
func (s *Session) BeginAhead(ctx context.Context, plan engine.Plan, approval engine.Approval) (*engine.Run, error) {
	o := s.options(plan, approval)
	o.Ahead = restore.Ahead(plan)
	o.Replan = func() (engine.Plan, error) {
		fresh, err := s.replanIfContended(ctx, plan, approval.Overrides)
		if err == nil && restore.Ahead(fresh) != o.Ahead { // Another run of this plan has staged its files.
			err = engine.ErrPlanStale
		}
		return fresh, err
	}
	return engine.Start(context.WithoutCancel(ctx), o)
}

// Approve lets a run go on that was begun ahead. The plan is made again first, as for a run that begins now: while it
// was read, the cluster may have served, and what its members have taken since is not in the snapshot.
func (s *Session) Approve(ctx context.Context, run *engine.Run, plan engine.Plan, a engine.Approval) error {
	plan, err := s.Reapply(ctx, plan, a.Overrides)
	if err != nil {
		return err
	}
	return run.Approve(ctx, plan, a) //nolint:wrapcheck // it speaks for itself
}

// Prepares implements backend.Preparer. Where a phrase has to be typed first, nothing begins before.
func (d *Desk) Prepares(p engine.Plan) bool {
	if restore.Ahead(p) == "" || len(p.Blocked()) > 0 {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.wanted = p.Hash
	return true
}

// Prepare implements backend.Preparer.
func (d *Desk) Prepare(ctx context.Context, p engine.Plan) error {
	d.withdrawn()
	run, err := d.beginWanted(ctx, p)
	if err != nil {
		return err
	}
	select {
	case <-run.Prepared():
		return nil
	case <-run.Done():
		return run.Wait().Err
	case <-ctx.Done():
		return fmt.Errorf("preparing: %w", ctx.Err())
	}
}

// ListStagingEvents returns the events of the run that Prepare has begun, if there is one. It answers at once.
func (d *Desk) ListStagingEvents() []engine.Event {
	d.mu.Lock()
	run := d.ahead
	d.mu.Unlock()
	if run == nil {
		return nil
	}
	events, _ := run.Since(0, 0)
	return events
}

// beginWanted begins a run ahead, and ends it at once where nobody wants it any more when it has begun.
func (d *Desk) beginWanted(ctx context.Context, p engine.Plan) (*engine.Run, error) {
	d.beginning.Lock()
	defer d.beginning.Unlock()
	wanted := func() bool { d.mu.Lock(); defer d.mu.Unlock(); return d.wanted == p.Hash }
	if !wanted() {
		return nil, engine.ErrWithdrawn
	}
	run, err := d.BeginAhead(ctx, p, engine.Approval{})
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	d.ahead = &aheadRun{run, p.Hash}
	d.mu.Unlock()
	if !wanted() {
		run.Stop()
	}
	return run, nil
}

// Withdraw implements backend.Preparer.
func (d *Desk) Withdraw() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.wanted = ""
	if d.ahead != nil {
		d.ahead.Stop()
	}
}

// withdrawn ends what was begun ahead, and waits until nothing of it is left.
func (d *Desk) withdrawn() {
	d.beginning.Lock()
	defer d.beginning.Unlock()
	d.mu.Lock()
	run := d.ahead
	d.ahead = nil
	d.mu.Unlock()
	if run != nil {
		run.Stop()
		run.Wait()
	}
}

// approve lets the run go on that was begun while the plan was read. Without one, or where it has ended, it gives
// neither a run nor an error, and none begins any more: it would keep the next Start off the cluster.
func (d *Desk) approve(ctx context.Context, p engine.Plan, a engine.Approval) (backend.Run, error) {
	d.beginning.Lock() // one that only begins has begun then
	defer d.beginning.Unlock()
	d.mu.Lock()
	run := d.ahead
	d.mu.Unlock()
	approved := false
	if run != nil && run.hash == p.Hash {
		err := d.Approve(ctx, run.Run, p, a)
		if approved = err == nil; !approved && !errors.Is(err, engine.ErrWithdrawn) {
			return nil, err
		}
	}
	d.mu.Lock()
	d.ahead, d.wanted = nil, ""
	d.mu.Unlock()
	switch {
	case approved:
		return d.began(run.Run, p), nil
	case run != nil:
		run.Stop()
		run.Wait()
	}
	return nil, nil //nolint:nilnil // it begins anew
}
