package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// addRecovery makes a restore get back the writes that no snapshot has, where the members' files may still have them.
func (j *judge) addRecovery(r etcdops.Recommendation) etcdops.Recommendation {
	snapshots := j.f.Snapshots()
	var source etcdops.Snapshot
	if i := slices.IndexFunc(snapshots, func(s etcdops.Snapshot) bool { return nodepath.Join(s.Node, s.Path) == r.Snapshot }); i >= 0 {
		source = snapshots[i]
	}
	switch {
	case r.Procedure == etcdops.ProcedureRestore && !j.replaced.is && j.f.CanRescue() && j.f.WasRestoredSince(source.Revision):
		r = act(etcdops.ProcedureRestore, j.nodeNames(), "rescue-restored", "source", r.Snapshot)
		r.Recovery, j.fromOwn = etcdops.RecoveryRescue, false
	case j.fromOwn:
	case r.Procedure == etcdops.ProcedureRestore && j.canReplay(r.Snapshot):
		r = addReplay(r)
	case j.replaced.is || !j.f.CanRescue():
	case r.Procedure == etcdops.ProcedureRestore:
		r.Why = msg.M("diagnosis.rec.with-note", "why", r.Why, "note", msg.M("recovery.rec.may-rescue"))
	case r.LacksSnapshot && len(j.f.Copies.Unsearched) == 0:
		r = act(etcdops.ProcedureRestore, j.nodeNames(), "rescue")
		r.Recovery, r.LacksSnapshot = etcdops.RecoveryRescue, true
	}
	return r
}

func addReplay(r etcdops.Recommendation) etcdops.Recommendation {
	r.Why, r.Recovery = msg.M("diagnosis.rec.with-note", "why", r.Why, "note", msg.M("recovery.rec.replay")), etcdops.RecoveryReplay
	return r
}

// canReplay reports whether a readable WAL or an archive continues a snapshot, which is given as NODE:PATH. The WALs of
// a cluster that has replaced the real one do not count.
func (j *judge) canReplay(source string) bool {
	readable := j.f
	readable.Nodes = slices.Clone(j.f.Nodes)
	for i, n := range readable.Nodes {
		if !n.Log.Known() || j.replaced.is {
			readable.Nodes[i].WAL.FirstEntry = 0
		}
	}
	return slices.ContainsFunc(j.f.Snapshots(), func(s etcdops.Snapshot) bool { return nodepath.Join(s.Node, s.Path) == source && readable.CanReplay(s) })
}
