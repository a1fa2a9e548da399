package etcddb

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/novatui/novatui/internal/text/substring"
)

// Line says how two copies lie to each other.
type Line string

// How the first copy lies to the second.
const (
	Unknown Line = ""        // at least one of them could not be read
	Same    Line = "same"    // both have the same
	Older   Line = "older"   // the second has all that the first has, and more
	Newer   Line = "newer"   // the other way round
	Parted  Line = "parted"  // both were written to after their last common change
	Foreign Line = "foreign" // they are of two Kubernetes
)

// Relation is what comparing two copies gives.
type Relation struct {
	Line Line `json:"line,omitempty"`
	// Common is the last revision up to which both are the same.
	Common int64 `json:"common,omitempty"`
	// Conflict is the lowest revision by which they are proved to differ, or 0. The split lies between the two.
	Conflict int64 `json:"conflict,omitempty"`
	// Since is when they were the same for the last time, by the signs of life in them; zero where
	// there are none.
	Since time.Time `json:"since,omitzero"`
	// First and Second are what only the one has, and only the other.
	First  Only `json:"first,omitzero"`
	Second Only `json:"second,omitzero"`
	// Absent are keys that the older copy has and the newer one lacks, although nothing shows that
	// they parted: they were deleted since, or lost, and the history that would tell was dropped.
	Absent Only `json:"absent,omitzero"`
	// MayHaveParted says that some of Absent are the last writes of the older copy, and that a restore followed.
	// The snapshot may have lacked them.
	MayHaveParted bool `json:"may_have_parted,omitempty"`
}

// Only is what one copy has and another one lacks.
type Only struct {
	Changes int64 `json:"changes,omitempty"`
	// Objects are the keys that were changed, the newest first, without what the parts of
	// Kubernetes write all the time; More counts those that are not listed.
	Objects []string `json:"objects,omitempty"`
	More    int      `json:"more,omitempty"`
}

// Count is how many objects were changed.
func (o Only) Count() int { return len(o.Objects) + o.More }

// countRevisions raises Changes to the revisions by which a copy is ahead in one history. Each is a write, also where no
// change is left of it: a running member lists no deletions, and a compaction drops them. Only a restore skips revisions.
func (o *Only) countRevisions(ahead int64) {
	if o.Changes > 0 && ahead < Bumped {
		o.Changes = max(o.Changes, ahead)
	}
}

// CountMissing returns how many of the second copy's changes the first one lacks, at least. Across a restore the
// revisions do not count the deletions, of which only the absent objects are left.
func (r Relation) CountMissing() int64 {
	if r.Line != Older || r.MayHaveParted || r.Absent.Count() == 0 {
		return r.Second.Changes
	}
	return max(r.Second.Changes, int64(r.Second.Count()+r.Absent.Count()))
}

// Loses reports whether anything is lost with the first copy where the second one stays.
func (r Relation) Loses() bool { return r.Line == Newer || r.Line == Parted || r.Line == Foreign }

// Turned is the relation of the second copy to the first.
func (r Relation) Turned() Relation {
	r.First, r.Second = r.Second, r.First
	switch r.Line {
	case Older:
		r.Line = Newer
	case Newer:
		r.Line = Older
	default:
	}
	return r
}

// Compare says how two copies lie to each other. Both know only the last change of each key up to
// where their history was compacted. So a key that the one has and the other lacks may
// have been deleted since, and only what cannot be true of one history counts as parted.
func Compare(a, b Index) Relation { return CompareStates([]Index{a}, []Index{b}) }

// CompareStates is Compare with more evidence. The first index of each list is the copy itself, and any
// others are the same copy at earlier revisions, which a running member can list.
func CompareStates(first, second []Index) Relation {
	a, b := first[0], second[0]
	if a.Revision == 0 && len(a.Changes) == 0 || b.Revision == 0 && len(b.Changes) == 0 {
		return Relation{}
	}
	if a.Kubernetes.Known() && b.Kubernetes.Known() && a.Kubernetes.UID != b.Kubernetes.UID {
		return Relation{Line: Foreign}
	}
	sa, sb := layOutAll(first), layOutAll(second)
	conflict := min(sa.findConflict(sb), sb.findConflict(sa))
	r := Relation{Common: min(a.Revision, b.Revision)}
	ownFrom, shared := min(r.Common+1, conflict), sa.findLastShared(sb, conflict)
	if conflict != never {
		r.Common, r.Conflict = shared, conflict // the changes that would prove an earlier conflict may be compacted
	}
	// A restore only moves the number of the revision on: what counts is whether anything follows.
	moreA, moreB := sa.hasOwnChanges(sb, ownFrom, conflict), sb.hasOwnChanges(sa, ownFrom, conflict)
	if moreA {
		r.First = sa[0].only(r.Common, sb[0])
	}
	if moreB {
		r.Second = sb[0].only(r.Common, sa[0])
	}
	if conflict == never {
		r.First.countRevisions(a.Revision - r.Common)
		r.Second.countRevisions(b.Revision - r.Common)
	}
	switch {
	case moreA && moreB:
		r.Line = Parted
	case moreA:
		r.Line = Newer
		r.Absent, r.MayHaveParted = sb.findAbsent(sa, shared)
	case moreB:
		r.Line = Older
		r.Absent, r.MayHaveParted = sa.findAbsent(sb, shared)
	default:
		r.Line = Same
	}
	r.Since = moment(max(a.lastSign(r.Common), b.lastSign(r.Common)))
	return r
}

