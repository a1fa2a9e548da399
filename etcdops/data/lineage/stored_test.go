package lineage_test

import (
	"errors"
	"maps"
	"path/filepath"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/novatui/novatui/etcdops/data/lineage"
)

func TestAStoredLearnerMayHaveBeenPromoted(t *testing.T) {
	for confState, want := range map[string]map[uint64]bool{
		`{"voters":[1,2]}`:              {1: true, 2: true},
		`{"voters":[1],"learners":[2]}`: {1: true, 2: false},
		`{"voters":[7,8,9]}`:            {},
		``:                              {},
	} {
		path := filepath.Join(t.TempDir(), "db")
		db, err := bolt.Open(path, 0o600, nil)
		if err != nil {
			t.Fatal(err)
		}
		err = errors.Join(db.Update(func(tx *bolt.Tx) error {
			members, _ := tx.CreateBucket([]byte("members"))
			meta, _ := tx.CreateBucket([]byte("meta"))
			return errors.Join(members.Put([]byte("1"), []byte(`{"id":1}`)), members.Put([]byte("2"), []byte(`{"id":2,"isLearner":true}`)),
				meta.Put([]byte("confState"), []byte(confState)))
		}), db.Close())
		got, readErr := lineage.ReadMembers(path)
		if err = errors.Join(err, readErr); err != nil || !maps.Equal(got, want) {
			t.Errorf("with %q: got %v, want %v: %v", confState, got, want, err)
		}
	}
}
