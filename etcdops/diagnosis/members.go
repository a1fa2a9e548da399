package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/etcdlog"
)

// prospect says what can become of a member: what the choice of a procedure
// rests on.
type prospect string

const (
	serving     prospect = "serving"     // takes part in a quorum, or would with peers
	joining     prospect = "joining"     // starting, learning or waiting: in order as far as seen
	restartable prospect = "restartable" // down, and nothing speaks against its data
	fixable     prospect = "fixable"     // down for a cause outside its data
	failing     prospect = "failing"     // ends by itself, for a reason not understood
	broken      prospect = "broken"      // its data are broken, lost or foreign: positively known
	foreign     prospect = "foreign"     // serves another cluster whose worth is not known
	doubtful    prospect = "doubtful"    // its data differ, and which side is right is not known
	unseen      prospect = "unseen"      // its host could not be looked at
	elsewhere   prospect = "elsewhere"   // a member without a node of ours
	unneeded    prospect = "unneeded"    // a machine without etcd that may stay so
)

// judgeMembers gives every seat its state, its prospect and what is known of
// its data.
func (j *judge) judgeMembers() {
	furthest := j.furthestIndex()
	for i := range j.members {
		s := &j.members[i]
		c := j.nodeOf(s)
		s.MemberVerdict = etcdops.MemberVerdict{Member: s.m, Node: s.m.Node, Lag: -1}
		if c == nil {
			s.State, s.prospect = etcdops.StateUnknown, elsewhere
			s.Why = msg.M("diagnosis.state.no-node")
			continue
		}
		s.Node = c.facts.Node
		if s.Member.Node == "" {
			s.Member.Node = c.facts.Node
		}
		s.State, s.Why = j.stateOf(s, c)
		s.Healthy = s.State == etcdops.StateHealthy
		s.Leader = c.facts.Endpoint.Answers && c.facts.Endpoint.IsLeader()
		if e := c.facts.Endpoint; e.Answers && (j.cluster == "" || e.ClusterID == j.cluster) {
			s.Lag = int64(furthest - e.RaftIndex)
		}
		s.LogGone = j.logGone(c)
		s.prospect = j.prospectOf(s, c)
		s.Sound, s.SoundKnown = j.soundness(s, c)
	}
}

func (j *judge) furthestIndex() uint64 {
	var furthest uint64
	for _, n := range j.f.Nodes {
		if n.Endpoint.Answers && (j.cluster == "" || n.Endpoint.ClusterID == j.cluster) {
			furthest = max(furthest, n.Endpoint.RaftIndex)
		}
	}
	return furthest
}

// stateOf is the state of a member, and why it is that.
func (j *judge) stateOf(s *seat, c *nodeCase) (etcdops.MemberState, msg.Msg) {
	n, e := c.facts, c.facts.Endpoint
	if !n.Reachable && !e.Answers || n.Unasked() {
		return n.PlainState(), n.WhyNot()
	}
	switch {
	case n.Distro.NeedsNoMember() && !s.listed:
		return etcdops.StateNoEtcd, msg.M("distro.state.no-member", "agent", n.Distro.Agent)
	case j.servesOtherData(e):
		if j.inOtherCluster(e) {
			return etcdops.StateWrongCluster, why("wrong-cluster", "id", e.ClusterID)
		}
		return etcdops.StateWrongCluster, why("empty-cluster", "revision", e.Revision)
	case slices.Contains(j.hashes.odd, n.Node):
		return etcdops.StateInconsistent, why("inconsistent")
	case j.isRemoved(s, c):
		return etcdops.StateRemoved, why("removed")
	case e.Answers:
		return j.answeringState(s, c)
	case s.listed && s.m.Unstarted():
		return etcdops.StateUnstarted, why("unstarted")
	case !s.listed && len(j.f.Members) > 0 && !n.Service.Running():
		return j.outsideState(n)
	}
	return silentState(n)
}

// servesOtherData reports whether a member responds for another cluster, or for an empty one.
func (j *judge) servesOtherData(e etcdops.EndpointFacts) bool {
	return e.Answers && (j.inOtherCluster(e) || j.strangers.empty || j.replaced.is)
}

