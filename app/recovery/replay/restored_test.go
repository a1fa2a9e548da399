package replay

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/test/testkit/waltest"
)

// restoredMember is a cluster of one member that etcdutl has restored, and that has then served some requests.
type restoredMember struct {
	wal    *raftlog.WAL
	record ancestry.Restore
	// backup is from before its first write, and final what its keys were at the end.
	backup etcddb.Copy
	final  string
}

func listKeys(t *testing.T, s *store) string {
	found, err := s.kv.Range(t.Context(), []byte("/"), []byte("0"), mvcc.RangeOptions{})
	check(t, err)
	keys := fmt.Sprintln("revision", s.kv.Rev())
	for _, kv := range found.KVs {
		keys += fmt.Sprintln(string(kv.Key), string(kv.Value), kv.CreateRevision, kv.ModRevision, kv.Version)
	}
	return keys
}

func restoreMember(t *testing.T, source etcddb.Copy, bump int64, serve func(*store) []*pb.InternalRaftRequest) (m restoredMember) {
	const peer, token = "http://192.0.2.1:2380", "token"
	waltest.ShrinkSegments()
	dir, started := filepath.Join(t.TempDir(), "data"), time.Now()
	check(t, snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
		SnapshotPath: source.Path, OutputDataDir: dir, RevisionBump: uint64(bump), MarkCompacted: bump > 0,
		Name: "a", PeerURLs: []string{peer}, InitialCluster: "a=" + peer, InitialClusterToken: token,
	}))
	db, backup := filepath.Join(dir, "member/snap/db"), filepath.Join(t.TempDir(), "backup.db")
	check(t, errors.Join(copyDatabase(db, backup), MakeSnapshot(backup)))
	var requests []*pb.InternalRaftRequest
	check(t, withStore(db, func(s *store) error {
		requests = serve(s)
		m.final = listKeys(t, s)
		return nil
	}))
	w, err := wal.Open(zap.NewNop(), filepath.Join(dir, "member/wal"), &walpb.Snapshot{Index: new(uint64(1)), Term: new(uint64(1))})
	check(t, err)
	w.SetUnsafeNoFsync()
	_, _, _, err = w.ReadAll()
	check(t, err)
	for i, r := range requests {
		term, index := uint64(2), uint64(i+2)
		r.Header = &pb.RequestHeader{ID: uint64(raftlog.NewStamp(started))>>16 + index}
		data, err := proto.Marshal(r)
		check(t, errors.Join(err, w.Save(&raftpb.HardState{Term: &term, Commit: &index}, []*raftpb.Entry{{Term: &term, Index: &index, Data: data}})))
	}
	check(t, w.Close())
	m.wal, err = raftlog.Scan(t.Context(), "a", filepath.Join(dir, "member/wal"))
	check(t, err)
	sum, err := hashFile(t.Context(), source.Path)
	check(t, err)
	m.backup, m.record = etcddb.Read(backup), ancestry.Restore{
		StartedBy: started.Add(time.Second), Founded: []string{etcdconf.FounderID([]string{peer}, token)},
		Source: ancestry.Source{Revision: source.Revision}, SourceSHA256: sum, Bump: bump,
	}
	return m
}

// serveKubernetes writes as an API server does: it renews two Leases, and creates, changes and deletes other objects.
func serveKubernetes(t *testing.T, random *rand.Rand, count int) func(*store) []*pb.InternalRaftRequest {
	return func(s *store) (requests []*pb.InternalRaftRequest) {
		for i := range count {
			key := fmt.Sprint("/registry/configmaps/a/", random.IntN(12))
			if i%3 == 0 {
				key = fmt.Sprint("/registry/leases/a/", i%2)
			}
			seen := (&lockProbe{store: s}).readModRevision(t.Context(), []byte(key), 0)
			r := putIf(key, seen, fmt.Sprint(random.Uint64()))
			switch n := random.IntN(20); {
			case i%3 == 0:
			case n < 1:
				r = &pb.InternalRaftRequest{Compaction: &pb.CompactionRequest{Revision: s.kv.Rev() - 2}}
			case n < 5:
				r = deleteIf(key, seen)
			}
			s.apply(r, 0)
			requests = append(requests, r)
		}
		return requests
	}
}

func servePuts(s *store) (requests []*pb.InternalRaftRequest) {
	for _, key := range []string{"/a", "/b", "/a"} {
		requests = append(requests, putKey(key, "after"))
		s.apply(requests[len(requests)-1], 0)
	}
	return requests
}

