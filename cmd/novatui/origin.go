package main

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows/engine"
)

// ledBy is how the command line was led to its cluster, for commands that are shown to be pasted into the
// same shell; its flags are empty where the cluster was found without any.
func (p *program) ledBy() engine.Origin {
	return engine.Origin{ClusterFile: p.flags.cluster, Nodes: p.flags.nodes, Unit: p.flags.unit}
}

// leadTo makes the cluster of a run the one that is worked on, unless the command line
// names another one. A run that this machine does not know changes nothing: the nodes of
// the usual cluster file may know it.
func (p *program) leadTo(run string) error {
	if info, err := engine.Info(p.runsDir(), run); err == nil && drill.IsOver(info) {
		return wrongUsage(msg.M("runs.drill-over"), drillAgain(info))
	}
	if p.flags.cluster != "" || p.flags.nodes != "" {
		return nil
	}
	origin := engine.OriginOf(filepath.Join(p.runsDir(), run))
	file := origin.ClusterFile
	if _, err := os.Stat(file); file != "" && errors.Is(err, fs.ErrNotExist) {
		return wrongUsage(msg.M("runs.cluster-file-gone", "run", run, "path", file), msg.M("runs.hint.cluster-file-gone"))
	}
	p.flags.cluster, p.flags.nodes, p.whole = file, origin.Nodes, origin.Nodes != ""
	p.flags.unit = cmp.Or(p.flags.unit, origin.Unit)
	p.kept = origin.ClusterSHA256
	return nil
}

// drillAgain is the command that plays the drill of a run once more.
func drillAgain(r engine.RunInfo) msg.Msg {
	return msg.M("runs.drill-again", "drill", r.Origin.Drill)
}

// maxKnown is how many unfinished runs are named where no cluster was found.
const maxKnown = 3

// knownRuns says which runs of this machine are under way or not finished, each with the
// command that leads to it; empty when there is none. It is for whoever did not say
// which cluster is meant: after an interrupted repair, that is most likely its cluster.
func (p *program) knownRuns() string {
	runs, _ := engine.Runs(p.runsDir())
	var said []string
	more := 0
	for _, r := range session.Underway(runs) {
		id := "runs.known"
		switch {
		case drill.IsOver(r):
			continue
		case len(said) == maxKnown:
			more++
			continue
		case r.Active:
			id = "runs.known.live"
		}
		said = append(said, p.t(id, "what", r.Title, "cluster", r.Cluster, "run", r.ID))
	}
	if more > 0 {
		said = append(said, p.console().FormatLine(msg.M("runs.more", "n", more)))
	}
	return strings.Join(said, "\n")
}
