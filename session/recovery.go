package session

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/recovery/replay"
	"github.com/novatui/novatui/internal/recovery/rollforward"
	"github.com/novatui/novatui/internal/recovery/walarchive"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// ListRecoveries returns the recoveries that are offered instead of a plan that uses its snapshot as it is.
func ListRecoveries(plan engine.Plan) []etcdops.Recovery {
	opened, err := workflows.Open(plan)
	if err != nil || len(opened.Before.Snapshots) == 0 || isRecovery(opened.Request) {
		return nil
	}
	f, source := opened.Before.Facts, opened.Before.Snapshots[0]
	if opened.Request.Procedure == etcdops.ProcedureRebuild { // The facts are about the newest backup, not the chosen one.
		f.FullBackupContinued = walarchive.MayContinue(source)
	}
	return workflows.AssessRecoveries(f, opened.Before.Verdict, opened.Request.Procedure, source)
}

// RecoveryRequest asks for a plan whose snapshot a replay or a rescue makes first, on this machine.
type RecoveryRequest struct {
	Recovery etcdops.Recovery
	// Plain is the restore or the rebuild whose snapshot a replay continues, up to Until if that is set.
	Plain engine.Plan
	Until replay.Target
	// Facts and Gone are for a rescue, which has no plan to take them from.
	Facts     etcdops.Facts
	Gone      []string
	Overrides map[string]string
	// Build plans from fresh facts.
	Build func(context.Context, workflows.Request) (engine.Plan, error)
	// Confirm gets the checks that block Plain's snapshot, and adds their phrases to Overrides or fails. If it is nil, they refuse.
	Confirm func(blocked []engine.Finding) error
	// Progress is called while the snapshot is made, Began before that, and Ended after it. Each may be nil.
	Progress func(done, total uint64)
	Began    func()
	Ended    func(notes []msg.Msg, err error)
}

// Recovered is the result of PlanRecovery.
type Recovered struct {
	Plan engine.Plan
	// Path is the new snapshot, or "" if none was made. Beside an error it has been discarded.
	Path string
	// request plans with that snapshot again, and facts are what it was made from.
	request workflows.Request
	facts   etcdops.Facts
}

// PlanRecovery runs a replay or a rescue, and plans with its snapshot. A rebuild beside a quorum uses no snapshot, and
// keeps its plain plan.
func (s *Session) PlanRecovery(ctx context.Context, r RecoveryRequest) (out Recovered, err error) {
	job := rollforward.Request{Conns: s, Dir: s.Dirs.Saved(), Name: FileName(s.cluster.Name), Facts: r.Facts, Until: r.Until, Progress: r.Progress}
	run, plain := rollforward.Rescue, workflows.Opened{}
	plain.Request.Gone = r.Gone
	if r.Recovery != etcdops.RecoveryRescue {
		if plain, err = workflows.Open(r.Plain); err != nil || !usesSnapshot(plain) {
			return Recovered{Plan: r.Plain}, err
		}
		if err := r.checkSource(); err != nil {
			return out, err
		}
		run, job.Facts, job.Snapshot = rollforward.Run, plain.Before.Facts, plain.Before.Snapshots[0]
	}
	result, err := r.makeSnapshot(ctx, run, job)
	if err != nil {
		return out, err
	}
	out.Path, out.facts = result.Path, job.Facts
	if err = s.Dirs.TrackIntermediate(out.Path); err == nil {
		out.request, err = result.ReplaceSource(plain, r.Overrides)
	}
	if err == nil {
		out.Plan, err = r.Build(ctx, out.request)
	}
	if err != nil {
		_ = s.Dirs.DiscardIntermediate(out.Path) // What stays expires.
	}
	return out, err
}

// usesSnapshot reports whether a plan has a snapshot that a replay can continue.
func usesSnapshot(plan workflows.Opened) bool {
	p := plan.Request.Procedure
	return len(plan.Before.Snapshots) > 0 && (p == etcdops.ProcedureRestore || p == etcdops.ProcedureRebuild && !plan.Before.Verdict.Quorum.Holds)
}

// checkSource evaluates the checks of the plain snapshot, which the plan with the replayed one cannot repeat.
func (r RecoveryRequest) checkSource() error {
	blocked := slices.DeleteFunc(rollforward.SelectSourceChecks(r.Plain, r.Plain.Blocked()), func(f engine.Finding) bool {
		return f.Override != "" && r.Overrides[f.ID] == f.Override
	})
	switch {
	case len(blocked) == 0:
		return nil
	case r.Confirm != nil:
		return r.Confirm(blocked)
	}
	return fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: blocked[0].Reason})
}

type recoverer func(context.Context, rollforward.Request) (rollforward.Result, error)

// makeSnapshot runs the recovery. An error with a message is a refusal: nothing has been changed.
func (r RecoveryRequest) makeSnapshot(ctx context.Context, run recoverer, job rollforward.Request) (rollforward.Result, error) {
	if r.Began != nil {
		r.Began()
	}
	result, err := run(ctx, job)
	if r.Ended != nil {
		r.Ended(result.Notes, err)
	}
	if errors.As(err, new(msg.Error)) {
		err = fmt.Errorf("%w: %w", engine.ErrRefused, err)
	}
	return result, err
}
