// Package live is the view of the cluster while a plan runs: the newest facts, and waiting for them to change.
package live

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
)

// PollInterval is the pause between two polls of a step that waits. etcd elects a leader within a second or two.
const PollInterval = 300 * time.Millisecond

// WatchInterval is how often a step calls Watch, which decides when the nodes are asked.
const WatchInterval = 50 * time.Millisecond

// Source is the part of workflows.Site that a running plan uses. The methods are documented there.
type Source interface {
	Collect(ctx context.Context, prev etcdops.Facts, nodes []string) (etcdops.Facts, error)
	Status(ctx context.Context, prev etcdops.Facts) (etcdops.Facts, error)
	Readyz(ctx context.Context, node string) nodeops.ReadyzFacts
	CountKeys(ctx context.Context, node string, revision int64) (int64, error)
	Kubernetes(ctx context.Context, node string, revision int64) (etcdops.KubernetesFacts, error)
	Inspect(ctx context.Context, f etcdops.Facts, node, path string, known []nodeops.Snapshot) (nodeops.Snapshot, error)
	OwnProgram() nodeops.OwnProgram
}

// View holds the newest facts about a cluster. Steps that run side by side may share it.
type View struct {
	Source Source

	watched sharedStatus
	mu      sync.Mutex
	facts   etcdops.Facts
	verdict etcdops.Verdict
}

// NewView returns a view that begins with the given facts. source may be nil for a plan that is never run.
func NewView(source Source, f etcdops.Facts, v etcdops.Verdict) *View {
	return &View{Source: source, facts: f, verdict: v, watched: sharedStatus{turn: make(chan struct{}, 1)}}
}

// Set replaces the newest facts and their verdict.
func (lv *View) Set(f etcdops.Facts, v etcdops.Verdict) {
	lv.mu.Lock()
	defer lv.mu.Unlock()
	f.Encryption = lv.facts.Encryption // it is checked when a plan is made, and no probe repeats that
	lv.facts, lv.verdict = f, v
}

// Latest returns the newest facts and their verdict.
func (lv *View) Latest() (etcdops.Facts, etcdops.Verdict) {
	lv.mu.Lock()
	defer lv.mu.Unlock()
	return lv.facts, lv.verdict
}

// Refresh collects facts again: those of the given nodes and of etcd
// everywhere, or everything when nodes is nil.
func (lv *View) Refresh(ctx context.Context, nodes []string) error {
	prev, _ := lv.Latest()
	f, err := lv.Source.Collect(ctx, prev, nodes)
	if err != nil {
		return fmt.Errorf("refreshing the cluster state: %w", err)
	}
	lv.Set(f, diagnosis.Diagnose(f))
	return nil
}

// Status returns the newest facts with fresh unit and endpoint states, which is enough for waiting loops.
func (lv *View) Status(ctx context.Context) (etcdops.Facts, error) {
	prev, _ := lv.Latest()
	f, err := lv.Source.Status(ctx, prev)
	if err != nil {
		return f, fmt.Errorf("querying etcd status: %w", err)
	}
	return f, nil
}

// sharedStatus is the last status that Watch fetched. Whoever holds the token of turn may fetch the next.
type sharedStatus struct {
	turn  chan struct{}
	facts etcdops.Facts
	at    time.Time
	took  time.Duration
}

// isFresh reports whether the status will do for a wait that began at since. Most waits are short, so the first polls
// follow each other closely. They back off to PollInterval as the wait goes on, and where a poll is slow.
func (s *sharedStatus) isFresh(since time.Time) bool {
	const idleShare, waitShare = 4, 10
	lifetime := max(idleShare*s.took, s.at.Sub(since)/waitShare, WatchInterval)
	age := time.Since(s.at).Round(WatchInterval) // A call that is a moment early must not cost a whole interval.
	return s.at.After(since) && age < min(lifetime, PollInterval)
}

// Watch returns Status for steps that wait side by side. They share a response while it is fresh, so that a cluster
// that is starting is not kept busy with their requests.
func (lv *View) Watch(ctx context.Context, since time.Time) (etcdops.Facts, error) {
	last := &lv.watched
	select {
	case last.turn <- struct{}{}:
		defer func() { <-last.turn }()
	case <-ctx.Done():
		return etcdops.Facts{}, ctx.Err()
	}
	if last.isFresh(since) {
		return last.facts, nil
	}
	began := time.Now()
	f, err := lv.Status(ctx)
	if err == nil {
		last.facts, last.at, last.took = f, began, time.Since(began)
	}
	return f, err
}

// PollFacts collects facts until they are good.
func (lv *View) PollFacts(ctx context.Context, x *engine.Exec, limit time.Duration, what msg.Msg, good func(etcdops.Facts, etcdops.Verdict) bool) error {
	return Poll(ctx, x, limit, PollInterval, what, func(ctx context.Context) (bool, error) {
		if err := x.Refresh(ctx); err != nil {
			return false, err
		}
		return good(lv.Latest()), nil
	})
}

// Poll calls done at an interval until it returns true or an error, for at most limit.
func Poll(ctx context.Context, x *engine.Exec, limit, every time.Duration, what msg.Msg, done func(context.Context) (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return x.Poll(ctx, every, what, done)
}
