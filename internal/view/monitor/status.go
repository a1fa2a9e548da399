package monitor

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
)

// State is the one word for a cluster.
type State string

// The states.
const (
	Healthy        State = "healthy"
	Degraded       State = "degraded"
	WritesBlocked  State = "writes-blocked"
	QuorumLost     State = "quorum-lost"
	KubernetesDown State = "kubernetes-down"
	Split          State = "split"
	Replaced       State = "replaced"
	Unknown        State = "unknown"
)

// Status is the state of a cluster now: that of its last diagnosis, unless a poll has since seen a member fail.
type Status struct {
	State  State
	Quorum etcdops.Quorum
	// KubernetesDegraded means that etcd is healthy, and State is Degraded for a part of the control plane.
	KubernetesDegraded bool
	Writes             etcdops.Claim
	// NoWritesSince is zero where writes work, or it is not known since when they fail.
	NoWritesSince time.Time
	// Alarms are valid only if AlarmsKnown, which needs a member that responds.
	Alarms      []string
	AlarmsKnown bool
	// At is the time of the oldest observation that the status rests on.
	At time.Time
	// Outdated means that a poll contradicts the diagnosis, which should be repeated.
	Outdated bool
}

// writeSilence is how long a working Kubernetes writes nothing at most: its components renew their leases every ten
// seconds or sooner.
const writeSilence = 15 * time.Second

// Evaluate returns the status. diagnosedAt is when the verdict arrived.
func (m *Monitor) Evaluate(f etcdops.Facts, v etcdops.Verdict, diagnosedAt time.Time) Status {
	s := Status{Quorum: v.Quorum, Writes: v.Kubernetes.Writes, NoWritesSince: v.NoWritesSince, At: m.findOldest(f, diagnosedAt)}
	now := m.UpdateFacts(f)
	anyNode := func(is func(before, now etcdops.NodeFacts) bool) bool {
		for i, n := range now.Nodes {
			if is(f.Nodes[i], n) {
				return true
			}
		}
		return false
	}
	s.Outdated = anyNode(func(a, b etcdops.NodeFacts) bool {
		return !isSameState(a.Endpoint, b.Endpoint) || a.Readyz.OK != b.Readyz.OK
	})
	s.Alarms, s.AlarmsKnown = listAlarms(now)
	switch s.State = convertVerdict(v); {
	case anyNode(func(a, b etcdops.NodeFacts) bool { return a.Endpoint.Healthy && !b.Endpoint.Healthy }):
		s.recountQuorum(m.countVoters(now, v))
	case s.State == QuorumLost && anyNode(func(a, b etcdops.NodeFacts) bool { return !a.Endpoint.Healthy && b.Endpoint.Healthy }):
		// Some quorum is back. Only a diagnosis can tell whether it has the right data.
		s.State, s.Quorum, s.Writes = Unknown, etcdops.Quorum{}, etcdops.ClaimUnknown
	case s.State == Healthy && anyNode(func(a, b etcdops.NodeFacts) bool { return a.Readyz.OK && !b.Readyz.OK }):
		s.State = Degraded
	}
	if len(s.Alarms) > 0 && slices.Contains([]State{Healthy, Degraded, KubernetesDown}, s.State) {
		s.State = WritesBlocked
	}
	s.KubernetesDegraded = s.State == Degraded && v.State == etcdops.ClusterHealthy && s.Quorum == v.Quorum
	m.evaluateWrites(&s, diagnosedAt)
	return s
}

func listAlarms(f etcdops.Facts) (alarms []string, known bool) {
	for _, n := range f.Nodes {
		alarms, known = append(alarms, n.Endpoint.Alarms...), known || n.Endpoint.Answers
	}
	slices.Sort(alarms)
	return slices.Compact(alarms), known
}

func (m *Monitor) findOldest(f etcdops.Facts, diagnosedAt time.Time) time.Time {
	var times []time.Time
	for _, n := range f.Nodes {
		if CanPoll(n) {
			times = append(times, m.findMember(n.Node).polledAt)
		}
	}
	if len(times) == 0 {
		return diagnosedAt
	}
	return latest(diagnosedAt, slices.MinFunc(times, time.Time.Compare))
}

func convertVerdict(v etcdops.Verdict) State {
	switch v.State {
	case etcdops.ClusterQuorumLost, etcdops.ClusterNotFormed:
		return QuorumLost
	case etcdops.ClusterSplit:
		return Split
	case etcdops.ClusterReplaced:
		return Replaced
	case etcdops.ClusterHealthy, etcdops.ClusterDegraded:
	default:
		return Unknown
	}
	switch {
	case v.Kubernetes.State == etcdops.KubernetesDown:
		return KubernetesDown
	case v.State == etcdops.ClusterDegraded, v.Kubernetes.State == etcdops.KubernetesDegraded:
		return Degraded
	}
	return Healthy
}

// tally is what the polls say of the voters.
type tally struct {
	// failed are those that were seen not to serve. One that times out is neither healthy nor failed.
	healthy, failed int
	// lastRead is when the last successful linearizable read was sent, and lastFailure when the last voter stopped serving.
	lastRead, lastFailure time.Time
}

func (m *Monitor) countVoters(now etcdops.Facts, v etcdops.Verdict) tally {
	var t tally
	for _, voter := range v.Members {
		n, found := now.NodeByName(voter.Node)
		if !found || voter.Member.Learner || voter.State == etcdops.StateNoEtcd || voter.State == etcdops.StateRemoved {
			continue
		}
		e, polled := n.Endpoint, m.findMember(n.Node)
		if e.Healthy && voter.Healthy {
			t.healthy, t.lastRead = t.healthy+1, latest(t.lastRead, polled.polledAt)
			continue
		}
		t.lastFailure = latest(t.lastFailure, polled.changedAt)
		if e.Answers && !e.Healthy || strings.Contains(strings.ToLower(e.Error), "connection refused") {
			t.failed++
		}
	}
	return t
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// recountQuorum lowers the state after a member has failed. As in a diagnosis, quorum is lost only if the voters that
// cannot be seen could not make it up, and a linearizable read shows that it holds.
func (s *Status) recountQuorum(t tally) {
	q := &s.Quorum
	q.Healthy, q.Holds = t.healthy, t.healthy >= q.Needed || t.lastRead.After(t.lastFailure)
	switch {
	case s.State == Split || s.State == Replaced:
	case q.Holds && s.State == Healthy:
		s.State = Degraded
	case q.Holds:
	case q.Voters-t.failed < q.Needed:
		s.State, s.NoWritesSince = QuorumLost, t.lastFailure
	default:
		s.State = Unknown
	}
}

// evaluateWrites claims that writes work while the revision rises, and withdraws the diagnosis' claim once it stands.
func (m *Monitor) evaluateWrites(s *Status, diagnosedAt time.Time) {
	switch {
	case s.State == QuorumLost, s.State == WritesBlocked:
		s.Writes = etcdops.ClaimFailing
	case s.Writes == etcdops.ClaimFailing:
	case s.State != Unknown && !m.writtenAt.IsZero() && m.revisionAt.Sub(m.writtenAt) <= writeSilence:
		s.Writes = etcdops.ClaimWorking
	case s.State == Unknown, s.Writes != etcdops.ClaimWorking:
		s.Writes = etcdops.ClaimUnknown
	case m.revisionAt.Sub(latest(diagnosedAt, m.writtenAt)) > writeSilence:
		s.Writes, s.Outdated = etcdops.ClaimUnknown, true
	}
}