// replayKeys returns the keys that a replay reaches, or the ID of its refusal.
func replayKeys(t *testing.T, job Job) (keys string) {
	path := filepath.Join(t.TempDir(), "replayed.db")
	result, err := Run(t.Context(), job, path)
	if refusal, ok := errors.AsType[msg.Error](err); ok {
		return refusal.Msg.ID
	}
	check(t, err)
	if made := etcddb.Read(path); !result.History.HasMemberOf(made) || made.Applied != result.Last.Index {
		t.Errorf("the new snapshot is not of the replayed history: %+v", made)
	}
	check(t, os.Truncate(path, etcddb.Read(path).SizeBytes/512*512))
	check(t, withStore(path, func(s *store) error { keys = listKeys(t, s); return nil }))
	return keys
}

func TestTheLogAfterARestoreContinuesOnlyItsSource(t *testing.T) {
	for seed := range uint64(6) {
		random := rand.New(rand.NewPCG(seed, 1))
		var before []*pb.InternalRaftRequest
		check(t, withStore(filepath.Join(t.TempDir(), "db"), func(s *store) error { before = serveKubernetes(t, random, 50)(s); return nil }))
		source, bump := makeSnapshot(t, before[:40]...), []int64{0, 1e9, 2_215_000_370_000}[seed%3]
		m := restoreMember(t, source, bump, serveKubernetes(t, random, 30))
		for _, restores := range [][]ancestry.Restore{{m.record}, nil} {
			job := Job{WALs: []*raftlog.WAL{m.wal}, Restores: restores}
			for name, base := range map[string]etcddb.Copy{"source": source, "first backup": m.backup} {
				job.Base = base
				if got := replayKeys(t, job); got != m.final {
					t.Errorf("seed %d, %d records, onto the %s:\n%s\nwant:\n%s", seed, len(restores), name, got, m.final)
				}
			}
			for _, length := range []int{37, 39, 41, 42, 43, 50} {
				if job.Base = makeSnapshot(t, before[:length]...); job.Base.Revision == source.Revision {
					continue
				}
				if got := replayKeys(t, job); !strings.HasPrefix(got, "replay.") {
					t.Errorf("seed %d, %d records: a snapshot after %d requests passes for the one after 40", seed, len(restores), length)
				}
			}
		}
	}
}

// Puts without a lock fit any base, so only the record of the run can tell.
func TestPlainWritesNeedTheRecordOfTheRestore(t *testing.T) {
	source, twin := makeSnapshot(t, putKey("/a", "1"), putKey("/c", "2")), makeSnapshot(t, putKey("/a", "1"), putKey("/c", "other"))
	m := restoreMember(t, source, 1e9, servePuts)
	earlier := m.record
	earlier.StartedBy = earlier.StartedBy.Add(-time.Minute)
	for name, c := range map[string]struct {
		base     etcddb.Copy
		restores []ancestry.Restore
		proved   bool
	}{
		"the source":                          {source, []ancestry.Restore{m.record}, true},
		"the first backup":                    {m.backup, []ancestry.Restore{m.record}, true},
		"other data at the source's revision": {twin, []ancestry.Restore{m.record}, false},
		"a backup after another restore":      {restoreMember(t, twin, 2e9, servePuts).backup, []ancestry.Restore{m.record}, false},
		"no record":                           {source, nil, false},
		"no record of the backup":             {m.backup, nil, false},
		"a later restore with the same IDs":   {source, []ancestry.Restore{earlier}, false},
	} {
		got := replayKeys(t, Job{Base: c.base, WALs: []*raftlog.WAL{m.wal}, Restores: c.restores})
		if c.proved && got != m.final || !c.proved && !strings.HasPrefix(got, "replay.") {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestAPointInTimeOnEitherSideOfARestore(t *testing.T) {
	before := []*pb.InternalRaftRequest{putKey("/a", "1"), putKey("/c", "2"), putKey("/discarded", "3"), putKey("/discarded", "4")}
	source := makeSnapshot(t, before[:2]...)
	m := restoreMember(t, source, 1e9, servePuts)
	both := []*raftlog.WAL{writeWAL(t, 1, 1, before...), m.wal}
	for until, want := range map[int64]string{0: "1000000006", 4: "4", 1e9 + 3: "1000000003", 1e9 + 4: "1000000004", 2: "replay.revision-before"} {
		if got := describe(t, Job{Base: source, WALs: slices.Clone(both), Restores: []ancestry.Restore{m.record}, Until: Target{Revision: until}}); got != want {
			t.Errorf("until %d: got %s, want %s", until, got, want)
		}
	}
}
