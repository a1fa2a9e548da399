package monitor

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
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
// All parts of a screen are drawn from it, so that they cannot disagree.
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
	// Superseded means that the causes and the advice no longer hold: a healthy cluster has failed, quorum has gone or
	// returned, or a member that is down was started or stopped.
	Superseded bool
	// Facts and Members are those of the diagnosis, as the polls have changed them.
	Facts   etcdops.Facts
	Members []etcdops.MemberVerdict
	// Unresponsive counts the voters that were asked for their status and did not return it.
	Unresponsive int
}

// writeSilence is how long a working Kubernetes writes nothing at most: its components renew their leases every ten
// seconds or sooner.
const writeSilence = 15 * time.Second

// Evaluate returns the status. diagnosedAt is when the verdict arrived.
func (m *Monitor) Evaluate(f etcdops.Facts, v etcdops.Verdict, diagnosedAt time.Time) Status {
	s := Status{Quorum: v.Quorum, Writes: v.Kubernetes.Writes, NoWritesSince: v.NoWritesSince, At: m.findOldest(f, diagnosedAt)}
	now := m.UpdateFacts(f)
	anyNode := func(is func(before, now nodeops.NodeFacts) bool) bool {
		for i, n := range now.Nodes {
			if is(f.Nodes[i], n) {
				return true
			}
		}
		return false
	}
	s.Outdated = anyNode(contradicts)
	s.Alarms, s.AlarmsKnown = listAlarms(now)
	switch s.State = ConvertStates(v.State, v.Kubernetes.State); {
	case anyNode(func(a, b nodeops.NodeFacts) bool { return a.Endpoint.Healthy && !b.Endpoint.Healthy }):
		s.recountQuorum(m.countVoters(now, v))
	case s.State == QuorumLost && anyNode(func(a, b nodeops.NodeFacts) bool { return !a.Endpoint.Healthy && b.Endpoint.Healthy }):
		// Some quorum is back. Only a diagnosis can tell whether it has the right data.
		s.State, s.Quorum, s.Writes = Unknown, etcdops.Quorum{}, etcdops.ClaimUnknown
	case s.State == Healthy && anyNode(func(a, b nodeops.NodeFacts) bool { return a.Readyz.OK && !b.Readyz.OK }):
		s.State = Degraded
	}
	if len(s.Alarms) > 0 && slices.Contains([]State{Healthy, Degraded, KubernetesDown}, s.State) {
		s.State = WritesBlocked
	}
	s.KubernetesDegraded = s.State == Degraded && v.State == etcdops.ClusterHealthy && s.Quorum == v.Quorum
	s.Superseded = supersedes(s.State, ConvertStates(v.State, v.Kubernetes.State)) && s.Outdated || anyNode(hasOtherCause)
	m.evaluateWrites(&s, diagnosedAt)
	s.Facts = now
	s.Facts.Nodes = ShareQuotaAlarm(now.Nodes)
	s.updateMembers(f, v)
	return s
}

func contradicts(diagnosed, now nodeops.NodeFacts) bool {
	return !isSameState(diagnosed.Endpoint, now.Endpoint) || diagnosed.Readyz.OK != now.Readyz.OK || hasServiceChanged(diagnosed.Service, now.Service)
}

// hasOtherCause reports whether what the diagnosis has said of a member is over, or lacks an alarm.
func hasOtherCause(diagnosed, now nodeops.NodeFacts) bool {
	isBack := !diagnosed.Endpoint.Answers && now.Endpoint.Healthy
	hasNewAlarm := len(diagnosed.Endpoint.Alarms) == 0 && len(now.Endpoint.Alarms) > 0
	return isBack || hasNewAlarm || wasStartedOrStopped(diagnosed, now)
}

func supersedes(now, diagnosed State) bool {
	return now != diagnosed && (diagnosed == Healthy || diagnosed == QuorumLost || now == QuorumLost)
}

// updateMembers lowers the state of the members that have failed since the diagnosis.
func (s *Status) updateMembers(diagnosed etcdops.Facts, v etcdops.Verdict) {
	s.Members = slices.Clone(v.Members)
	for i := range s.Members {
		member := &s.Members[i]
		at := slices.IndexFunc(s.Facts.Nodes, func(n nodeops.NodeFacts) bool { return n.Node == member.Node })
		if at < 0 {
			continue
		}
		before, e := diagnosed.Nodes[at].Endpoint, &s.Facts.Nodes[at].Endpoint
		if s.State == QuorumLost && s.Superseded { // A survivor's last read is older than that, and its next one hangs.
			e.Healthy, e.LeaderID = false, ""
		}
		switch {
		case before.Answers && !e.Answers, before.Healthy && !e.Healthy, hasServiceChanged(diagnosed.Nodes[at].Service, s.Facts.Nodes[at].Service):
			member.State, member.Healthy, member.Leader = s.Facts.Nodes[at].PlainState(), false, false
		case !before.Healthy && e.Healthy: // Only a diagnosis can tell whether it serves the right data.
			member.State, member.Leader = nodeops.StateUnknown, e.IsLeader()
		case member.Healthy && e.RaftIndex != before.RaftIndex: // Members are polled at different moments, so each is compared with itself.
			member.Leader, member.Lag = e.IsLeader(), int64(e.RaftIndex-min(e.Applied, e.RaftIndex)) //nolint:gosec // A negative lag is shown as unknown.
		}
		s.settleMember(member, *e)
	}
}

