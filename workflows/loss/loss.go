package loss

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/kubejoin"
	"github.com/novatui/novatui/workflows/manual"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// FindRecommendedSnapshot returns the snapshot that a restore uses unless the operator chooses; zero if there is none.
func FindRecommendedSnapshot(f etcdops.Facts, v etcdops.Verdict) nodeops.Snapshot {
	usable := slices.DeleteFunc(f.Snapshots(), func(s nodeops.Snapshot) bool { return !s.Usable() })
	if len(usable) == 0 {
		return nodeops.Snapshot{}
	}
	return usable[FindDefaultSource(usable, v)]
}

// FindDefaultSource returns the index of the source that a restore uses unless the operator chooses, in a sorted list.
// The database that a recommended salvage starts from is no alternative to it, so any other good source comes first.
func FindDefaultSource(sources []nodeops.Snapshot, v etcdops.Verdict) int {
	r := v.Recommended
	at := slices.IndexFunc(sources, func(s nodeops.Snapshot) bool { return nodepath.Join(s.Node, s.Path) == r.Snapshot })
	if at < 0 && r.Procedure == nodeops.ProcedureSalvage {
		at = slices.IndexFunc(sources, func(s nodeops.Snapshot) bool {
			return s.Usable() && s.Trusted() && !s.Foreign && (s.Kind != etcddb.Data || !slices.Contains(r.Nodes, s.Node))
		})
	}
	return max(0, at)
}

// State is the one place that decides what a plan loses.
func State(in *planning.Input) dataloss.Statement {
	r := in.Request
	_, ahead := diagnosis.Ahead(in.Facts)
	switch {
	case in.Undone != nil && in.Undone.MayServe():
		return stateRollbackLoss(in)
	case in.Undone != nil:
	case r.Procedure == nodeops.ProcedureRestore, r.Procedure == nodeops.ProcedureRebuild:
		return stateRestoreLoss(in)
	case r.Procedure == nodeops.ProcedureSalvage:
		return stateSalvageLoss(in)
	case r.Procedure == nodeops.ProcedurePractice:
		return StateAtMost(query.LastRevision(in.Facts), time.Time{}, msg.M("practice.lost"))
	case replacesUnreadData(in):
		return StateUnknown(msg.M("loss.reason.uncompared"), msg.M("loss.settle.unread", "node", r.Nodes[0], "path", in.Node(r.Nodes[0]).Data.Path))
	case (r.Procedure == nodeops.ProcedureRejoin || replacesData(in)) && in.Verdict.Quorum.Holds:
		return StateRejoinLoss(in)
	case r.Procedure == nodeops.ProcedureRejoin:
		return StateUnknown(msg.M("loss.reason.no-majority"), msg.M("loss.settle.recommended"))
	case len(r.DeleteNodes) > 0:
		names := slices.Compact(slices.Sorted(slices.Values(r.DeleteNodes)))
		return dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.Known, Objects: len(names)}, Summary: msg.M("postrestore.lost", "names", names)}
	case ahead, in.Verdict.State == etcdops.ClusterReplaced, !in.Verdict.Quorum.Holds && planning.Replaces(in.Verdict.Recommended.Procedure):
		return StateUnknown(msg.M("loss.reason.not-recovered"), msg.M("loss.settle.recommended"))
	}
	return stateNone(msg.M("loss.reason.untouched"))
}

// stateRollbackLoss counts the writes that the restored cluster has accepted. More may follow until it is stopped.
func stateRollbackLoss(in *planning.Input) dataloss.Statement {
	u := in.Undone
	s := StateAtMost(0, cmp.Or(u.ServesFrom, u.Facts.CollectedAt), msg.M("rollback.lost.writes", "aside", in.AsideSuffix()))
	if n := u.CountWrites(in.Stored.Facts); n > 0 {
		s.Details = []msg.Msg{msg.M("rollback.lost.count", "n", n)}
	}
	return s
}

func stateNone(reason msg.Msg) dataloss.Statement {
	return dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.None}, Reason: reason}
}

func StateAtMost(revision int64, at time.Time, summary msg.Msg) dataloss.Statement {
	return dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.AtMost, AfterRevision: revision, After: at.UTC()}, Summary: summary}
}

func StateUnknown(reason, settle msg.Msg) dataloss.Statement {
	return dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.Unknown}, Reason: reason, Settle: settle}
}

