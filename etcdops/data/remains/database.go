// Package remains reads the writes that are left in a corrupt database of etcd, and tells how far each can be trusted.
package remains

import (
	"cmp"
	"slices"

	"go.etcd.io/etcd/server/v3/storage/schema"

	"github.com/novatui/novatui/etcdops/data/boltformat"
	"github.com/novatui/novatui/etcdops/data/boltpages"
)

const (
	// carveAhead is how far beyond the last revision of any leaf a carved record may be.
	carveAhead = 1000
	// minBranchLeaves is about half of what the emptiest branch has that is not the last one.
	minBranchLeaves = 16
)

// Database is what could be read of one file. Its values stay in the file.
type Database struct {
	boltpages.File
	// Root has no buckets if none is intact.
	Root
	Name string
	// IsSnapshot means that the file has a correct checksum.
	IsSnapshot bool
	// Members are IDs of its history. Fork is set for a snapshot of a history that a restore has replaced: the last
	// revision that the restore has carried over.
	Members []string
	Fork    int64
	// Records are in the order of their revisions, those of the tree first.
	Records []*Record
	// Holes are the revisions of which the tree cannot tell what it has.
	Holes Spans
	// removed are revisions that a free leaf passes over: a compaction has removed them.
	removed Spans
	// Last is the last revision that the file is known to have had, and TreeLast that of its tree. Last is 0 for a
	// member's database of which no record is left.
	Last, TreeLast int64
	// Stale means that the tree has pages from before its last compaction, and so maybe deleted keys.
	Stale bool
}

// tree is a walk over the bucket "key".
type tree struct {
	db      *Database
	root    Root
	records []*Record
	leaves  map[int][]*Record // by offset
	holes   []Span
	last    int64
	// previous is the last record, unless a hole follows it.
	previous *Record
}

// Read reads what is intact in a file. The result refers to data.
func Read(name string, data []byte, isSnapshot bool) *Database {
	db := &Database{File: boltpages.New(data), Name: name, IsSnapshot: isSnapshot}
	leaves := db.readLeaves()
	t := db.chooseTree(leaves)
	db.Root, db.Holes, db.Records = t.root, NewSpans(t.holes...), t.records
	db.TreeLast = max(t.last, db.Compacting)
	db.Last, db.Members = db.TreeLast, db.listMembers()
	if !isSnapshot {
		db.addFreeLeaves(leaves, t)
		db.addCarved()
	}
	if !isSnapshot && len(db.Records) == 0 {
		db.Last = 0
	}
	slices.SortStableFunc(db.Records, CompareRecords)
	if !isSnapshot && (db.HasSuperseded(db) || db.hasRemoved()) {
		db.MarkStale()
	}
	return db
}

// MarkStale stops trusting the tree to show that a key had no later write.
func (db *Database) MarkStale() {
	db.Stale = true
	for _, r := range db.Records {
		r.LiveUntil = r.Revision
	}
}

// CompareRecords orders records by their revisions.
func CompareRecords(a, b *Record) int {
	return cmp.Or(cmp.Compare(a.Revision, b.Revision), cmp.Compare(a.Sub, b.Sub))
}

// readLeaves returns the intact records of every leaf in the file, in use or not.
func (db *Database) readLeaves() (leaves [][]*Record) {
	for id := 0; id < db.CountPages() && !db.IsSnapshot; id++ {
		if page, ok := db.ReadPage(id); ok && page.IsLeaf {
			if records := slices.DeleteFunc(db.readLeaf(page, boltformat.Range{}, false), isNil); len(records) > 0 {
				leaves = append(leaves, records)
			}
		}
	}
	return leaves
}

func isNil(r *Record) bool { return r == nil }

// chooseTree returns the newest tree, or an older one if that has only a part of the records.
func (db *Database) chooseTree(leaves [][]*Record) *tree {
	best := &tree{holes: []Span{{0, Endless}}}
	for i, r := range findRoots(db.File) {
		t := db.walkTree(r)
		outside := t.findOutside(leaves)
		t.holes = append(t.holes, outside...)
		if len(outside) == 0 && len(t.records) > len(best.records) {
			return t.noteLiveness()
		}
		if i == 0 || len(best.records) == 0 && len(t.records) > 0 {
			best = t
		}
	}
	return best.noteLiveness()
}

