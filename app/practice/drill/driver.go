package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/restore"
	"github.com/novatui/novatui/workflows/stepkit"
)

// Driver starts, plays and ends drills, and prints what it does.
type Driver struct {
	runner.Runner
	// NewSession returns a session that asks on the terminal. With a Training, it is the trainee's.
	NewSession func(inventory.Cluster, *Training) *session.Session
}

func (d Driver) store() Store { return Store{Dir: d.Dir} }

// StagingOptions are the terms of a drill on a staging cluster.
type StagingOptions struct {
	Confirm string        // the cluster's name; it is asked for if empty
	Limit   time.Duration // after which the drill is rolled back by itself
}

// StartOnStaging breaks a cluster for a training, and records that as the open drill. env is for the process that rolls
// it back at its limit.
func (d Driver) StartOnStaging(ctx context.Context, own *session.Session, t *Training, o StagingOptions, env []string) error {
	_, err := d.breakStaging(ctx, own, t.Scenario, o, func(m Machines) error {
		t.State.Machines = &m
		d.PrintWrapped(d.AdvicePrinter().T("practice.breaking", "time", m.Until.Local().Format("15:04")))
		return errors.Join(d.store().Save(t.State), d.store().scheduleRollback(m, env))
	})
	if err != nil {
		return err
	}
	t.State.Attempt.At = time.Now().UTC()
	return d.store().Save(t.State)
}

// breakStaging prepares a cluster and injects the faults. It calls ready with the terms of the rollback before
// anything is broken, and rolls back if anything fails.
func (d Driver) breakStaging(ctx context.Context, own *session.Session, s drills.Scenario, o StagingOptions, ready func(Machines) error) (Machines, error) {
	m, err := d.prepareStaging(ctx, own, s, o)
	if err != nil {
		return m, err
	}
	if err = ready(m); err == nil {
		err = injectFaults(ctx, own, s, m)
	}
	if err != nil {
		return m, errors.Join(err, d.RollBack(context.WithoutCancel(ctx), own, m.Run, RollbackTerms{Until: m.Until}))
	}
	return m, nil
}

// prepareStaging sets the data of a cluster aside and lets it go on with a replica that a drill may break. It refuses
// where that is not allowed or could not be rolled back.
func (d Driver) prepareStaging(ctx context.Context, own *session.Session, s drills.Scenario, o StagingOptions) (m Machines, err error) {
	facts, v, err := own.Diagnose(ctx)
	if err != nil {
		return m, err
	}
	if err := checkFaults(ctx, own, s, facts); err != nil {
		return m, err
	}
	switch holder, left := own.Runs().Unfinished(ctx, facts); {
	case holder != nil:
		return m, d.ExplainStartError(holder)
	case len(left) > 0:
		return m, refuse("practice.another-run", "run", left[0].ID, "what", left[0].Title)
	}
	plan, err := own.Build(ctx, facts, v, planning.Request{Procedure: nodeops.ProcedurePractice})
	if err != nil {
		return m, runner.WrapRequestError(err)
	}
	if blocked := runner.FindBlocking(plan, nil); len(blocked) > 0 {
		return m, d.Refuse("drill", blocked)
	}
	if err := requireInspection(ctx, own, facts, v); err != nil {
		return m, fmt.Errorf("%w: %w", engine.ErrRefused, err)
	}
	approval := engine.Approval{Confirm: o.Confirm}
	var run *engine.Run
	if o.Confirm == "" && d.Prompt != nil {
		run, err = d.BeginAsking(ctx, own, plan, approval)
	} else {
		if err := d.CheckConfirmed(plan, approval, false); err != nil {
			return m, err
		}
		run, err = own.Begin(ctx, plan, approval, false)
	}
	if err != nil {
		return m, d.ExplainStartError(err)
	}
	d.FollowOutline(ctx, run, plan)
	m = Machines{Cluster: own.Inventory().Path, Run: run.ID(), Tag: plan.Tag, Until: time.Now().Add(o.Limit).UTC()}
	if result := run.Wait(); result.Err != nil {
		err := d.ExplainResult(result, false)
		if _, _, nothing := d.Dir.Undoable(m.Run); nothing == nil {
			err = errors.Join(err, d.RollBack(context.WithoutCancel(ctx), own, m.Run, RollbackTerms{Until: m.Until}))
		}
		return m, err
	}
	return m, checkRollback(ctx, own, m.Run)
}

// checkRollback fails where a drill's preparation could not be rolled back. Nothing is broken yet then.
func checkRollback(ctx context.Context, own *session.Session, run string) error {
	back, err := own.PlanRollback(ctx, run)
	if err == nil && len(runner.FindBlocking(back, nil)) > 0 {
		err = msg.Error{Msg: runner.FindBlocking(back, nil)[0].Reason}
	}
	if err != nil {
		return msg.WithHint(fmt.Errorf("verifying the rollback: %w", err), msg.M("practice.hint.no-way-back", "run", run))
	}
	return nil
}

// Undo rolls back the drill that a run prepared, or without one the last drill on the nodes. open is the drill that this
// computer has open, if run may mean it; it is forgotten once it is rolled back.
func (d Driver) Undo(ctx context.Context, own *session.Session, run string, open *Machines, terms RollbackTerms) error {
	if open != nil && own.Inventory().Path == open.Cluster {
		run = open.Run
	}
	if run == "" {
		var err error
		if run, err = own.Runs().Practised(ctx); err != nil {
			return fmt.Errorf("looking for a drill on the nodes: %w", err)
		}
	}
	if run == "" {
		return refuse("practice.none", "cluster", own.Inventory().Name)
	}
	if open == nil || run != open.Run {
		return d.RollBack(ctx, own, run, terms)
	}
	if open.Until.After(terms.Until) {
		terms.Until = open.Until
	}
	if err := d.RollBack(ctx, own, run, terms); err != nil {
		return err
	}
	return d.store().Forget()
}