// StateRejoinLoss is for the replacement of a member while a quorum serves.
func StateRejoinLoss(in *planning.Input) dataloss.Statement {
	q := in.Verdict.Quorum
	s := stateNone(msg.M("loss.reason.majority", "healthy", q.Healthy, "voters", q.Voters))
	if in.Verdict.State == etcdops.ClusterReplaced {
		s = StateUnknown(msg.M("loss.reason.not-recovered"), msg.M("loss.settle.recommended"))
	}
	s.Details = LostWith(in, Served, in.Request.Nodes)
	reference, _ := Served(in.Facts)
	for _, node := range in.Request.Nodes {
		switch how, own, r := FateOf(in, in.Facts, Served, node); {
		case how == GoesForeign, how == GoesUnread, how == GoesPerhaps, how == GoesAlone && isInWrongCluster(in.Verdict, reference):
			return withoutBound(s, msg.M("loss.settle.compare"))
		case isInWrongCluster(in.Verdict, own) && in.Node(node).Endpoint.Healthy: // It accepts writes until it is stopped.
			if r.Loses() {
				s.After, s.Objects = r.Since, r.First.Count()
			}
			return withoutBound(s, msg.M("loss.settle.compare"))
		case r.Loses() && r.First.Changes > 0:
			s.Bounds = dataloss.Bounds{Kind: dataloss.AtMost, AfterRevision: r.Common, UntilRevision: own.Revision, After: r.Since, Objects: r.First.Count()}
			if s.Reason = (msg.Msg{}); how != GoesAlone { // Only leases and events differ, which no detail names.
				s.Summary = msg.M("loss.summary.ahead", "node", node, "revision", r.Common)
			}
			if own.Kind == etcddb.Data { // Its WAL may go further than its database.
				s.UntilRevision = 0
			}
		}
	}
	if c, ahead := diagnosis.Ahead(in.Facts); ahead && !slices.Contains(in.Request.Nodes, c.Node) {
		s.Reason = msg.M("loss.reason.not-recovered")
		return withoutBound(s, msg.M("loss.settle.recommended"))
	}
	return s
}

// withoutBound returns the statement as unknown, with its sentences about what is lost.
func withoutBound(s dataloss.Statement, settle msg.Msg) dataloss.Statement {
	if s.Kind == dataloss.None {
		s.Reason = msg.M("loss.reason.uncompared")
	}
	s.Kind, s.AfterRevision, s.UntilRevision, s.Settle = dataloss.Unknown, 0, 0, settle
	return s
}

// isInconclusive reports whether a comparison shows neither that a copy is contained in another nor that they parted.
func isInconclusive(r etcddb.Relation) bool {
	return r.Line == etcddb.Unknown || r.Line == etcddb.Older && r.Absent.Count() > 0 && !r.MayHaveParted
}

// isHeldByMajority reports whether the quorum has every write that the member with this database has acknowledged,
// although the two cannot be compared. Raft guarantees that, unless the majority was put back to old disks. That takes
// a restart, so a healthy member that already ran at the database's last write rules it out. After a power cut, the
// member's WAL would show it, by an entry or a revision that the majority lacks. Only that WAL is left if the member
// keeps crashing, because each start writes to the database.
func isHeldByMajority(in *planning.Input, n nodeops.NodeFacts, own etcdops.Copy) bool {
	f, v := in.Facts, in.Verdict
	suspected := slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool {
		return c.ID == "data-parted" || c.Node == n.Node && c.ID == "cluster-id-mismatch"
	})
	if in.Request.Procedure != nodeops.ProcedureRejoin || !v.Quorum.Holds || draft.NotTheirs(in) || suspected || own.Modified.IsZero() {
		return false
	}
	const rounding = time.Second // of a service's age
	lastWrite := own.Modified.Add(-time.Duration(n.Host.SkewMillis) * time.Millisecond)
	return slices.ContainsFunc(f.Nodes, func(witness nodeops.NodeFacts) bool {
		e := witness.Endpoint
		started := f.CollectedAt.Add(-time.Duration(witness.Service.SinceSeconds) * time.Second)
		ranThen := witness.Service.SinceSeconds >= 0 && !started.After(lastWrite.Add(rounding))
		overtook := n.Log.Known() && n.Log.Term < e.RaftTerm && n.Log.Index <= e.RaftIndex
		return witness.Node != n.Node && e.Healthy && !isAheadOf(e, n.Log, own) && (ranThen || overtook)
	})
}

// isAheadOf reports whether a stopped member's files show a revision or a committed entry that a running one lacks.
func isAheadOf(e nodeops.EndpointFacts, log nodeops.LogFacts, own etcdops.Copy) bool {
	return max(own.Revision, log.SeenRevision) > e.Revision || log.Known() && (log.ClusterID != e.ClusterID || log.Commit > e.RaftIndex)
}

