package guard

import (
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/query"
)

// RequireQuorumLost blocks the replacement of a cluster that serves, unless its data is known to be replaceable or
// the run prepares a drill. While quorum holds, or the Kubernetes API answers, a full restore throws away what the
// cluster still has. The vendor's runbooks forbid it too. planned are the facts before the run, because a member
// that the run is stopping closes its client port first.
func RequireQuorumLost(planned etcdops.Facts, replaceable, practice bool) Rule {
	return Rule{ID: "restore-while-quorum", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		if replaceable {
			return Pass(msg.M("guard.restore-while-quorum.not-theirs"))
		}
		if practice {
			return Pass(msg.M("guard.practice.copy")) // RequireStaging decides
		}
		if v.Quorum.Holds && v.Quorum.Healthy < v.Quorum.Needed { // Members that were not seen make up the quorum.
			return BlockOverridable(msg.M("plane.guard.holds-unseen"))
		}
		if v.Quorum.Holds {
			return BlockOverridable(msg.M("guard.restore-while-quorum.holds", "healthy", v.Quorum.Healthy, "needed", v.Quorum.Needed))
		}
		for _, n := range f.Nodes {
			if n.Readyz.OK {
				return BlockOverridable(msg.M("guard.restore-while-quorum.api", "node", n.Node)).WithFact("%s", n.Readyz.Answer)
			}
		}
		if nodes := listPeerOnlyVoters(planned, f); len(nodes) > 0 && len(nodes) >= v.Quorum.Needed {
			return BlockOverridable(msg.M("guard.restore-while-quorum.peer-only", "nodes", nodes))
		}
		return Pass(describeLostQuorum(f))
	}}
}

// describeLostQuorum mentions the API servers only if some were queried, and none has refused the query.
func describeLostQuorum(f etcdops.Facts) msg.Msg {
	wasQueried := func(n nodeops.NodeFacts) bool { return n.APIServer != "" && n.Readyz.Asked }
	hasRefused := func(n nodeops.NodeFacts) bool { return n.Readyz.Mute }
	if slices.ContainsFunc(f.Nodes, wasQueried) && !slices.ContainsFunc(f.Nodes, hasRefused) {
		return msg.M("guard.restore-while-quorum.pass")
	}
	return msg.M("guard.restore-while-quorum.pass-etcd")
}

