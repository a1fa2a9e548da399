package guard

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
	"github.com/novatui/novatui/workflows/query"
)

// RequireMemberDown blocks where a member runs. A restart is for members that are down.
func RequireMemberDown(nodes []string) Rule {
	return Rule{ID: "member-down", Evaluate: func(_ etcdops.Facts, v etcdops.Verdict) Result {
		for _, node := range nodes {
			m, ok := v.MemberOn(node)
			if ok && (m.Healthy || m.State == nodeops.StateNoQuorum) {
				return Block(msg.M("guard.member-down.up", "member", m.Member.Name, "node", node, "state", describeState(m.State)))
			}
		}
		return Pass(msg.M("guard.member-down.pass", "nodes", nodes))
	}}
}

// RequireUnhealthy blocks the removal or wiping of a healthy member.
func RequireUnhealthy(node string) Rule {
	return Rule{ID: "remove-healthy", Evaluate: func(_ etcdops.Facts, v etcdops.Verdict) Result {
		m, ok := v.MemberOn(node)
		switch {
		case !ok, m.State == nodeops.StateNoEtcd:
			return Pass(msg.M("guard.remove-healthy.none", "node", node))
		case m.Healthy:
			return Block(msg.M("guard.remove-healthy.block", "member", m.Member.Name, "node", node))
		}
		return Pass(msg.M("guard.remove-healthy.pass", "member", m.Member.Name, "state", describeState(m.State)))
	}}
}

// RequireQuorumAfterRemoval blocks a removal that would cost quorum. The rest, counted as healthy voters, must be a
// quorum of the membership without the node's member. etcd itself accepts the removal of one of two healthy members
// (measured), so the rule has to be ours.
func RequireQuorumAfterRemoval(node string) Rule {
	return Rule{ID: "quorum-holds-remove", Evaluate: func(_ etcdops.Facts, v etcdops.Verdict) Result {
		return evaluateQuorumWithout(v, func(m etcdops.MemberVerdict) bool { return m.Node == node && node != "" })
	}}
}

// RequireQuorumAfterRemovals is RequireQuorumAfterRemoval for the members of several machines, of which some may be
// on none of our nodes.
func RequireQuorumAfterRemovals(nodes []string) Rule {
	return Rule{ID: "quorum-holds-remove", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		return evaluateQuorumWithout(v, func(m etcdops.MemberVerdict) bool {
			return slices.ContainsFunc(nodes, func(node string) bool {
				lost, listed := query.FindMember(f, node)
				return listed && lost.ID == m.Member.ID
			})
		})
	}}
}

// evaluateQuorumWithout judges the cluster as it would be without some members.
func evaluateQuorumWithout(v etcdops.Verdict, goes func(etcdops.MemberVerdict) bool) Result {
	if v.State == etcdops.ClusterReplaced {
		return Block(msg.M("guard.quorum-holds-remove.no-objects"))
	}
	if len(v.Members) == 1 && v.Quorum.Voters == 1 && v.State != etcdops.ClusterUnknown && goes(v.Members[0]) {
		return Block(msg.M("guard.quorum-holds-remove.only"))
	}
	if !v.Quorum.Holds {
		said := "lost"
		if v.State == etcdops.ClusterUnknown {
			said = "unseen"
		}
		return Block(msg.M("guard.quorum-holds-remove."+said, "healthy", v.Quorum.Healthy, "needed", v.Quorum.Needed))
	}
	voters, healthy := 0, 0
	for _, m := range v.Members {
		if m.Member.Learner || m.Member.ID == "" || goes(m) { // without an id it is no member
			continue
		}
		voters++
		if m.Healthy {
			healthy++
		}
	}
	needed := majority.Of(voters)
	if healthy < needed {
		return Block(msg.M("guard.quorum-holds-remove.block", "healthy", healthy, "needed", needed))
	}
	return Pass(msg.M("guard.quorum-holds-remove.pass", "healthy", healthy, "needed", needed)).
		WithFact("healthy=%d voters=%d needed=%d", healthy, voters, needed)
}