// stateSalvageLoss never says none: the survivor may lag behind a member that cannot be read.
func stateSalvageLoss(in *planning.Input) dataloss.Statement {
	source, runs := in.SalvageSource()
	if query.IsManual(in.Facts) {
		source = in.Node(manual.NewPlanner(in, runbook.Access{}).ChooseSeed())
	}
	if source.Node == "" {
		return StateUnknown(msg.M("loss.reason.no-source"), msg.M("loss.settle.recommended"))
	}
	own, compared := in.Facts.Copies.Of(source.Node)
	revision := max(own.Revision, source.Endpoint.Revision)
	s := StateAtMost(revision, time.Time{}, lostOfStopped(in.Label(source.Node), source.Log))
	s.Seen.Revision = revision
	isLive := runs && !in.Facts.Auth.NeedsLogin() && !query.IsManual(in.Facts)
	switch {
	case query.IsManual(in.Facts):
		s.Summary = msg.M("runbook.lost.salvage", "node", source.Node)
	case isLive:
		s.Summary = msg.M("salvage.lost.stopped", "member", in.Label(source.Node))
	}
	others := lists.Without(listReplacedNodes(in), []string{source.Node})
	if compared || query.IsManual(in.Facts) {
		s.Details = slices.Concat(LostWith(in, OfNode(source.Node), others), describeLaterRenamed(in.Facts, own))
	}
	if slices.Contains(diagnosis.Strangers(in.Facts), source.Node) {
		s.Details = append(s.Details, msg.M("salvage.lost.anew"))
		return withoutBound(s, msg.M("loss.settle.compare"))
	}
	if revision == 0 {
		return withoutBound(s, msg.M("loss.settle.compare"))
	}
	s = widenByReplaced(in, s, OfNode(source.Node), others)
	if compared && mayHaveReusedRevisions(in, OfNode(source.Node), others) {
		s = boundUncompared(s, own, s.AfterRevision == revision, own.Kubernetes.AsOf)
	}
	if isLive && s.AfterRevision == revision { // Only then does the source's revision bound the loss.
		s.Summary = msg.M("salvage.lost", "member", in.Label(source.Node), "revision", source.Endpoint.Revision)
	}
	return noteNoneSeen(in, s, source, others)
}

// describeLaterRenamed names a renamed data directory with a higher revision than a survivor's, as a rollback leaves one.
func describeLaterRenamed(f etcdops.Facts, survivor etcdops.Copy) []msg.Msg {
	later := listLaterRenamed(f, survivor)
	if len(later) == 0 {
		return nil
	}
	path := nodepath.Join(later[0].Node, later[0].Path)
	return []msg.Msg{msg.M("lost.renamed", "path", path, "source", remote.Quote(path), "abandoned", later[0].Descent == etcddb.OfOther)}
}

func listLaterRenamed(f etcdops.Facts, survivor etcdops.Copy) []etcdops.Copy {
	return slices.DeleteFunc(slices.Clone(f.Copies.List), func(c etcdops.Copy) bool {
		isOurs := c.Condition == etcddb.Whole && !c.Empty && c.Kubernetes.UID == survivor.Kubernetes.UID
		return c.Kind != etcddb.Aside || !isOurs || survivor.Revision == 0 || c.Revision <= survivor.Revision
	})
}

// noteNoneSeen adds to a salvage's at-most statement that no node shows a write which the source lacks.
func noteNoneSeen(in *planning.Input, s dataloss.Statement, source nodeops.NodeFacts, others []string) dataloss.Statement {
	own, _ := in.Facts.Copies.Of(source.Node)
	revision, lastEntry := max(own.Revision, source.Endpoint.Revision), max(source.Log.Index, source.Endpoint.RaftIndex)
	mayBeAhead := func(node string) bool {
		how, theirs, r := FateOf(in, in.Facts, OfNode(source.Node), node)
		n := in.Node(node)
		isUnseen := !n.Reachable || how == GoesUnread && !IsWiped(n, theirs) && !n.Log.Known()
		return isUnseen || how == GoesPerhaps || r.Loses() || n.Log.Index > lastEntry || max(theirs.Revision, n.Endpoint.Revision, n.Log.SeenRevision) > revision
	}
	isNewest := own.Reference || own.To.Line == etcddb.Same
	hasGone := len(in.Gone()) > 0 // They may be cut off, and still take writes.
	if s.Kind != dataloss.AtMost || !s.Reason.Zero() || in.Verdict.Quorum.Holds || !isNewest || hasGone || slices.ContainsFunc(others, mayBeAhead) {
		return s
	}
	later := listLaterRenamed(in.Facts, own)
	if slices.ContainsFunc(later, func(c etcdops.Copy) bool { return c.Descent != etcddb.OfOther }) {
		return s
	}
	if s.Reason = msg.M("loss.reason.none-seen", "revision", revision); wasCurrent(in, source, own) {
		s.Seen.None, s.Seen.OnlyAbandoned = len(later) == 0, len(later) > 0
	}
	return s
}