// listPeerOnlyVoters returns the nodes whose members could not be queried for the plan, and may still form a quorum.
func listPeerOnlyVoters(planned, live etcdops.Facts) (nodes []string) {
	for _, n := range planned.Nodes {
		now, _ := live.NodeByName(n.Node)
		if m, listed := planned.MemberOf(n.Node); listed && !m.Learner && n.Endpoint.PeerOnly && !now.Service.Down() {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// mayBeWriting reports whether a member runs and is not known to be stuck. Its files may change while they are
// read.
func mayBeWriting(f etcdops.Facts, v etcdops.Verdict, node string) bool {
	n, _ := f.NodeByName(node)
	return len(n.Running) > 0 && !slices.ContainsFunc(v.CausesOn(node), func(c etcdops.Cause) bool { return c.ID == "wal-behind-db" })
}

// RequireIntactSurvivor is requireSurvivor, and blocks a source whose files the plan found unusable.
func RequireIntactSurvivor(f etcdops.Facts, v etcdops.Verdict, node string, runs bool) Rule {
	there := requireSurvivor(node, runs)
	alone := node == "" && len(v.Members) == 1 && len(f.Nodes) == 1 && f.Nodes[0].Reachable && !v.Quorum.Holds
	if alone { // say why the only candidate is none
		node = f.Nodes[0].Node
	}
	c, corrupt := f.Copies.FindCorrupt(node)
	var refusal Result
	switch {
	case corrupt:
		refusal = Block(msg.M("guard.salvage.corrupt", "node", node, "path", c.Path)).WithFact("%s", c.Error)
	case c.Empty && c.Revision > 1, (alone || node == "") && v.State == etcdops.ClusterReplaced:
		refusal = Block(msg.M("guard.salvage.no-objects"))
	case diagnosis.WALBehindDatabase(f, node) && mayBeWriting(f, v, node):
		refusal = Block(msg.M("guard.salvage.wal-unsure", "node", node))
	case diagnosis.WALBehindDatabase(f, node):
		refusal = Block(msg.M("guard.salvage.wal-behind", "node", node, "source", remote.Quote(nodepath.Join(node, c.Path))))
	case f.IsStoredLearner(node):
		refusal = Block(msg.M("guard.salvage.learner", "node", node))
	case alone:
		refusal = Block(msg.M("guard.salvage.only"))
	default:
		return there
	}
	there.Evaluate = func(etcdops.Facts, etcdops.Verdict) Result { return refusal }
	return there
}

// ListMendedCauses returns the causes outside the data that end when the cluster is founded anew.
func ListMendedCauses(f etcdops.Facts, replacesData bool) []string {
	var mended []string
	if replacesData {
		mended = []string{"nospace-alarm"} // The alarm and the full database are replaced with the data.
	}
	if len(f.Moves()) > 0 {
		// Each member looks for the others where they were.
		mended = append(mended, "listen-addr-absent", "network-partition")
	}
	return mended
}

// requireSurvivor blocks without a member to salvage from. A salvage needs a member whose data are there and known
// to be whole: one that answers without quorum, or (runs false) one that does not.
func requireSurvivor(node string, runs bool) Rule {
	return Rule{ID: "survivor", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		if ahead, ok := diagnosis.Ahead(f); v.Quorum.Holds && (!ok || ahead.Node != node) {
			return Block(msg.M("guard.survivor.quorum"))
		}
		n, _ := f.NodeByName(node)
		switch {
		case node == "" && !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable }):
			return Block(msg.M("guard.survivor.unseen"))
		case node == "":
			// A restore would be refused for it, so it is no way out to suggest.
			if c, found := findOutsideCause(v, query.NodeNames(f), ListMendedCauses(f, true)...); found {
				return Block(describeOutsideCause(c))
			}
			one := func(node string) bool { return CanRestart(f, v, node) }
			return Block(msg.M("guard.survivor.none", "restart", slices.ContainsFunc(query.DownNodes(v), one)))
		case runs && !n.Endpoint.Answers:
			return Block(msg.M("guard.survivor.silent", "node", node))
		case slices.Contains(n.Endpoint.Alarms, "CORRUPT"):
			return Block(msg.M("guard.survivor.corrupt", "node", node))
		case runs:
			return Pass(msg.M("guard.survivor.pass", "node", node, "revision", n.Endpoint.Revision))
		}
		return Pass(msg.M("guard.survivor.stopped", "node", node))
	}}
}

// RequireLogsCompared guards a salvage: which member has the newest data is only known when the logs of all were
// read. A log of another cluster does not count, however far it goes.
func RequireLogsCompared(source string) Rule {
	return Rule{ID: "newest-read", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		from, _ := f.NodeByName(source)
		others := diagnosis.LeftOut(f)
		for _, m := range v.Members {
			n, _ := f.NodeByName(m.Node)
			if m.Node == source || !query.MayBeSound(m, n) || slices.Contains(others, m.Node) || canCompareLogs(n, from) && !n.Log.Newer(from.Log) {
				continue
			}
			return BlockOverridable(msg.M("guard.newer-data-exists.stopped", "member", m.Member.Name, "node", m.Node)).WithFact("%s", describeLogs(n, from))
		}
		return Pass(msg.M("guard.newest-read.pass"))
	}}
}

// RequireNewestLog is asked once everything is stopped: between the plan and now a member may have come up and gone
// on. Only what is seen to be newer blocks here.
func RequireNewestLog(source string) Rule {
	return Rule{ID: "newest-read", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		from, _ := f.NodeByName(source)
		for _, m := range v.Members {
			n, _ := f.NodeByName(m.Node)
			if m.Node != source && query.MayBeSound(m, n) && canCompareLogs(n, from) && n.Log.Newer(from.Log) {
				return BlockOverridable(msg.M("guard.newest-read.newer", "member", m.Member.Name, "node", m.Node, "source", source)).WithFact("%s", describeLogs(n, from))
			}
		}
		return Pass(msg.M("guard.newest-read.pass"))
	}}
}

// canCompareLogs reports whether the logs of two nodes tell whose data are newer.
func canCompareLogs(a, b nodeops.NodeFacts) bool {
	return a.Log.Known() && b.Log.Known() && a.Log.ClusterID == b.Log.ClusterID
}

func describeLogs(nodes ...nodeops.NodeFacts) string {
	var ends []string
	for _, n := range nodes {
		if n.Log.Known() {
			ends = append(ends, fmt.Sprintf("%s: cluster %s, term %d, index %d", n.Node, n.Log.ClusterID, n.Log.Term, n.Log.Index))
		} else {
			ends = append(ends, n.Node+": log not read")
		}
	}
	return strings.Join(ends, "; ")
}

