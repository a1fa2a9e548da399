package report

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// GoneFile is the file that describes the cluster of a run after which machines are gone. It is
// looked into once for a report, so that every part of that says the same.
type GoneFile struct {
	path, sum string
	// kept is where the file of before lies, once it was changed.
	kept string
	// gone are the machines, without those that are back; listed still stand in the file.
	gone, listed []string
	// lines are where those stand, as sed takes them; none in a file that is not novatui's own.
	lines []string
}

func GoneFileOf(dir string, plan workflows.Opened, after Look) GoneFile {
	if plan.Undoes != "" { // a rollback leads back to the cluster with them
		return GoneFile{}
	}
	origin := engine.OriginOf(dir)
	f := GoneFile{path: origin.ClusterFile, sum: origin.ClusterSHA256, kept: origin.ClusterFile + ".before-" + plan.Tag}
	f.gone = slices.DeleteFunc(slices.Clone(plan.Gone()), func(node string) bool {
		n, _ := after.Facts.NodeByName(node)
		return n.Reachable
	})
	if f.path == "" || len(f.gone) == 0 {
		return f
	}
	if c, _, err := inventory.Load(f.path); err == nil {
		for _, n := range c.Nodes {
			if slices.Contains(f.gone, n.Name) {
				f.listed = append(f.listed, n.Name)
			}
		}
	}
	if len(f.listed) > 0 {
		f.lines = inventory.LinesOf(f.path, f.listed)
	}
	return f
}

// changed reports whether the machines were taken out of the file, and the old one was kept.
func (f GoneFile) changed() bool {
	_, err := os.Stat(f.kept)
	return err == nil && len(f.gone) > 0 && len(f.listed) == 0
}

// TakeOut takes machines that a run has proved to be dispensable out of the file, and returns
// what it is then. Where that cannot be done, the report has the line for it: see afterGone.
func (f GoneFile) TakeOut(after Look) GoneFile {
	if !after.Known || len(f.listed) == 0 || f.sum == "" {
		return f
	}
	if inventory.TakeOut(f.path, f.listed, f.sum, f.kept) == nil { // otherwise nothing was changed
		f.listed, f.lines = nil, nil
	}
	return f
}

// tookOutGone says in the report what TakeOut did.
func (r *Report) tookOutGone(f GoneFile) {
	if f.changed() {
		r.Summary.Changes = append(r.Summary.Changes, Change{Text: msg.M("report.gone-file.done", "nodes", f.gone)})
		r.Summary.Files = append(r.Summary.Files, File{Title: msg.M("report.file.gone-kept", "nodes", f.gone), Path: f.kept})
	}
}

// afterRollback has the line that puts the cluster file back which the run that was taken back
// had changed: the machines are members again.
func afterRollback(dir string, plan workflows.Opened) []msg.Msg {
	if plan.Undoes == "" {
		return nil
	}
	run, _, err := engine.LoadRun(filepath.Dir(dir), plan.Undoes)
	if err != nil {
		return nil // a run of another machine, which has its cluster file
	}
	undone, err := workflows.Open(run)
	if err != nil {
		return nil // a rollback was planned from it, so that it can be read
	}
	f := GoneFileOf(filepath.Join(filepath.Dir(dir), plan.Undoes), undone, Look{})
	if !f.changed() {
		return nil
	}
	return []msg.Msg{msg.M("report.todo.gone-rolled-back", "nodes", f.gone, "line", "mv "+remote.Quote(f.kept)+" "+remote.Quote(f.path))}
}

// afterGone is what remains after a run that took machines for gone for good: who still names
// them, and what to do should one come back.
func afterGone(plan workflows.Opened, f GoneFile) []msg.Msg {
	if plan.Undoes != "" {
		return nil
	}
	var list []msg.Msg
	switch {
	case len(f.listed) == 0:
	case len(f.lines) > 0:
		line := "sed -i.before-" + plan.Tag + " '" + strings.Join(f.lines, "d;") + "d' " + remote.Quote(f.path)
		list = append(list, msg.M("report.todo.gone-file", "nodes", f.listed, "line", line))
	default: // somebody else's
		line := "grep -nw -e " + strings.Join(f.listed, " -e ") + " " + remote.Quote(f.path)
		list = append(list, msg.M("report.todo.gone-inventory", "nodes", f.listed, "line", line))
	}
	return append(list, plan.ShouldGoneComeBack()...)
}