// wasCurrent reports whether a member had the cluster's writes until they stopped. One that has been down for a week also
// has the newest data once the others have lost theirs.
func wasCurrent(in *planning.Input, n nodeops.NodeFacts, own etcdops.Copy) bool {
	const tolerance = 10 * time.Minute
	stopped := in.Verdict.NoWritesSince
	started := in.Facts.CollectedAt.Add(-time.Duration(n.Service.SinceSeconds) * time.Second)
	ranThen := n.Endpoint.Answers && started.Before(stopped)
	return ranThen || cmp.Or(stopped, in.Facts.CollectedAt).Sub(own.Kubernetes.AsOf) < tolerance
}

// mayHaveReusedRevisions reports whether only time can bound a loss. After a restore without a bump, the cluster uses
// the revisions of older snapshots and stale members again. Only the data of a serving quorum, or of every member, rules
// that out.
func mayHaveReusedRevisions(in *planning.Input, stays func(etcdops.Facts) (etcdops.Copy, bool), goes []string) bool {
	allSeen := len(in.Gone()) == 0 && in.Rebuild == nil
	for _, node := range goes {
		if how, _, _ := FateOf(in, in.Facts, stays, node); how == GoesUnread {
			return true
		}
		_, found := in.Facts.Copies.Of(node)
		allSeen = allSeen && found
	}
	return !allSeen && !in.Verdict.Quorum.Holds
}

// boundByTime drops the revision from an at-most statement. Without a time, no bound is left.
func boundByTime(s dataloss.Statement, at time.Time) dataloss.Statement {
	s.AfterRevision, s.After = 0, at.UTC()
	if at.IsZero() {
		return withoutBound(s, msg.M("loss.settle.compare"))
	}
	return s
}

// listReplacedNodes returns the nodes whose data a restore or a salvage renames.
func listReplacedNodes(in *planning.Input) []string {
	if query.IsManual(in.Facts) {
		return manual.NewPlanner(in, runbook.Access{}).ListServers()
	}
	return planning.SeedNodes(in.Facts, in.Gone())
}

// widenByReplaced moves an at-most statement's bound back to where a replaced member's history leaves the one that
// stays. Revisions of two histories do not compare.
func widenByReplaced(in *planning.Input, s dataloss.Statement, stays func(etcdops.Facts) (etcdops.Copy, bool), goes []string) dataloss.Statement {
	for _, node := range goes {
		how, own, r := FateOf(in, in.Facts, stays, node)
		e := in.Node(node).Endpoint
		switch {
		case (how == GoesForeign || own.Empty) && in.Verdict.State == etcdops.ClusterReplaced && !s.After.IsZero():
			s.AfterRevision = 0 // The member counts from 1 again, and nothing shows which history the lost data had.
		case how == GoesForeign, how == GoesPerhaps && r.MayHaveParted:
			return withoutBound(s, msg.M("loss.settle.compare"))
		case r.Line == etcddb.Parted && r.Common < s.AfterRevision:
			s.AfterRevision, s.After = r.Common, r.Since
		case e.Healthy && e.Revision < s.AfterRevision: // Its next write gets a revision that the kept data has used.
			s.AfterRevision = e.Revision
		}
		if r.Loses() {
			s.Objects, s.Seen.Writes = max(s.Objects, r.First.Count()), max(s.Seen.Writes, r.First.Changes)
		}
	}
	return s
}

// replacesData reports whether a plan gives a member that has data other data, by a join.
func replacesData(in *planning.Input) bool {
	if !in.JoinsKubeadmNode() || len(in.Request.Nodes) != 1 {
		return false
	}
	node := in.Request.Nodes[0]
	source, _ := kubejoin.Choose(in.Stored.Facts, in.Verdict, node)
	return !source.KeepsMember() && query.Node(in.Stored.Facts, node).Data.HasMember
}

// replacesUnreadData reports whether a join replaces a member whose data directory was not probed.
func replacesUnreadData(in *planning.Input) bool {
	if !in.JoinsKubeadmNode() || len(in.Request.Nodes) != 1 {
		return false
	}
	node := in.Request.Nodes[0]
	_, listed := in.Stored.Facts.MemberOf(node)
	return listed && query.Node(in.Stored.Facts, node).Data.Path != in.Node(node).Data.Path
}

// lostOfStopped says what a member that is silent cannot give, and what marking the log
// of the copy saves.
func lostOfStopped(label string, log nodeops.LogFacts) msg.Msg {
	if n := log.Unconfirmed(); log.Known() && n > 0 {
		return msg.M("salvage.lost.stopped-log", "member", label, "n", n)
	}
	return msg.M("salvage.lost.stopped", "member", label)
}
