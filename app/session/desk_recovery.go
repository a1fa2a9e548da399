package session

import (
	"context"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// recovered is a snapshot that a replay or a rescue has made.
type recovered struct {
	situation string
	request   planning.Request
	// shown means that the operator has seen a plan with it, and may have saved that.
	shown bool
}

// lossCheck is a CheckLoss under way.
type lossCheck struct {
	request backend.PlanRequest
	cancel  context.CancelFunc
}

// CheckLoss is that of backend.Services.
func (d *Desk) CheckLoss(ctx context.Context, r backend.PlanRequest) (dataloss.Statement, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	d.mu.Lock()
	d.check = &lossCheck{r, cancel}
	d.mu.Unlock()
	d.planning.Lock()
	defer d.planning.Unlock()
	plan, err := d.reuseOrRecover(ctx, r, func(ctx context.Context, request planning.Request) (engine.Plan, error) {
		d.choosing.Lock()
		defer d.choosing.Unlock()
		return d.buildPlan(ctx, request)
	})
	return plan.Loss, err
}

// yieldCheck cancels a check whose result the plan for r cannot use: the plan would wait for it. It returns what
// cancels any other.
func (d *Desk) yieldCheck(r backend.PlanRequest) (cancel func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.check == nil {
		return func() {}
	}
	if none := (etcdops.Facts{}); d.check.request.IdentifySituation(none) != r.IdentifySituation(none) {
		d.check.cancel()
	}
	return d.check.cancel
}

// endRecovery waits for the end of a check, and deletes its snapshot.
func (d *Desk) endRecovery() {
	d.yieldCheck(backend.PlanRequest{})
	d.planning.Lock()
	defer d.planning.Unlock()
	d.dropRecovered()
}

func (d *Desk) dropRecovered() {
	if r := d.recovered; r != nil && !r.shown {
		_ = d.Dirs.DiscardIntermediate(r.request.Snapshots[0].Path) // What stays expires.
	}
	d.recovered = nil
}

// reuseOrRecover is PlanData, unless the last snapshot still holds.
func (d *Desk) reuseOrRecover(ctx context.Context, r backend.PlanRequest, build PlanBuilder) (engine.Plan, error) {
	if plan, reused := d.reuseRecovered(ctx, r, build); reused || ctx.Err() != nil {
		return plan, ctx.Err()
	}
	d.dropRecovered()
	job := DataRequest{Request: convertRequest(r), SourceOnly: r.SourceOnly, IsFinal: true, BuildSource: build, Build: build, Progress: r.Progress}
	var err error
	if r.Recovery == etcdops.RecoveryRescue {
		job.Recovery = r.Recovery
		job.Facts, _, err = d.Diagnose(ctx)
	} else {
		job.Facts, err = d.LastFacts(ctx)
	}
	if err != nil {
		return engine.Plan{}, err
	}
	made, err := d.PlanData(ctx, job)
	if err == nil && made.Path != "" {
		d.recovered = &recovered{situation: r.IdentifySituation(made.facts), request: made.request}
	}
	return made.Plan, err
}

// reuseRecovered plans with the last snapshot, and reports whether the plan's fresh facts are those it was made from.
func (d *Desk) reuseRecovered(ctx context.Context, r backend.PlanRequest, build PlanBuilder) (engine.Plan, bool) {
	last, err := d.LastFacts(ctx)
	if err != nil || d.recovered == nil || d.recovered.situation != r.IdentifySituation(last) || isMissing(d.recovered.request.Snapshots[0].Path) {
		return engine.Plan{}, false
	}
	plan, err := build(ctx, d.recovered.request)
	if err != nil {
		return engine.Plan{}, false
	}
	opened, err := workflows.Open(plan)
	return plan, err == nil && d.recovered.situation == r.IdentifySituation(opened.Before.Facts)
}
