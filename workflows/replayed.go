package workflows

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/internal/planning"
)

// isReplayComplete reports whether the restored snapshot reaches the last write that the cluster has acknowledged.
func isReplayComplete(in *planning.Input) bool {
	r := in.Request
	return (!r.Replay.CompleteAt.IsZero() || r.Rescue != nil && r.Rescue.Complete) && r.Replay.Doubt.Zero() && !in.Verdict.Quorum.Holds
}

// hasAdvanced reports whether a member's log goes beyond the replay's end: the member may have run since.
func hasAdvanced(in *planning.Input) bool {
	end := in.Request.Replay.End
	return slices.ContainsFunc(in.Facts.Nodes, func(n etcdops.NodeFacts) bool {
		return n.Log.Known() && n.Log.ClusterID == end.ClusterID && n.Log.Newer(end) ||
			n.Endpoint.Answers && n.Endpoint.ClusterID == end.ClusterID && n.Endpoint.Applied > end.Index
	})
}

// isReplayed reports whether a complete replay has all that a node's member has, whose database cannot be compared. Its
// WAL is read again for this, because the member may have run since.
func isReplayed(in *planning.Input, n etcdops.NodeFacts) bool {
	end := in.Request.Replay.End
	return isReplayComplete(in) && n.Log.Known() && n.Log.ClusterID == end.ClusterID && n.Log.Term <= end.Term && n.Log.Index <= end.Index
}