// outsideState is the state of a node on which the cluster has no member.
func (j *judge) outsideState(n etcdops.NodeFacts) (etcdops.MemberState, msg.Msg) {
	switch {
	case n.Bare():
		return etcdops.StateNoEtcd, why("no-etcd")
	case j.f.Spare(n):
		return etcdops.StateNoEtcd, why("never-started")
	}
	return etcdops.StateRemoved, why("not-listed")
}

// inOtherCluster reports whether a member tells the id of another cluster than this one.
func (j *judge) inOtherCluster(e etcdops.EndpointFacts) bool {
	return j.cluster != "" && e.ClusterID != "" && e.ClusterID != j.cluster
}

func why(id string, pairs ...any) msg.Msg { return msg.M("diagnosis.state."+id, pairs...) }

// isRemoved: its own log says so, or it answers under an id that the
// membership does not know.
func (j *judge) isRemoved(s *seat, c *nodeCase) bool {
	return j.has(c.facts.Node, "removed-member") || j.has(c.facts.Node, causeTombstone) ||
		!s.listed && len(j.f.Members) > 0 && !j.separate && c.facts.Endpoint.Answers && !j.isMemberID(c.facts.Endpoint.MemberID)
}

// answeringState is the state of a member of this cluster whose endpoint answers.
func (j *judge) answeringState(s *seat, c *nodeCase) (etcdops.MemberState, msg.Msg) {
	e := c.facts.Endpoint
	switch {
	case s.m.Learner || e.Learner:
		return etcdops.StateLearner, why("learner")
	case c.healthy:
		return etcdops.StateHealthy, why("healthy")
	case j.cluster == "" && len(j.rivals) > 0:
		return etcdops.StateUnknown, why("split", "id", e.ClusterID)
	case e.LeaderID == "" || !j.quorum.Holds:
		return etcdops.StateNoQuorum, why("no-quorum")
	}
	return etcdops.StateNotAnswering, why("reads-fail", "error", answer(e.HealthError))
}

// silentState is the state of a member that does not answer.
func silentState(n etcdops.NodeFacts) (etcdops.MemberState, msg.Msg) {
	u, st := n.Service, n.PlainState()
	switch {
	case u.FailsAgainAndAgain():
		return st, why("retrying", "n", max(1, u.Restarts))
	case st == etcdops.StateFailed:
		return st, why("failed", "result", etcdlog.Sanitize(u.Result), "status", u.ExitStatus)
	case st == etcdops.StateStopped && u.Held:
		return st, why("masked")
	case st == etcdops.StateNotAnswering:
		return st, why("not-answering", "error", answer(n.Endpoint.Error))
	}
	return st, why(string(st)) // starting, stopped, unknown
}

// prospectOf weighs a member's state with its causes.
func (j *judge) prospectOf(s *seat, c *nodeCase) prospect {
	n := c.facts
	if j.notNeeded(c) {
		return unneeded
	}
	switch s.State {
	case etcdops.StateUnreachable, etcdops.StateNoAccess:
		return unseen
	case etcdops.StateHealthy, etcdops.StateNoQuorum:
		return j.prospectOfAnswering(n.Node)
	case etcdops.StateLearner:
		return joining
	case etcdops.StateInconsistent:
		return broken
	case etcdops.StateWrongCluster:
		return j.prospectOfOther(n)
	default:
	}
	if n.Endpoint.Answers && j.cluster == "" && len(j.rivals) > 0 {
		return foreign
	}
	outside := j.keepsDown(n.Node)
	if j.dataCause(n.Node) {
		if slices.ContainsFunc(outside, func(o etcdops.Cause) bool { return !j.rules.Causes[o.ID].RejoinFixes }) {
			return fixable
		}
		return broken
	}
	if len(outside) > 0 {
		return fixable
	}
	return j.prospectByService(s, c)
}

// prospectOfOther judges a member that serves another cluster than theirs.
func (j *judge) prospectOfOther(n etcdops.NodeFacts) prospect {
	if j.strangers.empty || j.replaced.is || j.lesserCluster(n) || j.givenUp(n.Node) {
		return broken
	}
	return foreign
}

