package replay

import (
	"context"
	"fmt"
	"iter"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/internal/raftlog"
)

// entry is an entry of the log, decoded.
type entry struct {
	raftlog.EntryID
	// request is nil unless it can change keys, leases, alarms or authentication.
	request *pb.InternalRaftRequest
	size    int
}

// readEntries yields the entries from first to last. An error ends it.
func readEntries(ctx context.Context, log raftlog.Log, first, last uint64) iter.Seq2[entry, error] {
	return func(yield func(entry, error) bool) {
		for raw, err := range log.ReadEntries(ctx, first, last) {
			e := entry{EntryID: raftlog.EntryID{Term: raw.GetTerm(), Index: raw.GetIndex()}, size: len(raw.GetData())}
			if err == nil {
				e.request, err = decodeRequest(raw)
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// decodeRequest returns nil for what a restore sets anew (membership, versions), and for what changes nothing.
func decodeRequest(raw *raftpb.Entry) (r *pb.InternalRaftRequest, err error) {
	if raw.GetType() != raftpb.EntryNormal || len(raw.GetData()) == 0 || isV2Request(raw.GetData()) {
		return r, nil
	}
	r = new(pb.InternalRaftRequest)
	if err := proto.Unmarshal(raw.GetData(), r); err != nil {
		return nil, fmt.Errorf("decoding entry %d: %w", raw.GetIndex(), err)
	}
	aboutCluster := r.ClusterVersionSet != nil || r.ClusterMemberAttrSet != nil || r.DowngradeInfoSet != nil
	if aboutCluster || r.Range != nil || r.Authenticate != nil {
		r = nil
	}
	return r, nil
}

// isV2Request reports whether data begins with an ID and a method. etcd 3.4 and 3.5 publish members' attributes so.
func isV2Request(data []byte) bool {
	first, _, n := protowire.ConsumeField(data)
	if n < 0 {
		return false
	}
	second, _, _ := protowire.ConsumeTag(data[n:])
	return first == 1 && second == 2
}

// listOps returns the operations of both branches of a transaction, nested ones in their place.
func listOps(txn *pb.TxnRequest) (ops []*pb.RequestOp) {
	for _, op := range slices.Concat(txn.GetSuccess(), txn.GetFailure()) {
		ops = append(append(ops, op), listOps(op.GetRequestTxn())...)
	}
	return ops
}

// listPuts returns the puts that a request may make, in their order.
func listPuts(r *pb.InternalRaftRequest) (puts []*pb.PutRequest) {
	if put := r.GetPut(); put != nil {
		return []*pb.PutRequest{put}
	}
	for _, op := range listOps(r.GetTxn()) {
		if put := op.GetRequestPut(); put != nil {
			puts = append(puts, put)
		}
	}
	return puts
}

// readsPast reports whether a transaction reads at a revision, so that a compaction decides whether it fails.
func readsPast(txn *pb.TxnRequest) bool {
	return slices.ContainsFunc(listOps(txn), func(op *pb.RequestOp) bool { return op.GetRequestRange().GetRevision() > 0 })
}
