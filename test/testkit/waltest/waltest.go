// Package waltest writes WALs for tests, with etcd's own writer.
package waltest

import (
	"os"
	"path/filepath"
	"sync"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/test/testkit"
)

// SegmentBytes is the size of a file, which is 64 MB in etcd.
const SegmentBytes = 64 << 10

// ShrinkSegments makes every WAL of the process use SegmentBytes.
var ShrinkSegments = sync.OnceFunc(func() { wal.SegmentSizeBytes = SegmentBytes })

// Writer writes the WAL of one member.
type Writer struct {
	Dir string
	t   testing.TB
	wal *wal.WAL
}

// Create starts a WAL, which is closed when the test ends.
func Create(t testing.TB, cluster, member uint64) *Writer {
	t.Helper()
	ShrinkSegments()
	w := &Writer{Dir: filepath.Join(t.TempDir(), "wal"), t: t}
	metadata, err := proto.Marshal(&etcdserverpb.Metadata{ClusterID: &cluster, NodeID: &member})
	w.check(err)
	w.wal, err = wal.Create(zap.NewNop(), w.Dir, metadata)
	w.check(err)
	w.wal.SetUnsafeNoFsync()
	t.Cleanup(func() { w.check(w.wal.Close()) })
	return w
}

func (w *Writer) check(err error) {
	w.t.Helper()
	testkit.Must(w.t, err)
}

// Append writes an entry, and then the member's commit index.
func (w *Writer) Append(term, index, commit uint64, data []byte) {
	w.t.Helper()
	w.check(w.wal.Save(&raftpb.HardState{Term: &term, Commit: &commit}, []*raftpb.Entry{{Term: &term, Index: &index, Data: data}}))
}

// ChangeMember writes a committed entry that changes the members.
func (w *Writer) ChangeMember(term, index uint64, kind raftpb.ConfChangeType, member uint64) {
	w.t.Helper()
	data, err := proto.Marshal(&raftpb.ConfChange{Type: &kind, NodeId: &member})
	w.check(err)
	entry := &raftpb.Entry{Term: &term, Index: &index, Type: raftpb.EntryConfChange.Enum(), Data: data}
	w.check(w.wal.Save(&raftpb.HardState{Term: &term, Commit: &index}, []*raftpb.Entry{entry}))
}

// ReceiveSnapshot records a raft snapshot from the leader.
func (w *Writer) ReceiveSnapshot(term, index uint64) {
	w.t.Helper()
	w.check(w.wal.SaveSnapshot(&walpb.Snapshot{Term: &term, Index: &index, ConfState: &raftpb.ConfState{Voters: []uint64{1}}}))
}

// EditSegments lets edit change each file, in their order. A nil result deletes the file.
func (w *Writer) EditSegments(edit func(number int, content []byte) []byte) {
	w.t.Helper()
	paths, err := filepath.Glob(filepath.Join(w.Dir, "*.wal"))
	w.check(err)
	for i, path := range paths {
		content, err := os.ReadFile(path)
		w.check(err)
		if content = edit(i, content); content == nil {
			w.check(os.Remove(path))
		} else {
			w.check(os.WriteFile(path, content, 0o600)) //nolint:gosec // The path is in the test's own directory.
		}
	}
}
