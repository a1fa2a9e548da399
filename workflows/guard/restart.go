package guard

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/query"
)

// RequireNoOutsideCause blocks on a cause that new data would not cure. While a cause outside the data is open on
// the node, taking its data away would not help. The causes in mended are those that the run itself takes away.
func RequireNoOutsideCause(nodes []string, mended ...string) Rule {
	return Rule{ID: "cause-outside-data", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		if c, found := findOutsideCause(withoutOwnStops(f, v), nodes, mended...); found {
			return BlockOverridable(describeOutsideCause(c)).WithFact("cause %s (%s)", c.ID, c.Confidence)
		}
		return Pass(msg.M("guard.cause-outside-data.pass"))
	}}
}

// withoutOwnStops returns a verdict without the stops of novatui's own runs, which the next run takes over. They stay
// while the run that has made them can be resumed, and is the recommended fix.
func withoutOwnStops(f etcdops.Facts, v etcdops.Verdict) etcdops.Verdict {
	if v.Recommended.Why.ID == "diagnosis.rec.resume" && !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return !n.Reachable }) {
		return v
	}
	v.Causes = slices.DeleteFunc(slices.Clone(v.Causes), func(c etcdops.Cause) bool {
		return c.ID == "stopped-by-supervisor" && query.Node(f, c.Node).Service.HeldByUs
	})
	return v
}

func findOutsideCause(v etcdops.Verdict, nodes []string, mended ...string) (etcdops.Cause, bool) {
	for _, c := range v.Causes {
		if c.ID == "stopped-by-supervisor" && len(diagnosis.DataCauses(v, c.Node)) > 0 {
			continue // a mask; the run holds the unit down itself, and lets it start on good data
		}
		if c.Outside && !slices.Contains(mended, c.ID) && c.Confidence != etcdops.Possible && (c.Node == "" || slices.Contains(nodes, c.Node)) {
			return c, true
		}
	}
	return etcdops.Cause{}, false
}

func describeOutsideCause(c etcdops.Cause) msg.Msg {
	return msg.M("guard.cause-outside-data.block", "node", c.Node, "cause", c.Title)
}

// RequireDataCause blocks where nothing shows that a node's data is at fault. What destroys a member's data needs
// positive evidence that they are broken, lost or foreign.
func RequireDataCause(node string) Rule {
	return Rule{ID: "data-cause", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		for _, c := range v.CausesOn(node) {
			if c.Data && c.Confidence != etcdops.Possible {
				return Pass(msg.M("guard.data-cause.pass", "node", node, "cause", c.Title)).WithFact("cause %s (%s)", c.ID, c.Confidence)
			}
		}
		return BlockOverridable(msg.M("guard.data-cause.block", "node", node, "restart", CanRestart(f, v, node)))
	}}
}

// RequireWAL blocks the start of a member without its log. A listed member whose data directory or WAL is gone is
// never simply started: a former leader would come up looking sound, having forgotten what it had acknowledged
// (docs/dev/etcd.md, "A member whose log is gone").
func RequireWAL(nodes []string) Rule {
	return Rule{ID: "log-gone", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		unseen := ""
		for _, n := range query.Nodes(f, nodes) {
			if !n.Reachable {
				continue // hosts-reachable speaks of it
			}
			if n.Data.Error != "" || n.WAL.Error != "" {
				if n.Error != "" { // another look may tell more
					return BlockOverridable(msg.M("guard.log-gone.cut-off", "node", n.Node)).WithFact("%s", n.Error)
				}
				unseen = n.Node
				continue
			}
			if m, _ := v.MemberOn(n.Node); m.LogGone {
				return Block(msg.M("guard.log-gone.block", "member", m.Member.Name, "node", n.Node, "dir", n.WAL.Path, "rejoin", canRejoin(f, v, n.Node))).
					WithFact("%s: exists %t, wal files %t", n.Data.Path, n.Data.Exists, n.WAL.HasWAL)
			}
		}
		if unseen != "" {
			return Warn(msg.M("guard.log-gone.unseen", "node", unseen))
		}
		return Pass(msg.M("guard.log-gone.pass"))
	}}
}

