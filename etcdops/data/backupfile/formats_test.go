package backupfile

import (
	"archive/tar"
	"bytes"
	"encoding/binary"
	"hash/fnv"
	"os"
	"path/filepath"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/novatui/novatui/etcdops/data/boltformat"
	"github.com/novatui/novatui/test/testkit"
)

// findPacking returns the layers around the database in a file.
func findPacking(t *testing.T, file []byte) (packing string, err error) {
	o := Options{Limits: Limits{Bytes: 1 << 30, Entries: 10}}
	err = Walk(t.Context(), bytes.NewReader(file), int64(len(file)), o, func(d Database) error {
		packing = d.Packing
		return nil
	})
	return packing, err
}

func TestDatabaseIsNotTakenForTar(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db")
	db, err := bolt.Open(path, 0o600, nil)
	testkit.Must(t, err)
	testkit.Must(t, db.Close())
	file, err := os.ReadFile(path)
	testkit.Must(t, err)

	const txidOffset, checksumOffset = 64, 72
	ambiguous := 0
	for txid := uint64(2); txid < 40_000; txid += 2 { // The first meta page has the even transactions.
		binary.LittleEndian.PutUint64(file[txidOffset:], txid)
		sum := fnv.New64a()
		sum.Write(file[boltformat.HeaderSize:checksumOffset])
		binary.LittleEndian.PutUint64(file[checksumOffset:], sum.Sum64())
		if _, err := tar.NewReader(bytes.NewReader(file)).Next(); err != nil {
			continue
		}
		ambiguous++
		testkit.Must(t, os.WriteFile(path, file, 0o600))
		db, err := bolt.Open(path, 0o600, &bolt.Options{ReadOnly: true})
		testkit.Must(t, err)
		testkit.Must(t, db.View(func(tx *bolt.Tx) error {
			if uint64(tx.ID()) != txid {
				t.Fatalf("bbolt rejects the meta page of transaction %d", txid)
			}
			return nil
		}))
		testkit.Must(t, db.Close())
		if packing, err := findPacking(t, file); packing != "" || err != nil || IsPacked(bytes.NewReader(file)) {
			t.Errorf("transaction %d: packing %q, %v", txid, packing, err)
		}

		var archive bytes.Buffer
		w := tar.NewWriter(&archive)
		testkit.Must(t, w.WriteHeader(&tar.Header{Name: "db", Size: int64(len(file))}))
		_, err = w.Write(file)
		testkit.Must(t, err)
		testkit.Must(t, w.Close())
		if packing, err := findPacking(t, archive.Bytes()); packing != "tar" || err != nil {
			t.Errorf("transaction %d in an archive: packing %q, %v", txid, packing, err)
		}
	}
	if ambiguous == 0 {
		t.Fatal("archive/tar accepts none of the databases, so nothing was tested")
	}
}
