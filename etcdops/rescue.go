package etcdops

import (
	"slices"

	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/majority"
)

// CanRescue reports whether a member's database is corrupt, and its first page or its WAL is still readable.
func (f Facts) CanRescue() bool {
	return !f.Platform().Traits().Operated && slices.ContainsFunc(f.Nodes, func(n NodeFacts) bool {
		own, _ := f.Copies.Of(n.Node)
		return (own.Condition == history.Damaged || own.Condition == history.Torn) && (n.Log.Known() || n.Data.DBUsedBytes > 0)
	})
}

// WasRestoredSince reports whether a member's WAL shows that a restore has bumped the revision since it was at some
// value. That is the only trace of another tool's restore that has kept the member IDs; Copy.Descent shows the others.
func (f Facts) WasRestoredSince(revision int64) bool {
	return revision > 0 && slices.ContainsFunc(f.Nodes, func(n NodeFacts) bool { return n.Log.SeenRevision-revision >= history.Bumped })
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