// Nothing that can be seen from here tells a machine that is gone for good from one that
// has no power, or whose cable is out. So the operator says it, for each machine by its
// name, and novatui says what would follow if it were not true. What can be seen is only
// that a machine is not gone: it answers, or its etcd does.

// GonePhrase returns what must be typed for a machine to be taken for gone.
func GonePhrase(host string) string { return host + " is gone" }

// GoneID begins the id of the guard that asks about one machine: "gone:master-3".
const GoneID = "gone"

// RequireGone blocks until the operator has confirmed that a machine is gone. A machine is taken for gone when
// nothing of it answers and the operator has said so. Where only the login fails, the machine may be well and run
// the old cluster. What is named may also be a member whose machine is none of ours: of that one nothing is known.
func RequireGone(host string) Rule {
	return Rule{ID: GoneID + ":" + host, Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		n, known := f.NodeByName(host)
		id := "lost"
		if _, _, known := query.OldCluster(f); v.Quorum.Holds {
			id = "holds"
		} else if known && !f.Platform().Traits().Operated {
			id = "told" // see buryOld
		}
		said := BlockOverridable(msg.M("guard.gone."+id, "node", host)).WithFact("%s", n.Error)
		switch m, listed := query.FindMember(f, host); {
		case !known && m.Answers:
			return Block(addRetirementAdvice(v, m, msg.M("guard.gone.member-serves", "member", query.MemberLabel(m)))).WithFact("%v", m.ClientURLs)
		case !known && listed:
			said = BlockOverridable(msg.M("guard.gone.stranger", "member", query.MemberLabel(m))).WithFact("%v", m.PeerURLs)
		case !known:
			return Pass(msg.M("guard.gone.no-member", "member", host)) // it was removed meanwhile
		case n.Reachable:
			return Block(addRetirementAdvice(v, m, msg.M("guard.gone.answers", "node", host)))
		case n.Endpoint.Answers:
			return Block(addRetirementAdvice(v, m, msg.M("guard.gone.serves", "node", host))).WithFact("%s", n.Endpoint.ClientURL)
		case !n.Silent():
			return Block(msg.M("guard.gone.access", "node", host, "why", n.WhyNot())).WithFact("%s", n.Error)
		}
		said.Phrase = GonePhrase(host)
		return said
	}}
}

// addRetirementAdvice adds to the refusal of a machine that works how it leaves the cluster all the same: it may
// have joined by mistake, or be due for replacement. It is switched off first, so the others must have quorum
// without it. Where there is none at all, nobody is told to switch off what is left.
func addRetirementAdvice(v etcdops.Verdict, m nodeops.Member, refusal msg.Msg) msg.Msg {
	if !v.Quorum.Holds {
		return refusal
	}
	left := v.Quorum.Healthy
	if slices.ContainsFunc(v.Members, func(o etcdops.MemberVerdict) bool { return o.Member.ID == m.ID && o.Healthy && !o.Member.Learner }) {
		left--
	}
	if left < v.Quorum.Needed {
		return msg.M("guard.gone.retire-later", "refusal", refusal)
	}
	return msg.M("guard.gone.retire", "refusal", refusal)
}

// RequireOldMajorityDead blocks on a node or member that the run cannot stop. Nothing is restored or forced while an
// old majority could be alive. Hosts that answer are stopped and proved stopped by the procedure itself; one that
// does not answer counts as alive until somebody has switched it off, and one that does answer is alive. Of those
// that are gone RequireGone asks.
func RequireOldMajorityDead(gone []string) Rule {
	return Rule{ID: "old-majority-dead", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		nodes := slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool { return slices.Contains(gone, n.Node) })
		for _, n := range nodes {
			if !n.Reachable && !n.Silent() {
				return Block(msg.M("guard.old-majority-dead.alive", "node", n.Node, "why", n.WhyNot()))
			}
		}
		for _, n := range nodes {
			if !n.Reachable {
				return BlockOverridable(msg.M("guard.old-majority-dead.block", "node", n.Node))
			}
		}
		for _, m := range f.Members {
			if m.Node == "" {
				return BlockOverridable(msg.M("guard.old-majority-dead.stranger", "member", query.MemberLabel(m))).WithFact("%v", m.PeerURLs)
			}
		}
		return Pass(msg.M("guard.old-majority-dead.pass"))
	}}
}
