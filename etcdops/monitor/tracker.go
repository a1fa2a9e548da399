package monitor

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro/runbook"
)

// Probe is the result of probing etcd on all nodes.
type Probe struct {
	Facts   etcdops.Facts
	Verdict etcdops.Verdict
}

// Observation is what has been seen of a runbook so far.
type Observation struct {
	// Probe is the newest one.
	Probe
	Progress runbook.Progress
	// ObservedAt has the time at which each step was first observed.
	ObservedAt map[string]time.Time
	Warnings   []runbook.Warning
}

// ListNewWarnings returns the warnings that are not among known. A warning's text may change while it lasts.
func (o Observation) ListNewWarnings(known []runbook.Warning) []runbook.Warning {
	return slices.DeleteFunc(slices.Clone(o.Warnings), func(w runbook.Warning) bool {
		return slices.ContainsFunc(known, func(k runbook.Warning) bool { return k.Kind == w.Kind && k.Node == w.Node })
	})
}

// Tracker follows a runbook through a series of probes. It is safe for concurrent use, so that it can go on while a
// shell has the terminal and the wizard handles no messages.
type Tracker struct {
	book runbook.Runbook

	mu   sync.Mutex
	last Observation
	// recorded is closed and replaced by each Record.
	recorded chan struct{}
}

// NewTracker returns a tracker that has observed nothing yet. planned is what the runbook was made from.
func NewTracker(book runbook.Runbook, planned Probe) *Tracker {
	return &Tracker{book: book, last: Observation{Probe: planned}, recorded: make(chan struct{})}
}

// Record takes a probe. A warning stays while its node cannot be probed, because nothing shows that it is over.
func (t *Tracker) Record(p Probe) {
	t.mu.Lock()
	defer t.mu.Unlock()
	next := Observation{Probe: p, ObservedAt: map[string]time.Time{}}
	next.Progress, next.Warnings = t.book.Observe(t.last.Progress, p.Facts)
	for id, status := range next.Progress {
		if status == runbook.Observed {
			next.ObservedAt[id] = p.Facts.CollectedAt
		}
	}
	maps.Copy(next.ObservedAt, t.last.ObservedAt)
	for _, w := range t.last.ListNewWarnings(next.Warnings) {
		if n, _ := p.Facts.NodeByName(w.Node); !n.Reachable {
			next.Warnings = append(next.Warnings, w)
		}
	}
	close(t.recorded)
	t.last, t.recorded = next, make(chan struct{})
}

// Last returns the newest observation, which is never modified.
func (t *Tracker) Last() Observation {
	last, _ := t.subscribe()
	return last
}

func (t *Tracker) subscribe() (Observation, <-chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.last, t.recorded
}

// ReportWarnings calls report once for each warning that arises, unless it is among known, until ctx ends.
func (t *Tracker) ReportWarnings(ctx context.Context, known []runbook.Warning, report func(runbook.Warning)) {
	for {
		last, recorded := t.subscribe()
		for _, w := range last.ListNewWarnings(known) {
			report(w)
		}
		known = last.Warnings
		select {
		case <-recorded:
		case <-ctx.Done():
			return
		}
	}
}
