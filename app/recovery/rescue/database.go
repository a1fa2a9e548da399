package rescue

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

// database is what could be read of one file. Its values stay in the file.
type database struct {
	boltpages.File
	// root has no buckets if none is intact.
	root
	name string
	// isSnapshot means that the file has a correct checksum.
	isSnapshot bool
	// members and fork are as in Source.
	members []string
	fork    int64
	// records are in the order of their revisions, those of the tree first.
	records []*record
	// holes are the revisions of which the tree cannot tell what it has.
	holes spans
	// removed are revisions that a free leaf passes over: a compaction has removed them.
	removed spans
	// last is the last revision that the file is known to have had, and treeLast that of its tree.
	last, treeLast int64
	// stale means that the tree has pages from before its last compaction, and so maybe deleted keys.
	stale bool
}

// tree is a walk over the bucket "key".
type tree struct {
	db      *database
	root    root
	records []*record
	leaves  map[int][]*record // by offset
	holes   []Span
	last    int64
	// previous is the last record, unless a hole follows it.
	previous *record
}

func readDatabase(name string, data []byte, isSnapshot bool) *database {
	db := &database{File: boltpages.New(data), name: name, isSnapshot: isSnapshot}
	leaves := db.readLeaves()
	t := db.chooseTree(leaves)
	db.root, db.holes, db.records = t.root, newSpans(t.holes...), t.records
	db.treeLast = max(t.last, db.compacting)
	db.last, db.members = db.treeLast, db.listMembers()
	if !isSnapshot {
		db.addFreeLeaves(leaves, t)
		db.addCarved()
	}
	slices.SortStableFunc(db.records, compareRecords)
	if !isSnapshot && (db.hasSuperseded(db) || db.hasRemoved()) {
		db.markStale()
	}
	return db
}

func (db *database) markStale() {
	db.stale = true
	for _, r := range db.records {
		r.liveUntil = r.revision
	}
}

func compareRecords(a, b *record) int {
	return cmp.Or(cmp.Compare(a.revision, b.revision), cmp.Compare(a.sub, b.sub))
}

// readLeaves returns the intact records of every leaf in the file, in use or not.
func (db *database) readLeaves() (leaves [][]*record) {
	for id := 0; id < db.CountPages() && !db.isSnapshot; id++ {
		if page, ok := db.ReadPage(id); ok && page.IsLeaf {
			if records := slices.DeleteFunc(db.readLeaf(page, boltformat.Range{}, false), isNil); len(records) > 0 {
				leaves = append(leaves, records)
			}
		}
	}
	return leaves
}

func isNil(r *record) bool { return r == nil }

// chooseTree returns the newest tree, or an older one if that has only a part of the records.
func (db *database) chooseTree(leaves [][]*record) *tree {
	best := &tree{holes: []Span{{0, endless}}}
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
func (t *tree) findOutside(leaves [][]*record) (outside []Span) {
	holes := newSpans(t.holes...)
	first, before, after := holes.findNext(0), 0, 0
	if len(t.records) > 0 {
		first = min(first, t.records[0].revision)
	}
	for _, leaf := range leaves {
		if leaf[len(leaf)-1].revision < first {
			before++
		}
		if slices.ContainsFunc(leaf, func(r *record) bool { return t.last < r.revision && r.revision <= t.root.compacting }) {
			after++
		}
	}
	if before >= minBranchLeaves || before > 0 && len(t.leaves) <= 1 {
		outside = append(outside, Span{0, first - 1})
	}
	if after > 0 && !holes.contains(endless) {
		outside = append(outside, Span{t.last + 1, t.root.compacting})
	}
	return outside
}

func (db *database) walkTree(r root) *tree {
	t := &tree{db: db, root: r, leaves: map[int][]*record{}}
	db.WalkBucket(r.buckets[schema.Key.String()], boltpages.Visitor{IsKey: isRevision, Leaf: t.addLeaf, Hole: t.addHole})
	t.closePrevious(endless) // A transaction is stored in full or not at all.
	return t
}

// closePrevious notes that the next record has some revision. A compaction may have removed writes in between.
func (t *tree) closePrevious(next int64) {
	if r := t.previous; r != nil {
		r.closes = next > r.revision && r.revision > t.root.compacting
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
		return endless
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
			t.holes = append(t.holes, Span{from, findLastBefore(formatRevision(r.revision, r.sub))})
		}
		t.closePrevious(r.revision)
		t.records, t.previous, t.last, from, inHole = append(t.records, r), r, r.revision, r.revision, false
	}
	if inHole {
		t.holes = append(t.holes, Span{from, findLastBefore(keys.Max)})
	}
	t.leaves[leaf.Offset] = slices.DeleteFunc(records, isNil)
}

