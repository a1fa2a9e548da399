package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/majority"
)

// canMakeRoom reports whether nothing stands before a defragmentation: it blocks every member
// for a while, so all must serve, and it needs room on their disks. Data that differ are
// settled first.
func (ch repairChooser) canMakeRoom() bool {
	return len(ch.seats.with(serving)) == len(ch.seats) && !ch.causes.contains("data-inconsistent") && lists.All(ch.nodes, func(c *nodeCase) bool {
		return c.facts.Reachable && !ch.causes.listOutside(c.facts.Node).contains("disk-full")
	})
}

// survivesRemoval reports whether the voters that are seen to be healthy would
// be a quorum of the membership with one voter less.
func survivesRemoval(quorum etcdops.Quorum) bool {
	return majority.IsReached(quorum.Healthy, quorum.Voters-1)
}

// listCurable lists the nodes of the voters that are back once a cause outside their data is
// gone: not those whose data are known to be bad, unless that may be only a
// consequence of the cause (what a full disk tore is not known before there is room).
func listCurable(causes causeList, seats seatList) []string {
	return seats.voters().with(fixable).filter(func(s *seat) bool {
		return lists.All(causes.listCredible(s.Node), func(c etcdops.Cause) bool {
			return !c.Data || slices.ContainsFunc(causes.listOutside(s.Node), func(o etcdops.Cause) bool { return slices.Contains(kindOf(o.ID).Explains, c.ID) })
		})
	}).listNodes()
}

// listMoved lists the nodes whose member is down for nothing but a new address of its machine.
func (ch repairChooser) listMoved() []string {
	return slices.DeleteFunc(ch.seats.listWith(fixable), func(node string) bool {
		m, moved := ch.nodes.find(node).facts.Moved()
		return !moved || m.New == "" || !lists.All(ch.causes.listKeepingDown(node), func(c etcdops.Cause) bool {
			return c.ID == addressAbsent || slices.Contains(borne, c.ID)
		})
	})
}

// listSoundest returns Newest of the voters, without those whose data is corrupt, is a learner's, or failed a salvage.
func listSoundest(f etcdops.Facts, seats seatList) []string {
	nodes := slices.DeleteFunc(Newest(f, seats.voters().verdicts()), func(node string) bool {
		own, corrupt := f.Copies.FindCorrupt(node)
		return corrupt || own.Empty && own.Keys > 0 || isBootstrappedAnew(f, node) || f.Copies.FailedSalvage(node) || f.IsStoredLearner(node)
	})
	// Newest itself keeps its order, because stored runs are rebuilt with it.
	for i := range nodes {
		if hasAppliedMore(f, nodes[i], nodes[0]) {
			nodes[0], nodes[i] = nodes[i], nodes[0]
		}
	}
	return nodes
}

// hasAppliedMore reports whether two stopped members have the same WAL, and the first has more of it in its database. A
// salvage from the other would be blocked, because the guard compares databases.
func hasAppliedMore(f etcdops.Facts, node, other string) bool {
	a, _ := f.NodeByName(node)
	b, _ := f.NodeByName(other)
	own, _ := f.Copies.Of(node)
	theirs, _ := f.Copies.Of(other)
	sameWAL := a.Log.Known() && a.Log.ClusterID == b.Log.ClusterID && a.Log.Term == b.Log.Term && a.Log.Index == b.Log.Index
	return sameWAL && !a.Endpoint.Answers && !b.Endpoint.Answers && own.Revision > theirs.Revision && own.Applied <= a.Log.Index
}

// listHeldByRuns lists the nodes that an unfinished run of novatui keeps down.
func listHeldByRuns(f etcdops.Facts) []string {
	return selectNodes(f, func(n nodeops.NodeFacts) bool { return heldByRun(f, n) })
}

// findHolder returns the run that keeps nodes down, empty where it left no name or they are held by several.
func findHolder(f etcdops.Facts, nodes []string) string {
	first, _ := f.NodeByName(nodes[0])
	for _, node := range nodes[1:] {
		if n, _ := f.NodeByName(node); n.Service.HeldBy != first.Service.HeldBy {
			return ""
		}
	}
	return first.Service.HeldBy
}

// listExpired lists the nodes where a certificate that etcd itself shows has expired and can be
// renewed. Where that of its authority has, a new one below it would be worth nothing.
func listExpired(f etcdops.Facts) []string {
	return listDueNodes(f, func(n nodeops.NodeFacts, c, ca nodeops.CertFacts) bool {
		return pki.OfMember(c) && f.Expired(n, c) && !f.Expired(n, ca)
	})
}

// listExpiring lists the nodes with a certificate that has expired or will soon, and can be renewed
// so that the new one ends later.
func listExpiring(f etcdops.Facts) []string {
	return listDueNodes(f, func(_ nodeops.NodeFacts, c, ca nodeops.CertFacts) bool { return ca.NotAfter.After(c.NotAfter) })
}

// listDueNodes lists the reachable nodes with a certificate that is due for renewal, has a known CA, and matches.
func listDueNodes(f etcdops.Facts, match func(n nodeops.NodeFacts, cert, ca nodeops.CertFacts) bool) []string {
	return selectNodes(f, func(n nodeops.NodeFacts) bool {
		return n.Reachable && slices.ContainsFunc(f.DueCerts(n), func(c nodeops.CertFacts) bool {
			ca, known := n.TrustOf(c.Use)
			return known && match(n, c, ca)
		})
	})
}
