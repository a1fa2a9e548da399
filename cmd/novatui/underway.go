package main

import (
	"path/filepath"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/workflows/engine"
)

// runText says what a run is doing or where it stopped, and the ways in, for people.
func runText(r engine.RunInfo, names runNames, pr *msg.Printer) string {
	words := text.New(pr.Lang())
	var b strings.Builder
	for _, said := range screens.TellRun(words, r, time.Now()) {
		b.WriteString(wrap(said, "", textWidth) + "\n")
	}
	return b.String() + runWays(r, names, pr)
}

// runWays are the commands by which one gets at a run, each below its label.
func runWays(r engine.RunInfo, names runNames, pr *msg.Printer) string {
	var b strings.Builder
	var ways []string
	switch {
	case r.Awaits:
		ways = []string{"stop"}
	case session.Here(r):
		ways = []string{"watch", "stop", "take-over"}
	case r.Active:
		ways = []string{"watch", "take-over-live"}
	case r.Undoable:
		ways = []string{"resume", "rollback"}
	default:
		ways = []string{"resume"}
	}
	for _, way := range ways {
		b.WriteString(wrap(pr.Marked().T("runs.way."+way, "run", names.of(r.ID), "cluster", r.Cluster), "  ", textWidth) + "\n")
	}
	return b.String()
}

// runNames name a run in a command that can be copied. The name alone is enough for a
// run of this machine, which knows its cluster; to one that is only on the nodes the
// flags lead by which the nodes were found.
type runNames struct{ dir, flags string }

func (p *program) runNames() runNames {
	o := engine.Origin{Nodes: p.flags.nodes}
	if file, err := filepath.Abs(p.flags.cluster); p.flags.cluster != "" && err == nil {
		o.ClusterFile = file
	}
	return runNames{dir: p.runsDir(), flags: o.Flags()}
}

func (n runNames) of(run string) string {
	if _, known := engine.JournalSize(n.dir, run); known {
		return run
	}
	return strings.TrimSpace(run + " " + n.flags)
}
