package rollforward

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/loss"
)

// droppedConns are connections that were lost after the diagnosis.
type droppedConns struct{}

func (droppedConns) Conn(context.Context, string) (remote.Conn, error) {
	return nil, io.ErrUnexpectedEOF
}

func writeSnapshot(t *testing.T) nodeops.Snapshot {
	t.Helper()
	path := filepath.Join(t.TempDir(), "snapshot.db")
	db, err := bbolt.Open(path, 0o600, nil)
	testkit.Must(t, err)
	testkit.Must(t, db.Update(func(tx *bbolt.Tx) error {
		_, keysErr := tx.CreateBucket([]byte("key"))
		meta, err := tx.CreateBucket([]byte("meta"))
		if err != nil {
			return err
		}
		return errors.Join(keysErr, meta.Put([]byte("consistent_index"), binary.BigEndian.AppendUint64(nil, 5)))
	}), db.Close())
	content, err := os.ReadFile(path)
	testkit.Must(t, err)
	sum := sha256.Sum256(content)
	size := int64(len(content))
	return nodeops.Snapshot{Node: etcdops.LocalNode, Path: path, SizeBytes: size, ContentBytes: size, ContentSHA256: hex.EncodeToString(sum[:])}
}

func TestWALThatCannotBeDownloadedMayHaveLaterWrites(t *testing.T) {
	sources := loss.Sources{Named: writeSnapshot(t), MayContinue: true}
	for _, hasWAL := range []bool{true, false} {
		node := nodeops.NodeFacts{Node: "master-1", Reachable: true}
		node.WAL.Path, node.WAL.Exists = "/var/lib/etcd/member/wal", hasWAL
		request := Request{Conns: droppedConns{}, Dir: t.TempDir(), Facts: etcdops.Facts{Nodes: []nodeops.NodeFacts{node}}}
		found, err := FindNewest(t.Context(), request, sources)
		testkit.Must(t, err)
		if found.Path != "" || found.Unkept.Zero() == hasWAL {
			t.Errorf("WAL exists: %t; result %q, unkept %q, refusal %v", hasWAL, found.Path, found.Unkept.ID, found.Refusal)
		}
	}
}
