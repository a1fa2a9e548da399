package workflows

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/engine"
)

// practice prepares a cluster for a drill: it goes on with a copy of its data, and what it had lies aside, whole.
// Whatever is broken and repaired there afterwards, a rollback of this run leads back to what was. A salvage of a
// healthy cluster does just that.
func practice(w *world, r Request) (engine.Plan, error) {
	all := founders(w.base.Facts, nil)
	source, serves := w.healthyHelper()
	p := newPlan(w, r, msg.M("practice.title", "cluster", w.base.Facts.Config.Cluster))
	p.Estimate(Estimate(etcdops.ProcedurePractice, 1))
	p.Kept(msg.M("practice.kept", "aside", w.asideSuffix()))
	p.Lost(msg.M("practice.lost"))
	p.Guards(mayPractise(all), allHealthy(), dataEqual())
	p.Guards(restoreGuards(w, all, ofNode(source.Node))...)
	if serves {
		restoring{w}.replaceCluster(p, all, w.savedBundle(source.Node), answering)
	}
	return p.finish()
}

// mayPractise: nothing is broken on purpose where somebody has not said twice that it may be, in the cluster file and
// on each machine.
func mayPractise(nodes []string) rule {
	return rule{"practice", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		if f.Config.Environment != "staging" {
			return block(msg.M("guard.practice.environment", "cluster", f.Config.Cluster, "environment", f.Config.Environment))
		}
		unmarked := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
			n, _ := f.NodeByName(node)
			return n.Host.Staging
		})
		if len(unmarked) > 0 {
			return block(msg.M("guard.practice.marker", "nodes", unmarked, "path", etcdops.StagingMarker))
		}
		return pass(msg.M("guard.practice.pass"))
	}}
}

// practised reports whether the run has prepared a drill: what others changed since belongs to it, and goes with it.
func (u *Undone) practised() bool { return u.Request.Procedure == etcdops.ProcedurePractice }
