package etcddb

import (
	"math"
	"slices"
)

// This file finds proof that two copies are not of one history. A change that one copy lacks is no proof
// by itself: a compaction drops it once its key is rewritten or deleted.

// never is the revision of a conflict that there is not.
const never = math.MaxInt64

// span is the revisions above after, up to and including last.
type span struct{ after, last int64 }

func (s span) contains(revision int64) bool { return s.after < revision && revision <= s.last }

// findSkipped returns the revisions that a restore jumped over, if that restore is also the last compaction.
// After a later compaction nothing tells where the jump began. What the distance has above a round bump
// are revisions of deleted keys, and they may lie on either side of the jump.
func (x Index) findSkipped() span {
	kept := int64(1)
	if i := x.from(x.Compacted + 1); i > 0 {
		kept = x.Changes[i-1].Revision
	}
	if x.Compacted-kept < Bumped {
		return span{}
	}
	dropped := (x.Compacted - kept) % BumpUnit
	return span{kept + dropped, x.Compacted - dropped}
}

// findConflict returns the lowest revision by which the history of s is proved to differ from that of other.
func (s states) findConflict(other states) int64 {
	first := int64(never)
	for _, l := range s {
		for _, o := range other {
			first = min(first, l.findConflict(o))
		}
	}
	return first
}

func (l layout) findConflict(other layout) int64 {
	first := int64(never)
	for _, changes := range l.keys {
		for n, i := range changes {
			c, until := l.Changes[i], l.Revision
			if n+1 < len(changes) {
				until = l.Changes[changes[n+1]].Revision - 1
			}
			first = min(first, other.refute(c, until))
			// The creation of a key is known even where that change is compacted.
			if n == 0 && !c.Deleted && c.Created > 0 && c.Created < c.Revision && !other.knowsCreation(c) {
				first = min(first, other.refute(Change{Revision: c.Created, Key: c.Key, Created: c.Created, Version: 1}, until))
			}
		}
	}
	return first
}

// knowsCreation reports whether l has a change of the key of c that names the same creation.
func (l layout) knowsCreation(c Change) bool {
	return slices.ContainsFunc(l.keys[c.Key], func(i int32) bool { return l.Changes[i].Created == c.Created })
}

// refute returns the revision by which l contradicts a change of another copy, in which the key
// stayed as it was up to the revision until.
func (l layout) refute(c Change, until int64) int64 {
	if c.Revision > l.Revision || l.has(c) {
		return never
	}
	kept, exists := l.findLast(l.Compacted, c.Key)
	switch {
	case c.Revision > l.Compacted, l.skipped.contains(c.Revision):
		return c.Revision
	case exists && !kept.Deleted && !kept.mayFollow(c):
		return c.Revision
	case !c.Deleted && until >= l.Compacted: // the compaction would have kept it
		return l.Compacted
	}
	return never
}

// mayFollow reports whether c can be a later change of its key than earlier, in one history.
func (c Change) mayFollow(earlier Change) bool {
	switch {
	case c.Revision <= earlier.Revision:
		return false
	case c.Created == 0, c.Created > earlier.Revision: // not known, or created again since
		return true
	}
	return !earlier.Deleted && c.Created == earlier.Created && c.Version > earlier.Version
}

// findLastShared returns the revision of the last change that both copies hold, below a limit.
func (s states) findLastShared(other states, limit int64) int64 {
	last := int64(0)
	for _, l := range s {
		for i := l.from(limit) - 1; i >= 0 && l.Changes[i].Revision > last; i-- {
			if c := l.Changes[i]; slices.ContainsFunc(other, func(o layout) bool { return o.has(c) }) {
				last = c.Revision
			}
		}
	}
	return last
}

// hasOwnChanges reports whether s was written to at or after the revision from, where the other copy
// ends or is proved to differ.
func (s states) hasOwnChanges(other states, from, conflict int64) bool {
	l, last := s[0], int64(0)
	if n := len(l.Changes); n > 0 {
		last = l.Changes[n-1].Revision
	}
	if last >= from {
		return true
	}
	// Deletions leave only a higher revision and missing keys. So does a restore, of keys that the other created since.
	if l.Revision < from || conflict != never && l.Revision-last >= Bumped {
		return false
	}
	missing, _ := other.findAbsent(s[:1], 0)
	return missing.Changes > 0
}