// settleMember fits a member to the state of the cluster, and counts it if it does not respond.
func (s *Status) settleMember(member *etcdops.MemberVerdict, e nodeops.EndpointFacts) {
	if s.State == QuorumLost { // A leader steps down only some seconds after it has lost its quorum.
		member.Leader = member.Leader && member.Healthy
	}
	if isVoter(*member) && e.Asked && !e.Answers && !e.Denied {
		s.Unresponsive++
	}
}

func isVoter(m etcdops.MemberVerdict) bool {
	return !m.Member.Learner && m.State != nodeops.StateNoEtcd && m.State != nodeops.StateRemoved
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

// IsOutage reports whether the cluster cannot be used in this state. Every screen shows such a state in red.
func (s State) IsOutage() bool { return s != Healthy && s != Degraded && s != Unknown }

// ConvertStates returns the one word for what a verdict says of etcd and of Kubernetes.
func ConvertStates(cluster etcdops.ClusterState, kubernetes etcdops.KubernetesState) State {
	switch cluster {
	case etcdops.ClusterQuorumLost, etcdops.ClusterNotFormed:
		return QuorumLost
	case etcdops.ClusterSplit:
		return Split
	case etcdops.ClusterReplaced:
		return Replaced
	case etcdops.ClusterHealthy, etcdops.ClusterDegraded:
	default:
		if kubernetes != etcdops.KubernetesDown {
			return Unknown
		}
	}
	switch {
	case kubernetes == etcdops.KubernetesDown:
		return KubernetesDown
	case cluster == etcdops.ClusterDegraded, kubernetes == etcdops.KubernetesDegraded:
		return Degraded
	}
	return Healthy
}

// tally is what the polls say of the voters.
type tally struct {
	// failed are those that were seen not to serve. One whose node cannot be reached is neither healthy nor failed.
	healthy, failed int
	// lastRead is when the last successful linearizable read was sent, and lastFailure when the last voter stopped serving.
	lastRead, lastFailure time.Time
}

func (m *Monitor) countVoters(now etcdops.Facts, v etcdops.Verdict) tally {
	var t tally
	for _, voter := range v.Members {
		n, found := now.NodeByName(voter.Node)
		if !found || !isVoter(voter) {
			continue
		}
		e, polled := n.Endpoint, m.findMember(n.Node)
		if e.Healthy && voter.Healthy {
			t.healthy, t.lastRead = t.healthy+1, latest(t.lastRead, polled.polledAt)
			continue
		}
		t.lastFailure = latest(t.lastFailure, polled.changedAt)
		// One failed read through a member that had a leader is what every election looks like.
		electing := e.LeaderID != "" && polled.polledAt.Equal(polled.changedAt)
		if e.Answers && !e.Healthy && !electing || e.Frozen || strings.Contains(strings.ToLower(e.Error), "connection refused") {
			t.failed++
		}
	}
	return t
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// recountQuorum lowers the state after a member has failed.
func (s *Status) recountQuorum(t tally) {
	q := &s.Quorum
	voters := majority.Tally{Voters: q.Voters, Healthy: t.healthy, Unseen: q.Voters - t.healthy - t.failed, Read: t.lastRead.After(t.lastFailure)}
	q.Healthy, q.Holds = t.healthy, voters.Holds()
	switch {
	case s.State == Split || s.State == Replaced:
	case q.Holds && s.State == Healthy:
		s.State = Degraded
	case q.Holds:
	case voters.IsLost():
		s.State, s.NoWritesSince, q.Healthy = QuorumLost, t.lastFailure, 0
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

// ShareQuotaAlarm returns the nodes with NOSPACE on every member of a cluster in which one has raised it. All of them
// refuse writes, whichever has the alarm and whenever it was polled.
func ShareQuotaAlarm(nodes []nodeops.NodeFacts) []nodeops.NodeFacts {
	shared := slices.Clone(nodes)
	for i := range shared {
		e := &shared[i].Endpoint
		hasRaised := func(o nodeops.NodeFacts) bool {
			return o.Endpoint.ClusterID == e.ClusterID && slices.Contains(o.Endpoint.Alarms, etcdops.AlarmNoSpace)
		}
		if len(e.Alarms) == 0 && e.Answers && slices.ContainsFunc(nodes, hasRaised) {
			e.Alarms = []string{etcdops.AlarmNoSpace}
		}
	}
	return shared
}
