package session

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// ListRuns implements runhistory.Source. It asks only nodes that are connected, so that it opens no login prompt.
func (d *Desk) ListRuns(ctx context.Context, askNodes bool) runhistory.History {
	history := runhistory.History{Dir: d.Dirs.Runs(), NodesAsked: askNodes}
	var onNodes Elsewhere
	if askNodes {
		connected := d.conns.connected()
		onNodes = d.Runs().LookElsewhere(ctx, connected, "")
		for _, n := range d.cluster.Nodes {
			if onNodes.Failed[n.Name] != nil || !slices.ContainsFunc(connected, func(c remote.Node) bool { return c.Name == n.Name }) {
				history.Unasked = append(history.Unasked, n.Name)
			}
		}
	}
	stored, problems := runhistory.ListStored(history.Dir, d.cluster.Name)
	for _, info := range onNodes.Merge(stored) {
		history.Runs = append(history.Runs, d.describeRun(info, onNodes))
	}
	for _, problem := range problems {
		history.AddProblem(filepath.Base(problem.Path), problem.Path, problem.Err)
	}
	for _, id := range slices.Sorted(maps.Keys(onNodes.Bad)) {
		history.AddProblem(id, "", onNodes.Bad[id])
	}
	return history
}

// describeRun returns a run with what its directory and the nodes add to its summary.
func (d *Desk) describeRun(info engine.RunInfo, onNodes Elsewhere) runhistory.Run {
	found := onNodes.Found[info.ID]
	run := runhistory.Run{
		RunInfo: info, Args: remote.Quote(info.ID), Own: info.Process.PID == os.Getpid(),
		BadCopies: slices.Concat(found.Bad, found.Differ),
	}
	if len(info.Nodes) == 0 {
		d.readStoredRun(&run)
	} else { // This machine cannot find the cluster by the run's ID alone.
		run.Args = strings.TrimSpace(run.Args + " " + d.origin().Flags())
	}
	switch lease := onNodes.Holder; {
	case Here(info):
		run.User = info.Process.Owner
	case lease != nil && !lease.Ours && lease.Holder.Run == info.ID && (info.Active || run.User == ""):
		run.User, run.Host = lease.Holder.Owner, lease.Holder.Host
	}
	return run
}

// readStoredRun fills in what this machine's copy of a run says.
func (d *Desk) readStoredRun(run *runhistory.Run) {
	plan, events, err := engine.LoadRun(d.Dirs.Runs(), run.ID)
	if err != nil {
		run.Unreadable = err
		return
	}
	run.Mismatch = d.Runs().Ours(plan)
	if !events[0].Taken {
		run.User = runhistory.FindOwner(run.Dir)
	}
	if run.Active {
		return
	}
	report, err := runhistory.LoadReport(d.Dirs.Runs(), run.ID, plan, events)
	if err != nil {
		run.Problems = append(run.Problems, err)
		return
	}
	run.Report = &report
}
