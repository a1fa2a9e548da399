package workflows

import (
	"fmt"
	"path"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
)

// newerDataID is the check that guards every write which could be kept.
const newerDataID = "newer-data-exists"

// Sources are the files that the new data of a cluster can be made from, as far as the facts show.
type Sources struct {
	// Named is the plan's own source: its snapshot, or the database of a salvage's survivor.
	Named nodeops.Snapshot
	// Newer has writes that Named lacks, and Archived is a backup whose WAL archive may have some. Either can be zero.
	Newer, Archived nodeops.Snapshot
	// MayContinue means that a WAL may continue Named, and MayRescue that corrupt databases may have later writes.
	MayContinue, MayRescue bool
}

// MayHaveLaterWrites reports whether reading the files could add to the named source.
func (s Sources) MayHaveLaterWrites() bool {
	return s.MayContinue || s.MayRescue || s.Newer.Path != "" || s.Archived.Path != ""
}

// ListSources returns the sources of a restore, a salvage or a rebuild. Named is zero for a plan that replaces no
// cluster, and the rest is empty while a quorum serves the cluster's data: replacing that is deliberate.
func ListSources(plan Opened) (s Sources) {
	in := planning.NewInput(plan.Before, plan.Request)
	f := plan.Before.Facts
	var named etcdops.Copy
	switch p := plan.Request.Procedure; {
	case p == nodeops.ProcedureRebuild && len(in.Snapshots) > 0 && !plan.Before.Verdict.Quorum.Holds:
		return Sources{Named: in.Snapshots[0]} // Blank nodes have nothing to add.
	case p == nodeops.ProcedureRestore && len(in.Snapshots) > 0:
		s = listRestoreSources(in)
		named, _ = in.ChosenCopy(f)
	case p == nodeops.ProcedureSalvage:
		survivor, _ := in.SalvageSource()
		if survivor.Node == "" {
			return s
		}
		s.Named = locateDatabase(survivor)
		named, _ = f.Copies.Of(survivor.Node)
		s.MayContinue = mayOutrunSurvivor(f, survivor)
		s.MayRescue = s.MayContinue && f.CanRescue()
	default:
		return s
	}
	// Beside a quorum, a salvage is the choice of one side of a split.
	if in.Operated() || in.Verdict.Quorum.Holds && (!notTheirs(in) || plan.Request.Procedure == nodeops.ProcedureSalvage) {
		return Sources{Named: s.Named}
	}
	s.Newer, s.Archived = findNewerSource(f, named), findArchivedSource(f, named)
	return s
}

func listRestoreSources(in *planning.Input) Sources {
	f, named := in.Facts, in.Snapshots[0]
	hasWALBeside := named.CopiedDB && !named.Own && path.Base(path.Dir(named.Path)) == "snap"
	hasWholeWAL := !notTheirs(in) && slices.ContainsFunc(f.Nodes, hasWholeLog)
	return Sources{Named: named, MayContinue: hasWALBeside || hasWholeWAL || f.CanReplay(named), MayRescue: hasWholeWAL || f.CanRescue()}
}

// hasWholeLog reports whether a node has every entry of a log that has had a leader. Such a log may begin at a restore
// by another tool, of which only a replay finds the source.
func hasWholeLog(n nodeops.NodeFacts) bool {
	return n.Reachable && n.WAL.FirstEntry == 1 && n.Log.Known() && n.Log.Term > 1
}

func locateDatabase(n nodeops.NodeFacts) nodeops.Snapshot {
	return nodeops.Snapshot{Node: n.Node, Path: path.Join(n.Data.Actual(), "member/snap/db"), SizeBytes: n.Data.DBBytes, Kind: etcddb.Data, Own: true}
}

// mayOutrunSurvivor reports whether a member's files may have an entry that a salvage does not reach. A survivor that
// responds gives only what it has applied, but the leader may have acknowledged the next entries in its WAL.
func mayOutrunSurvivor(f etcdops.Facts, survivor nodeops.NodeFacts) bool {
	reached := survivor.Log
	if survivor.Endpoint.Answers {
		reached.Index = survivor.Endpoint.Applied
	}
	return slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		if n.Log.Known() {
			return n.Log.ClusterID == reached.ClusterID && n.Log.Newer(reached)
		}
		own, _ := f.Copies.Of(n.Node)
		return n.Node != survivor.Node && n.Data.DBUsedBytes > 0 && !isWiped(n, own) // Only its pages can tell.
	})
}

