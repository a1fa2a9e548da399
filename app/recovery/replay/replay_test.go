package replay

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/waltest"
)

var check = testkit.Must

func putKey(key, value string) *pb.InternalRaftRequest {
	return &pb.InternalRaftRequest{Put: &pb.PutRequest{Key: []byte(key), Value: []byte(value)}}
}

// deleteIf deletes a key as an API server does: only if it has not changed.
func deleteIf(key string, revision int64) *pb.InternalRaftRequest {
	return &pb.InternalRaftRequest{Txn: &pb.TxnRequest{
		Compare: []*pb.Compare{{Key: []byte(key), Target: pb.Compare_MOD, TargetUnion: &pb.Compare_ModRevision{ModRevision: revision}}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{Key: []byte(key)}}}},
	}}
}

func renewLease(clock string) *pb.InternalRaftRequest {
	return putKey("/registry/leases/kube-system/kube-scheduler", `{"spec":{"renewTime":"2026-01-31T`+clock+`.000000Z"}}`)
}

// makeSnapshot applies requests as the entries from 1 on.
func makeSnapshot(t testing.TB, requests ...*pb.InternalRaftRequest) etcddb.Copy {
	path := filepath.Join(t.TempDir(), "base.db")
	check(t, withStore(path, func(s *store) error {
		for _, r := range requests {
			s.apply(r, 0)
		}
		s.finish(raftlog.EntryID{Index: uint64(len(requests))})
		tx := s.backend.BatchTx()
		tx.LockOutsideApply()
		defer tx.Unlock()
		schema.UnsafeUpdateConsistentIndex(tx, uint64(len(requests)), 1)
		return nil
	}))
	check(t, MakeSnapshot(path))
	return etcddb.Read(path)
}

// writeWAL writes requests as the entries from 1 on. A nil one is left out.
func writeWAL(t testing.TB, cluster, term uint64, requests ...*pb.InternalRaftRequest) *raftlog.WAL {
	w, index := waltest.Create(t, cluster, 1), uint64(0)
	for _, r := range requests {
		if index++; r != nil {
			data, err := proto.Marshal(r)
			check(t, err)
			w.Append(term, index, index, data)
		}
	}
	scanned, err := raftlog.Scan(t.Context(), fmt.Sprint("cluster-", cluster), w.Dir)
	check(t, err)
	return scanned
}

// describe returns the revision that a replay reaches, or the ID of its refusal.
func describe(t *testing.T, job Job) string {
	path := filepath.Join(t.TempDir(), "replayed.db")
	result, err := Run(t.Context(), job, path)
	if refusal := (msg.Error{}); errors.As(err, &refusal) {
		return refusal.Msg.ID
	}
	check(t, err)
	x, err := etcddb.Inspect(t.Context(), t.TempDir(), path)
	if err != nil || x.Hash != etcddb.HashOK || x.Revision != result.Revision || x.Applied != result.Last.Index {
		t.Errorf("the result is %+v, and its file %+v, %v", result, x, err)
	}
	return strings.TrimSuffix(fmt.Sprint(result.Revision, " missing ", result.Missing), " missing 0")
}

func TestTargets(t *testing.T) {
	const shop, web = "/registry/namespaces/shop", "/registry/deployments/shop/web"
	requests := []*pb.InternalRaftRequest{
		putKey(shop, "{}"), putKey(web, "{}"), // The snapshot, at revision 3.
		renewLease("10:00:00"), deleteIf(web, 3), renewLease("23:00:00"), putKey(web, "{}"), renewLease("10:00:02"), // 8
		putKey(shop, `{"metadata":{"deletionTimestamp":"2026-01-31T10:00:03Z"}}`), renewLease("10:00:04"), // 10
		deleteIf(web, 7), deleteIf(shop, 9), renewLease("10:00:06"), putKey(web, "{}"), deleteIf(web, 1), // 14
	}
	job := Job{Base: makeSnapshot(t, requests[:2]...), WALs: []*raftlog.WAL{writeWAL(t, 1, 1, requests...)}}
	before, err := os.ReadFile(job.Base.Path)
	check(t, err)
	for text, want := range map[string]string{
		"3": "3", "7": "7", "14": "14", "2": "replay.revision-before", "15": "replay.revision-after",
		"2026-01-31 10:00:03": "8", "2026-01-31 11:00:00": "13", "2026-01-31 09:00:00": "replay.time-before",
		"before ns shop was deleted": "8", "before deploy shop/web was deleted": "10",
		"before deploy web was deleted": "replay.not-deleted", "before secret shop/web was deleted": "replay.not-deleted",
	} {
		var ok bool
		job.Until, ok = ParseTarget(text, func(text string) (time.Time, bool) {
			at, err := time.Parse(time.DateTime, text)
			return at, err == nil
		})
		if got := describe(t, job); !ok || got != want {
			t.Errorf("until %s: got %s, want %s", text, got, want)
		}
	}
	if after, _ := os.ReadFile(job.Base.Path); string(after) != string(before) {
		t.Error("the snapshot has changed")
	}
}

func TestPairs(t *testing.T) {
	a, b, c, d := putKey("a", "1"), putKey("b", "2"), putKey("c", "3"), putKey("d", "4")
	base := makeSnapshot(t, a, b)
	for name, pair := range map[string]struct {
		wals []*raftlog.WAL
		want string
	}{
		"the same history":     {[]*raftlog.WAL{writeWAL(t, 1, 1, a, b, c, d)}, "5"},
		"a purged beginning":   {[]*raftlog.WAL{writeWAL(t, 1, 1, nil, b, c, d)}, "5"},
		"a gap":                {[]*raftlog.WAL{writeWAL(t, 1, 1, a, b, c, nil, d)}, "4 missing 2"},
		"a filled gap":         {[]*raftlog.WAL{writeWAL(t, 1, 1, a, b, nil, d), writeWAL(t, 1, 1, a, b, c)}, "5"},
		"beside a new cluster": {[]*raftlog.WAL{writeWAL(t, 2, 1, d, c, b, a, a), writeWAL(t, 1, 1, a, b, c)}, "4"},
		"no WAL":               {nil, "replay.no-wal"},
		"a purged snapshot":    {[]*raftlog.WAL{writeWAL(t, 1, 1, nil, nil, c, d)}, "replay.too-old"},
		"a member that lags":   {[]*raftlog.WAL{writeWAL(t, 1, 1, a)}, "replay.behind"},
		"another term":         {[]*raftlog.WAL{writeWAL(t, 1, 2, a, b, c)}, "replay.other-term"},
		"other writes":         {[]*raftlog.WAL{writeWAL(t, 1, 1, c, d, c)}, "replay.other-writes"},
		"one write in common":  {[]*raftlog.WAL{writeWAL(t, 1, 1, c, b, d)}, "replay.other-writes"},
		"a stale member":       {[]*raftlog.WAL{writeWAL(t, 1, 1, a, b, c), writeWAL(t, 1, 2, a, b)}, "4"},
	} {
		if got := describe(t, Job{Base: base, WALs: pair.wals}); got != pair.want {
			t.Errorf("%s: got %s, want %s", name, got, pair.want)
		}
	}
}

func FuzzParseTarget(f *testing.F) {
	for _, text := range []string{"", "0", "-1", "12", "before pod a/b was deleted", "before  pod a/b/c was deleted", "before pod / was deleted"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		target, ok := ParseTarget(text, func(string) (time.Time, bool) { return time.Time{}, true })
		if ok && target.Revision <= 0 && target.Deleted.Name == "" {
			t.Errorf("%q is accepted as %+v, which would replay everything", text, target)
		}
	})
}
