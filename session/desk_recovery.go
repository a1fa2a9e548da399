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

// planRecovery plans with a snapshot that it makes first, on this machine.
func (d *Desk) planRecovery(ctx context.Context, plain workflows.Request, r backend.PlanRequest) (engine.Plan, error) {
	makeSnapshot := d.replayWALs
	if r.Recovery == etcdops.RecoveryRescue {
		makeSnapshot = d.rescueData
	}
	request, err := makeSnapshot(ctx, plain, rollforward.Request{
		Conns: d.Session, Dir: d.Dirs.Saved(), Name: FileName(d.cluster.Name), Progress: r.Progress,
	})
	if err != nil {
		return engine.Plan{}, err
	}
	return d.buildPlan(ctx, request)
}

func (d *Desk) rescueData(ctx context.Context, plain workflows.Request, job rollforward.Request) (_ workflows.Request, err error) {
	if job.Facts, _, err = d.Diagnose(ctx); err != nil {
		return plain, err
	}
	result, err := rollforward.Rescue(ctx, job)
	return result.BuildRequest(plain.Gone, nil), err
}

func (d *Desk) replayWALs(ctx context.Context, plain workflows.Request, job rollforward.Request) (workflows.Request, error) {
	plan, err := d.buildPlan(ctx, plain)
	if err != nil {
		return plain, err
	}
	checks := rollforward.SelectSourceChecks(plan, plan.Guards)
	if i := slices.IndexFunc(checks, engine.Finding.Stops); i >= 0 {
		return plain, fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: checks[i].Reason})
	}
	opened, err := workflows.Open(plan)
	if err != nil {
		return plain, err
	}
	job.Facts, job.Snapshot = opened.Before.Facts, opened.Before.Snapshots[0]
	result, err := rollforward.Run(ctx, job)
	if err != nil {
		return plain, err
	}
	return result.ReplaceSource(opened, nil)
}
