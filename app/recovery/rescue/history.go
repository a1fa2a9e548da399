package rescue

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/remains"
)

// selectHistory returns the files of the history that goes furthest, and the names of the others.
func selectHistory(members, snapshots []*remains.Database) (dbs []*remains.Database, unused []string) {
	members = slices.DeleteFunc(slices.Clone(members), func(db *remains.Database) bool { return len(db.Records) == 0 })
	if len(members) == 0 {
		return nil, nil
	}
	slices.SortStableFunc(members, func(a, b *remains.Database) int {
		return cmp.Or(cmp.Compare(b.Last, a.Last), cmp.Compare(b.Index, a.Index), cmp.Compare(len(a.Holes), len(b.Holes)))
	})
	first := members[0]
	dbs = members[:1:1]
	for _, db := range snapshots {
		db.DropDiscarded(first)
	}
	for _, db := range slices.Concat(members[1:], snapshots) {
		agree, differ := first.CompareRevisions(db)
		// Writes that an older file has, and the cluster has not, were discarded by a restore.
		superseded := first.HasSuperseded(db) && !first.Stale
		// A restore that no member shows may have been rolled back. Its compaction would pass for that of their later writes.
		restoredSince := db.Last-first.Last >= etcddb.Bumped
		if !agree || differ || restoredSince || superseded && (db.IsSnapshot || db.Last <= first.Compacted) {
			unused = append(unused, db.Name)
			continue
		}
		if dbs = append(dbs, db); superseded {
			first.MarkStale()
		}
		if db.HasSuperseded(first) {
			db.MarkStale()
		}
	}
	for _, db := range dbs {
		for _, restored := range dbs {
			if db.Fork == 0 && restored.Last-db.Last >= etcddb.Bumped {
				db.DoubtEnd(restored)
			}
		}
	}
	return dbs, unused
}