// noteLiveness uses that a compaction keeps only the last write of a key: so no hole before it has a later one.
func (t *tree) noteLiveness() *tree {
	holes := newSpans(t.holes...)
	for _, r := range t.records {
		r.liveUntil = max(r.revision, t.root.compacted)
		r.liveUntil = max(r.liveUntil, min(t.root.compacting, holes.findNext(r.liveUntil+1)-1))
	}
	return t
}

// addFreeLeaves adds the records of the leaves that the tree does not reach. A revision is never rewritten, so they are
// true, though maybe superseded.
func (db *database) addFreeLeaves(leaves [][]*record, t *tree) {
	byFirst := map[int64][]*record{}
	for _, leaf := range t.leaves {
		if len(leaf) > 0 {
			byFirst[leaf[0].revision] = leaf
		}
	}
	var firsts, removed []Span
	for _, leaf := range leaves {
		firsts = append(firsts, Span{leaf[0].revision, leaf[0].revision})
	}
	beginnings := newSpans(firsts...)
	for _, leaf := range leaves {
		if _, used := t.leaves[leaf[0].offset/db.PageSize*db.PageSize]; used || t.has(leaf[0]) {
			continue
		}
		for i, r := range leaf[:len(leaf)-1] {
			next := leaf[i+1]
			r.closes = r.followed && next.revision > r.revision && r.revision > db.compacting
			if r.end == next.offset && r.offset/db.PageSize == next.end/db.PageSize {
				removed = append(removed, Span{r.revision + 1, min(next.revision-1, db.compacting)})
			}
		}
		doubtExcess(byFirst[leaf[0].revision], leaf, beginnings)
		db.records, db.last = append(db.records, leaf...), max(db.last, leaf[len(leaf)-1].revision)
	}
	db.removed = newSpans(removed...)
}

// has reports whether the tree has this very copy.
func (t *tree) has(r *record) bool {
	i, found := slices.BinarySearchFunc(t.records, r, compareRecords)
	return found && t.records[i].offset == r.offset
}

// doubtExcess handles a free leaf that is the beginning of one in use. It may be the newer of the two, from which a
// compaction has removed the rest. It is the older one if the rest was appended, and so has the very next revision, or
// was merged from a leaf that begins at one of some revisions.
func doubtExcess(used, free []*record, beginnings spans) {
	n := len(free)
	if n >= len(used) || !free[n-1].padded || used[n].revision <= free[n-1].revision+1 {
		return
	}
	if beginnings.findNext(free[n-1].revision+1) <= used[n].revision {
		return
	}
	if slices.EqualFunc(used[:n], free, func(a, b *record) bool { return compareRecords(a, b) == 0 }) {
		for _, r := range used[n:] {
			r.liveUntil = r.revision
		}
	}
}

// addCarved adds what is left of the leaves in the holes whose first page is lost. It passes over the known records,
// because anyone who can create an object could have put the image of a record into it.
func (db *database) addCarved() {
	if len(db.holes) == 0 {
		return
	}
	var known []Span
	for _, r := range db.records {
		if r.inTree || !r.cut && r.followed {
			known = append(known, Span{int64(r.offset), int64(r.end - 1)})
		} else {
			known = append(known, Span{int64(r.offset), int64(r.offset)})
		}
	}
	limit := db.last + carveAhead
	for _, part := range newSpans(Span{0, int64(len(db.Data) - 1)}).subtract(newSpans(known...)) {
		for _, r := range db.carveRecords(int(part.First), int(part.Last+1)) {
			if db.holes.contains(r.revision) && r.revision <= limit {
				db.records, db.last = append(db.records, r), max(db.last, r.revision)
			}
		}
	}
}

// hasSuperseded reports whether a file has a write that this tree's last compaction should have kept instead of an older.
func (db *database) hasSuperseded(other *database) bool {
	kept := map[string]int64{}
	for _, r := range slices.Backward(db.records) {
		if r.inTree && !r.deleted && r.revision <= db.compacted {
			kept[r.key] = r.revision
		}
	}
	return slices.ContainsFunc(other.records, func(r *record) bool {
		older, found := kept[r.key]
		return found && !r.carved && older < r.revision && r.revision <= db.compacted
	})
}

func (db *database) hasRemoved() bool {
	return slices.ContainsFunc(db.records, func(r *record) bool { return r.inTree && db.removed.contains(r.revision) })
}

// hasCompacted reports whether the file shows that a compaction has removed a write, of which these are all copies.
func (db *database) hasCompacted(copies []*record) bool {
	revision := copies[0].revision
	if slices.ContainsFunc(copies, func(r *record) bool { return r.inTree && r.db == db }) {
		return false
	}
	return db.removed.contains(revision) || revision <= db.compacting && !db.holes.contains(revision)
}
