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
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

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
	must(t, err)
	must(t, db.Close())
	file, err := os.ReadFile(path)
	must(t, err)

	const txidOffset, checksumOffset = 64, 72
	ambiguous := 0
	for txid := uint64(2); txid < 40_000; txid += 2 { // The first meta page has the even transactions.
		binary.LittleEndian.PutUint64(file[txidOffset:], txid)
		sum := fnv.New64a()
		sum.Write(file[magicOffset:checksumOffset])
		binary.LittleEndian.PutUint64(file[checksumOffset:], sum.Sum64())
		if _, err := tar.NewReader(bytes.NewReader(file)).Next(); err != nil {
			continue
		}
		ambiguous++
		must(t, os.WriteFile(path, file, 0o600))
		db, err := bolt.Open(path, 0o600, &bolt.Options{ReadOnly: true})
		must(t, err)
		must(t, db.View(func(tx *bolt.Tx) error {
			if uint64(tx.ID()) != txid {
				t.Fatalf("bbolt rejects the meta page of transaction %d", txid)
			}
			return nil
		}))
		must(t, db.Close())
		if packing, err := findPacking(t, file); packing != "" || err != nil || IsPacked(bytes.NewReader(file)) {
			t.Errorf("transaction %d: packing %q, %v", txid, packing, err)
		}

		var archive bytes.Buffer
		w := tar.NewWriter(&archive)
		must(t, w.WriteHeader(&tar.Header{Name: "db", Size: int64(len(file))}))
		_, err = w.Write(file)
		must(t, err)
		must(t, w.Close())
		if packing, err := findPacking(t, archive.Bytes()); packing != "tar" || err != nil {
			t.Errorf("transaction %d in an archive: packing %q, %v", txid, packing, err)
		}
	}
	if ambiguous == 0 {
		t.Fatal("archive/tar accepts none of the databases, so nothing was tested")
	}
}