// findOutside returns what the tree leaves out on either side. No parent verifies its top page, so after a lost write
// that may be any leaf or branch. A few free leaves before a branch are only what the last compaction has emptied.
func (t *tree) findOutside(leaves [][]*Record) (outside []Span) {
	holes := NewSpans(t.holes...)
	first, before, after := holes.FindNext(0), 0, 0
	if len(t.records) > 0 {
		first = min(first, t.records[0].Revision)
	}
	for _, leaf := range leaves {
		if leaf[len(leaf)-1].Revision < first {
			before++
		}
		if slices.ContainsFunc(leaf, func(r *Record) bool { return t.last < r.Revision && r.Revision <= t.root.Compacting }) {
			after++
		}
	}
	if before >= minBranchLeaves || before > 0 && len(t.leaves) <= 1 {
		outside = append(outside, Span{0, first - 1})
	}
	if after > 0 && !holes.Contains(Endless) {
		outside = append(outside, Span{t.last + 1, t.root.Compacting})
	}
	return outside
}

func (db *Database) walkTree(r Root) *tree {
	t := &tree{db: db, root: r, leaves: map[int][]*Record{}}
	db.WalkBucket(r.Buckets[schema.Key.String()], boltpages.Visitor{IsKey: isRevision, Leaf: t.addLeaf, Hole: t.addHole})
	t.closePrevious(Endless) // A transaction is stored in full or not at all.
	return t
}

// closePrevious notes that the next record has some revision. A compaction may have removed writes in between.
func (t *tree) closePrevious(next int64) {
	if r := t.previous; r != nil {
		r.Closes = next > r.Revision && r.Revision > t.root.Compacting
	}
	t.previous = nil
}

func (t *tree) addHole(keys boltformat.Range) {
	first, _, _ := parseRevision(keys.Min)
	t.closePrevious(first)
	t.holes, t.last = append(t.holes, Span{first, findLastBefore(keys.Max)}), max(t.last, first)
}

// findLastBefore returns the last revision that a key below a limit can have.
func findLastBefore(limit []byte) int64 {
	revision, sub, ok := parseRevision(limit)
	switch {
	case !ok:
		return Endless
	case sub > 0:
		return revision
	}
	return revision - 1
}

func (t *tree) addLeaf(leaf boltpages.Page, keys boltformat.Range) {
	from, _, _ := parseRevision(keys.Min)
	t.last = max(t.last, from)
	records, inHole := t.db.readLeaf(leaf, keys, true), false
	for _, r := range records {
		if r == nil {
			t.closePrevious(from)
			inHole = true
			continue
		}
		if inHole {
			t.holes = append(t.holes, Span{from, findLastBefore(FormatRevision(r.Revision, r.Sub))})
		}
		t.closePrevious(r.Revision)
		t.records, t.previous, t.last, from, inHole = append(t.records, r), r, r.Revision, r.Revision, false
	}
	if inHole {
		t.holes = append(t.holes, Span{from, findLastBefore(keys.Max)})
	}
	t.leaves[leaf.Offset] = slices.DeleteFunc(records, isNil)
}

// noteLiveness uses that a compaction keeps only the last write of a key: so no hole before it has a later one.
func (t *tree) noteLiveness() *tree {
	holes := NewSpans(t.holes...)
	for _, r := range t.records {
		r.LiveUntil = max(r.Revision, t.root.Compacted)
		r.LiveUntil = max(r.LiveUntil, min(t.root.Compacting, holes.FindNext(r.LiveUntil+1)-1))
	}
	return t
}

