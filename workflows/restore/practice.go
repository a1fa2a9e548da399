package restore

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// Practice prepares a cluster for a drill: it goes on with a copy of its data, and what it had lies aside, whole.
// Whatever is broken and repaired there afterwards, a rollback of this run leads back to what was. A salvage of a
// healthy cluster does just that.
func Practice(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	all := planning.SeedNodes(pl.In.Facts, nil)
	source, serves := pl.In.ChooseHelper()
	p := draft.New(pl, r, msg.M("practice.title", "cluster", pl.In.Facts.Config.Cluster))
	p.Estimate(1)
	p.Kept(msg.M("practice.kept", "aside", pl.In.AsideSuffix()))
	p.Guards(guard.RequireStaging(all), guard.RequireAllHealthy(), guard.RequireEqualData())
	p.Guards(Guards(pl.In, all, loss.OfNode(source.Node))...)
	if serves {
		replaceCluster(pl, p, all, stepkit.NewPending(pl.In, source.Node), answering)
	}
	return p.Finish()
}

// WhyNotStaging says why the cluster does not count as staging now. It is zero where the cluster file and every node
// that responds allow drills.
func WhyNotStaging(f etcdops.Facts) msg.Msg {
	if f.Config.Environment != "staging" {
		return msg.M("practice.revoked.environment", "environment", f.Config.Environment)
	}
	var unmarked []string
	for _, n := range f.Nodes {
		if n.Reachable && !n.Host.Staging {
			unmarked = append(unmarked, n.Node)
		}
	}
	if len(unmarked) > 0 {
		return msg.M("practice.revoked.marker", "nodes", unmarked, "path", etcdops.StagingMarker)
	}
	return msg.Msg{}
}

// WritesGuard is the ID of the guard that keeps a rollback from discarding what clients wrote.
const WritesGuard = "rollback-writes"

// JudgeDrillChanges rules on what was changed since a drill was prepared: only on staging is it all the drill's.
func JudgeDrillChanges(f etcdops.Facts) guard.Result {
	if why := WhyNotStaging(f); !why.Zero() {
		return guard.Warn(msg.M("guard.practice.changes", "why", why))
	}
	return guard.Pass(msg.M("guard.practice.undone"))
}

// JudgeDrillWrites rules in the same way on what clients wrote since. aside is where that will be kept.
func JudgeDrillWrites(f etcdops.Facts, aside string) guard.Result {
	if why := WhyNotStaging(f); !why.Zero() {
		return guard.BlockOverridable(msg.M("guard.practice.real-writes", "why", why, "aside", aside))
	}
	return guard.Warn(msg.M("guard.practice.writes"))
}
