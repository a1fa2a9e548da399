package session

import (
	"context"
	"fmt"
	"time"

	"github.com/novatui/novatui/app/recovery/rollforward"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/engine/onnodes"
	"github.com/novatui/novatui/workflows/planning"
)

// Begin begins to execute a plan. The run outlives ctx: whoever follows it turns signals into a stop at a boundary.
func (s *Session) Begin(ctx context.Context, plan engine.Plan, approval engine.Approval, dry bool) (*engine.Run, error) {
	s.backups.choose(nil) // The plan has them now; the report must not recommend them.
	o := s.options(plan, approval)
	o.DryRun = dry
	o.Replan = func() (engine.Plan, error) { return s.replanIfContended(ctx, plan, approval.Overrides) }
	return engine.Start(context.WithoutCancel(ctx), o)
}

// Build plans a procedure on facts; see workflows.Build. It deletes the intermediate file of a plan that is finally blocked.
func (s *Session) Build(ctx context.Context, f etcdops.Facts, v etcdops.Verdict, r planning.Request) (engine.Plan, error) {
	if err := s.Dirs.claimSource(r); err != nil {
		return engine.Plan{}, err
	}
	recalled, err := rollforward.RecallRescue(r)
	if err != nil {
		return engine.Plan{}, err
	}
	plan, err := workflows.Build(ctx, site{s}, f, v, recalled)
	if err == nil && isRecovery(r) && isFinallyBlocked(plan) {
		_ = s.Dirs.DiscardIntermediate(findLocalSource(r)) // What stays expires, and the blocked plan says more.
	}
	return plan, err //nolint:wrapcheck // it speaks for itself
}

// plannedFilesLast is how long what a plan has read from a file counts, if the file looks unchanged.
const plannedFilesLast = 15 * time.Minute

// Reapply looks at the cluster and makes a stored plan again; see workflows.Reapply.
func (s *Session) Reapply(ctx context.Context, stored engine.Plan, overrides map[string]string) (engine.Plan, error) {
	opened, err := workflows.Open(stored)
	if err != nil {
		return engine.Plan{}, err //nolint:wrapcheck // it names what cannot be read
	}
	if err := checkIntermediate(opened.Request); err != nil {
		return engine.Plan{}, err
	}
	s.backups.choose(opened.Request.Snapshots)
	defer s.backups.choose(nil)
	// Another version may have read the files differently.
	if stored.IsOfThisVersion() && time.Since(opened.Before.Facts.CollectedAt).Abs() < plannedFilesLast {
		s.collector.UsePlanned(&opened.Before.Facts)
		defer s.collector.UsePlanned(nil)
	}
	facts, verdict, err := s.Diagnose(ctx)
	if err != nil {
		return engine.Plan{}, err
	}
	return workflows.Reapply(ctx, site{s}, facts, verdict, stored, overrides) //nolint:wrapcheck // it speaks for itself
}

// options are what every run of this session has in common.
func (s *Session) options(plan engine.Plan, approval engine.Approval) engine.Options {
	opened, _ := workflows.Open(plan) // whoever starts or resumes a run has built its plan
	s.conns.expectSilence(opened.Quiet())
	return engine.Options{
		Plan: plan, Conns: s, Dir: s.Dirs.Runs(), Approval: approval, SSHUsers: s.ListSSHUsers(),
		Version: s.Version, OnEvent: s.OnEvent, Lease: s.Runs().Lease(approval.TakeOver, opened.WithoutSay()...),
		Mirror: onnodes.Mirrors{Nodes: s.cluster.Nodes, Tag: plan.Tag},
		Jobs:   onnodes.NewJobs(s.cluster.Nodes, plan.Tag),
		Asker:  s.SSH.Asker,
		Origin: s.origin(),
	}
}

// origin is how this session was led to its cluster.
func (s *Session) origin() engine.Origin {
	o := s.Led
	if o.ClusterFile = s.cluster.Path; o.ClusterFile != "" {
		o.Nodes, o.ClusterSHA256 = "", inventory.Sum(o.ClusterFile)
	}
	return o
}

// Resume builds the functions of a stored plan again and lets the engine go on.
func (s *Session) Resume(ctx context.Context, id string, stored engine.Plan, approval engine.Approval) (*engine.Run, engine.Plan, error) {
	_, state, err := s.Runs().Load(id)
	if err != nil {
		return nil, stored, err
	}
	plan, err := workflows.PlanResume(ctx, site{s}, stored, state)
	if err != nil {
		return nil, plan, fmt.Errorf("building the plan of run %s again: %w", id, err)
	}
	run, err := engine.Resume(context.WithoutCancel(ctx), s.options(plan, approval), id)
	if err != nil {
		return nil, plan, fmt.Errorf("resuming run %s: %w", id, err)
	}
	return run, plan, nil
}

// PlanRollback plans to take a run back, from fresh facts.
func (s *Session) PlanRollback(ctx context.Context, id string) (engine.Plan, error) {
	stored, state, err := s.Dirs.Undoable(id)
	if err != nil {
		return engine.Plan{}, err
	}
	if err := s.Runs().Ours(stored); err != nil {
		return engine.Plan{}, err
	}
	facts, verdict, err := s.Diagnose(ctx)
	if err != nil {
		return engine.Plan{}, err
	}
	plan, err := workflows.Rollback(ctx, site{s}, facts, verdict, stored, state)
	if err != nil {
		return plan, fmt.Errorf("planning the rollback of %s: %w", id, err)
	}
	return plan, nil
}
