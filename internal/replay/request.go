package replay

import (
	"context"
	"iter"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/lineage"
	"github.com/novatui/novatui/internal/raftlog"
)

// entry is an entry of the log, decoded.
type entry struct {
	raftlog.EntryID
	request *pb.InternalRaftRequest
	size    int
}

func readEntries(ctx context.Context, log raftlog.Log, first, last uint64) iter.Seq2[entry, error] {
	return func(yield func(entry, error) bool) {
		for e, err := range log.ReadRequests(ctx, first, last) {
			if !yield(entry{e.EntryID, e.Request, e.Size}, err) {
				return
			}
		}
	}
}

func listOps(txn *pb.TxnRequest) []*pb.RequestOp { return raftlog.ListOps(txn) }

func listPuts(r *pb.InternalRaftRequest) []*pb.PutRequest { return raftlog.ListPuts(r) }

// readsPast reports whether a transaction reads at a revision, so that a compaction decides whether it fails.
func readsPast(txn *pb.TxnRequest) bool {
	return slices.ContainsFunc(listOps(txn), func(op *pb.RequestOp) bool { return op.GetRequestRange().GetRevision() > 0 })
}

// FindFirstNeeded returns the index from which on a replay of a snapshot reads the log.
func FindFirstNeeded(base history.Copy) uint64 { return lineage.FindFirstNeeded(base) }
