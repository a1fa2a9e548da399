package remains

import (
	"slices"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/internal/lists"
)

// DropDiscarded leaves a snapshot of other members than a database's only the writes that both histories have. A restore
// lies between them, in either direction. Without its record, only a write that both files have shows how far they agree.
// If the database's revisions were bumped past the snapshot's, DoubtEnd can keep the rest as doubtful.
func (db *Database) DropDiscarded(own *Database) {
	isOfOthers := len(db.Members) > 0 && len(own.Members) > 0 && !lists.Overlap(db.Members, own.Members)
	last := db.Fork
	switch {
	case last > 0:
	case !isOfOthers || own.Last-db.Last >= etcddb.Bumped:
		return
	default:
		for _, r := range db.Records {
			i, found := slices.BinarySearchFunc(own.Records, r, CompareRecords)
			if found && own.Records[i].Key == r.Key && own.Records[i].Equals(r) {
				last = r.Revision
			}
		}
	}
	if db.Compacting > last { // Discarded writes decided what its compaction removed.
		db.Holes, db.Compacted, db.Compacting = NewSpans(Span{0, last}), 0, 0
	}
	db.Records = slices.DeleteFunc(db.Records, func(r *Record) bool { return r.Revision > last })
	for _, r := range db.Records {
		r.LiveUntil = min(r.LiveUntil, last)
	}
	db.Last, db.TreeLast = min(db.Last, last), min(db.TreeLast, last)
}

// CompareRevisions reports whether two files have a write in common, and whether they have different keys at a revision.
func (db *Database) CompareRevisions(other *Database) (agree, differ bool) {
	for _, r := range other.Records {
		if i, found := slices.BinarySearchFunc(db.Records, r, CompareRecords); found && !r.carved && !db.Records[i].carved {
			own := db.Records[i]
			agree = agree || own.Key == r.Key && own.Equals(r)
			differ = differ || own.Key != r.Key || own.Deleted != r.Deleted
		}
	}
	return agree, differ
}

// DoubtEnd handles a file from before a restore, which may have discarded its writes after the last one that the
// restored database has too. They may still fill that one's holes, but do not show that a key is gone.
func (db *Database) DoubtEnd(restored *Database) {
	shared := int64(0)
	for _, r := range db.Records {
		if _, found := slices.BinarySearchFunc(restored.Records, r, CompareRecords); found {
			shared = r.Revision
		}
	}
	db.Records = slices.DeleteFunc(db.Records, func(r *Record) bool {
		return r.Revision > shared && (r.Deleted || restored.HasCompacted([]*Record{r}))
	})
	db.Holes = NewSpans(append(db.Holes, Span{shared + 1, db.Last})...)
	if db.Compacting > shared { // Those writes decided what its compaction removed.
		db.Holes, db.removed = NewSpans(Span{0, db.Last}), nil
	}
}
