package raftlog

import (
	"context"
	"fmt"
	"iter"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// Entry is an entry of the log, decoded.
type Entry struct {
	EntryID
	// Request is nil unless it can change keys, leases, alarms or authentication.
	Request *pb.InternalRaftRequest
	Size    int
}

// ReadRequests yields the entries from first to last, which must be within a span. An error ends it.
func (l Log) ReadRequests(ctx context.Context, first, last uint64) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		for raw, err := range l.ReadEntries(ctx, first, last) {
			e := Entry{EntryID: EntryID{raw.GetTerm(), raw.GetIndex()}, Size: len(raw.GetData())}
			if err == nil {
				e.Request, err = DecodeRequest(raw)
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// ReadAllRequests yields all entries, also those after a gap. An error ends it.
func (l Log) ReadAllRequests(ctx context.Context) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		for first, last := range l.ListSpans() {
			for e, err := range l.ReadRequests(ctx, first, last) {
				if !yield(e, err) || err != nil {
					return
				}
			}
		}
	}
}

// DecodeRequest returns nil for what a restore sets anew (membership, versions), and for what changes nothing.
func DecodeRequest(raw *raftpb.Entry) (r *pb.InternalRaftRequest, err error) {
	if !isRequest(raw) || isV2Request(raw.GetData()) {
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

// ListOps returns the operations of both branches of a transaction, nested ones in their place.
func ListOps(txn *pb.TxnRequest) (ops []*pb.RequestOp) {
	for _, op := range slices.Concat(txn.GetSuccess(), txn.GetFailure()) {
		ops = append(append(ops, op), ListOps(op.GetRequestTxn())...)
	}
	return ops
}

// ListPuts returns the puts that a request may make, in their order.
func ListPuts(r *pb.InternalRaftRequest) (puts []*pb.PutRequest) {
	if put := r.GetPut(); put != nil {
		return []*pb.PutRequest{put}
	}
	for _, op := range ListOps(r.GetTxn()) {
		if put := op.GetRequestPut(); put != nil {
			puts = append(puts, put)
		}
	}
	return puts
}

// FindComparedRevision returns the mod revision that a transaction expects a key to have, or 0.
func FindComparedRevision(txn *pb.TxnRequest) int64 {
	if compares := txn.GetCompare(); len(compares) > 0 && compares[0].Result == pb.Compare_EQUAL {
		return compares[0].GetModRevision()
	}
	return 0
}