// addFreeLeaves adds the records of the leaves that the tree does not reach. A revision is never rewritten, so they are
// true, though maybe superseded.
func (db *Database) addFreeLeaves(leaves [][]*Record, t *tree) {
	byFirst := map[int64][]*Record{}
	for _, leaf := range t.leaves {
		if len(leaf) > 0 {
			byFirst[leaf[0].Revision] = leaf
		}
	}
	var firsts, removed []Span
	for _, leaf := range leaves {
		firsts = append(firsts, Span{leaf[0].Revision, leaf[0].Revision})
	}
	beginnings := NewSpans(firsts...)
	for _, leaf := range leaves {
		if _, used := t.leaves[leaf[0].Offset/db.PageSize*db.PageSize]; used || t.has(leaf[0]) {
			continue
		}
		for i, r := range leaf[:len(leaf)-1] {
			next := leaf[i+1]
			r.Closes = r.followed && next.Revision > r.Revision && r.Revision > db.Compacting
			if r.End == next.Offset && r.Offset/db.PageSize == next.End/db.PageSize {
				removed = append(removed, Span{r.Revision + 1, min(next.Revision-1, db.Compacting)})
			}
		}
		doubtExcess(byFirst[leaf[0].Revision], leaf, beginnings)
		db.Records, db.Last = append(db.Records, leaf...), max(db.Last, leaf[len(leaf)-1].Revision)
	}
	db.removed = NewSpans(removed...)
}

// has reports whether the tree has this very copy.
func (t *tree) has(r *Record) bool {
	i, found := slices.BinarySearchFunc(t.records, r, CompareRecords)
	return found && t.records[i].Offset == r.Offset
}

// doubtExcess handles a free leaf that is the beginning of one in use. It may be the newer of the two, from which a
// compaction has removed the rest. It is the older one if the rest was appended, and so has the very next revision, or
// was merged from a leaf that begins at one of some revisions.
func doubtExcess(used, free []*Record, beginnings Spans) {
	n := len(free)
	if n >= len(used) || !free[n-1].padded || used[n].Revision <= free[n-1].Revision+1 {
		return
	}
	if beginnings.FindNext(free[n-1].Revision+1) <= used[n].Revision {
		return
	}
	if slices.EqualFunc(used[:n], free, func(a, b *Record) bool { return CompareRecords(a, b) == 0 }) {
		for _, r := range used[n:] {
			r.LiveUntil = r.Revision
		}
	}
}

// addCarved adds what is left of the leaves in the holes whose first page is lost. It passes over the known records,
// because anyone who can create an object could have put the image of a record into it.
func (db *Database) addCarved() {
	if len(db.Holes) == 0 {
		return
	}
	var known []Span
	for _, r := range db.Records {
		if r.InTree || !r.Cut && r.followed {
			known = append(known, Span{int64(r.Offset), int64(r.End - 1)})
		} else {
			known = append(known, Span{int64(r.Offset), int64(r.Offset)})
		}
	}
	limit := db.Last + carveAhead
	for _, part := range NewSpans(Span{0, int64(len(db.Data) - 1)}).Subtract(NewSpans(known...)) {
		for _, r := range db.carveRecords(int(part.First), int(part.Last+1)) {
			if db.Holes.Contains(r.Revision) && r.Revision <= limit {
				db.Records, db.Last = append(db.Records, r), max(db.Last, r.Revision)
			}
		}
	}
}

// HasSuperseded reports whether a file has a write that this tree's last compaction should have kept instead of an older.
func (db *Database) HasSuperseded(other *Database) bool {
	kept := map[string]int64{}
	for _, r := range slices.Backward(db.Records) {
		if r.InTree && !r.Deleted && r.Revision <= db.Compacted {
			kept[r.Key] = r.Revision
		}
	}
	return slices.ContainsFunc(other.Records, func(r *Record) bool {
		older, found := kept[r.Key]
		return found && !r.carved && older < r.Revision && r.Revision <= db.Compacted
	})
}

func (db *Database) hasRemoved() bool {
	return slices.ContainsFunc(db.Records, func(r *Record) bool { return r.InTree && db.removed.Contains(r.Revision) })
}

// HasCompacted reports whether the file shows that a compaction has removed a write, of which these are all copies.
func (db *Database) HasCompacted(copies []*Record) bool {
	revision := copies[0].Revision
	if slices.ContainsFunc(copies, func(r *Record) bool { return r.InTree && r.DB == db }) {
		return false
	}
	return db.removed.Contains(revision) || revision <= db.Compacting && !db.Holes.Contains(revision)
}
