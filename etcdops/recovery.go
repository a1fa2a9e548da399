package etcdops

import (
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/etcdops/history"
)

// Recovery is a way to get back data that no snapshot has. Its result is a new snapshot, which a restore uses.
type Recovery string

const (
	// RecoveryReplay applies the entries of the members' WALs to a snapshot.
	RecoveryReplay Recovery = "replay"
	// RecoveryRescue reads what is intact in corrupt databases.
	RecoveryRescue Recovery = "rescue"
)

// CanReplay reports whether a node's WAL spans the last entry of a snapshot. Only the replay proves that both are of one
// history, and that the WAL is intact.
func (f Facts) CanReplay(s Snapshot) bool {
	i := slices.IndexFunc(f.Copies.List, func(c Copy) bool { return c.Node == s.Node && c.Path == s.Path })
	if i < 0 || f.Platform().Traits().Operated {
		return false
	}
	base := f.Copies.List[i]
	return base.Kind == history.Snapshot && slices.ContainsFunc(f.Nodes, func(n NodeFacts) bool {
		endsBefore := n.Log.Known() && (n.Log.Index < base.Applied || n.Log.Term < base.Term)
		return n.Reachable && n.WAL.FirstEntry > 0 && n.WAL.FirstEntry <= base.Applied && !endsBefore
	})
}

// parseFirstEntry reads the name of a WAL's file, SEQUENCE-INDEX.wal. etcd gives the very first one the index 0.
func parseFirstEntry(name string) uint64 {
	_, hex, _ := strings.Cut(strings.TrimSuffix(name, ".wal"), "-")
	index, err := strconv.ParseUint(hex, 16, 64)
	if err != nil {
		return 0
	}
	return max(1, index)
}
