package lineage

import (
	"slices"

	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// FindHistory returns the history of one of some WALs, as a snapshot of it would.
func FindHistory(wals []*raftlog.WAL, w *raftlog.WAL) *History {
	all := Group(wals).histories
	return all[slices.IndexFunc(all, func(h *History) bool { return h.Includes(w) })]
}
