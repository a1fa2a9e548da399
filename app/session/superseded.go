package session

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/engine/onnodes"
)

// CloseSuperseded closes the unfinished runs that have nothing left to do, here and on the nodes, and returns their IDs.
// fix is the plan of a run that has succeeded just before the facts were collected, or zero.
func (r RunStore) CloseSuperseded(ctx context.Context, f etcdops.Facts, v etcdops.Verdict, fix workflows.Opened) (closed []string, err error) {
	hasOtherRuns := slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		return slices.ContainsFunc(n.Runs, func(dir string) bool { return path.Base(dir) != fix.Tag })
	})
	if !hasOtherRuns && len(r.Resumable()) == 0 {
		return nil, nil
	}
	h := r.LookElsewhere(ctx, r.listReachable(f), "")
	for _, run := range r.ListUnfinished(h) {
		why := workflows.ExplainClosing(run, f, v, fix)
		if why.Zero() {
			continue
		}
		if closeErr := r.closeRun(ctx, h, run, why, fix.WithoutSay()); closeErr != nil {
			err = errors.Join(err, fmt.Errorf("closing run %s: %w", run.ID, closeErr))
			continue
		}
		closed = append(closed, run.ID)
	}
	return closed, err
}

func (r RunStore) closeRun(ctx context.Context, h Elsewhere, run engine.RunInfo, why msg.Msg, gone []string) error {
	if err := r.adoptRun(ctx, h, run.ID, false); err != nil {
		return err
	}
	plan, _, _ := run.Stored()
	return engine.Close(ctx, engine.Options{
		Plan: plan, Conns: r.conns, Dir: r.dirs.Runs(), Lease: r.Lease(false, gone...),
		Mirror: onnodes.Mirrors{Nodes: r.cluster.Nodes, Tag: plan.Tag},
	}, run.ID, why)
}

// findEndedHolders returns the runs that keep etcd stopped on a node, although nobody can resume them.
func (r RunStore) findEndedHolders(ctx context.Context, f etcdops.Facts, v etcdops.Verdict) (ended []string) {
	if !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Service.HeldBy != "" }) {
		return nil
	}
	h := r.LookElsewhere(ctx, r.listReachable(f), "")
	if h.Holder != nil && !h.Holder.Stale {
		return nil
	}
	runs := workflows.JudgeRuns(h.Merge(listUnfinished(r.dirs.Runs())), f, v)
	// A node keeps the name of the first run that has stopped it, so a later one may be what holds it now.
	if slices.ContainsFunc(runs, func(run engine.RunInfo) bool { return run.Active || run.Resumable && run.ComesFirst() }) {
		return nil
	}
	for _, n := range f.Nodes {
		id := n.Service.HeldBy
		hasEnded := h.closed[id] || slices.ContainsFunc(runs, func(run engine.RunInfo) bool {
			return run.ID == id && (run.Overtaken || run.RolledBack || run.Standing == engine.Obsolete)
		})
		if hasEnded && !slices.Contains(ended, id) {
			ended = append(ended, id)
		}
	}
	return ended
}

// ExplainDeadEnd diagnoses the cluster, and returns why a run cannot be resumed and what to do in its place, or zero.
func (s *Session) ExplainDeadEnd(ctx context.Context, id string) msg.Msg {
	run, err := engine.Info(s.Dirs.Runs(), id)
	if err != nil {
		return msg.Msg{}
	}
	f, v, err := s.Diagnose(ctx)
	if err != nil {
		return msg.Msg{}
	}
	v, _ = s.Advise(f, v)
	return workflows.DescribeDeadEnd(workflows.JudgeRun(run, f, v), v)
}
