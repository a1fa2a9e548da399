package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// memberAssessor weighs one member at a time with the causes that were found.
type memberAssessor struct {
	facts   etcdops.Facts
	cluster identity
	data    dataComparison
	quorum  etcdops.Quorum
	causes  causeList
}

// assessMembers gives every seat its state, its prospect and what is known of its data.
func assessMembers(view clusterView, causes causeList) seatList {
	a := memberAssessor{facts: view.facts, cluster: view.cluster, data: view.data, quorum: view.quorum, causes: causes}
	furthest := furthestIndex(view.facts, view.cluster)
	seats := listSeats(view.facts, view.nodes)
	for _, s := range seats {
		s.Node, s.Lag = s.Member.Node, -1
		c := s.node
		if c == nil {
			s.State, s.Why, s.prospect = nodeops.StateUnknown, msg.M("diagnosis.state.no-node"), elsewhere
			if isUnstartedElsewhere(s.Member) {
				s.State, s.Why = nodeops.StateUnstarted, why("unstarted")
			}
			continue
		}
		e := c.facts.Endpoint
		s.State, s.Why = a.stateOf(s, c)
		s.Healthy = s.State == nodeops.StateHealthy
		s.Leader = e.Answers && e.IsLeader()
		if e.Answers && (a.cluster.id == "" || e.ClusterID == a.cluster.id) {
			s.Lag = int64(furthest - e.RaftIndex) //nolint:gosec // furthest is at least this index
		}
		s.LogGone = c.logGone
		s.prospect = a.prospectOf(s, c)
		s.Sound, s.SoundKnown = a.soundness(s, c)
	}
	return seats
}

func (a memberAssessor) explainOtherData(e nodeops.EndpointFacts) msg.Msg {
	if a.cluster.excludes(e) {
		return why("wrong-cluster", "id", e.ClusterID)
	}
	return why("empty-cluster", "revision", e.Revision)
}

// stateOf is the state of a member, and why it is that.
func (a memberAssessor) stateOf(s *seat, c *nodeCase) (nodeops.MemberState, msg.Msg) {
	n, e := c.facts, c.facts.Endpoint
	if !n.Reachable && !e.Answers || n.Unasked() {
		return n.PlainState(), n.WhyNot()
	}
	switch {
	case n.Distro.NeedsNoMember() && !s.listed:
		return nodeops.StateNoEtcd, msg.M("distro.state.no-member", "agent", n.Distro.Agent)
	case c.notNeeded && a.facts.IsRetired(n):
		return nodeops.StateNoEtcd, why("retired")
	case a.servesOtherData(e):
		return nodeops.StateWrongCluster, a.explainOtherData(e)
	case slices.Contains(a.data.hashes.odd, n.Node):
		return nodeops.StateInconsistent, why("inconsistent")
	case a.isRemoved(s, c):
		return nodeops.StateRemoved, why("removed")
	case e.Answers:
		return a.answeringState(s, c)
	case s.listed && s.Member.Unstarted():
		return nodeops.StateUnstarted, why("unstarted")
	case !s.listed && len(a.facts.Members) > 0 && !n.Service.Running():
		return outsideState(a.facts, n)
	}
	return silentState(n)
}

// servesOtherData reports whether a member responds for another cluster, or for an empty one.
func (a memberAssessor) servesOtherData(e nodeops.EndpointFacts) bool {
	return e.Answers && (a.cluster.excludes(e) || a.data.servesEmpty())
}

// outsideState is the state of a node on which the cluster has no member.
func outsideState(f etcdops.Facts, n nodeops.NodeFacts) (nodeops.MemberState, msg.Msg) {
	switch {
	case n.Bare():
		return nodeops.StateNoEtcd, why("no-etcd")
	case f.Spare(n):
		return nodeops.StateNoEtcd, why("never-started")
	}
	return nodeops.StateRemoved, why("not-listed")
}

func why(id string, pairs ...any) msg.Msg { return msg.M("diagnosis.state."+id, pairs...) }

