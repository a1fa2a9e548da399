// Package leaseclock tells the time of etcd's writes, which have none, by the Kubernetes Leases that are renewed between
// them. Each node has one vote, however many Leases it renews, so one wrong clock of three cannot move the time by more
// than Period.
package leaseclock

import (
	"cmp"
	"slices"
	"strings"
	"time"

	coordination "k8s.io/api/coordination/v1"
)

const (
	// Period is the longest time between two renewals of a running kubelet: 10s, and its jitter and latency.
	Period = 12 * time.Second
	// Memory is how long a silent node keeps its vote, and how long a Dispute is remembered.
	Memory = 3 * Period
	// Quorum is the number of nodes from which one wrong clock is outvoted.
	Quorum = 3
	// tolerance is how late a renewal may reach the log without a word about its clock.
	tolerance = 5 * time.Second
	// maxSources bounds the work for each renewal. In a larger cluster, the nodes that renewed last vote.
	maxSources = 64
)

// Renewal is one write of a Lease.
type Renewal struct {
	// Source is the node whose clock was read, or else the Lease's holder or name.
	Source string
	// Kubelet means that Source is certainly a node. Any other holder may be one of many pods on a node.
	Kubelet bool
	Time    time.Time
}

// FindRenewal returns what a Lease says of the time; ok is false if it says nothing.
func FindRenewal(l *coordination.Lease) (r Renewal, ok bool) {
	if l.Spec.RenewTime == nil {
		return r, false
	}
	r = Renewal{Source: l.Name, Kubelet: l.Namespace == "kube-node-lease", Time: l.Spec.RenewTime.UTC()}
	if !r.Kubelet {
		var host string
		if holder := l.Spec.HolderIdentity; holder != nil {
			host, _, _ = strings.Cut(*holder, "_") // Leader election writes HOST_UUID.
		}
		r.Source = cmp.Or(l.Labels["kubernetes.io/hostname"], host, l.Name) // An API server sets the label.
	}
	return r, !r.Time.IsZero()
}

// Dispute is a renewal that came after one with a later time. Ahead and Behind are equal for a clock that was set back.
type Dispute struct {
	Ahead, Behind string
	// By is the least that the clocks differ, and zero without a dispute.
	By time.Duration
}

type source struct {
	Renewal
	seen time.Duration
}

// Clock is given renewals in the order of the log.
type Clock struct {
	sources []source // least recently renewed first
	now     time.Time
	// elapsed, seen and disputed count the sources' own steps, each up to Period, so no clock's setting affects them.
	elapsed, disputed time.Duration
	dispute           Dispute
	// started means that the first reading was a snapshot's time.
	started bool
}

// StartAt returns a clock for the renewals after a snapshot. asOf is zero if the snapshot has no time.
func StartAt(asOf time.Time) *Clock { return &Clock{now: asOf, started: !asOf.IsZero()} }

// Read returns the time of the last renewal that the nodes agree with, so it is up to Period early. It is zero if there
// is none.
func (c *Clock) Read() time.Time { return c.now }

// FindDispute returns the largest disagreement, until there has been none for Memory.
func (c *Clock) FindDispute() Dispute { return c.dispute }

// CountNodes returns how many nodes vote.
func (c *Clock) CountNodes() (n int) {
	for _, s := range c.sources {
		if s.Kubelet {
			n++
		}
	}
	return n
}

// Add takes the next renewal.
func (c *Clock) Add(r Renewal) {
	c.record(r)
	earliest := c.findMedian()
	latest := earliest.Add(Period)
	switch {
	case c.started && c.elapsed < 2*Period, // Not all nodes may have voted yet: a clock that jumps adds one Period.
		c.dispute.By == 0 && c.now.After(earliest): // The median lags while nodes that have stopped still vote.
		latest = c.now.Add(Period)
	case c.now.Before(earliest) || c.now.After(latest):
		c.now = earliest
	}
	if r.Time.After(c.now) && !r.Time.After(latest) {
		c.now = r.Time
	}
}

func (c *Clock) record(r Renewal) {
	if i := slices.IndexFunc(c.sources, func(s source) bool { return s.Source == r.Source }); i >= 0 {
		// Only a source that is known to run can be behind: an old Lease may be created or edited without a renewal.
		if last := c.sources[i]; !r.Time.Equal(last.Time) {
			c.elapsed = max(c.elapsed, last.seen+min(max(r.Time.Sub(last.Time), 0), Period))
			c.compare(r)
		}
		r.Kubelet = r.Kubelet || c.sources[i].Kubelet
		c.sources = slices.Delete(c.sources, i, i+1)
	}
	c.sources = slices.DeleteFunc(append(c.sources, source{r, c.elapsed}), func(s source) bool { return c.elapsed-s.seen > Memory })
	if len(c.sources) > maxSources { // Pods, which renew more often, must not push the few nodes out.
		i := 0
		if c.CountNodes() < maxSources/2 {
			i = slices.IndexFunc(c.sources, func(s source) bool { return !s.Kubelet })
		}
		c.sources = slices.Delete(c.sources, i, i+1)
	}
	if c.elapsed-c.disputed > Memory {
		c.dispute = Dispute{}
	}
}

func (c *Clock) compare(r Renewal) {
	for _, s := range c.sources {
		if by := s.Time.Sub(r.Time); by > tolerance {
			if c.disputed = c.elapsed; by > c.dispute.By {
				c.dispute = Dispute{Ahead: s.Source, Behind: r.Source, By: by}
			}
		}
	}
}

// findMedian returns the middle of the nodes' last renewals, or of all sources' without a node. Of two it is the later,
// with which a replay stops too early rather than keeping the change that it should undo.
func (c *Clock) findMedian() time.Time {
	hasNodes, votes := c.CountNodes() > 0, make([]time.Time, 0, maxSources)
	for _, s := range c.sources {
		if s.Kubelet || !hasNodes {
			votes = append(votes, s.Time)
		}
	}
	slices.SortFunc(votes, time.Time.Compare)
	return votes[len(votes)/2]
}
