package session

import (
	"context"
	"fmt"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/rollforward"
	"github.com/novatui/novatui/ui/backend"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// planRecovery plans the restore of a snapshot that it makes first, on this machine.
func (d *Desk) planRecovery(ctx context.Context, plain workflows.Request, r backend.PlanRequest) (engine.Plan, error) {
	makeSnapshot := d.replayWALs
	if r.Recovery == etcdops.RecoveryRescue {
		makeSnapshot = d.rescueData
	}
	result, err := makeSnapshot(ctx, plain, rollforward.Request{
		Conns: d.Session, Dir: d.Dirs.Saved(), Name: FileName(d.cluster.Name), Progress: r.Progress,
	})
	if err != nil {
		return engine.Plan{}, err
	}
	return d.buildPlan(ctx, result.BuildRequest(plain.Gone, nil))
}

func (d *Desk) rescueData(ctx context.Context, _ workflows.Request, job rollforward.Request) (_ rollforward.Result, err error) {
	if job.Facts, _, err = d.Diagnose(ctx); err != nil {
		return rollforward.Result{}, err
	}
	return rollforward.Rescue(ctx, job)
}

func (d *Desk) replayWALs(ctx context.Context, plain workflows.Request, job rollforward.Request) (rollforward.Result, error) {
	plan, err := d.buildPlan(ctx, plain)
	if err != nil {
		return rollforward.Result{}, err
	}
	checks := rollforward.SelectSnapshotChecks(plan.Guards)
	if i := slices.IndexFunc(checks, engine.Finding.Stops); i >= 0 {
		return rollforward.Result{}, fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: checks[i].Reason})
	}
	opened, err := workflows.Open(plan)
	if err != nil {
		return rollforward.Result{}, err
	}
	job.Facts, job.Snapshot = opened.Before.Facts, opened.Before.Snapshots[0]
	return rollforward.Run(ctx, job)
}
