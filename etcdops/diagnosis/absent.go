package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// A machine that was given up stays in the cluster file until somebody takes it out. Nothing
// is wrong with a cluster because such a machine does not answer: it has no member there.

// withoutAbsent leaves out the nodes that give no sign of life and surely have no member: a
// quorum tells the membership, and each of its members is on another node. A node that is
// named by an alias may look like one, which is why no member may be without a node.
func withoutAbsent(f etcdops.Facts) (rest etcdops.Facts, absent []string) {
	serves := slices.ContainsFunc(f.Nodes, func(n etcdops.NodeFacts) bool { return n.Endpoint.Healthy })
	placed := !slices.ContainsFunc(f.Members, func(m etcdops.Member) bool { return m.Node == "" })
	if !serves || !placed || f.MembersFrom != etcdops.FromLinearizable && f.MembersFrom != etcdops.FromLocal {
		return f, nil
	}
	rest = f
	rest.Nodes = slices.DeleteFunc(slices.Clone(f.Nodes), func(n etcdops.NodeFacts) bool {
		_, listed := f.MemberOf(n.Node)
		gone := !listed && n.Silent() && !n.Endpoint.Answers
		if gone {
			absent = append(absent, n.Node)
		}
		return gone
	})
	return rest, absent
}

// aboutAbsent says what is to be done about them.
func aboutAbsent(nodes []string) []msg.Msg {
	list := make([]msg.Msg, len(nodes))
	for i, node := range nodes {
		list[i] = msg.M("threat.given-up", "node", node)
	}
	return list
}

// notNeeded reports whether a machine without etcd may stay as it is: it is the only one, and the
// members are all well and odd in number. One more could fail, and every write would need it.
func (j *judge) notNeeded(c *nodeCase) bool {
	if c.facts.Distro.NeedsNoMember() && !c.listed {
		return true
	}
	waiting := 0
	for i := range j.nodes {
		if j.unused(&j.nodes[i]) {
			waiting++
		}
	}
	return j.unused(c) && waiting == 1 && j.quorum.Healthy == j.quorum.Voters && j.quorum.Voters%2 == 1
}

// unused reports whether the cluster has no member on a machine, and never had one as far as is
// seen.
func (j *judge) unused(c *nodeCase) bool {
	return len(j.f.Members) > 0 && !c.listed && (c.facts.Bare() || j.f.Spare(c.facts))
}

// allWell: there is nothing to do.
func (j *judge) allWell() etcdops.Recommendation {
	for i := range j.nodes {
		if j.notNeeded(&j.nodes[i]) && !j.nodes[i].facts.Distro.NeedsNoMember() {
			return act(etcdops.ProcedureNone, nil, "healthy-spare", "node", j.nodes[i].facts.Node)
		}
	}
	return act(etcdops.ProcedureNone, nil, "healthy")
}

// letJoin: a machine without etcd becomes a member, again or for the first time.
func (j *judge) letJoin(nodes []string) etcdops.Recommendation {
	switch c := j.caseOf(nodes[0]); {
	case j.f.Platform().Traits().JoinedBy != "":
		return act(etcdops.ProcedureFixCause, nodes, "join-kubeadm")
	case c.listed:
		return act(etcdops.ProcedureJoin, nodes, "join-again")
	}
	return act(etcdops.ProcedureJoin, nodes, "join")
}