// prospectOfAnswering judges a member that serves, or would with peers.
func (j *judge) prospectOfAnswering(node string) prospect {
	switch {
	case slices.Contains(j.hashes.split, node):
		return doubtful
	case j.has(node, "raft-lost-log"):
		return broken // without a leader nobody tells it what it has forgotten
	}
	return serving
}

// prospectByService judges a member that is down or silent and against whose data
// nothing is known.
func (j *judge) prospectByService(s *seat, c *nodeCase) prospect {
	u := c.facts.Service
	switch {
	case c.facts.Endpoint.Answers: // it answers, but reads through it fail
		return restartable
	case j.onItsWay(c):
		return joining
	case u.Running(), s.listed && s.m.Unstarted():
		return restartable
	case s.LogGone || !j.intact(c):
		return failing
	case u.ComingUp() && !u.FailsAgainAndAgain(): // for too long
		return restartable
	case u.State == etcdops.ServiceStopped, killed(u), j.has(c.facts.Node, "host-crash"):
		return restartable
	case u.State == etcdops.ServiceFailed && u.Result == etcdops.ResultTimeout:
		// A start that was given up on: without quorum etcd cannot become ready
		// (docs/etcd.md). It says nothing against the member.
		return restartable
	case j.wasFull(c):
		return restartable
	case u.State == etcdops.ServiceFailed && u.Restarts == 0 && len(lastErrors(c)) == 0:
		return restartable
	}
	return failing
}

// wasFull: it ended over a full disk, and there is room now.
func (j *judge) wasFull(c *nodeCase) bool {
	return roomy(c.facts) && slices.ContainsFunc(j.causes, func(k etcdops.Cause) bool {
		return k.ID == "disk-full" && k.Node == c.facts.Node
	})
}

// onItsWay reports whether a member is starting, or has started and looks for
// its peers, with nothing that speaks of a failure.
func (j *judge) onItsWay(c *nodeCase) bool {
	u := c.facts.Service
	switch {
	case u.Running():
		return j.waits(c)
	case !u.ComingUp(), j.quorum.Holds && u.SinceSeconds >= startsFor && !u.FailsAgainAndAgain():
		return false
	}
	return j.waits(c) && !killed(u) || !u.FailsAgainAndAgain()
}

// lastErrors are the lines of the newest run at level error and above.
func lastErrors(c *nodeCase) []etcdlog.Line {
	var list []etcdlog.Line
	if r := c.newest(); r != nil {
		for _, l := range r.lines {
			if l.IsError() {
				list = append(list, l)
			}
		}
	}
	return list
}

// intact reports whether the data directory looks as a sound one does. Where
// it could not be looked at, it is not called intact.
func (j *judge) intact(c *nodeCase) bool {
	d := c.facts.Data
	return d.Error == "" && d.Exists && d.HasMember && c.facts.HasLog()
}

// soundness is what is known of a member's data: true only on positive
// evidence, and known only where there is some.
func (j *judge) soundness(s *seat, c *nodeCase) (sound, isKnown bool) {
	ok := false
	switch s.prospect {
	case broken:
		return false, true
	case serving:
		ok = true
	case joining:
		r := c.newest()
		ok = c.facts.Endpoint.Answers || c.facts.Endpoint.PeerAnswers || r != nil && r.loaded
	case restartable:
		ok = (!s.listed || !s.m.Unstarted()) && j.endedSound(c)
	case fixable:
		ok = !j.dataCause(c.facts.Node) && j.intact(c) &&
			all(j.openOutside(c.facts.Node), func(o etcdops.Cause) bool { return j.rules.Causes[o.ID].SparesData })
	default:
	}
	return ok, ok
}

// endedSound reports whether a member that is down was ended by something that
// leaves its data whole, and they look so.
func (j *judge) endedSound(c *nodeCase) bool {
	return j.intact(c) && slices.ContainsFunc(j.causes, func(o etcdops.Cause) bool {
		return o.Node == c.facts.Node && o.Confidence.Weight() > 1 &&
			(j.rules.Causes[o.ID].SparesData || o.ID == "unknown" && killed(c.facts.Service))
	})
}