// layout is an index prepared for questions.
type layout struct {
	Index
	keys map[string][]int32 // changes by key, in their order
	// skipped are the revisions that a restore is known to have jumped over.
	skipped span
}

// states are one copy at several revisions, the latest first.
type states []layout

func layOutAll(indexes []Index) states {
	all := make(states, len(indexes))
	for n, x := range indexes {
		all[n] = layout{Index: x, keys: make(map[string][]int32, len(x.Changes)), skipped: x.findSkipped()}
		for i, c := range x.Changes {
			all[n].keys[c.Key] = append(all[n].keys[c.Key], int32(i)) //nolint:gosec // MaxChanges
		}
	}
	return all
}

// from is where the changes of a revision begin, or would.
func (x Index) from(revision int64) int {
	i, _ := slices.BinarySearchFunc(x.Changes, revision, func(c Change, r int64) int { return cmp.Compare(c.Revision, r) })
	return i
}

// findChange returns the change of a key at a revision.
func (l layout) findChange(revision int64, key string) (Change, bool) {
	c, ok := l.findLast(revision, key)
	return c, ok && c.Revision == revision
}

// findLast returns the last known change of a key up to a revision.
func (l layout) findLast(revision int64, key string) (Change, bool) {
	changes := l.keys[key]
	n := sort.Search(len(changes), func(i int) bool { return l.Changes[changes[i]].Revision > revision })
	if n == 0 {
		return Change{}, false
	}
	return l.Changes[changes[n-1]], true
}

// has reports whether the index holds this very change.
func (l layout) has(c Change) bool {
	d, ok := l.findChange(c.Revision, c.Key)
	return ok && c.same(d)
}

// findAbsent returns the keys that exist in s, and of which the other has not even a change. doubt is set if one
// of them follows the last shared change and the other was restored since, perhaps from a snapshot without it.
func (s states) findAbsent(other states, shared int64) (absent Only, doubt bool) {
	l := s[0]
	for i := len(l.Changes) - 1; i >= 0; i-- {
		c := l.Changes[i]
		changes := l.keys[c.Key]
		known := slices.ContainsFunc(other, func(o layout) bool { return len(o.keys[c.Key]) > 0 })
		if last := int(changes[len(changes)-1]); last == i && !c.Deleted && !known {
			absent.Changes++
			absent.name(c.Key)
			doubt = doubt || c.Revision > shared && !isBusy(c.Key) && other[0].Revision-l.Revision >= Bumped
		}
	}
	return absent, doubt
}

func isBusy(key string) bool {
	return substring.ContainsAny(key, busy...)
}

// name adds a key to those that are listed, unless the parts of Kubernetes write it all the time.
func (o *Only) name(key string) {
	switch {
	case isBusy(key):
	case len(o.Objects) < shown:
		o.Objects = append(o.Objects, key)
	default:
		o.More++
	}
}

// same reports whether two changes at one revision are one and the same.
func (c Change) same(d Change) bool {
	return c.Key == d.Key && c.Deleted == d.Deleted && (c.Deleted || c.Created == d.Created && c.Version == d.Version) &&
		(c.Digest == 0 || d.Digest == 0 || c.Digest == d.Digest)
}

// Bumped is the least by which a restore is known to move the revision on. It does so without any change, so
// that whoever watches does not see it go back.
const Bumped = 900_000_000

// BumpUnit divides every revision bump of novatui and of etcd's documentation.
const BumpUnit = 10_000

// shown is how many objects are listed by name.
const shown = 20

// busy are the keys that the parts of Kubernetes write all the time.
var busy = []string{"/leases/", "/masterleases/", "/events/", "compact_rev_key", "/apiserver.openshift.io/"}

// only is what the copy has after a revision and the other one has not. Of changes that were
// dropped nothing is known, so they are the least that there were.
func (l layout) only(common int64, other layout) Only {
	var o Only
	told, last := map[string]bool{}, int64(0)
	for i := len(l.Changes) - 1; i >= 0 && l.Changes[i].Revision > common; i-- {
		c := l.Changes[i]
		if other.has(c) {
			continue
		}
		if c.Revision != last {
			o.Changes, last = o.Changes+1, c.Revision
		}
		if !told[c.Key] {
			told[c.Key] = true
			o.name(c.Key)
		}
	}
	o.Changes = max(o.Changes, 1) // a compaction leaves nothing of a deletion
	return o
}

// lastSign is the newest sign of life up to a revision.
func (x Index) lastSign(revision int64) int64 {
	last := int64(0)
	for _, c := range x.Changes {
		if c.Revision > revision {
			break
		}
		last = max(last, c.At)
	}
	return last
}
