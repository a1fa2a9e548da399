package replay

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"

	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// putIf writes a key as an API server does.
func putIf(key string, revision int64, value string) *pb.InternalRaftRequest {
	r := deleteIf(key, revision)
	r.Txn.Success[0].Request = &pb.RequestOp_RequestPut{RequestPut: putKey(key, value).Put}
	return r
}

// makeRequests returns what an API server sends after some earlier requests. Every fourth and the last renew its own
// lease, whose values begin anew in each history.
func makeRequests(t *testing.T, random *rand.Rand, earlier []*pb.InternalRaftRequest, count int) (requests []*pb.InternalRaftRequest) {
	check(t, withStore(filepath.Join(t.TempDir(), "db"), func(s *store) error {
		for _, r := range earlier {
			s.apply(r, 0)
		}
		for left := count - 1; left >= 0; left-- {
			key, value, n := fmt.Sprint("/registry/configmaps/a/", random.IntN(12)), fmt.Sprint(random.Uint64()), random.IntN(20)
			if left%4 == 0 {
				key, value, n = "/registry/masterleases/10.0.0.1", fmt.Sprint("generation ", (count-left)/4%3), 19
			}
			found, err := s.kv.Range(t.Context(), []byte(key), nil, mvcc.RangeOptions{})
			check(t, err)
			var seen int64
			if len(found.KVs) > 0 {
				seen = found.KVs[0].ModRevision
			}
			r := putIf(key, seen, value)
			switch {
			case n < 1:
				r = &pb.InternalRaftRequest{Compaction: &pb.CompactionRequest{Revision: s.kv.Rev()}}
			case n < 2:
				r = putIf(key, 0, value)
			case n < 3:
				r = putIf(key, max(0, seen-1), value)
			case n < 6:
				r = deleteIf(key, seen)
			}
			s.apply(r, 0)
			requests = append(requests, r)
		}
		return nil
	}))
	return requests
}

// A cluster is restored from a snapshot, without a revision bump, and reaches that snapshot's index again in the same term.
func TestOnlyTheOwnHistoryContinuesASnapshot(t *testing.T) {
	for seed := range uint64(25) {
		random := rand.New(rand.NewPCG(seed, 0))
		length := 20 + random.IntN(60)
		own := makeRequests(t, random, nil, length)
		base, purged := makeSnapshot(t, own...), random.IntN(length)*random.IntN(2)
		kept := slices.Concat(make([]*pb.InternalRaftRequest, purged), own[purged:], makeRequests(t, random, own, 10))
		if got := describe(t, Job{Base: base, WALs: []*raftlog.WAL{writeWAL(t, 1, 1, kept...)}}); strings.HasPrefix(got, "replay.") {
			t.Errorf("seed %d: its own WAL from entry %d on: %s", seed, purged+1, got)
		}
		for name, earlier := range map[string][]*pb.InternalRaftRequest{"this snapshot": own, "an older one": own[:length/2], "nothing": nil} {
			other := makeRequests(t, random, earlier, length)
			if got := describe(t, Job{Base: base, WALs: []*raftlog.WAL{writeWAL(t, 1, 1, other...)}}); got != "replay.other-writes" {
				t.Errorf("seed %d: the WAL of a cluster that was restored from %s: %s", seed, name, got)
			}
		}
	}
}

func TestAKeyAloneProvesNoHistory(t *testing.T) {
	keepsValue := putKey("b", "")
	keepsValue.Put.IgnoreValue = true
	job := Job{Base: makeSnapshot(t, putKey("a", "1"), putKey("b", "2")), WALs: []*raftlog.WAL{writeWAL(t, 1, 1, nil, keepsValue)}}
	if got := describe(t, job); got != "replay.other-writes" {
		t.Errorf("a put without a value has verified a history: %s", got)
	}
}

func TestClientsThatSawOtherDataEndAReplay(t *testing.T) {
	first := putKey("a", "1")
	for want, locks := range map[string][]int64{"replay.diverged": {900, 901, 902}, "3": {900, 900, 905, 2, 906}} {
		requests := []*pb.InternalRaftRequest{first}
		for _, revision := range locks {
			requests = append(requests, putIf("a", revision, "2"))
		}
		if got := describe(t, Job{Base: makeSnapshot(t, first), WALs: []*raftlog.WAL{writeWAL(t, 1, 1, requests...)}}); got != want {
			t.Errorf("with locks on %v: got %s, want %s", locks, got, want)
		}
	}
}

func TestARefusalThatOlderReleasesDoNotShareIsCounted(t *testing.T) {
	put := &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: putKey("c", "3").Put}}
	txn := func(ops ...*pb.RequestOp) *pb.InternalRaftRequest {
		return &pb.InternalRaftRequest{Txn: &pb.TxnRequest{Success: ops}}
	}
	compact := &pb.InternalRaftRequest{Compaction: &pb.CompactionRequest{Revision: 3}}
	alarm := &pb.InternalRaftRequest{Alarm: &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, MemberID: 1, Alarm: pb.AlarmType_NOSPACE}}
	readPast := &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: []byte("a"), Revision: 2}}}
	nested := &pb.RequestOp{Request: &pb.RequestOp_RequestTxn{RequestTxn: txn(put).Txn}}
	for name, c := range map[string]struct {
		requests []*pb.InternalRaftRequest
		// disputedIn are the versions that may have applied the last request.
		disputedIn []string
	}{
		"a write that reads a compacted revision": {[]*pb.InternalRaftRequest{compact, txn(readPast, put)}, []string{"3.4.0", "3.6.0"}},
		"such a read alone":                       {[]*pb.InternalRaftRequest{compact, txn(readPast)}, nil},
		"a nested put without space":              {[]*pb.InternalRaftRequest{alarm, txn(nested)}, []string{"3.4.0"}},
		"Kubernetes' put without space":           {[]*pb.InternalRaftRequest{alarm, putIf("c", 0, "3")}, nil},
	} {
		before := []*pb.InternalRaftRequest{putKey("a", "1"), putKey("b", "2")}
		job := Job{Base: makeSnapshot(t, before...), WALs: []*raftlog.WAL{writeWAL(t, 1, 1, append(before, c.requests...)...)}}
		for _, job.Base.ClusterVersion = range []string{"3.4.0", "3.6.0", "3.7.0"} {
			result, err := Run(t.Context(), job, filepath.Join(t.TempDir(), "replayed.db"))
			if check(t, err); result.Revision != 3 || result.Disputed > 0 != slices.Contains(c.disputedIn, job.Base.ClusterVersion) {
				t.Errorf("%s, on etcd %s: revision %d with %d disputed", name, job.Base.ClusterVersion, result.Revision, result.Disputed)
			}
		}
	}
}
