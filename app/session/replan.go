package session

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/engine/onnodes"
)

// replanIfContended makes a plan again if another run may have worked since its facts were collected, which was before
// the lease was taken. Asking the replicas first spares the usual run a second diagnosis.
func (s *Session) replanIfContended(ctx context.Context, plan engine.Plan, overrides map[string]string) (engine.Plan, error) {
	opened, err := workflows.Open(plan)
	if err != nil {
		return plan, err //nolint:wrapcheck // it names what cannot be read
	}
	if s.Runs().isIdleSince(ctx, opened.Before.Facts) {
		return plan, nil
	}
	if err := s.checkUndoneAsPlanned(ctx, plan, opened.Before.Facts); err != nil {
		return plan, err
	}
	return s.Reapply(ctx, plan, overrides)
}

// checkUndoneAsPlanned refuses a rollback whose run another machine has resumed or rolled back since it was planned.
func (s *Session) checkUndoneAsPlanned(ctx context.Context, plan engine.Plan, f etcdops.Facts) error {
	if plan.Undoes == "" {
		return nil
	}
	h := s.Runs().LookElsewhere(ctx, s.Runs().listReachable(f), plan.Undoes)
	if h.Found[plan.Undoes].Info.Events > plan.UndoesSeq {
		return fmt.Errorf("%w: %w", engine.ErrPlanStale, msg.Error{Msg: msg.M("rollback.advanced", "run", plan.Undoes)})
	}
	return h.checkNotUndone(plan.Undoes, true)
}

// isIdleSince reports whether every node that the facts have reached says that no run has written to it since then.
func (r RunStore) isIdleSince(ctx context.Context, f etcdops.Facts) bool {
	ctx, cancel := context.WithTimeout(ctx, copiesPatience)
	defer cancel()
	nodes := r.listReachable(f)
	idle := make([]bool, len(nodes))
	remote.Each(nodes, func(i int, n remote.Node) error {
		out, err := runCommand(ctx, r.conns, n.Name, "asking when a run last worked", onnodes.Place{Node: n}.QueryReplicaAge(), remote.Streams{})
		idle[i] = err == nil && onnodes.IsIdleFor(out, time.Since(f.CollectedAt))
		return nil
	})
	return !slices.Contains(idle, false)
}

// listReachable returns the nodes that the facts have reached, so that the others are not waited for again.
func (r RunStore) listReachable(f etcdops.Facts) []remote.Node {
	return slices.DeleteFunc(slices.Clone(r.cluster.Nodes), func(n remote.Node) bool {
		seen, _ := f.NodeByName(n.Name)
		return !seen.Reachable
	})
}
