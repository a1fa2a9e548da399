package loss

import (
	"cmp"
	"path"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/majority"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// stateRestoreLoss is for a restore or a rebuild, from a snapshot as it was saved, replayed or rescued.
func stateRestoreLoss(in *planning.Input) dataloss.Statement {
	if len(in.Snapshots) == 0 {
		return StateUnknown(msg.M("loss.reason.no-source"), msg.M("loss.settle.snapshot"))
	}
	source := in.Snapshots[0]
	stays, goes := FromFile(source.Node, source.Path), listReplacedNodes(in)
	if in.Rebuild != nil { // The nodes are blank, and its facts have them as they will be.
		goes = nil
	}
	taken := dateSnapshot(in.Facts, source)
	s := StateAtMost(source.Revision, cmp.Or(taken, source.Modified), msg.Msg{})
	s.Summary, s.Seen.Revision = describeWritesAfter(in, s.After), source.Revision
	s.Details = listRestoreDetails(in, goes)
	chosen, compared := stays(in.Facts)
	s.Seen.ByHeartbeat = compared && chosen.HasOldLeases() && chosen.CurrentAt.IsZero()
	s = widenByReplaced(in, s, stays, goes)
	if s.Kind == dataloss.AtMost && s.AfterRevision == 0 && source.Revision > 0 && taken.IsZero() {
		s = boundByTime(s, taken) // Only the file's own time is left, and a copy has a later one than its data.
	}
	oneHistory := s.Kind == dataloss.AtMost && s.AfterRevision == source.Revision
	switch {
	case in.Request.IsRecovered():
		return stateRecoveryLoss(in, s, oneHistory, goes)
	case source.Revision == 0: // It has not been read, so only its time is known.
		s.Summary, s.Settle = msg.Msg{}, msg.M("loss.settle.plan")
	case (compared || !taken.IsZero() || source.Condition == etcddb.Whole) && mayHaveReusedRevisions(in, stays, goes):
		return matchSurvivor(in, boundUncompared(s, chosen, oneHistory, taken), chosen)
	case oneHistory:
		return narrowByMembers(in, s, goes)
	}
	return s
}

// boundUncompared is for a source that could not be compared with all the data that it replaces. One that is not known to
// lead to the members' history may lack writes that are older than its own, so not even its time bounds the loss.
func boundUncompared(s dataloss.Statement, source etcdops.Copy, oneHistory bool, taken time.Time) dataloss.Statement {
	switch {
	case source.Descent == etcddb.OfOther, source.Descent == etcddb.Undecided:
		s.Reason, s.After = msg.M("loss.reason.unlinked"), time.Time{}
		return withoutBound(s, msg.M("loss.settle.compare"))
	case !oneHistory:
		return s
	case source.Descent == "" && len(source.Members) > 0 && !taken.IsZero(): // Neither a WAL nor a run shows the members' history.
		s.Reason = msg.M("loss.reason.history-assumed")
	}
	return boundByTime(s, taken)
}

// listRestoreDetails returns the sentences that name what a restore loses.
func listRestoreDetails(in *planning.Input, goes []string) []msg.Msg {
	source := in.Snapshots[0]
	stays := FromFile(source.Node, source.Path)
	details := append(describeMoment(in.Request.Replay.Moment), describeRescueLoss(in.Request.Rescue)...)
	if c, compared := stays(in.Facts); compared {
		// Against an older reference, the counts would be what the restore gains.
		if c.Instead != (objects.Counts{}) && c.To.Line != etcddb.Newer {
			details = append(details, msg.M("restore.lost.objects", "objects", c.Instead.Message(true)))
		}
		details = append(details, LostWith(in, stays, goes)...)
	}
	return append(details, describeDiscarded(in.Request.Replay.Discarded, source.Path)...)
}

// stateRecoveryLoss adds what a replay or a rescue has found to the statement about its snapshot.
func stateRecoveryLoss(in *planning.Input, s dataloss.Statement, oneHistory bool, goes []string) dataloss.Statement {
	rescue, caveats := in.Request.Rescue, in.Request.Caveats
	switch {
	case rescue != nil && rescue.FirstUnverified > 0 && len(rescue.ListDoubts()) == 1 && oneHistory && !caveats.Unbounded:
		return widenByUnverified(in, narrowByReplay(in, s, oneHistory, goes))
	case rescue != nil && len(rescue.ListDoubts()) > 0:
		if IsReplayComplete(in) {
			s.Summary, s.After = msg.Msg{}, time.Time{}
		}
		s.Reason = caveats.Doubt
		return withoutBound(s, msg.M("loss.settle.rescue"))
	case caveats.Unbounded:
		s.Reason = caveats.Doubt
		return withoutBound(s, msg.M("loss.settle.compare"))
	}
	return matchSalvage(in, narrowByReplay(in, s, oneHistory, goes))
}

// matchSalvage gives a replay the salvage's "none seen" if it has reached the survivor's data, so that both lose the same.
// That too few members have a WAL is the salvage's own doubt.
func matchSalvage(in *planning.Input, s dataloss.Statement) dataloss.Statement {
	r, doubt := in.Request.Replay, in.Request.Caveats.Doubt
	if in.Request.Rescue != nil || r.Discarded != nil || r.Missing > 0 || hasAdvanced(in) || !doubt.Zero() && doubt.ID != "replay.minority" {
		return s
	}
	return adoptSalvageLoss(in, s, s.AfterRevision)
}

// matchSurvivor is matchSalvage for a snapshot as it was saved. A stopped survivor's WAL can be ahead of its database.
func matchSurvivor(in *planning.Input, s dataloss.Statement, snapshot etcdops.Copy) dataloss.Statement {
	survivor, _ := in.SalvageSource()
	if !s.Reason.Zero() || !survivor.Endpoint.Answers && (!survivor.Log.Known() || survivor.Log.Index > snapshot.Applied) {
		return s
	}
	return adoptSalvageLoss(in, s, snapshot.Revision)
}

// adoptSalvageLoss says that a source loses what the recommended salvage does, if it has the survivor's data up to the same revision.
func adoptSalvageLoss(in *planning.Input, s dataloss.Statement, revision int64) dataloss.Statement {
	if s.Kind != dataloss.AtMost || s.Objects > 0 || in.Verdict.Recommended.Procedure != nodeops.ProcedureSalvage {
		return s
	}
	survivor, _ := in.SalvageSource()
	how, _, _ := FateOf(in, in.Facts, in.ChosenCopy, survivor.Node)
	salvage := stateSalvageLoss(in).Seen
	if how == GoesCovered && salvage.Revision == revision {
		s.Seen.None, s.Seen.OnlyAbandoned = salvage.None, salvage.OnlyAbandoned
	}
	return s
}

// narrowByReplay adds what a replay or an exact rescue has proved.
func narrowByReplay(in *planning.Input, s dataloss.Statement, oneHistory bool, goes []string) dataloss.Statement {
	r, revision := in.Request.Replay, in.Snapshots[0].Revision
	sum := describeRecovered(in)
	isUnread := func(node string) bool { // and of another cluster, so that the replay says nothing about it
		how, _, _ := FateOf(in, in.Facts, in.ChosenCopy, node)
		log := in.Node(node).Log
		return how == GoesUnread && log.Known() && log.ClusterID != r.End.ClusterID
	}
	end := revision
	if r.Discarded != nil {
		end = r.Discarded.Revision
		s.Objects = max(s.Objects, r.Discarded.Counts.Removed+r.Discarded.Counts.Changed+r.Discarded.Counts.Added)
	}
	s.Summary = msg.M("loss.summary.at-most", "sum", sum)
	if end > revision {
		s.Summary = msg.M("loss.summary.at-least", "sum", sum, "n", end-revision, "last", end)
	}
	switch {
	case !in.Request.Caveats.Doubt.Zero():
		s.Reason = in.Request.Caveats.Doubt
	case r.Missing > 0:
		s.Reason = msg.M("recovery.lost.gap", "n", r.Missing)
	case in.Verdict.Quorum.Holds:
		s.Reason = msg.M("loss.reason.quorum")
	case !oneHistory:
		s.Reason = msg.M("loss.reason.parted")
	case findLastRevision(in, goes) > end, r.Discarded == nil && hasAdvanced(in):
		s.Reason = msg.M("loss.reason.advanced")
	case !in.Request.Caveats.Checked, r.Discarded == nil && !IsReplayComplete(in):
		s.Reason = msg.M("loss.reason.end-unproved")
	case slices.ContainsFunc(goes, isUnread):
		s.Reason = msg.M("loss.reason.uncompared")
	case slices.ContainsFunc(in.Facts.Nodes, nodeops.NodeFacts.SkipsFsync):
		s.Reason = msg.M("loss.reason.no-fsync")
	case end > revision:
		s.Kind, s.UntilRevision = dataloss.Known, end
		s.Summary = msg.M("loss.summary.known", "sum", sum, "n", end-revision, "last", end)
	default:
		return stateComplete(in, sum, s.Details)
	}
	return s
}

// stateComplete says that a replay has every write, and until when.
func stateComplete(in *planning.Input, sum msg.Msg, details []msg.Msg) dataloss.Statement {
	s := stateNone(msg.M("loss.reason.complete", "sum", sum))
	s.Details = details
	if r := in.Request.Replay; !r.CompleteAt.IsZero() {
		s.Complete = msg.M("replay.lost", "time", msg.Stamp(r.CompleteAt), "from", r.BaseRevision, "revision", in.Snapshots[0].Revision)
	}
	return s
}

// describeRecovered says how a replay or a rescue has reached its revision.
func describeRecovered(in *planning.Input) msg.Msg {
	base, revision := in.Request.Replay.BaseRevision, in.Snapshots[0].Revision
	if in.Request.Rescue != nil {
		return msg.M("loss.sum.rescue", "revision", revision)
	}
	return msg.M("loss.sum.replay", "base", base, "added", revision-base, "revision", revision)
}

// widenByUnverified takes the statement that an exact rescue would have, and moves its bound back to the first value
// that may be corrupt.
func widenByUnverified(in *planning.Input, s dataloss.Statement) dataloss.Statement {
	rescue := in.Request.Rescue
	bounds := dataloss.Bounds{Kind: dataloss.AtMost, AfterRevision: rescue.FirstUnverified - 1}
	s.Summary, s.Settle = msg.M("loss.summary.unverified", "n", rescue.Unverified, "later", s.Kind != dataloss.None), msg.M("loss.settle.rescue")
	if s.Kind == dataloss.None {
		bounds.UntilRevision, bounds.Objects, s.Reason = in.Snapshots[0].Revision, rescue.Unverified, msg.Msg{}
	}
	s.Bounds = bounds
	return s
}

// narrowByMembers adds where the lost writes end, if the members show that: none accepts writes, each one's data was
// compared, and a majority has applied its whole log.
func narrowByMembers(in *planning.Input, s dataloss.Statement, goes []string) dataloss.Statement {
	source := in.Snapshots[0]
	if in.Verdict.Quorum.Holds {
		s.Reason = msg.M("loss.reason.quorum")
		return s
	}
	var clusters []string
	var newest etcdops.Copy
	for _, node := range goes {
		how, own, r := FateOf(in, in.Facts, FromFile(source.Node, source.Path), node)
		n := in.Node(node)
		member, _ := in.Facts.MemberOf(node)
		applied := n.Log.Known() && n.Log.Index <= own.Applied
		if mayHideWrites(n, how, r, applied) {
			return s
		}
		// A WAL that ends before its database was cut short, and may have had later entries too.
		if applied && n.Log.Index == own.Applied && !member.Learner && own.Revision >= source.Revision {
			clusters = append(clusters, n.Log.ClusterID)
		}
		if own.Revision > newest.Revision {
			newest = own
		}
	}
	reference, _ := in.Facts.Copies.Reference()
	voters := max(len(in.Facts.Nodes), in.Verdict.Quorum.Voters)
	if len(in.Gone()) > 0 || !majority.IsReached(len(clusters), voters) || len(slices.Compact(clusters)) > 1 || reference.Revision > newest.Revision ||
		newest.Revision == source.Revision || newest.Revision-source.Revision >= etcddb.Bumped {
		return s
	}
	s.Kind, s.UntilRevision = dataloss.Known, newest.Revision
	if !newest.Kubernetes.AsOf.Before(s.After) { // Otherwise no Lease was renewed since, and none dates the last write.
		s.Until = newest.Kubernetes.AsOf
	}
	return s
}

// mayHideWrites reports whether a node may have writes that its database does not show.
func mayHideWrites(n nodeops.NodeFacts, how Fate, r etcddb.Relation, logApplied bool) bool {
	return how == GoesUnread || how == GoesPerhaps || r.Line == etcddb.Parted || !n.Reachable || n.WAL.HasWAL && !logApplied || n.SkipsFsync()
}

// findLastRevision returns the highest revision among the members on some nodes that may continue the snapshot.
func findLastRevision(in *planning.Input, nodes []string) (last int64) {
	source := in.Snapshots[0]
	for _, node := range nodes {
		_, own, r := FateOf(in, in.Facts, FromFile(source.Node, source.Path), node)
		if r.Line != etcddb.Older && r.Line != etcddb.Same && !isStale(in, in.Node(node)) {
			last = max(last, own.Revision, in.Node(node).Endpoint.Revision)
		}
	}
	return last
}

// dateSnapshot returns a time up to which a snapshot has the cluster's writes, or zero. The file's own time does not
// count, because a copy has a later one. The time in its name stands in only for content that was not read: a member
// without quorum gives snapshots of older data.
func dateSnapshot(f etcdops.Facts, s nodeops.Snapshot) time.Time {
	if c, ok := FromFile(s.Node, s.Path)(f); ok && !c.DateWrites().IsZero() {
		return c.DateWrites()
	}
	if named, ok := nodeops.ParseSnapshotName(path.Base(s.Path)); ok && s.Condition != etcddb.Whole {
		return named.TakenAt
	}
	return s.AsOf
}

// describeWritesAfter says what a restore of a snapshot loses, as it was saved.
func describeWritesAfter(in *planning.Input, taken time.Time) msg.Msg {
	revision, newest := in.Snapshots[0].Revision, query.LastRevision(in.Facts)
	args := []any{"time", taken.UTC().Format("2006-01-02 15:04:05 MST"), "revision", revision}
	if c, ok := FromFile(in.Snapshots[0].Node, in.Snapshots[0].Path)(in.Facts); ok && c.HasOldLeases() && c.CurrentAt.IsZero() {
		args = append(args, "idle", true)
	}
	// Nobody can count across a restore, or in another Kubernetes.
	if newest > revision && newest-revision < etcddb.Bumped && in.Verdict.State != etcdops.ClusterReplaced {
		return msg.M("restore.lost.counted", append(args, "n", newest-revision)...)
	}
	return msg.M("restore.lost", args...)
}
