package replay

import (
	"errors"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/auth"
	etcderrors "go.etcd.io/etcd/server/v3/etcdserver/errors"
	"go.etcd.io/etcd/server/v3/storage/mvcc"

	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// findRefusingVersion returns the version of etcd from which on every release refuses a transaction as the replay has
// done, or "" if all do. Earlier ones may have applied it. Kubernetes sends none of these.
func findRefusingVersion(txn *pb.TxnRequest, refusal error) string {
	isPut := func(op *pb.RequestOp) bool { return op.GetRequestPut() != nil }
	writes := func(op *pb.RequestOp) bool { return isPut(op) || op.GetRequestDeleteRange() != nil }
	isUnchecked := func(op *pb.RequestOp) bool { return op.GetRequestTxn() != nil || op.GetRequestPut().GetLease() != 0 }
	switch {
	case refusal == nil || !slices.ContainsFunc(raftlog.ListOps(txn), writes):
	case errors.Is(refusal, mvcc.ErrCompacted): // Only the member that got the request checked its reads.
		return "3.7"
	case errors.Is(refusal, auth.ErrPermissionDenied) && slices.ContainsFunc(raftlog.ListOps(txn), isUnchecked):
		return "3.7"
	case errors.Is(refusal, etcderrors.ErrNoSpace) && !slices.ContainsFunc(slices.Concat(txn.Success, txn.Failure), isPut): // etcd-io/etcd#22134
		return "3.5"
	}
	return ""
}

// countDisputed returns how many of the refused transactions the cluster may have applied. version is the base's, if known.
func (s *store) countDisputed(h *lineage.History, version string) (n int) {
	for _, w := range h.WALs {
		if version == "" || w.ClusterVersion != "" && w.ClusterVersion < version {
			version = w.ClusterVersion
		}
	}
	for since, count := range s.refused {
		if version < since { // The minor versions concerned have one digit, and a later one only adds a doubt.
			n += count
		}
	}
	return n
}
