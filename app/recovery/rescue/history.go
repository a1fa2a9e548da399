package rescue

import (
	"cmp"
	"slices"

	"go.etcd.io/etcd/server/v3/storage/schema"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// selectHistory returns the files of the history that goes furthest, and the names of the others.
func selectHistory(members, snapshots []*database) (dbs []*database, unused []string) {
	members = slices.DeleteFunc(slices.Clone(members), func(db *database) bool { return len(db.records) == 0 })
	if len(members) == 0 {
		return nil, nil
	}
	slices.SortStableFunc(members, func(a, b *database) int {
		return cmp.Or(cmp.Compare(b.last, a.last), cmp.Compare(b.index, a.index), cmp.Compare(len(a.holes), len(b.holes)))
	})
	first := members[0]
	dbs = members[:1:1]
	for _, db := range snapshots {
		db.dropDiscarded(first)
	}
	for _, db := range slices.Concat(members[1:], snapshots) {
		agree, differ := first.compareRevisions(db)
		// Writes that an older file has, and the cluster has not, were discarded by a restore.
		superseded := first.hasSuperseded(db) && !first.stale
		// A restore that no member shows may have been rolled back. Its compaction would pass for that of their later writes.
		restoredSince := db.last-first.last >= etcddb.Bumped
		if !agree || differ || restoredSince || superseded && (db.isSnapshot || db.last <= first.compacted) {
			unused = append(unused, db.name)
			continue
		}
		if dbs = append(dbs, db); superseded {
			first.markStale()
		}
		if db.hasSuperseded(first) {
			db.markStale()
		}
	}
	for _, db := range dbs {
		for _, restored := range dbs {
			if db.fork == 0 && restored.last-db.last >= etcddb.Bumped {
				db.doubtEnd(restored)
			}
		}
	}
	return dbs, unused
}

// listMembers returns the IDs in the root's member list, if that is intact.
func (r root) listMembers() (ids []string) {
	elements, intact := r.readBucket(schema.Members)
	for _, e := range elements {
		if intact && isValidElement(schema.Members, e) {
			ids = append(ids, string(e.Key))
		}
	}
	return ids
}

// dropDiscarded leaves a snapshot of other members than a database's only the writes that both histories have. A restore
// lies between them, in either direction. Without its record, only a write that both files have shows how far they agree.
// If the database's revisions were bumped past the snapshot's, doubtEnd can keep the rest as doubtful.
func (db *database) dropDiscarded(own *database) {
	isOfOthers := len(db.members) > 0 && len(own.members) > 0 && !etcdops.ShareMember(db.members, own.members)
	last := db.fork
	switch {
	case last > 0:
	case !isOfOthers || own.last-db.last >= etcddb.Bumped:
		return
	default:
		for _, r := range db.records {
			i, found := slices.BinarySearchFunc(own.records, r, compareRecords)
			if found && own.records[i].key == r.key && own.records[i].equals(r) {
				last = r.revision
			}
		}
	}
	if db.compacting > last { // Discarded writes decided what its compaction removed.
		db.holes, db.compacted, db.compacting = newSpans(Span{0, last}), 0, 0
	}
	db.records = slices.DeleteFunc(db.records, func(r *record) bool { return r.revision > last })
	for _, r := range db.records {
		r.liveUntil = min(r.liveUntil, last)
	}
	db.last, db.treeLast = min(db.last, last), min(db.treeLast, last)
}

// compareRevisions reports whether two files have a write in common, and whether they have different keys at a revision.
func (db *database) compareRevisions(other *database) (agree, differ bool) {
	for _, r := range other.records {
		if i, found := slices.BinarySearchFunc(db.records, r, compareRecords); found && !r.carved && !db.records[i].carved {
			own := db.records[i]
			agree = agree || own.key == r.key && own.equals(r)
			differ = differ || own.key != r.key || own.deleted != r.deleted
		}
	}
	return agree, differ
}

// doubtEnd handles a file from before a restore, which may have discarded its writes after the last one that the
// restored database has too. They may still fill that one's holes, but do not show that a key is gone.
func (db *database) doubtEnd(restored *database) {
	shared := int64(0)
	for _, r := range db.records {
		if _, found := slices.BinarySearchFunc(restored.records, r, compareRecords); found {
			shared = r.revision
		}
	}
	db.records = slices.DeleteFunc(db.records, func(r *record) bool {
		return r.revision > shared && (r.deleted || restored.hasCompacted([]*record{r}))
	})
	db.holes = newSpans(append(db.holes, Span{shared + 1, db.last})...)
	if db.compacting > shared { // Those writes decided what its compaction removed.
		db.holes, db.removed = newSpans(Span{0, db.last}), nil
	}
}
