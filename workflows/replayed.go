package workflows

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/internal/planning"
)

// isReplayComplete reports whether the restored snapshot reaches the last write that the cluster has acknowledged.
func isReplayComplete(in *planning.Input) bool {
	r := in.Request
	return (!r.Replay.CompleteAt.IsZero() || r.Rescue != nil && r.Rescue.Complete) && !in.Verdict.Quorum.Holds
}

// describeRestoreLoss says which writes a restore from a snapshot discards.
func describeRestoreLoss(in *planning.Input, known etcdops.Facts, source etcdops.Snapshot) []msg.Msg {
	switch r := in.Request.Replay; {
	case isReplayComplete(in) && r.CompleteAt.IsZero(): // The rescue lists the objects that are in doubt.
		return nil
	case isReplayComplete(in):
		return []msg.Msg{msg.M("replay.lost", "time", msg.Stamp(r.CompleteAt), "from", r.BaseRevision, "revision", source.Revision)}
	case r.Missing > 0:
		return []msg.Msg{lossSince(known, source), msg.M("recovery.lost.gap", "n", r.Missing)}
	}
	return []msg.Msg{lossSince(known, source)}
}

// isReplayed reports whether a complete replay has all that a node's member has, whose database cannot be compared. Its
// WAL is read again for this, because the member may have run since.
func isReplayed(in *planning.Input, n etcdops.NodeFacts) bool {
	end := in.Request.Replay.End
	return isReplayComplete(in) && n.Log.Known() && n.Log.ClusterID == end.ClusterID && n.Log.Term <= end.Term && n.Log.Index <= end.Index
}
