// Package monitor follows a cluster between two diagnoses. It keeps what cheap polls have returned, derives rates and
// events from that, and tells when the last diagnosis no longer holds. It does no I/O.
package monitor

import (
	"math"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const (
	// Step is the time between two values of a series.
	Step = 2 * time.Second
	// maxValues keeps memory flat: five minutes of a series.
	maxValues = 150
)

// member is what was last polled on one node.
type member struct {
	endpoint nodeops.EndpointFacts
	// polledAt is when the request for endpoint was sent, and changedAt when one first returned that state.
	polledAt, changedAt time.Time
	readyz              nodeops.ReadyzFacts
	readyzChangedAt     time.Time
	// service is polled only while the endpoint does not respond.
	service          nodeops.ServiceFacts
	serviceChangedAt time.Time
	servicePolledAt  time.Time
	fsyncs           []Fsyncs
	// latency is the mean fsync duration of each step in seconds, and NaN for a step without one.
	latency []float64
	sizes   []size
}

// Monitor is the history of one cluster. The zero value is ready for use.
type Monitor struct {
	members map[string]*member
	leader  string
	// deletions are apart from the other events, so that a deleted namespace does not push those out.
	events, deletions []Event
	// writes are revisions per second. revision is the one at which the last value ended.
	writes                []float64
	revision              int64
	revisionAt, writtenAt time.Time
}

func (m *Monitor) findMember(node string) *member {
	if m.members == nil {
		m.members = map[string]*member{}
	}
	if m.members[node] == nil {
		m.members[node] = &member{}
	}
	return m.members[node]
}

func appendBounded[T any](list []T, limit int, values ...T) []T {
	list = append(list, values...)
	return slices.Delete(list, 0, max(0, len(list)-limit))
}

// RecordEndpoint takes the response to a poll that was sent at the given time, and reports whether the member's state
// has changed.
func (m *Monitor) RecordEndpoint(node string, at time.Time, e nodeops.EndpointFacts) bool {
	n := m.findMember(node)
	if !n.polledAt.IsZero() {
		m.recordChanges(node, at, n.endpoint, e)
	}
	changed := n.polledAt.IsZero() || !isSameState(n.endpoint, e)
	if changed {
		n.changedAt = at
	}
	n.endpoint, n.polledAt = e, at
	if e.Answers {
		n.recordSize(at, e.DBSize)
	}
	if !e.Healthy {
		return changed
	}
	if e.IsLeader() && node != m.leader {
		if m.leader != "" {
			m.addEvent(Event{At: at, Type: EventLeader, Text: msg.M("ui.dash.event.leader", "from", m.leader, "to", node)})
		}
		m.leader = node
	}
	m.recordRevision(at, e.Revision)
	return changed
}

func isSameState(a, b nodeops.EndpointFacts) bool {
	return a.Answers == b.Answers && a.Healthy == b.Healthy && slices.Equal(a.Alarms, b.Alarms)
}

// recordRevision adds a value to the write rate once a step has passed. A time without responses, and the jump of a
// restore, leave a gap.
func (m *Monitor) recordRevision(at time.Time, revision int64) {
	elapsed, written := at.Sub(m.revisionAt), revision-m.revision
	switch {
	case m.revisionAt.IsZero():
	case elapsed < Step*9/10: // Ticks are not exact.
		return
	case elapsed > 2*Step || written < 0 || written >= etcddb.Bumped/2:
		m.writes = appendBounded(m.writes, maxValues, slices.Repeat([]float64{math.NaN()}, int(min(elapsed/Step, maxValues)))...)
	default:
		m.writes = appendBounded(m.writes, maxValues, float64(written)/elapsed.Seconds())
		if written > 0 {
			m.writtenAt = at
		}
	}
	m.revision, m.revisionAt = revision, at
}

// RecordReadyz takes the response of a node's API server to a poll that was sent at the given time.
func (m *Monitor) RecordReadyz(node string, at time.Time, r nodeops.ReadyzFacts) {
	n := m.findMember(node)
	if n.readyzChangedAt.IsZero() || n.readyz.OK != r.OK {
		n.readyzChangedAt = at
	}
	n.readyz = r
}

// RecordFsyncs takes a member's counters; ok is false where they could not be read.
func (m *Monitor) RecordFsyncs(node string, f Fsyncs, ok bool) {
	n := m.findMember(node)
	mean := math.NaN()
	if last := len(n.fsyncs) - 1; last >= 0 && ok {
		switch before := n.fsyncs[last]; {
		case f.Count < before.Count || f.Seconds < before.Seconds: // etcd has restarted.
			n.fsyncs = nil
			m.addEvent(Event{At: n.polledAt, Type: EventMember, Text: msg.M("ui.dash.event.restart", "node", node)})
		case f.Count > before.Count:
			mean = (f.Seconds - before.Seconds) / (f.Count - before.Count)
		}
	}
	n.latency = appendBounded(n.latency, maxValues, mean)
	if ok {
		n.fsyncs = appendBounded(n.fsyncs, maxValues, f)
	}
}

// FsyncLatency returns a member's mean fsync duration for each step in seconds, oldest first. NaN is a step in which
// none was seen.
func (m *Monitor) FsyncLatency(node string) []float64 { return m.findMember(node).latency }

// SlowFsyncPercent returns how many of a member's recent fsyncs took longer than SlowFsync, and whether that is more
// than the 1% that etcd tolerates. A few slow ones are not counted as that, however little was written.
func (m *Monitor) SlowFsyncPercent(node string) (int, bool) {
	const minSlow = 5
	f := m.findMember(node).fsyncs
	if len(f) == 0 {
		return 0, false
	}
	count := f[len(f)-1].Count - f[0].Count
	slow := min(count, count-(f[len(f)-1].Fast-f[0].Fast))
	if slow < minSlow || slow*100 <= count {
		return 0, false
	}
	return int(math.Round(slow * 100 / count)), true
}

// WriteRate returns the revisions per second for each step, oldest first. NaN is a step without a healthy member.
func (m *Monitor) WriteRate() []float64 { return m.writes }

// UpdateFacts returns the facts with the newest poll of each endpoint, service and API server. The hashes stay, which
// only a diagnosis takes. A state that the polls already had before the diagnosis does not overrule it: the diagnosis knows
// more, such as that another member responds at this address, or whose alarm it is.
func (m *Monitor) UpdateFacts(f etcdops.Facts) etcdops.Facts {
	f.Nodes = slices.Clone(f.Nodes)
	for i := range f.Nodes {
		n, polled := &f.Nodes[i], m.findMember(f.Nodes[i].Node)
		if polled.changedAt.After(f.CollectedAt) || polled.polledAt.After(f.CollectedAt) && isSameState(n.Endpoint, polled.endpoint) {
			hash := n.Endpoint.Hash
			n.Endpoint = polled.endpoint
			n.Endpoint.Hash = hash
		}
		if polled.serviceChangedAt.After(f.CollectedAt) && !n.Endpoint.Answers && hasServiceChanged(n.Service, polled.service) {
			n.Service = polled.service
		}
		if polled.servicePolledAt.After(f.CollectedAt) && !n.Endpoint.Answers {
			n.Service.Restarts = max(n.Service.Restarts, polled.service.Restarts)
		}
		if polled.readyzChangedAt.After(f.CollectedAt) && polled.readyz.Asked {
			n.Readyz = polled.readyz
		}
	}
	return f
}

// CanPoll reports whether a node is polled. One that was not reached is left to the next diagnosis: every attempt
// would be a new SSH login. So is one whose etcd refuses the status to this user.
func CanPoll(n nodeops.NodeFacts) bool {
	e := n.Endpoint
	return n.Reachable && e.Asked && e.Via == "" && (e.Answers || !e.Denied)
}
