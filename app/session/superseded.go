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
func (s *Session) CloseSuperseded(ctx context.Context, f etcdops.Facts, v etcdops.Verdict, fix workflows.Opened) (closed []string, err error) {
	hasOtherRuns := slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		return slices.ContainsFunc(n.Runs, func(dir string) bool { return path.Base(dir) != fix.Tag })
	})
	if !hasOtherRuns && len(s.Resumable()) == 0 {
		return nil, nil
	}
	h := s.LookElsewhere(ctx, s.replicas().listReachable(f), "")
	for _, run := range h.ListUnfinished(s) {
		why := workflows.ExplainClosing(run, f, v, fix)
		if why.Zero() {
			continue
		}
		if closeErr := s.closeRun(ctx, h, run, why, fix.WithoutSay()); closeErr != nil {
			err = errors.Join(err, fmt.Errorf("closing run %s: %w", run.ID, closeErr))
			continue
		}
		closed = append(closed, run.ID)
	}
	return closed, err
}

func (s *Session) closeRun(ctx context.Context, h Elsewhere, run engine.RunInfo, why msg.Msg, gone []string) error {
	if err := s.adoptRun(ctx, h, run.ID, false); err != nil {
		return err
	}
	plan, _, _ := run.Stored()
	return engine.Close(ctx, engine.Options{
		Plan: plan, Conns: s, Dir: s.Dirs.Runs(), Lease: s.Lease(false, gone...),
		Mirror: onnodes.Mirrors{Nodes: s.cluster.Nodes, Tag: plan.Tag},
	}, run.ID, why)
}

// findEndedHolders returns the runs that keep etcd stopped on a node, although nobody can resume them.
func (s *Session) findEndedHolders(ctx context.Context, f etcdops.Facts, v etcdops.Verdict) (ended []string) {
	if !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Service.HeldBy != "" }) {
		return nil
	}
	h := s.LookElsewhere(ctx, s.replicas().listReachable(f), "")
	if h.Holder != nil && !h.Holder.Stale {
		return nil
	}
	runs := workflows.JudgeRuns(h.Merge(listUnfinished(s.Dirs.Runs())), f, v)
	// A node keeps the name of the first run that has stopped it, so a later one may be what holds it now.
	if slices.ContainsFunc(runs, func(r engine.RunInfo) bool { return r.Active || r.Resumable && r.ComesFirst() }) {
		return nil
	}
	for _, n := range f.Nodes {
		id := n.Service.HeldBy
		hasEnded := h.closed[id] || slices.ContainsFunc(runs, func(r engine.RunInfo) bool {
			return r.ID == id && (r.Overtaken || r.RolledBack || r.Standing == engine.Obsolete)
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
