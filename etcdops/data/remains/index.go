package remains

import (
	"fmt"

	"github.com/novatui/novatui/etcdops/data/boltpages"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// ReadIndex lists the writes that are left in a member's database, so that a node need not send the file.
func ReadIndex(path string) (etcddb.Index, error) {
	data, unmap, err := boltpages.Map(path)
	if err != nil {
		return etcddb.Index{}, fmt.Errorf("opening the database: %w", err)
	}
	defer unmap()
	db := Read(path, data, false)
	if len(db.Records) > etcddb.MaxChanges {
		return etcddb.Index{}, etcddb.ErrTooLarge
	}
	x := etcddb.Index{Revision: db.Last}
	for _, r := range db.Records {
		if !r.carved { // Such a record contradicts nothing.
			x.Changes = append(x.Changes, etcddb.Change{Revision: r.Revision, Sub: int32(r.Sub), Key: r.Key, Deleted: r.Deleted}) //nolint:gosec // parseRevision has bounded it.
		}
	}
	return x, nil
}

// FromIndex returns the database of which ReadIndex has listed the writes. It has no values and no buckets.
func FromIndex(name string, x etcddb.Index) *Database {
	db := &Database{Name: name, Last: x.Revision}
	for _, c := range x.Changes {
		db.Records = append(db.Records, &Record{Revision: c.Revision, Sub: int64(c.Sub), Key: c.Key, Deleted: c.Deleted, DB: db})
	}
	return db
}
