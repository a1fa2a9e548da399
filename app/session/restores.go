package session

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// mostRestoreRuns bounds the runs that are read for the cluster's histories, the newest first.
const mostRestoreRuns = 20

// restoreLog lists a cluster's restores. Their records are the runs themselves: on this machine, and as replicas on the nodes.
type restoreLog struct {
	session *Session

	mu sync.Mutex
	// read has the runs by their ID, because reading one takes tens of milliseconds, or a download.
	read map[string]loggedRun
}

// loggedRun is what a run shows about the histories. It is zero for one of another cluster, or that cannot be read.
type loggedRun struct {
	journalBytes int64
	record       ancestry.Restore
	// undid is the run that it has rolled back.
	undid string
	stops []etcdops.RunStop
}

// changesHistory reports whether the ID of a run names a procedure that begins or abandons a history.
func changesHistory(id string) bool {
	return slices.ContainsFunc([]nodeops.Procedure{
		nodeops.ProcedureRestore, nodeops.ProcedureSalvage, nodeops.ProcedureRebuild, nodeops.ProcedurePractice, nodeops.ProcedureRollback,
	}, func(p nodeops.Procedure) bool { return isOf(id, p) })
}

// list returns the records, the oldest first. A run that cannot be read is left out, like another tool's restore.
func (l *restoreLog) list(ctx context.Context, f etcdops.Facts) []ancestry.Restore {
	l.mu.Lock()
	defer l.mu.Unlock()
	local := engine.ListRunIDs(l.session.Dirs.Runs())
	l.readLocal(local)
	l.readReplicas(ctx, f, local)
	return listRecords(l.read)
}

func listRecords(read map[string]loggedRun) (records []ancestry.Restore) {
	undone := map[string]bool{}
	for _, run := range read {
		undone[run.undid] = true
	}
	for _, id := range slices.Sorted(maps.Keys(read)) { // They begin with a time.
		if r := read[id].record; len(r.Founded) > 0 {
			r.RolledBack = undone[id]
			records = append(records, r)
		}
	}
	return records
}

// ListRestores returns the records of the cluster's restores, the oldest first.
func (s *Session) ListRestores(ctx context.Context, f etcdops.Facts) []ancestry.Restore {
	return s.collector.ListRestores(ctx, f)
}

// ListRestores returns the records of this machine's restores of any cluster, the oldest first. They are for files that
// come without a cluster, whose member IDs tell which ones apply.
func (d StateDir) ListRestores() []ancestry.Restore {
	read := map[string]loggedRun{}
	for _, id := range selectNewest(engine.ListRunIDs(d.Runs())) {
		if plan, state, err := d.loadRun(id); err == nil {
			if opened, err := workflows.Open(plan); err == nil {
				read[id] = logRun(plan, opened, state)
			}
		}
	}
	return listRecords(read)
}

// selectNewest returns the IDs of the runs that matter.
func selectNewest(ids []string) []string {
	ids = slices.DeleteFunc(slices.Sorted(slices.Values(ids)), func(id string) bool { return !changesHistory(id) })
	return ids[max(0, len(ids)-mostRestoreRuns):]
}

func (l *restoreLog) readLocal(ids []string) {
	s := l.session
	if l.read == nil {
		l.read = map[string]loggedRun{}
	}
	for _, id := range selectNewest(ids) {
		if size, _ := engine.JournalSize(s.Dirs.Runs(), id); size > l.read[id].journalBytes {
			l.read[id] = loggedRun{journalBytes: size}
			if plan, state, err := s.Dirs.loadRun(id); err == nil {
				l.read[id] = l.summarize(plan, state, size)
			}
		}
	}
}

// readReplicas adds the runs of other machines. It asks only the nodes that have the directory of an unknown run.
func (l *restoreLog) readReplicas(ctx context.Context, f etcdops.Facts, local []string) {
	isUnknown := func(dir string) bool {
		return !slices.ContainsFunc(local, func(id string) bool { return strings.HasPrefix(id, path.Base(dir)) })
	}
	r := l.session.Runs()
	nodes := slices.DeleteFunc(slices.Clone(r.cluster.Nodes), func(node remote.Node) bool {
		n, _ := f.NodeByName(node.Name)
		return !n.Reachable || !slices.ContainsFunc(n.Runs, isUnknown)
	})
	ctx, cancel := context.WithTimeout(ctx, copiesPatience)
	defer cancel()
	listed, _ := r.list(ctx, nodes)
	byRun := groupByRun(nodes, listed)
	for _, id := range slices.Backward(selectNewest(slices.Collect(maps.Keys(byRun)))) {
		longest := slices.MaxFunc(byRun[id], func(a, b copyAt) int { return int(a.JournalBytes - b.JournalBytes) })
		if longest.JournalBytes <= l.read[id].journalBytes {
			continue
		}
		// The error may only say that the cluster file has changed since the run.
		if found, _ := r.fetch(ctx, id, []copyAt{longest}); len(found.Journal) > 0 {
			l.read[id] = l.summarize(found.Plan, found.State(), longest.JournalBytes)
		}
	}
}

func (l *restoreLog) summarize(plan engine.Plan, state engine.State, journalBytes int64) loggedRun {
	var run loggedRun
	if opened, err := workflows.Open(plan); err == nil && wasRunOn(l.session.cluster, opened) {
		run = logRun(plan, opened, state)
	}
	run.journalBytes = journalBytes
	return run
}

func logRun(plan engine.Plan, opened workflows.Opened, state engine.State) loggedRun {
	run := loggedRun{stops: findStops(plan, state)}
	if run.record = opened.RecordRestore(state); state.Outcome == engine.OutcomeDone {
		run.undid = plan.Undoes
	}
	return run
}

// wasRunOn is less strict than checkOurs, because a record stays true when nodes are replaced.
func wasRunOn(c inventory.Cluster, plan workflows.Opened) bool {
	nodes := plan.Before.Facts.Nodes
	return plan.Cluster == c.Name && (c.Environment != "lab" || !isLabReplaced(nodes)) && slices.ContainsFunc(nodes, func(n nodeops.NodeFacts) bool {
		return slices.ContainsFunc(c.Nodes, func(m remote.Node) bool { return m.Name == n.Node && m.Root == n.Root })
	})
}
