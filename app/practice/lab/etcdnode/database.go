package etcdnode

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
)

// Keys reads the keys with their values out of a database that no etcd has open. It walks the file
// itself, and shares nothing with novatui or etcd's restore. All of etcd 3.4 to 3.7 lay it so: bucket
// "key", from the revision (8 bytes, "_", 8 bytes, and "t" of a deletion) to a KeyValue.
func Keys(file string) (map[string][]byte, error) {
	db, err := bolt.Open(file, 0o600, &bolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", file, err)
	}
	defer func() { _ = db.Close() }()
	keys := map[string][]byte{}
	err = db.View(func(tx *bolt.Tx) error {
		bucket := tx.Bucket([]byte("key"))
		if bucket == nil {
			return errors.New("no key bucket")
		}
		return bucket.ForEach(func(revision, value []byte) error { // in the order of revisions
			var kv mvccpb.KeyValue
			if err := proto.Unmarshal(value, &kv); err != nil {
				return fmt.Errorf("reading a key: %w", err)
			}
			if len(revision) > 17 && revision[17] == 't' {
				delete(keys, string(kv.Key))
			} else if len(kv.Key) > 0 { // etcdutl's --bump-revision writes a row without a key.
				keys[string(kv.Key)] = kv.Value
			}
			return nil
		})
	})
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", file, err)
	}
	return keys, nil
}

// UnpackSnapshot writes the .db of a vendor's archive (PackSnapshot) into a file.
func UnpackSnapshot(archive, db string) error {
	f, err := os.Open(archive)
	if err != nil {
		return fmt.Errorf("unpacking a snapshot: %w", err)
	}
	defer func() { _ = f.Close() }()
	z, err := gzip.NewReader(f)
	if err != nil {
		return fmt.Errorf("opening %s: %w", archive, err)
	}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if err != nil {
			return fmt.Errorf("no .db in %s: %w", archive, err)
		}
		if !strings.HasSuffix(h.Name, ".db") {
			continue
		}
		out, err := os.Create(db)
		if err != nil {
			return fmt.Errorf("unpacking a snapshot: %w", err)
		}
		_, err = io.Copy(out, r)
		if err = errors.Join(err, out.Close()); err != nil {
			return fmt.Errorf("unpacking %s: %w", archive, err)
		}
		return nil
	}
}
