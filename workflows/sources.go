package workflows

import (
	"path"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// ListSources returns the sources of a restore, a salvage or a rebuild. Named is zero for a plan that replaces no
// cluster, and the rest is empty while a quorum serves the cluster's data: replacing that is deliberate.
func ListSources(plan Opened) (s loss.Sources) {
	in := planning.NewInput(plan.Before, plan.Request)
	f := plan.Before.Facts
	var named etcdops.Copy
	switch p := plan.Request.Procedure; {
	case p == nodeops.ProcedureRebuild && len(in.Snapshots) > 0 && !plan.Before.Verdict.Quorum.Holds:
		return loss.Sources{Named: in.Snapshots[0]} // Blank nodes have nothing to add.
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
	if in.Operated() || in.Verdict.Quorum.Holds && (!draft.NotTheirs(in) || plan.Request.Procedure == nodeops.ProcedureSalvage) {
		return loss.Sources{Named: s.Named}
	}
	s.Newer, s.Archived = findNewerSource(f, named), findArchivedSource(f, named)
	return s
}

func listRestoreSources(in *planning.Input) loss.Sources {
	f, named := in.Facts, in.Snapshots[0]
	hasWALBeside := named.CopiedDB && !named.Own && path.Base(path.Dir(named.Path)) == "snap"
	hasWholeWAL := !draft.NotTheirs(in) && slices.ContainsFunc(f.Nodes, hasWholeLog)
	return loss.Sources{Named: named, MayContinue: hasWALBeside || hasWholeWAL || f.CanReplay(named), MayRescue: hasWholeWAL || f.CanRescue()}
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
		return n.Node != survivor.Node && n.Data.DBUsedBytes > 0 && !loss.IsWiped(n, own) // Only its pages can tell.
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