// isRemoved: its own log says so, or it answers under an id that the
// membership does not know.
func (a memberAssessor) isRemoved(s *seat, c *nodeCase) bool {
	return a.causes.has(c.facts.Node, "removed-member") || a.causes.has(c.facts.Node, causeTombstone) ||
		!s.listed && len(a.facts.Members) > 0 && !a.cluster.separate && c.facts.Endpoint.Answers && !isMemberID(a.facts.Members, c.facts.Endpoint.MemberID)
}

// answeringState is the state of a member of this cluster whose endpoint answers.
func (a memberAssessor) answeringState(s *seat, c *nodeCase) (nodeops.MemberState, msg.Msg) {
	e := c.facts.Endpoint
	switch {
	case s.Member.Learner || e.Learner:
		return nodeops.StateLearner, why("learner")
	case c.healthy:
		return nodeops.StateHealthy, why("healthy")
	case a.cluster.isUndecided():
		return nodeops.StateUnknown, why("split", "id", e.ClusterID)
	case e.LeaderID == "" || !a.quorum.Holds:
		return nodeops.StateNoQuorum, why("no-quorum")
	}
	return nodeops.StateNotAnswering, why("reads-fail", "error", answer(e.HealthError))
}

// silentState is the state of a member that does not answer.
func silentState(n nodeops.NodeFacts) (nodeops.MemberState, msg.Msg) {
	u, st := n.Service, n.PlainState()
	switch {
	case u.FailsAgainAndAgain():
		return st, why("retrying", "n", max(1, u.Restarts))
	case st == nodeops.StateFailed:
		return st, why("failed", "result", etcdlog.Sanitize(u.Result), "status", u.ExitStatus)
	case st == nodeops.StateStopped && u.Held:
		return st, why("masked")
	case st == nodeops.StateNotAnswering:
		return st, why("not-answering", "error", answer(n.Endpoint.Error))
	}
	return st, why(string(st)) // starting, stopped, unknown
}

// answer says in words what came instead of an answer. What is no mere silence (a
// refused certificate, say) is quoted: its details decide.
func answer(text string) msg.Msg {
	for _, known := range []struct{ part, id string }{
		{"connection refused", "refused"},
		{"deadline exceeded", "silent"},
		{"i/o timeout", "silent"},
		{"cannot be reached from the node", "no-port"},
	} {
		if strings.Contains(text, known.part) {
			return msg.M("diagnosis.answer." + known.id)
		}
	}
	return msg.Raw(etcdlog.Sanitize(text))
}

// prospectOf weighs a member's state with its causes.
func (a memberAssessor) prospectOf(s *seat, c *nodeCase) prospect {
	n := c.facts
	if c.notNeeded {
		return unneeded
	}
	switch s.State {
	case nodeops.StateUnreachable, nodeops.StateNoAccess:
		return unseen
	case nodeops.StateHealthy, nodeops.StateNoQuorum:
		return a.prospectOfAnswering(n.Node)
	case nodeops.StateLearner:
		return joining
	case nodeops.StateInconsistent:
		return broken
	case nodeops.StateWrongCluster:
		return a.prospectOfOther(n)
	default:
	}
	if n.Endpoint.Answers && a.cluster.isUndecided() {
		return foreign
	}
	outside := a.causes.listKeepingDown(n.Node)
	if a.causes.provesBadData(n.Node, a.data.hashes) {
		if slices.ContainsFunc(outside, func(o etcdops.Cause) bool { return !kindOf(o.ID).RejoinFixes }) {
			return fixable
		}
		return broken
	}
	if len(outside) > 0 {
		return fixable
	}
	return prospectByService(a.causes, s, c)
}

// prospectOfOther judges a member that serves another cluster than theirs.
func (a memberAssessor) prospectOfOther(n nodeops.NodeFacts) prospect {
	if a.data.servesEmpty() || a.isLesserCluster(n) || a.cluster.isGivenUp(n.Node) {
		return broken
	}
	return foreign
}

// isLesserCluster reports whether a node that serves another cluster plainly
// holds nothing that the reference cluster lacks: it is alone in it, and a
// comparison shows no object of its own, or else its revision is below the reference's.
func (a memberAssessor) isLesserCluster(n nodeops.NodeFacts) bool {
	if len(n.Endpoint.OwnMembers) > 1 || a.cluster.separate {
		return false
	}
	own, _ := a.facts.Copies.Of(n.Node)
	if to := own.To; to.Line != etcddb.Unknown && to.Line != etcddb.Foreign && to.First.Count() == 0 && !to.MayHaveParted {
		return true
	}
	for _, other := range a.facts.Nodes {
		e := other.Endpoint
		if e.Answers && e.ClusterID == a.cluster.id && e.Revision > n.Endpoint.Revision {
			return true
		}
	}
	return false
}