// borne are causes outside the data that etcd starts and serves with, if slowly
// (etcd tuning documentation; FAQ, "slow applying").
var borne = []string{"slow-disk", "clock-skew", "network-partition"}

// keepsDown lists the causes outside the data that keep a node's member down.
// What it bore until somebody stopped it does not.
func (j *judge) keepsDown(node string) []etcdops.Cause {
	list := j.openOutside(node)
	if !j.has(node, "stopped-by-supervisor") {
		return list
	}
	return slices.DeleteFunc(list, func(c etcdops.Cause) bool { return slices.Contains(borne, c.ID) })
}

// openOutside lists the causes outside the data of a node, known with more than
// a suspicion.
func (j *judge) openOutside(node string) []etcdops.Cause {
	var list []etcdops.Cause
	for _, c := range j.causes {
		if c.Node == node && c.Outside && c.Confidence.Weight() > 1 {
			list = append(list, c)
		}
	}
	return list
}

// dataCause reports whether it is positively known that a node's data are
// broken, lost or foreign. Data that differ count only where a majority of
// voters holds other data: otherwise the odd one may be the right one.
func (j *judge) dataCause(node string) bool {
	for _, c := range j.causes {
		if c.Node != node || !c.Data || c.Confidence.Weight() < 2 {
			continue
		}
		if c.ID != "data-inconsistent" {
			return true
		}
		if slices.Contains(j.hashes.odd, node) {
			return true
		}
		if c.Confidence == etcdops.Likely && !slices.Contains(j.hashes.split, node) &&
			len(j.hashes.split) == 0 && j.hashes.compared >= j.quorum.Needed && !j.compared(node) {
			return true // it refused to start beside a majority that agrees
		}
	}
	return false
}

// compared reports whether a node's own hash is among those compared.
func (j *judge) compared(node string) bool {
	c := j.caseOf(node)
	return c != nil && c.facts.Endpoint.Answers && c.facts.Endpoint.Hash != "" && j.f.HashRevision != 0
}

// lesserCluster reports whether a node that serves another cluster plainly
// holds nothing that the reference cluster lacks: it is alone in it, and its
// revision is below the reference's.
func (j *judge) lesserCluster(n etcdops.NodeFacts) bool {
	if len(n.Endpoint.OwnMembers) > 1 || j.separate {
		return false
	}
	for _, other := range j.f.Nodes {
		e := other.Endpoint
		if e.Answers && e.ClusterID == j.cluster && e.Revision > n.Endpoint.Revision {
			return true
		}
	}
	return false
}

// rankCauses puts the best first: what explains before what is explained, the
// sure before the suspected, roots before what usually follows from them.
func (j *judge) rankCauses() {
	explainedBy := func(c etcdops.Cause) bool {
		if n, _ := j.f.NodeByName(c.Node); asideByRun(j.f, n) != "" && c.ID != "stopped-by-supervisor" {
			return true // it is the half-done work of that run
		}
		return slices.ContainsFunc(j.causes, func(o etcdops.Cause) bool {
			return o.Node == c.Node && o.ID != c.ID && o.Confidence.Weight() > 1 &&
				slices.Contains(j.rules.Causes[o.ID].Explains, c.ID)
		})
	}
	score := func(c etcdops.Cause) [4]int {
		s := [4]int{}
		if explainedBy(c) {
			s[0] = 1
		}
		switch {
		case c.ID == "quorum-lost":
			s[0] = 3
		case c.ID == "unknown" && c.Confidence == etcdops.Possible:
			s[0] = 2
		}
		s[1] = -c.Confidence.Weight()
		s[2] = j.rules.Rank(c.ID)
		s[3] = slices.IndexFunc(j.nodes, func(n nodeCase) bool { return n.facts.Node == c.Node })
		return s
	}
	slices.SortStableFunc(j.causes, func(a, b etcdops.Cause) int {
		x, y := score(a), score(b)
		return slices.Compare(x[:], y[:])
	})
}
