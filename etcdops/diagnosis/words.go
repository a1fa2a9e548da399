package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/etcdlog"
)

// headline is the one sentence for the top of the screen: what is down, what
// quorum says, whether writes work.
func (j *judge) headline(state etcdops.ClusterState) msg.Msg {
	q := j.quorum
	args := []any{"healthy", q.Healthy, "needed", q.Needed, "voters", q.Voters}
	if all(j.nodes, func(c nodeCase) bool { return !c.facts.Reachable }) {
		if !all(j.nodes, func(c nodeCase) bool { return c.facts.Silent() }) {
			return msg.M("diagnosis.head.no-login", "n", len(j.nodes))
		}
		return msg.M("diagnosis.head.no-host", "n", len(j.nodes))
	}
	switch state {
	case etcdops.ClusterReplaced:
		return j.headOfReplacement()
	case etcdops.ClusterSplit:
		if j.separate {
			return msg.M("diagnosis.head.separate", "clusters", len(j.rivals)+min(1, len(j.cluster)))
		}
		if j.strangers.empty {
			return msg.M("diagnosis.head.empty", "nodes", j.strangers.nodes)
		}
		if j.ahead.Kind != "" {
			return msg.M("diagnosis.head."+string(j.ahead.To.Line), "node", j.ahead.Node, "n", j.ahead.To.First.Count())
		}
		return msg.M("diagnosis.head.split", args...)
	case etcdops.ClusterNotFormed:
		return msg.M("diagnosis.head.not-formed", args...)
	case etcdops.ClusterUnknown:
		return msg.M("diagnosis.head.quorum-unseen", append(args, "n", j.unseen())...)
	case etcdops.ClusterQuorumLost:
		return msg.M("diagnosis.head.quorum-lost", args...)
	case etcdops.ClusterHealthy:
		if learners := j.learners(); len(learners) > 0 {
			return msg.M("diagnosis.head.learning", append(args, "learners", learners)...)
		}
		return msg.M("diagnosis.head.healthy", append(args, "n", len(j.members)-j.spares())...)
	default:
		return j.degraded(args)
	}
}

// learners are the members that do not vote yet.
func (j *judge) learners() []string {
	var names []string
	for i := range j.members {
		if s := &j.members[i]; s.State == etcdops.StateLearner {
			names = append(names, j.memberName(s.Node))
		}
	}
	return names
}

// degraded is the headline while quorum holds: how many are down, or what else keeps
// the cluster from being healthy.
func (j *judge) degraded(args []any) msg.Msg {
	writes := msg.M(writesUnverified)
	for i := range j.nodes {
		for _, alarm := range j.nodes[i].facts.Endpoint.Alarms {
			writes = msg.M("diagnosis.writes." + strings.ToLower(alarm))
		}
	}
	args = append(args, "writes", writes)
	// Of a member on a host that does not answer nobody has seen that it is down.
	down, away, odd := 0, 0, 0
	// A member without a node is that of an unreachable node that no member is known
	// to have, or else nobody was asked about it.
	lost, unasked, closed := 0, 0, 0
	for i := range j.members {
		s := &j.members[i]
		if s.prospect == elsewhere {
			unasked++
			continue
		}
		if s.State == etcdops.StateNoAccess {
			closed++
			continue
		}
		if s.prospect == unseen && !s.listed && len(j.f.Members) > 0 {
			lost++
		}
		switch s.State {
		case etcdops.StateHealthy, etcdops.StateLearner, etcdops.StateNoEtcd:
		case etcdops.StateInconsistent:
			odd++
		case etcdops.StateUnreachable:
			away++
		default:
			down++
		}
	}
	both := min(lost, unasked)
	unasked -= both
	both += j.spares()
	args = append(args, "total", number("of", len(j.members)-both))
	switch missing := down + away; {
	case missing > 0:
		return msg.M(missingID(down, away), append(args, "n", missing, "count", number("count", missing))...)
	case odd > 0:
		return msg.M("diagnosis.head.differ", append(args, "n", odd, "count", number("count", odd))...)
	}
	if closed > 0 {
		return msg.M("diagnosis.head.closed", append(args, "n", closed)...)
	}
	if unasked > 0 {
		return msg.M("diagnosis.head.unasked", "writes", writes, "unasked", unasked, "members", len(j.members)-both)
	}
	return msg.M("diagnosis.head.alarm", args...)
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

// spares counts the machines that have no etcd and are no members: they are named, and counted
// among nobody.
func (j *judge) spares() int {
	n := 0
	for i := range j.members {
		if j.members[i].State == etcdops.StateNoEtcd {
			n++
		}
	}
	return n
}

// number is a small number as a word, a larger one in digits: "count" begins a
// sentence, "of" stands after "of".
func number(form string, n int) any {
	if n < 1 || n > 9 {
		return n
	}
	return msg.M("diagnosis.number." + form + "." + string(rune('0'+n)))
}

// second names the best cause, with the members that have it and how sure it is.
func (j *judge) second(v etcdops.Verdict) msg.Msg {
	at := slices.IndexFunc(v.Causes, func(c etcdops.Cause) bool { return c.ID != "quorum-lost" && c.Confidence.Weight() > 0 })
	if at < 0 {
		return msg.Msg{}
	}
	c := v.Causes[at]
	said := msg.M(strings.TrimSuffix(c.Title.ID, ".title") + ".said")
	if !msg.Known(said.ID) { // a cause in the words of explain
		said = c.Title
	}
	sure := msg.M("diagnosis.confidence." + string(c.Confidence))
	if c.Node == "" {
		return msg.M("diagnosis.second.cluster", "said", said, "sure", sure)
	}
	var members []string
	for _, o := range v.Causes[at:] {
		if o.Node != "" && o.Title.ID == c.Title.ID && o.Confidence == c.Confidence {
			members = append(members, j.memberName(o.Node))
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