// RollBack restores what a cluster had before the drill that the run id prepared, and verifies it.
func (d Driver) RollBack(ctx context.Context, own *session.Session, id string, terms RollbackTerms) error {
	stored, _, err := own.Runs().Load(id)
	if err != nil {
		return err
	}
	if stored.Procedure != string(nodeops.ProcedurePractice) {
		return msg.WithHint(refuse("practice.not-a-drill", "run", id), msg.M("practice.hint.not-a-drill", "run", id))
	}
	prepared := Run{ID: id, Plan: stored, RollbackTerms: terms}
	if err := d.putFilesBack(ctx, own, &prepared); err != nil {
		return err
	}
	run, plan, err := d.beginRollback(ctx, own, prepared)
	if err != nil || run == nil {
		return err
	}
	d.FollowOutline(ctx, run, plan)
	if err := d.Conclude(ctx, own, run, false); err != nil {
		return err
	}
	return d.store().verifyRollback(ctx, d.Console, own, prepared, plan)
}

// beginRollback starts the rollback of a run, or resumes one that stopped half-way. The run is nil if all is done.
func (d Driver) beginRollback(ctx context.Context, own *session.Session, prepared Run) (*engine.Run, engine.Plan, error) {
	plan, err := own.PlanRollback(ctx, prepared.ID)
	var by *engine.RolledBackError
	switch {
	case errors.As(err, &by) && by.Done:
		d.Printf("%s", d.T("practice.undone.before"))
		return nil, plan, nil
	case errors.As(err, &by):
		return d.resumeRollback(ctx, own, prepared, by.By)
	case err != nil:
		return nil, plan, d.ExplainRollbackError(err)
	}
	// The writes are decided on below, once they have been shown.
	blocked := slices.DeleteFunc(runner.FindBlocking(plan, nil), func(g engine.Finding) bool { return g.ID == restore.WritesGuard })
	if len(blocked) > 0 {
		return nil, plan, d.Refuse("undo", blocked)
	}
	facts, err := own.LastFacts(ctx)
	if err != nil {
		return nil, plan, err
	}
	approval, err := d.approveRollback(ctx, own, facts, prepared, plan)
	if err != nil {
		return nil, plan, err
	}
	run, err := own.Begin(ctx, plan, approval, false)
	if err != nil {
		return nil, plan, d.ExplainStartError(err)
	}
	return run, plan, nil
}

// resumeRollback resumes the rollback id. Its approval is checked again: the cluster may have been put to use since.
func (d Driver) resumeRollback(ctx context.Context, own *session.Session, prepared Run, id string) (*engine.Run, engine.Plan, error) {
	stored, _, err := own.Runs().Load(id)
	if err != nil {
		return nil, stored, err
	}
	facts, _, err := own.Diagnose(ctx)
	if err != nil {
		return nil, stored, err
	}
	approval, err := d.approveRollback(ctx, own, facts, prepared, stored)
	if err != nil {
		return nil, stored, err
	}
	run, plan, err := own.Resume(ctx, id, stored, approval)
	if err != nil {
		return nil, plan, d.ExplainStartError(err)
	}
	return run, plan, nil
}

// approveRollback prints what the rollback of a drill discards, and returns its approval or a refusal. Every way to
// end a drill passes through it. The name typed at the start of a drill confirms its rollback too, but only for what was
// agreed to then: the writes of a drill, on a staging cluster.
func (d Driver) approveRollback(ctx context.Context, own *session.Session, f etcdops.Facts, prepared Run, rollback engine.Plan) (engine.Approval, error) {
	approval := engine.Approval{Confirm: prepared.Confirm, TakeOver: true}
	if prepared.Confirm != "" {
		if err := d.CheckConfirmed(rollback, approval, false); err != nil {
			return approval, err
		}
	}
	why := d.store().whyAskAgain(own, f, prepared)
	if why.Zero() {
		printLoss(ctx, d.Console, own, f, prepared.Plan)
		approval.Confirm = rollback.Cluster // No override: the guard still stops the run if a mark is removed now.
		return approval, nil
	}
	d.PrintWrapped(d.Printer.S(why))
	printLoss(ctx, d.Console, own, f, prepared.Plan)
	d.PrintWrapped(d.Printer.S(rollback.Kept))
	if approval.Confirm == "" {
		if err := d.askName(ctx, own, prepared, rollback, &approval); err != nil {
			return approval, err
		}
	}
	approval.Overrides = map[string]string{restore.WritesGuard: stepkit.OverridePhrase(restore.WritesGuard, rollback.Cluster)}
	return approval, nil
}

// RollBackAt calls rollBack once end has passed, unless the drill has ended by then. It waits for a repair that is
// under way.
func (d Driver) RollBackAt(ctx context.Context, run string, end time.Time, rollBack func() error) error {
	const interval = 10 * time.Second // by the clock on the wall: a machine that slept has no other
	for engine.CheckUndone(d.Dir.Runs(), run) == nil && !d.store().isDataKept(run) {
		if time.Now().Round(0).After(end) {
			var held *engine.LockedError
			if err := rollBack(); !errors.As(err, &held) {
				return err
			}
		}
		if err := ctxio.Sleep(ctx, interval); err != nil {
			return fmt.Errorf("waiting for the end of the drill: %w", err)
		}
	}
	return nil
}