// prospectOfAnswering judges a member that serves, or would with peers.
func (a memberAssessor) prospectOfAnswering(node string) prospect {
	switch {
	case slices.Contains(a.data.hashes.split, node):
		return doubtful
	case a.causes.has(node, "raft-lost-log"):
		return broken // without a leader nobody tells it what it has forgotten
	}
	return serving
}

// prospectByService judges a member that is down or silent and against whose data
// nothing is known.
func prospectByService(causes causeList, s *seat, c *nodeCase) prospect {
	u := c.facts.Service
	switch {
	case c.facts.Endpoint.Answers: // it answers, but reads through it fail
		return restartable
	case c.onItsWay:
		return joining
	case u.Running(), s.listed && s.Member.Unstarted():
		return restartable
	case s.LogGone || !c.isDataIntact():
		return failing
	case u.ComingUp() && !u.FailsAgainAndAgain(): // for too long
		return restartable
	case u.State == nodeops.ServiceStopped, killed(u), causes.has(c.facts.Node, "host-crash"):
		return restartable
	case u.State == nodeops.ServiceFailed && u.Result == nodeops.ResultTimeout:
		// A start that was given up on: without quorum etcd cannot become ready
		// (docs/dev/etcd.md). It says nothing against the member.
		return restartable
	case wasFull(causes, c), wasUnableToListen(causes, c):
		return restartable
	case u.State == nodeops.ServiceFailed && u.Restarts == 0 && !hasLoggedError(c):
		return restartable
	}
	return failing
}

// wasFull: it ended over a full disk, and there is room now.
func wasFull(causes causeList, c *nodeCase) bool {
	return roomy(c.facts) && slices.ContainsFunc(causes, func(k etcdops.Cause) bool {
		return k.ID == "disk-full" && k.Node == c.facts.Node
	})
}

// wasUnableToListen reports whether etcd was given up on over a port or an address that it could have now.
func wasUnableToListen(causes causeList, c *nodeCase) bool {
	return c.facts.Service.State == nodeops.ServiceFailed && slices.ContainsFunc(causes, func(k etcdops.Cause) bool {
		return (k.ID == "port-in-use" || k.ID == addressAbsent) && k.Node == c.facts.Node && !isCredible(k)
	})
}

// hasLoggedError reports whether the newest run has a line at level error or above.
func hasLoggedError(c *nodeCase) bool {
	r := c.newest()
	return r != nil && slices.ContainsFunc(r.lines, etcdlog.Line.IsError)
}

// soundness is what is known of a member's data: true only on positive
// evidence, and known only where there is some.
func (a memberAssessor) soundness(s *seat, c *nodeCase) (sound, isKnown bool) {
	ok := false
	switch s.prospect {
	case broken:
		return false, true
	case serving:
		ok = true
	case joining:
		r := c.newest()
		ok = c.facts.Endpoint.Answers || c.facts.Endpoint.PeerAnswers || r != nil && r.Loaded > 0
	case restartable:
		ok = (!s.listed || !s.Member.Unstarted()) && endedSound(a.causes, c)
	case fixable:
		ok = !a.causes.provesBadData(c.facts.Node, a.data.hashes) && c.isDataIntact() &&
			lists.All(a.causes.listOutside(c.facts.Node), func(o etcdops.Cause) bool { return kindOf(o.ID).SparesData })
	default:
	}
	return ok, ok
}

// endedSound reports whether a member that is down was ended by something that
// leaves its data whole, and they look so.
func endedSound(causes causeList, c *nodeCase) bool {
	return c.isDataIntact() && slices.ContainsFunc(causes.listCredible(c.facts.Node), func(o etcdops.Cause) bool {
		return kindOf(o.ID).SparesData || o.ID == "unknown" && killed(c.facts.Service)
	})
}
