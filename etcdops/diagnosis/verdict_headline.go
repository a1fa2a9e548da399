package diagnosis

import (
	"reflect"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// writeHeadline returns the one sentence for the top of the screen: what is down, what
// quorum says, whether writes work.
func writeHeadline(view clusterView, seats seatList, state etcdops.ClusterState) msg.Msg {
	q := view.quorum
	args := []any{"healthy", q.Healthy, "needed", q.Needed, "voters", q.Voters}
	if !view.nodes.isAnyReachable() {
		if !lists.All(view.nodes, func(c *nodeCase) bool { return c.facts.Silent() }) {
			return msg.M("diagnosis.head.no-login", "n", len(view.nodes))
		}
		return msg.M("diagnosis.head.no-host", "n", len(view.nodes))
	}
	switch state {
	case etcdops.ClusterReplaced:
		return headOfReplacement(view.data.replaced)
	case etcdops.ClusterSplit:
		if view.cluster.separate {
			return msg.M("diagnosis.head.separate", "clusters", len(view.cluster.rivals)+min(1, len(view.cluster.id)))
		}
		if view.data.strangers.empty {
			return msg.M("diagnosis.head.empty", "nodes", view.data.strangers.nodes)
		}
		if view.data.ahead.Kind != "" {
			return describeSplit(view.data.ahead)
		}
		return msg.M("diagnosis.head.split", args...)
	case etcdops.ClusterNotFormed:
		return msg.M("diagnosis.head.not-formed", args...)
	case etcdops.ClusterUnknown:
		return msg.M("diagnosis.head.quorum-unseen", append(args, "n", seats.countUnseen(view.quorum))...)
	case etcdops.ClusterQuorumLost:
		return msg.M("diagnosis.head.quorum-lost", args...)
	case etcdops.ClusterHealthy:
		if learners := seats.listLearners(); len(learners) > 0 {
			return msg.M("diagnosis.head.learning", append(args, "learners", learners)...)
		}
		return msg.M("diagnosis.head.healthy", append(args, "n", len(seats)-seats.countSpares())...)
	default:
		return describeDegraded(view.facts, view.nodes, seats, args)
	}
}

// describeSplit counts what people have changed on each side.
func describeSplit(ahead etcdops.Copy) msg.Msg {
	to := ahead.CompareEdits()
	if to.Line == etcddb.Newer && to.First.Count() > 0 {
		return msg.M("diagnosis.head.newer", "node", ahead.Node, "n", to.First.Count())
	}
	return msg.M("diagnosis.head.diverged", "node", ahead.Node, "mine", to.First.Count(), "theirs", to.Second.Count())
}

// headOfReplacement says first of all that what serves is not theirs.
func headOfReplacement(replaced replacement) msg.Msg {
	if born := replaced.served.Created; !born.IsZero() {
		return msg.M("diagnosis.head.replaced", "since", shortTime(born))
	}
	return msg.M("diagnosis.head.replaced-empty")
}

// describeDegraded returns the headline while quorum holds: how many are down, or what else keeps
// the cluster from being healthy.
func describeDegraded(f etcdops.Facts, nodes nodeList, seats seatList, args []any) msg.Msg {
	writes := describeWrites(nodes)
	args = append(args, "writes", writes)
	// Of a member on a host that does not answer nobody has seen that it is down.
	down, away, odd := 0, 0, 0
	// A member without a node is that of an unreachable node that no member is known
	// to have, or else nobody was asked about it.
	lost, unasked, closed := 0, 0, 0
	isRemoved := func(s *seat) bool { return s.State == nodeops.StateRemoved && !s.listed }
	removed := seats.filter(isRemoved).listNodes()
	for _, s := range seats.filter(func(s *seat) bool { return !isRemoved(s) }) {
		if s.prospect == elsewhere {
			unasked++
			continue
		}
		if s.isClosed() {
			closed++
			continue
		}
		if s.prospect == unseen && !s.listed && len(f.Members) > 0 {
			lost++
		}
		switch s.State {
		case nodeops.StateHealthy, nodeops.StateLearner, nodeops.StateNoEtcd:
		case nodeops.StateInconsistent:
			odd++
		case nodeops.StateUnreachable:
			away++
		default:
			down++
		}
	}
	both := min(lost, unasked)
	unasked -= both
	both += seats.countSpares() + len(removed)
	args = append(args, "total", number("of", len(seats)-both))
	switch missing := down + away; {
	case missing > 0:
		return msg.M(missingID(down, away), append(args, "n", missing, "count", number("count", missing))...)
	case odd > 0:
		return msg.M("diagnosis.head.differ", append(args, "n", odd, "count", number("count", odd))...)
	}
	switch {
	case closed > 0:
		return msg.M("diagnosis.head.closed", append(args, "n", closed)...)
	case unasked > 0:
		return msg.M("diagnosis.head.unasked", "writes", writes, "unasked", unasked, "members", len(seats)-both)
	case len(removed) > 0:
		return msg.M("diagnosis.head.removed", append(args, "nodes", removed)...)
	}
	return msg.M("diagnosis.head.alarm", args...)
}

// describeWrites names the alarm that blocks writes, if there is one.
func describeWrites(nodes nodeList) msg.Msg {
	writes := msg.M(writesUnverified)
	for _, c := range nodes {
		for _, alarm := range c.facts.Endpoint.Alarms {
			writes = msg.M("diagnosis.writes." + strings.ToLower(alarm))
		}
	}
	return writes
}

// missingID is the headline for members that are down, and others on hosts that do not answer.
func missingID(down, away int) string {
	switch {
	case down == 0:
		return "diagnosis.head.away"
	case away > 0:
		return "diagnosis.head.down-away"
	}
	return "diagnosis.head.down"
}

// number is a small number as a word, a larger one in digits: "count" begins a
// sentence, "of" stands after "of".
func number(form string, n int) any {
	if n < 1 || n > 9 {
		return n
	}
	return msg.M("diagnosis.number." + form + "." + string(rune('0'+n)))
}

// describeRoot names the root of the best cause, with the members that have it and how sure it is.
func describeRoot(nodes nodeList, causes causeList) msg.Msg {
	// The headline has said that quorum is lost.
	at := slices.IndexFunc(causes, func(c etcdops.Cause) bool {
		return causes.findRoot(c).ID != causeQuorumLost && c.Confidence.Weight() > 0
	})
	if at < 0 {
		return msg.Msg{}
	}
	c := causes.findRoot(causes[at])
	said := msg.M(strings.TrimSuffix(c.Title.ID, ".title") + ".said")
	if !msg.Known(said.ID) { // a cause in the words of explain
		said = c.Title
	}
	sure := msg.M("diagnosis.confidence." + string(c.Confidence))
	if c.Symptom {
		sure = msg.M("diagnosis.confidence.symptom")
	}
	if c.Node == "" {
		return msg.M("diagnosis.second.cluster", "said", said, "sure", sure)
	}
	var members []string
	for _, o := range causes {
		same := o.IsRoot() && o.ID == c.ID && reflect.DeepEqual(o.Title, c.Title) && o.Confidence == c.Confidence
		if o.Node != "" && (same || o.Ref() == c.Ref()) && !slices.Contains(members, nodes.memberName(o.Node)) {
			members = append(members, nodes.memberName(o.Node))
		}
	}
	if last := len(members) - 1; last > 0 {
		if they := strings.TrimSuffix(said.ID, ".said") + ".they"; msg.Known(they) {
			said = msg.M(they)
		}
		return msg.M("diagnosis.second.members", "members", members[:last], "last", members[last], "said", said, "sure", sure)
	}
	if members[0] == c.Node {
		return msg.M("diagnosis.second.node", "node", c.Node, "said", said, "sure", sure)
	}
	return msg.M("diagnosis.second.member", "member", members[0], "node", c.Node, "said", said, "sure", sure)
}
