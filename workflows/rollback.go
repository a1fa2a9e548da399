package workflows

import (
	"context"
	"fmt"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/restore"
)

// Rollback plans to take a run back, from its stored plan, from what its journal
// adds up to, and from the facts as they are now. The guards say how far it can
// go; see engine.CanUndo for what is refused before.
func Rollback(ctx context.Context, site draft.Site, f etcdops.Facts, v etcdops.Verdict, stored engine.Plan, state engine.State) (engine.Plan, error) {
	if err := engine.CanUndo(stored, state); err != nil {
		return engine.Plan{}, fmt.Errorf("rolling back run %s: %w", state.Run, err)
	}
	o, err := Open(stored)
	if err != nil {
		return engine.Plan{}, err
	}
	r := o.Request
	r.Overrides = nil
	r.Tag = stored.Tag
	u := &planning.UndoneRun{
		Run: state.Run, Request: r, Title: stored.Title, Facts: o.input().Facts, Verdict: o.Before.Verdict, Rebuild: o.Before.Rebuild,
		Begun: engine.Changing(stored, state), Joined: state.Values[planning.SlotCluster],
		Done: state.Outcome == engine.OutcomeDone, Seq: state.LastSeq,
	}
	if u.MayServe() && !state.Taken { // The clock of another operator may be ahead, which would hide lost writes.
		u.ServesFrom = findFirstStart(u.Hosts(), state)
	}
	_, u.StartRevision = o.RevisionJump(state.Values)
	u.Unapproved = restore.Ahead(stored) != "" && state.Approval.Confirm == "" && !state.Taken && len(u.BegunOn(planning.StepStop)) == 0
	request := planning.Request{Procedure: nodeops.ProcedureRollback, Run: state.Run, Tag: tagAfter(f.CollectedAt, stored.Tag)}
	pl := newPlanner(site, planning.Stored{Facts: f, Verdict: v, Undone: (*planning.Undone)(u)}, request)
	if state.Taken && u.Rebuild != nil {
		if pl, err = newTakenPlanner(ctx, site, f, pl.In.Stored, request); err != nil {
			return engine.Plan{}, err
		}
	}
	back, err := buildKnowing(ctx, site, f, v, request, planning.Stored{Undone: pl.In.Stored.Undone})
	if err != nil || !state.Taken {
		return back, err
	}
	found, unseen := pl.Taken(back.Nodes)
	if len(unseen) > 0 && !found.Stops() {
		return back, fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("engine.taken-unseen", "nodes", unseen)})
	}
	if found.Stops() {
		return back, &engine.RefusedError{Findings: []engine.Finding{found}}
	}
	return back, nil
}

// findFirstStart returns when a run first began to start etcd on any of the nodes. It is zero if a member was found
// running: the journal does not say since when.
func findFirstStart(nodes []string, state engine.State) (first time.Time) {
	for _, node := range nodes {
		switch step := state.Step(planning.StepID(planning.StepStart, node)); {
		case step.FirstIntent.IsZero() && step.Status.Finished():
			return time.Time{}
		case !step.FirstIntent.IsZero() && (first.IsZero() || step.FirstIntent.Before(first)):
			first = step.FirstIntent
		}
	}
	return first
}

// tagAfter is a tag of its own for the rollback, later than that of the run,
// whose names stand on the nodes.
func tagAfter(at time.Time, tag string) string {
	own := at.UTC().Format(engine.TagLayout)
	for own <= tag {
		at = at.Add(time.Second)
		own = at.UTC().Format(engine.TagLayout)
	}
	return own
}
