package output

import (
	"fmt"
	"strings"
	"time"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// RunList is the JSON of `novatui history -o json`.
type RunList struct {
	Schema string `json:"schema"`
	Dir    string `json:"dir"`
	Runs   []Run  `json:"runs"`
}

// Run is a run in JSON.
type Run struct {
	ID          string    `json:"id"`
	Cluster     string    `json:"cluster"`
	Environment string    `json:"environment"`
	Procedure   string    `json:"procedure"`
	Title       string    `json:"title"`
	Started     time.Time `json:"started"`
	Ended       time.Time `json:"ended,omitzero"`
	Outcome     string    `json:"outcome"` // empty while it runs
	Stage       string    `json:"stage"`
	Step        string    `json:"step,omitempty"` // that was begun, and whose end is not known
	Active      bool      `json:"active"`
	Resumable   bool      `json:"resumable"`
	Changed     bool      `json:"changed"`
	Error       string    `json:"error,omitempty"`
	Dir         string    `json:"dir"`
	// Undoes is the run that this one takes back; UndoneBy the rollback that
	// took this one back (RolledBack) or began to.
	Undoes     string `json:"undoes,omitempty"`
	UndoneBy   string `json:"undone_by,omitempty"`
	RolledBack bool   `json:"rolled_back,omitempty"`
	// Overtaken: closed, because the cluster was repaired without it.
	Overtaken bool `json:"overtaken,omitempty"`
	// Drill is the exercise that the run was part of; DrillOver says that its lab is
	// gone, and with it what was left to do.
	Drill     string `json:"drill,omitempty"`
	DrillOver bool   `json:"drill_over,omitempty"`
	// Done and Left count the steps, Unknown names those of which nobody knows.
	Done    int      `json:"steps_done"`
	Left    int      `json:"steps_left"`
	Unknown []string `json:"steps_unknown,omitempty"`
	// Nodes have the newest copy of a run that is not, or not so far, on this
	// machine; Holder runs it elsewhere now.
	Nodes  []string `json:"nodes,omitempty"`
	Holder *Holder  `json:"holder,omitempty"`
}

// NewRun returns a run with its texts in the printer's language. drillOver says that the lab of its drill is gone.
func NewRun(r engine.RunInfo, drillOver bool, pr *msg.Printer) Run {
	return Run{
		ID: r.ID, Cluster: r.Cluster, Environment: r.Environment, Procedure: r.Procedure,
		Title: pr.S(r.Title), Started: r.Started, Ended: r.Ended, Outcome: string(r.Outcome),
		Stage: pr.S(r.Stage), Step: pr.S(r.Step), Active: r.Active, Resumable: r.Resumable && !drillOver, Changed: r.Changed,
		Error: r.Error, Dir: r.Dir, Undoes: r.Undoes, UndoneBy: r.UndoneBy, RolledBack: r.RolledBack, Overtaken: r.Overtaken,
		Done: r.Done, Left: r.Left, Unknown: r.Unknown, Nodes: r.Nodes, Holder: NewHolder(r.Holder),
		Drill: r.Origin.Drill, DrillOver: drillOver,
	}
}

// Lease is the JSON of `novatui unlock -o json`.
type Lease struct {
	Schema  string `json:"schema"`
	Cluster string `json:"cluster"`
	// Held says whether anybody holds the cluster, Removed that it was taken
	// away just now.
	Held    bool    `json:"held"`
	Removed bool    `json:"removed"`
	Holder  *Holder `json:"holder,omitempty"`
	// Silent are the nodes that did not answer.
	Silent []string `json:"silent,omitempty"`
}

// Holder is who holds a cluster.
type Holder struct {
	Owner      string    `json:"owner"`
	Host       string    `json:"host"`
	Run        string    `json:"run"`
	Since      time.Time `json:"since"`
	AgeSeconds int       `json:"age_seconds"` // since the last sign of life
	Stale      bool      `json:"stale"`
	Doing      string    `json:"doing"`
	Nodes      []string  `json:"nodes"`
	// isOwnDead means that the holder ran on this machine and has died, so that the next run here just takes the lock.
	isOwnDead bool
}

// needsTakeOver reports whether the next run needs --take-over.
func (h *Holder) needsTakeOver() bool { return h != nil && h.Stale && !h.isOwnDead }

// NewHolder returns who holds the lease, or nil.
func NewHolder(e *engine.LockedError) *Holder {
	if e == nil {
		return nil
	}
	return &Holder{
		Owner: e.Holder.Owner, Host: e.Holder.Host, Run: e.Holder.Run, Since: e.Holder.Since,
		AgeSeconds: int(e.Age.Seconds()), Stale: e.Stale, Doing: e.Doing, Nodes: e.Nodes, isOwnDead: e.Ours && e.Stale,
	}
}

// FormatHolder returns who holds a cluster, and whether that run is alive.
func FormatHolder(h *Holder, cluster string, pr *msg.Printer) string {
	return pr.T("cmd.lease.holder", "cluster", cluster, "owner", h.Owner, "host", h.Host, "run", h.Run,
		"since", msg.Stamp(h.Since), "nodes", strings.Join(h.Nodes, ", ")) + "\n" +
		pr.T("cmd.lease.life", "seconds", h.AgeSeconds, "doing", h.Doing)
}

// FormatRun returns what a run is doing or where it stopped, and the commands that lead to it.
func FormatRun(r engine.RunInfo, names RunNames, pr *msg.Printer) string {
	return describeRun(r, time.Now(), pr) + formatRunCommands(r, names, pr)
}

func describeRun(r engine.RunInfo, now time.Time, pr *msg.Printer) string {
	words := text.New(pr.Lang())
	var b strings.Builder
	for _, said := range runhistory.Describe(words, r, now) {
		b.WriteString(Wrap(said, "", Width) + "\n")
	}
	return b.String()
}

// formatRunCommands returns the commands that lead to a run, each below its label.
func formatRunCommands(r engine.RunInfo, names RunNames, pr *msg.Printer) string {
	var b strings.Builder
	var ways []string
	switch {
	case r.Awaits:
		ways = []string{"stop"}
	case session.Here(r):
		ways = []string{"watch", "stop", "take-over"}
	case r.Active:
		ways = []string{"watch", "take-over-live"}
	case r.Standing == engine.MustRollBack:
		ways = []string{"rollback"}
	case r.IsDeadEnd():
	case r.Undoable:
		ways = []string{"resume", "rollback"}
	default:
		ways = []string{"resume"}
	}
	for _, way := range ways {
		b.WriteString(Wrap(pr.Marked().T("runs.way."+way, "run", names.Format(r.ID), "cluster", r.Cluster), "  ", Width) + "\n")
	}
	return b.String()
}

// RunNames name a run in a command that can be copied. The name alone is enough for a
// run of this machine, which knows its cluster; to one that is only on the nodes the
// flags lead by which the nodes were found.
type RunNames struct {
	Dir, Flags string
	takesOver  bool
}

// Format returns the arguments that name a run.
func (n RunNames) Format(run string) string {
	words := run
	if n.takesOver {
		words += " --take-over"
	}
	if _, known := engine.JournalSize(n.Dir, run); known {
		return words
	}
	return strings.TrimSpace(words + " " + n.Flags)
}

// WriteRuns prints a table of runs, and below it what somebody may have to act on.
func (c Console) WriteRuns(runs []Run, names RunNames) error {
	if len(runs) == 0 {
		return nil
	}
	t := Table{Columns: []Column{
		{Title: c.T("cmd.runs.col.run")},
		{Title: c.T("cmd.runs.col.cluster"), CutTo: NameWidth, Drop: 3},
		{Title: c.T("cmd.runs.col.environment"), WideOnly: true},
		{Title: c.T("cmd.runs.col.started"), Drop: 2},
		{Title: c.T("cmd.runs.col.outcome")},
		{Title: c.T("cmd.runs.col.steps"), Right: true, Drop: 1},
		{Title: c.T("cmd.runs.col.title"), WideOnly: true},
	}}
	for _, r := range runs {
		started := r.Started.Local().Format("01-02 15:04")
		if c.Wide {
			started = msg.Stamp(r.Started)
		}
		t.Add(r.ID, r.Cluster, r.Environment, started, c.formatOutcome(r), fmt.Sprintf("%d/%d", r.Done, r.Done+r.Left+len(r.Unknown)), r.Title)
	}
	if err := c.WriteTable(t); err != nil {
		return err
	}
	for _, r := range runs {
		if note := c.formatRunNote(r, names); note != "" {
			c.PrintWrapped(note)
		}
	}
	return nil
}

// formatOutcome returns how a run ended, in a word or two.
func (c Console) formatOutcome(r Run) string {
	switch {
	case r.Overtaken:
		return c.T("runs.outcome.overtaken")
	case r.RolledBack:
		return c.T("cmd.outcome.rolled-back")
	case r.Active:
		return c.T("cmd.outcome.running")
	}
	return c.T("cmd.outcome." + r.Outcome)
}

// formatRunNote returns who holds a run now, which run rolls it back, or how to resume it.
func (c Console) formatRunNote(r Run, names RunNames) string {
	switch {
	case r.Holder != nil:
		return c.T("cmd.runs.held", "run", r.ID, "owner", r.Holder.Owner, "host", r.Holder.Host, "seconds", r.Holder.AgeSeconds, "doing", r.Holder.Doing)
	case r.RolledBack:
		return r.ID + ": " + c.T("rollback.runs.rolled-back", "run", r.UndoneBy)
	case r.UndoneBy != "":
		return r.ID + ": " + c.T("rollback.runs.rolling-back", "run", r.UndoneBy)
	case r.DrillOver:
		return r.ID + ": " + c.T("runs.drill-over") + " " + c.AdvicePrinter().T("runs.drill-again", "drill", r.Drill)
	case len(r.Nodes) > 0 && r.Resumable:
		return c.AdvicePrinter().T("cmd.runs.on-nodes", "run", r.ID, "name", names.Format(r.ID), "nodes", strings.Join(r.Nodes, ", "))
	case r.Resumable && r.Stage != "":
		return c.AdvicePrinter().T("cmd.runs.unfinished", "run", r.ID, "stage", r.Stage, "unknown", len(r.Unknown))
	}
	return ""
}

// PrintLease prints who holds the cluster.
func (c Console) PrintLease(l Lease) {
	if len(l.Silent) > 0 {
		c.Printf("%s", c.T("cmd.lease.silent", "nodes", strings.Join(l.Silent, ", ")))
	}
	if l.Holder == nil {
		c.Printf("%s", c.T("cmd.lease.free", "cluster", l.Cluster))
		return
	}
	h := l.Holder
	c.Printf("%s", FormatHolder(h, l.Cluster, c.Printer))
	switch {
	case l.Removed:
		c.Printf("%s", c.T("cmd.lease.removed"))
	case h.Stale:
		c.PrintWrapped(c.AdvicePrinter().T("cmd.lease.take-over"))
	}
}
