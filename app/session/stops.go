package session

import (
	"maps"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// listStops returns the stops of the restores and rollbacks that are known, if the facts have a stopped member that no
// run holds down. It asks no node: the runs of other machines are among them once the copies were searched for.
func (l *restoreLog) listStops(f etcdops.Facts) (stops []etcdops.RunStop) {
	if !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Service.State == nodeops.ServiceStopped && !n.Service.Held }) {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.readLocal(engine.ListRunIDs(l.session.Dirs.Runs()))
	for _, id := range slices.Sorted(maps.Keys(l.read)) { // They begin with a time.
		stops = append(stops, l.read[id].stops...)
	}
	return stops
}

// findStops returns the steps of a run that have stopped etcd.
func findStops(plan engine.Plan, state engine.State) (stops []etcdops.RunStop) {
	for _, stage := range plan.Stages {
		for _, step := range stage.Steps {
			if kind, node := planning.About(step.ID); kind == planning.StepStop && state.Step(step.ID).Status == engine.StatusDone {
				stop := state.Step(step.ID)
				stops = append(stops, etcdops.RunStop{Run: state.Run, Node: node, Started: stop.Started, Ended: stop.Ended, MovedData: hasMovedData(state, node)})
			}
		}
	}
	return stops
}

// hasMovedData reports whether a run has begun to move the data of a node.
func hasMovedData(state engine.State, node string) bool {
	for id, step := range state.Steps {
		if kind, on := planning.About(id); on == node && kind.MovesData() && step.Runs > 0 {
			return true
		}
	}
	return false
}
