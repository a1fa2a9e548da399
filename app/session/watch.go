package session

import (
	"context"
	"fmt"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// How often a run of this machine, and the copies of one on the nodes, are looked at.
const (
	WatchHere      = 300 * time.Millisecond
	watchElsewhere = 2 * time.Second
)

// ErrNoNode says that there is nothing to judge.
var ErrNoNode = msg.Error{Msg: msg.M("usage.no-node")}

// Follow follows a run until ctx ends: by its folder, or by its copies on the nodes.
// unseen is told when these cannot be read for a while.
func (r RunStore) Follow(ctx context.Context, info engine.RunInfo, unseen func(error)) (*engine.Watched, engine.Plan, error) {
	dir := r.dirs.Runs()
	if Here(info) {
		plan, _, err := r.Load(info.ID)
		if err != nil {
			return nil, plan, err
		}
		look := func(context.Context) (engine.View, error) { return engine.LocalView(dir, info.ID) }
		stop := func() error { return engine.AskStop(dir, info.ID) }
		return engine.Watch(ctx, plan, info.ID, WatchHere, look, stop), plan, nil
	}
	copies := &copiesView{RunStore: r, id: info.ID, unseen: unseen}
	if _, err := copies.look(ctx); err != nil {
		return nil, copies.plan, err
	}
	stop := func() error { return fmt.Errorf("run %s: %w", info.ID, engine.ErrNotRunning) }
	return engine.Watch(ctx, copies.plan, info.ID, watchElsewhere, copies.look, stop), copies.plan, nil
}

// copiesView looks at a run through its copies on the nodes. A copy is only fetched
// when it has grown.
type copiesView struct {
	RunStore
	id     string
	plan   engine.Plan
	events []engine.Event
	size   int64
	lost   bool // nothing could be seen the last time
	unseen func(error)
}

func (v *copiesView) look(ctx context.Context) (engine.View, error) {
	view, err := v.see(ctx)
	if err != nil && !v.lost && ctx.Err() == nil {
		v.unseen(err)
	}
	v.lost = err != nil
	return view, err
}

func (v *copiesView) see(ctx context.Context) (engine.View, error) {
	lease := v.newLease(v.cluster.Nodes, false)
	holder, silent := lease.Holder(ctx)
	if len(silent) == len(lease.Nodes) {
		return engine.View{}, ErrNoNode
	}
	alive := holder != nil && holder.Holder.Run == v.id && !holder.Stale
	listed, _ := v.list(ctx, v.cluster.Nodes)
	at, longest := groupByRun(v.cluster.Nodes, listed)[v.id], int64(0)
	for _, c := range at {
		longest = max(longest, c.JournalBytes)
	}
	if v.events == nil || longest > v.size {
		found, err := v.fetch(ctx, v.id, at)
		if err != nil {
			return engine.View{}, err
		}
		v.plan, v.events, v.size = found.Plan, found.Events(), longest
	}
	return engine.View{Events: v.events, Alive: alive}, nil
}
