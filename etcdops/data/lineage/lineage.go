// Package lineage decides which history a WAL, a snapshot or a member's database belongs to, and whether the WALs show
// where that history ended.
//
// A history is one raft log. A restore begins another, as does a bootstrap, and --force-new-cluster branches one off.
// Cluster ID, member IDs, indexes and terms may all repeat across them, and etcd applies the entries of a wrong one
// without complaint. What never repeats is a request, because it has an ID.
package lineage

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// History is a raft log with the WALs that have parts of it. Its zero value is no history.
type History struct {
	Log raftlog.Log
	// WALs begin with the most up-to-date one. One that ends before a branch is in both histories.
	WALs []*raftlog.WAL
	set  *Set
}

// Set is the histories of some WALs.
type Set struct {
	// histories begin with the one whose members have started last.
	histories []*History
	// unassigned are the WALs without a request, such as that of a member that was wiped and has bootstrapped anew.
	unassigned []*raftlog.WAL
}

// Group sorts WALs into histories.
func Group(wals []*raftlog.WAL) *Set {
	s := new(Set)
	var rest []*raftlog.WAL
	for _, w := range wals {
		if w.HasRequests {
			rest = append(rest, w)
		} else {
			s.unassigned = append(s.unassigned, w)
		}
	}
	slices.SortStableFunc(rest, func(a, b *raftlog.WAL) int {
		return cmp.Or(cmp.Compare(b.End().Term, a.End().Term), cmp.Compare(b.End().Index, a.End().Index))
	})
	known := relations{}
	for _, w := range rest {
		if slices.ContainsFunc(s.histories, func(h *History) bool { return h.Includes(w) }) {
			continue
		}
		if h := (&History{set: s}); h.add(w) {
			h.grow(rest, known)
			s.histories = append(s.histories, h)
		} else {
			s.unassigned = append(s.unassigned, w)
		}
	}
	slices.SortStableFunc(s.histories, func(a, b *History) int {
		switch {
		case a.isNewer(b):
			return -1
		case b.isNewer(a):
			return 1
		}
		return 0
	})
	return s
}

// List returns the histories, the newest first.
func (s *Set) List() []*History { return slices.Clone(s.histories) }

// relations remembers comparisons, each of which reads the digests of two WALs.
type relations map[[2]*raftlog.WAL]raftlog.Relation

func (known relations) compare(a, b *raftlog.WAL) raftlog.Relation {
	r, found := known[[2]*raftlog.WAL{a, b}]
	if !found {
		r = raftlog.Compare(a, b)
		known[[2]*raftlog.WAL{a, b}], known[[2]*raftlog.WAL{b, a}] = r, r
	}
	return r
}

// grow adds the WALs that contradict none of the history's, and that overlap or precede one.
func (h *History) grow(wals []*raftlog.WAL, known relations) {
	for grown := true; grown; {
		grown = false
		for _, w := range wals {
			conflicts := func(own *raftlog.WAL) bool { return known.compare(own, w) == raftlog.Conflicting }
			links := func(own *raftlog.WAL) bool { return known.compare(own, w) == raftlog.Overlapping || mayPrecede(w, own) }
			if !h.Includes(w) && !slices.ContainsFunc(h.WALs, conflicts) && slices.ContainsFunc(h.WALs, links) {
				grown = h.add(w) || grown
			}
		}
	}
}

// mayPrecede reports whether only a gap seems to separate a WAL from a later one, as it does an archive that has stopped.
func mayPrecede(w, later *raftlog.WAL) bool {
	return w.ClusterID != 0 && w.ClusterID == later.ClusterID && w.End().Index < later.FindFirst() &&
		w.End().Term <= later.End().Term && !w.Started.IsAfter(later.Started)
}

func (h *History) add(w *raftlog.WAL) bool {
	wals := append(slices.Clip(h.WALs), w)
	log, err := raftlog.Merge(wals)
	if err == nil {
		h.Log, h.WALs = log, wals
	}
	return err == nil
}

// Includes reports whether a WAL has a part of the history.
func (h *History) Includes(w *raftlog.WAL) bool { return slices.Contains(h.WALs, w) }

// FindClusterID returns 0 if no WAL has a readable one.
func (h *History) FindClusterID() (id uint64) {
	for _, w := range h.WALs {
		id = cmp.Or(id, w.ClusterID)
	}
	return id
}

// StartsEmpty reports whether the history is known to have begun without data.
func (h *History) StartsEmpty() bool { return slices.ContainsFunc(h.WALs, (*raftlog.WAL).StartsEmpty) }

func (h *History) hasWrites() bool {
	return slices.ContainsFunc(h.WALs, func(w *raftlog.WAL) bool { return w.HasWrites })
}

func (h *History) findStarted() (last raftlog.Stamp) {
	for _, w := range h.WALs {
		if w.Started.IsAfter(last) {
			last = w.Started
		}
	}
	return last
}

// isNewer goes by the members' clocks, so it never decides alone that writes do not count.
func (h *History) isNewer(other *History) bool { return h.findStarted().IsAfter(other.findStarted()) }

// ChooseCurrent returns the history that has the cluster's data: the newest, unless that has begun empty beside an older
// one with writes. kubeadm's first node bootstraps such a cluster unasked when its data directory is lost.
func (s *Set) ChooseCurrent() *History {
	for i, h := range s.histories {
		if !slices.ContainsFunc(s.histories[i+1:], h.hasDisplaced) {
			return h
		}
	}
	return &History{set: s}
}

// hasDisplaced reports whether the history has begun empty after another had writes. A branch has begun with the other.
func (h *History) hasDisplaced(other *History) bool {
	return other.hasWrites() && slices.ContainsFunc(h.WALs, func(w *raftlog.WAL) bool {
		return w.StartsEmpty() && !slices.ContainsFunc(other.WALs, func(theirs *raftlog.WAL) bool { return !w.Begun.IsAfter(theirs.Begun) })
	})
}

// ExcludesDatabase reports whether a member's database is of another history, because the WAL beside it is. A database
// without such a WAL can only be judged by its writes.
func (h *History) ExcludesDatabase(node string) bool {
	return slices.ContainsFunc(h.listOthers(), func(other *History) bool { return slices.Contains(other.listNodes(h), node) })
}

func (h *History) listOthers() []*History {
	if h.set == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(h.set.histories), func(other *History) bool { return other == h })
}

// listNodes returns the names of the history's WALs that another does not include.
func (h *History) listNodes(without *History) (names []string) {
	for _, w := range h.WALs {
		if !without.Includes(w) {
			names = append(names, w.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