// RequireNoPendingMember keeps changes of the membership apart. No membership change while an unstarted member or a
// learner of another node is pending.
func RequireNoPendingMember(node string) Rule {
	return Rule{ID: "one-at-a-time", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, m := range f.Members {
			if isOwn := node != "" && m.Node == node; !isOwn && (m.Unstarted() || m.Learner) {
				return Block(msg.M("guard.one-at-a-time.block", f.WithEtcdctl("member", query.MemberLabel(m), "id", m.ID)...)).
					WithFact("member=%s started=%t learner=%t", m.ID, !m.Unstarted(), m.Learner)
			}
		}
		return Pass(msg.M("guard.one-at-a-time.pass"))
	}}
}

// RequireNoOtherPendingMember is RequireNoPendingMember where several members go. One of them may never have
// started.
func RequireNoOtherPendingMember(nodes []string) Rule {
	return Rule{ID: "one-at-a-time", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		left := f
		left.Members = slices.DeleteFunc(slices.Clone(f.Members), func(m nodeops.Member) bool {
			return slices.ContainsFunc(nodes, func(node string) bool {
				lost, listed := query.FindMember(f, node)
				return listed && lost.ID == m.ID
			})
		})
		return RequireNoPendingMember("").Evaluate(left, v)
	}}
}

// RequireRemovable blocks a name that no member has.
func RequireRemovable(nodes []string) Rule {
	return Rule{ID: "lost-listed", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, node := range nodes {
			if _, listed := query.FindMember(f, node); !listed {
				return Block(msg.M("guard.lost-listed.block", "node", node))
			}
		}
		return Pass(msg.M("guard.lost-listed.pass"))
	}}
}

// RequireQuorumOfOthers blocks where quorum depends on nodes. The others alone must be a quorum of all voters,
// because they are told the new address, and serve meanwhile.
func RequireQuorumOfOthers(nodes []string) Rule {
	return Rule{ID: "quorum-without", Evaluate: func(_ etcdops.Facts, v etcdops.Verdict) Result {
		healthy := 0
		for _, m := range v.Members {
			if m.Healthy && !m.Member.Learner && !slices.Contains(nodes, m.Node) {
				healthy++
			}
		}
		switch {
		case !v.Quorum.Holds:
			return Block(msg.M("guard.quorum-without.lost", "healthy", v.Quorum.Healthy, "needed", v.Quorum.Needed))
		case healthy < v.Quorum.Needed:
			return Block(msg.M("guard.quorum-without.block", "healthy", healthy, "needed", v.Quorum.Needed))
		}
		return Pass(msg.M("guard.quorum-without.pass", "healthy", healthy, "needed", v.Quorum.Needed))
	}}
}

// RequireListed blocks a node without a member. Only a member can get another address.
func RequireListed(nodes []string) Rule {
	return Rule{ID: "listed-member", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, node := range nodes {
			if _, listed := f.MemberOf(node); !listed {
				return Block(msg.M("guard.listed-member.block", "node", node))
			}
		}
		return Pass(msg.M("guard.listed-member.pass"))
	}}
}

// RequireAllHealthy blocks unless all members are healthy. Every member is blocked for a while, one after the other.
// With another one down, or still joining, that could cost quorum.
func RequireAllHealthy() Rule {
	return Rule{ID: "all-healthy", Evaluate: func(_ etcdops.Facts, v etcdops.Verdict) Result {
		if !v.Quorum.Holds {
			return Block(msg.M("guard.all-healthy.no-quorum", "healthy", v.Quorum.Healthy, "needed", v.Quorum.Needed))
		}
		for _, m := range v.Members {
			if !m.Healthy {
				return Block(msg.M("guard.all-healthy.block", "member", query.MemberLabel(m.Member), "state", describeState(m.State))).
					WithFact("member %s on %q: %s", m.Member.ID, m.Node, m.State)
			}
		}
		return Pass(msg.M("guard.all-healthy.pass", "n", len(v.Members)))
	}}
}

// describeState is a member state as a word in the reader's language.
func describeState(s nodeops.MemberState) msg.Msg { return msg.M("state." + string(s)) }
