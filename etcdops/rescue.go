package etcdops

import (
	"slices"

	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
)

// CanRescue reports whether a member's database is corrupt, and a rescue has something to read: records in such a
// database, or WALs that continue an empty cluster or a snapshot.
func (f Facts) CanRescue() bool {
	corrupt := slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool {
		own, _ := f.Copies.Of(n.Node)
		return own.Condition != etcddb.Damaged && own.Condition != etcddb.Torn || !n.Log.Known() && n.Data.DBUsedBytes == 0
	})
	hasRecords := slices.ContainsFunc(f.Copies.List, func(c Copy) bool { return c.IsMemberData() && !c.Blank && !c.Empty })
	return !f.Platform().Traits().Operated && len(corrupt) > 0 &&
		(hasRecords || slices.ContainsFunc(f.Nodes, f.mayHaveAllWrites) || slices.ContainsFunc(f.Snapshots(), f.CanReplay))
}

// mayHaveAllWrites reports whether a node's WAL begins with its first entry, and nothing shows that a restore wrote that.
func (f Facts) mayHaveAllWrites(n nodeops.NodeFacts) bool {
	_, tag := n.Env.Founded()
	isRestored := tag != "" || n.Log.SeenRevision > int64(n.Log.Index)+1 || //nolint:gosec // A log is far shorter than that.
		slices.ContainsFunc(f.Copies.Restores, func(r ancestry.Restore) bool { return slices.Contains(r.Founded, n.Log.MemberID) })
	return n.WAL.FirstEntry == 1 && n.Log.Known() && !isRestored
}

// HasLogBeyond reports whether any node's WAL has entries that a responding member has not applied.
func (f Facts) HasLogBeyond(member nodeops.NodeFacts) bool {
	return slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Log.Index > member.Endpoint.Applied })
}

// HasMajorityOfWALs reports whether most nodes have a WAL with a readable end. One of them has each acknowledged write.
func (f Facts) HasMajorityOfWALs() bool {
	readable := 0
	for _, n := range f.Nodes {
		if n.Log.Known() {
			readable++
		}
	}
	return majority.IsReached(readable, len(f.Nodes))
}
