package loss

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
)

// IsReplayComplete reports whether the restored snapshot reaches the last write that the cluster has acknowledged.
func IsReplayComplete(in *planning.Input) bool {
	r := in.Request
	return (!r.Replay.CompleteAt.IsZero() || r.Rescue != nil && r.Rescue.Complete) && r.Caveats.Doubt.Zero() && !in.Verdict.Quorum.Holds
}

// hasAdvanced reports whether a member's log goes beyond the replay's end: the member may have run since.
func hasAdvanced(in *planning.Input) bool {
	end := in.Request.Replay.End
	return slices.ContainsFunc(in.Facts.Nodes, func(n nodeops.NodeFacts) bool {
		return !isStale(in, n) && (n.Log.Known() && n.Log.ClusterID == end.ClusterID && n.Log.Newer(end) ||
			n.Endpoint.Answers && n.Endpoint.ClusterID == end.ClusterID && n.Endpoint.Applied > end.Index)
	})
}

// isStale reports whether a replay or a rescue has found a member left behind, and its log has not grown since.
func isStale(in *planning.Input, n nodeops.NodeFacts) bool {
	end, found := in.Request.Caveats.Stale[n.Node]
	return found && n.Log.Known() && n.Log.Index <= end && n.Endpoint.Applied <= end
}

// isReplayed reports whether a replay has read all that a node's member has, whose database cannot be compared. The
// WALs are read again for this, because a member may have run since.
func isReplayed(in *planning.Input, n nodeops.NodeFacts) bool {
	r := in.Request.Replay
	switch {
	case n.Log.Known() && n.Log.ClusterID != r.End.ClusterID && !isStale(in, n):
		return false
	case r.Discarded != nil: // It has read on to the end of the WALs, to list what it discards.
		return in.Request.Caveats.Doubt.Zero() && r.Missing == 0 && n.Log.Known() && !in.Verdict.Quorum.Holds
	}
	return IsReplayComplete(in) && !hasAdvanced(in) && (n.Log.Known() || in.Facts.HasMajorityOfWALs())
}

// TitleRestore returns the title of a restore or a rebuild of n nodes, which names how its snapshot was made.
func TitleRestore(r planning.Request, plain string, n int) msg.Msg {
	switch {
	case r.Rescue != nil:
		return msg.M("recovered.rescue.title", "n", n)
	case !r.IsRecovered(), r.Caveats.Checked && r.Replay.End.Index == 0:
		return msg.M(plain, "n", n)
	case r.Procedure == nodeops.ProcedureRebuild:
		return msg.M("recovered.rebuild.title", "n", n)
	}
	return msg.M("recovered.replay.title", "n", n)
}

// ListReplayGuards returns none for a replay without warnings.
func ListReplayGuards(c planning.Caveats) []guard.Rule {
	if len(c.Warnings) == 0 {
		return nil
	}
	return []guard.Rule{guard.CheckReplay(draft.JoinSentences(c.Warnings...))}
}

// describeMoment says which time a restore returns to; nothing if none was asked for.
func describeMoment(moment time.Time) []msg.Msg {
	if moment.IsZero() {
		return nil
	}
	local, utc := msg.Stamp(moment), moment.UTC().Format("2006-01-02 15:04:05 MST")
	return []msg.Msg{msg.M("loss.moment", "local", local, "utc", utc)}
}

// TimeOfDay is a time of day with its zone, and the date where it is another one
// than now.
func TimeOfDay(t, now time.Time) string {
	t = t.In(now.Location())
	if t.Format(time.DateOnly) != now.Format(time.DateOnly) {
		return t.Format("2006-01-02 15:04 MST")
	}
	return t.Format("15:04 MST")
}
