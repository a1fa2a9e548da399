package replay

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"os"
	"slices"
	"strconv"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/internal/raftlog"
)

// ErrNeedsSnapshot means that a log does not lead from an empty database to its cluster's data.
var ErrNeedsSnapshot = errors.New("the log needs a snapshot")

// Entry is an entry of a log.
type Entry struct {
	Index uint64
	// Request is nil unless it can change keys, leases, alarms or authentication.
	Request *pb.InternalRaftRequest
}

// ListPuts returns the puts that the entry may make.
func (e Entry) ListPuts() []*pb.PutRequest { return listPuts(e.Request) }

// ReadRequests yields all entries of a log, also those after a gap. An error ends it.
func ReadRequests(ctx context.Context, log raftlog.Log) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		for first, last := range log.ListSpans() {
			for e, err := range readEntries(ctx, log, first, last) {
				if !yield(Entry{e.Index, e.request}, err) || err != nil {
					return
				}
			}
		}
	}
}

// MakeSnapshot turns a database into a snapshot.
func MakeSnapshot(path string) error { return appendHash(path) }

// MergeLongest returns the log of the cluster that has come furthest, and its WALs. Of WALs that contradict each other,
// only the longest is used.
func MergeLongest(wals []*raftlog.WAL) (log raftlog.Log, used []*raftlog.WAL) {
	for _, group := range groupByCluster(wals) {
		merged, err := raftlog.Merge(group)
		if err != nil {
			group = []*raftlog.WAL{slices.MaxFunc(group, func(a, b *raftlog.WAL) int { return cmp.Compare(a.End().Index, b.End().Index) })}
			merged, err = raftlog.Merge(group)
		}
		if err == nil && merged.End.Index > log.End.Index {
			log, used = merged, group
		}
	}
	return log, used
}

// RunFromBootstrap is Run without a snapshot, for a cluster that was never restored and still has its first entry.
// Otherwise its error is ErrNeedsSnapshot.
func RunFromBootstrap(ctx context.Context, wals []*raftlog.WAL, progress func(done, total uint64), path string) (result Result, err error) {
	log, used := MergeLongest(wals)
	_, last := log.FindSpan(1)
	if last == 0 || !slices.ContainsFunc(used, (*raftlog.WAL).StartsEmpty) {
		return result, ErrNeedsSnapshot
	}
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		return result, err
	}
	result = Result{Used: used, Missing: log.End.Index - last}
	err = withStore(path, func(s *store) error {
		members, checked := map[uint64][]byte{}, false
		for raw, err := range log.ReadEntries(ctx, 1, last) {
			var request *pb.InternalRaftRequest
			if err == nil {
				request, err = decodeRequest(raw)
			}
			if err != nil {
				return err
			}
			// Who copies a database into a new data directory gets a WAL that does not show it, but its clients do.
			if seen := findComparedRevision(request.GetTxn()); !checked && seen > 0 {
				if checked = true; seen > s.kv.Rev() {
					return ErrNeedsSnapshot
				}
			}
			if changeMembers(members, raw); request != nil {
				s.apply(request, len(raw.GetData()))
			}
			if result.Last = (raftlog.EntryID{Term: raw.GetTerm(), Index: raw.GetIndex()}); progress != nil {
				progress(raw.GetIndex(), last)
			}
		}
		s.writeMembers(members)
		s.finish(result.Last)
		result.Revision = s.kv.Rev()
		return nil
	})
	if err != nil {
		return Result{}, fmt.Errorf("replaying from the first entry: %w", err)
	}
	return result, appendHash(path)
}

// findComparedRevision returns the mod revision that a transaction expects a key to have, or 0.
func findComparedRevision(txn *pb.TxnRequest) int64 {
	if compares := txn.GetCompare(); len(compares) > 0 && compares[0].Result == pb.Compare_EQUAL {
		return compares[0].GetModRevision()
	}
	return 0
}

// changeMembers keeps the members as an entry leaves them, in the form of their bucket.
func changeMembers(members map[uint64][]byte, raw *raftpb.Entry) {
	var change raftpb.ConfChange
	if raw.GetType() != raftpb.EntryConfChange || proto.Unmarshal(raw.GetData(), &change) != nil {
		return
	}
	var m membership.Member
	if change.GetType() == raftpb.ConfChangeRemoveNode {
		delete(members, change.GetNodeId())
	} else if json.Unmarshal(change.GetContext(), &m) == nil && len(m.PeerURLs) > 0 { // A promotion has no URLs.
		members[change.GetNodeId()] = change.GetContext()
	}
}

// writeMembers lets the snapshot tell whose it is. A restore expects all buckets.
func (s *store) writeMembers(members map[uint64][]byte) {
	tx := s.backend.BatchTx()
	tx.LockOutsideApply()
	defer tx.Unlock()
	for _, bucket := range schema.AllBuckets {
		tx.UnsafeCreateBucket(bucket)
	}
	for id, member := range members {
		tx.UnsafePut(schema.Members, []byte(strconv.FormatUint(id, 16)), member)
	}
}
