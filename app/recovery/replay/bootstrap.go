package replay

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// ErrNeedsSnapshot means that a log does not lead from an empty database to its cluster's data.
var ErrNeedsSnapshot = errors.New("the log needs a snapshot")

// RunFromBootstrap is Run without a snapshot, for a cluster that was never restored and still has its first entry.
// Otherwise its error is ErrNeedsSnapshot.
func RunFromBootstrap(ctx context.Context, h *lineage.History, progress func(done, total uint64), path string) (result Result, err error) {
	log := h.Log
	_, last := log.FindSpan(1)
	if last == 0 || !h.StartsEmpty() {
		return result, ErrNeedsSnapshot
	}
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		return result, err
	}
	result = Result{History: h, Missing: log.End.Index - last}
	err = withStore(path, func(s *store) error {
		members, checked := map[uint64][]byte{}, false
		for raw, err := range log.ReadEntries(ctx, 1, last) {
			var request *pb.InternalRaftRequest
			if err == nil {
				request, err = raftlog.DecodeRequest(raw)
			}
			if err != nil {
				return err
			}
			// Who copies a database into a new data directory gets a WAL that does not show it, but its clients do.
			if seen := raftlog.FindComparedRevision(request.GetTxn()); !checked && seen > 0 {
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
		result.Revision, result.Disputed, result.members = s.kv.Rev(), s.countDisputed(h, ""), members
		return nil
	})
	if err != nil {
		return Result{}, fmt.Errorf("replaying from the first entry: %w", err)
	}
	return result, MakeSnapshot(path)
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