// RequireSameHistory blocks the start of a member with another history. A member is never started into a cluster
// that was founded anew under the ids of its own: raft would take the two logs for one.
func RequireSameHistory(nodes []string) Rule {
	return Rule{ID: "one-history", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, node := range diagnosis.Strangers(f) {
			if slices.Contains(nodes, node) {
				return Block(msg.M("guard.one-history.block", "node", node))
			}
		}
		return Pass(msg.M("guard.one-history.pass"))
	}}
}

// RequireConsistent blocks the start of an inconsistent member. Restarting a member whose data differ would hide the
// difference, not mend it.
func RequireConsistent(nodes []string) Rule {
	return Rule{ID: "data-differ", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		for _, node := range nodes {
			if m, _ := v.MemberOn(node); m.State == nodeops.StateInconsistent {
				return Block(msg.M("guard.data-differ.block", "member", m.Member.Name, "rejoin", canRejoin(f, v, node)))
			}
		}
		return Pass(msg.M("guard.data-differ.pass"))
	}}
}

// CheckRestartUseful warns where the causes say that a restart will hardly cure, and advises against one where it is
// certain that the data cannot be used: no restart mends them.
func CheckRestartUseful(nodes []string) Rule {
	return Rule{ID: "restart-useful", Evaluate: func(_ etcdops.Facts, v etcdops.Verdict) Result {
		for _, c := range v.Causes {
			if c.Data && c.Confidence == etcdops.Certain && slices.Contains(nodes, c.Node) {
				return BlockOverridable(msg.M("guard.restart-useful.block", "node", c.Node, "cause", c.Title)).WithFact("cause %s (%s)", c.ID, c.Confidence)
			}
		}
		for _, c := range v.Causes {
			if (c.Data || c.Outside) && c.Confidence != etcdops.Possible && slices.Contains(nodes, c.Node) {
				return Warn(msg.M("guard.restart-useful.warn", "node", c.Node, "cause", c.Title))
			}
		}
		return Pass(msg.M("guard.restart-useful.pass"))
	}}
}

// CheckQuorumAfterRestart warns where too few members would be up. Without a quorum a restart helps only if it
// brings one back.
func CheckQuorumAfterRestart(nodes []string) Rule {
	return Rule{ID: "enough-sound", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		if v.State == etcdops.ClusterReplaced {
			return Warn(msg.M("guard.enough-sound.no-objects"))
		}
		if v.Quorum.Holds {
			return Pass(msg.M("guard.enough-sound.holds"))
		}
		sound := 0
		for _, m := range v.Members {
			up := m.Healthy || m.State == nodeops.StateNoQuorum
			down := slices.Contains(nodes, m.Node) && (m.Sound || !m.SoundKnown)
			if !m.Member.Learner && (up || down) {
				sound++
			}
		}
		if sound < v.Quorum.Needed {
			return Warn(msg.M("guard.enough-sound.warn", "sound", sound, "needed", v.Quorum.Needed))
		}
		return Pass(msg.M("guard.enough-sound.pass", "sound", sound, "needed", v.Quorum.Needed))
	}}
}

// What blocks one procedure names another one only where that could run: the reasons
// stand below each other, and one would advise what the next forbids.

// canRejoin reports whether no rule of the membership forbids a rejoin of a node.
func canRejoin(f etcdops.Facts, v etcdops.Verdict, node string) bool {
	return noneBlocks(f, v, RequireQuorumAfterRemoval(node), RequireUnhealthy(node), RequireNoPendingMember(node))
}

// CanRestart reports whether no rule about a node's member forbids to restart it.
func CanRestart(f etcdops.Facts, v etcdops.Verdict, node string) bool {
	nodes := []string{node}
	return noneBlocks(f, v, RequireReachable(nodes), RequireMemberDown(nodes), RequireSameHistory(nodes), RequireConsistent(nodes), RequireWAL(nodes))
}

func noneBlocks(f etcdops.Facts, v etcdops.Verdict, rules ...Rule) bool {
	return !slices.ContainsFunc(rules, func(r Rule) bool { return r.Evaluate(f, v).Status == engine.Block })
}