// findNewerSource returns the newest data of the same Kubernetes, if that has writes which a source lacks.
func findNewerSource(f etcdops.Facts, named etcdops.Copy) nodeops.Snapshot {
	newest, known := f.Copies.Reference()
	if !known || named.To.Second.Changes == 0 || named.To.Line == etcddb.Foreign || newest.Descent == etcddb.OfOther {
		return nodeops.Snapshot{}
	}
	if newest.Kind == etcddb.Member {
		return locateDatabase(query.Node(f, newest.Node))
	}
	return findListed(f, func(s nodeops.Snapshot) bool { return s.Node == newest.Node && s.Path == newest.Path })
}

// findArchivedSource returns the newest other backup whose WAL archive was written after a source.
func findArchivedSource(f etcdops.Facts, named etcdops.Copy) nodeops.Snapshot {
	if !named.ArchivedUntil.IsZero() {
		return nodeops.Snapshot{}
	}
	return findListed(f, func(s nodeops.Snapshot) bool {
		c, _ := query.FindFile(f.Copies, s.Node, s.Path)
		return c.ArchivedUntil.After(named.Kubernetes.AsOf) && c.Descent != etcddb.OfOther && c.Kubernetes.UID == named.Kubernetes.UID
	})
}

// findListed returns the first source that is wanted, intact and trusted, and has not failed in an earlier run.
func findListed(f etcdops.Facts, wanted func(nodeops.Snapshot) bool) nodeops.Snapshot {
	for _, s := range f.Snapshots() {
		if _, failed := f.Copies.FindFailure(s.Node, s.Path); !failed && s.Condition == etcddb.Whole && s.Trusted() && wanted(s) {
			return s
		}
	}
	return nodeops.Snapshot{}
}

// IsReachedBySalvage reports whether a salvage gets as far as a replay onto its survivor's database has.
func IsReachedBySalvage(plan Opened, replayed planning.Replay, revision int64) bool {
	survivor, runs := planning.NewInput(plan.Before, plan.Request).SalvageSource()
	if runs {
		return revision <= survivor.Endpoint.Revision
	}
	return survivor.Log.Known() && replayed.End.ClusterID == survivor.Log.ClusterID && replayed.End.Index > 0 && !replayed.End.Newer(survivor.Log)
}

// DiscardsLaterWrites reports whether the operator has said that the writes after a plan's source are to be lost.
func DiscardsLaterWrites(overrides map[string]string, cluster string) bool {
	return overrides[newerDataID] == stepkit.OverridePhrase(newerDataID, cluster)
}

// CheckDiscardPhrase refuses a mistyped phrase for newer data. To ignore it would keep the writes that were to be discarded.
func CheckDiscardPhrase(overrides map[string]string, cluster string) error {
	typed, isGiven := overrides[newerDataID]
	if !isGiven || DiscardsLaterWrites(overrides, cluster) || typed == formatRecoveredPhrase(cluster) {
		return nil
	}
	right := remote.Quote(newerDataID + "=" + stepkit.OverridePhrase(newerDataID, cluster))
	return fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("newest.wrong-phrase", "override", right)})
}

func formatRecoveredPhrase(cluster string) string {
	return stepkit.OverridePhrase(newerDataID+" after recovery", cluster)
}

// guardLaterWrites amends the check for newer data with what reading the WALs and the databases has found.
func guardLaterWrites(in *planning.Input, byFacts guard.Rule) guard.Rule {
	return guard.Rule{ID: newerDataID, Evaluate: func(f etcdops.Facts, v etcdops.Verdict) guard.Result {
		said := byFacts.Evaluate(f, v)
		if said.Status != engine.Block && !in.Request.Unkept.Zero() {
			said = guard.BlockOverridable(in.Request.Unkept)
		}
		if said.Overridable && in.Request.Unasked { // The usual phrase would also discard what has been recovered.
			said.Phrase = formatRecoveredPhrase(f.Config.Cluster)
		}
		return said
	}}
}

// listRebuildDataGuards is guardLaterWrites for blank nodes, which have no data to compare. They get the encryption config
// of the full backup, which may be older than a key of the new data.
func listRebuildDataGuards(in *planning.Input) (rules []guard.Rule) {
	r := in.Request
	if !r.Unkept.Zero() {
		rules = append(rules, guardLaterWrites(in, guard.Rule{Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result { return guard.Result{} }}))
	}
	if len(r.Caveats.NewKeys) > 0 {
		reason := msg.M("guard.newer-keys.block", "keys", r.Caveats.NewKeys)
		rules = append(rules, guard.Rule{ID: "newer-keys", Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result { return guard.BlockOverridable(reason) }})
	}
	return rules
}
