// Package runhistory reads the stored runs of a cluster, for `novatui history`, `novatui report` and the wizard's History tab.
package runhistory

import (
	"context"
	"slices"

	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// Source is a backend that can list the runs of its cluster.
type Source interface {
	// ListRuns returns the runs of this machine, and with askNodes also the unfinished ones that the nodes know.
	ListRuns(ctx context.Context, askNodes bool) History
}

// History is the runs of a cluster.
type History struct {
	// Runs are sorted newest first, and no ID occurs twice.
	Runs []Run
	// Dir is where this machine keeps its runs.
	Dir string
	// NodesAsked is false for a list of this machine's runs alone. Unasked are the nodes that did not respond.
	NodesAsked bool
	Unasked    []string
}

// Run is one row of a History.
type Run struct {
	engine.RunInfo
	// Args name the run on a command line, quoted for a shell.
	Args string
	// User and Host say who started the run, or who runs it now. Host is empty for this machine, and both are where
	// nothing records it.
	User, Host string
	// Own means that this very process runs it.
	Own bool
	// Report is nil while the run is active, and where this machine lacks its newest journal.
	Report *report.Report

	// Unreadable is why nothing is known of the run but its ID and Dir.
	Unreadable error
	// Mismatch is why the run does not fit the cluster file, although it has the cluster's name.
	Mismatch error
	// Problems are errors that leave the run usable, such as a corrupt report or a corrupt copy.
	Problems []error
	// BadCopies are the nodes whose copies of the run are corrupt or diverge.
	BadCopies []string
}

// Action is something that can be done with a run. Its value is the name of the command that does it.
type Action string

// The actions.
const (
	ShowReport Action = "report"
	Watch      Action = "watch"
	Resume     Action = "resume"
	Rollback   Action = "rollback"
	Replay     Action = "playback"
)

// FormatCommand returns the command line of an action.
func (r Run) FormatCommand(a Action) string { return "novatui " + string(a) + " " + r.Args }

// HasActive reports whether a run is in progress.
func (h History) HasActive() bool {
	return slices.ContainsFunc(h.Runs, func(r Run) bool { return r.Active })
}

// ListActions returns what applies to a run. Nothing can be started while another run holds the cluster's lock.
func (h History) ListActions(r Run) []Action {
	switch {
	case r.Unreadable != nil, r.Own, r.Active && r.Mismatch != nil:
		return nil
	case r.Active:
		return []Action{Watch}
	}
	stored := len(r.Nodes) == 0
	startable := r.Mismatch == nil && !h.HasActive()
	var actions []Action
	if r.Report != nil {
		actions = append(actions, ShowReport)
	}
	if startable && r.Resumable {
		actions = append(actions, Resume)
	}
	if startable && stored && r.Undoable && r.UndoneBy == "" { // A rollback is planned from this machine's journal.
		actions = append(actions, Rollback)
	}
	if stored {
		actions = append(actions, Replay)
	}
	return actions
}

// AddProblem records that a copy of a run cannot be read. Where no other copy is listed, the run gets a row of its own.
func (h *History) AddProblem(id, dir string, err error) {
	if i := slices.IndexFunc(h.Runs, func(r Run) bool { return r.ID == id }); i >= 0 {
		h.Runs[i].Problems = append(h.Runs[i].Problems, err)
		return
	}
	at := slices.IndexFunc(h.Runs, func(r Run) bool { return r.ID < id }) // IDs begin with the time.
	if at < 0 {
		at = len(h.Runs)
	}
	h.Runs = slices.Insert(h.Runs, at, Run{RunInfo: engine.RunInfo{ID: id, Dir: dir}, Unreadable: err})
}
