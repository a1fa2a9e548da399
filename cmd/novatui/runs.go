package main

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/workflows/engine"
)

// runsJSON is the JSON of `novatui runs -o json`.
type runsJSON struct {
	Schema string    `json:"schema"`
	Dir    string    `json:"dir"`
	Runs   []runJSON `json:"runs"`
}

type runJSON struct {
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
	Nodes  []string    `json:"nodes,omitempty"`
	Holder *holderJSON `json:"holder,omitempty"`
}

func newRuns(p *program) *cobra.Command {
	var f runsFlags
	cmd := &cobra.Command{
		Use:     "runs",
		GroupID: groupRuns,
		Example: `  novatui runs
  novatui runs --cluster prod.yaml
  novatui runs --drills
  novatui runs -o json`,
		Args: exactly(),
		RunE: func(cmd *cobra.Command, _ []string) error { return p.listRuns(cmd.Context(), f) },
	}
	cmd.Flags().BoolVar(&f.local, "local", false, "help.flag.local")
	cmd.Flags().BoolVar(&f.drills, "drills", false, "help.flag.drills")
	return cmd
}

type runsFlags struct{ local, drills bool }

// listRuns prints the runs. The table leaves those of drills out unless they are
// asked for, so that the real ones are found; JSON has all.
func (p *program) listRuns(ctx context.Context, f runsFlags) error {
	format, err := p.outputFormat("table", "json")
	if err != nil {
		return err
	}
	runs, err := p.allRuns(ctx, f.local)
	if err != nil {
		return err
	}
	out := runsJSON{Schema: "novatui/runs/v1", Dir: p.runsDir(), Runs: []runJSON{}}
	t := textTable{header: []string{
		p.t("cmd.runs.col.run"), p.t("cmd.runs.col.cluster"), p.t("cmd.runs.col.started"),
		p.t("cmd.runs.col.outcome"), ">" + p.t("cmd.runs.col.steps"),
	}}
	hidden := 0
	var shown []runJSON
	for _, r := range runs {
		j := runAsJSON(r, p.msgs())
		out.Runs = append(out.Runs, j)
		if isDrill(r) && !f.drills && p.flags.cluster == "" {
			hidden++
			continue
		}
		shown = append(shown, j)
		t.add(j.ID, text.Cut(j.Cluster, maxClusterWidth), j.Started.Local().Format("01-02 15:04"), p.runOutcome(r),
			p.t("cmd.runs.steps", "done", j.Done, "of", j.Done+j.Left+len(j.Unknown)))
	}
	if format == "json" {
		return writeJSON(p.stdout, out)
	}
	switch {
	case len(out.Runs) == 0:
		p.say("%s", p.t("cmd.runs.none", "dir", out.Dir))
		return nil
	case len(t.rows) > 0:
		t.narrow(p.stdout, 4, 1)
		if err := t.write(p.stdout); err != nil {
			return err
		}
	}
	for _, r := range shown {
		if said := p.aboutRun(r); said != "" {
			p.say("%s", sentence(said, ""))
		}
	}
	if hidden > 0 {
		p.advise("cmd.runs.drills", "n", hidden)
	}
	return nil
}

// maxClusterWidth keeps the table within 100 columns.
const maxClusterWidth = 20

// isDrill reports whether a run was practice: drills name their clusters so.
func isDrill(r engine.RunInfo) bool {
	return r.Environment == "lab" && strings.HasPrefix(r.Cluster, drillPrefix)
}

// runOutcome is how a run ended, in a word or two.
func (p *program) runOutcome(r engine.RunInfo) string {
	switch {
	case r.Overtaken:
		return p.t("runs.outcome.overtaken")
	case r.RolledBack:
		return p.t("cmd.outcome.rolled-back")
	case r.Active:
		return p.t("cmd.outcome.running")
	}
	return p.t("cmd.outcome." + string(r.Outcome))
}

// aboutRun is what the table has no room for and somebody may have to act on: who is
// at a run now, which run takes it back, and how to go on with it.
func (p *program) aboutRun(r runJSON) string {
	switch {
	case r.Holder != nil:
		return p.t("cmd.runs.held", "run", r.ID, "owner", r.Holder.Owner, "host", r.Holder.Host, "seconds", r.Holder.AgeSeconds, "doing", r.Holder.Doing)
	case r.RolledBack:
		return r.ID + ": " + p.t("rollback.runs.rolled-back", "run", r.UndoneBy)
	case r.UndoneBy != "":
		return r.ID + ": " + p.t("rollback.runs.rolling-back", "run", r.UndoneBy)
	case r.DrillOver:
		return r.ID + ": " + p.t("runs.drill-over") + " " + p.advicePrinter().T("runs.drill-again", "drill", r.Drill)
	case len(r.Nodes) > 0:
		return p.advicePrinter().T("cmd.runs.on-nodes", "run", r.ID, "name", p.runNames().of(r.ID), "nodes", strings.Join(r.Nodes, ", "))
	case r.Resumable && r.Stage != "":
		return p.advicePrinter().T("cmd.runs.unfinished", "run", r.ID, "stage", r.Stage, "unknown", len(r.Unknown))
	}
	return ""
}

// runAsJSON is a run as data, with its texts in the chosen language.
func runAsJSON(r engine.RunInfo, pr *msg.Printer) runJSON {
	over := drillOver(r)
	return runJSON{
		ID: r.ID, Cluster: r.Cluster, Environment: r.Environment, Procedure: r.Procedure,
		Title: pr.S(r.Title), Started: r.Started, Ended: r.Ended, Outcome: string(r.Outcome),
		Stage: pr.S(r.Stage), Step: pr.S(r.Step), Active: r.Active, Resumable: r.Resumable && !over, Changed: r.Changed,
		Error: r.Error, Dir: r.Dir, Undoes: r.Undoes, UndoneBy: r.UndoneBy, RolledBack: r.RolledBack, Overtaken: r.Overtaken,
		Done: r.Done, Left: r.Left, Unknown: r.Unknown, Nodes: r.Nodes, Holder: holderOf(r.Holder),
		Drill: r.Origin.Drill, DrillOver: over,
	}
}

// allRuns lists this machine's runs, of the chosen cluster where one is chosen,
// and what the nodes know beyond them. Nodes that cannot be asked are named.
func (p *program) allRuns(ctx context.Context, local bool) ([]engine.RunInfo, error) {
	chosen := p.flags.cluster != "" || p.flags.nodes != ""
	cluster, name := inventory.Cluster{}, ""
	var err error
	switch {
	case chosen:
		if cluster, err = p.inventory(ctx); err != nil {
			return nil, err
		}
		name = cluster.Name
	case !local:
		cluster, _, err = p.load()
		_, here := strangersHere(ctx, cluster)
		local = err != nil || here // a file that was not asked for is not complained about
	}
	runs := p.storedRuns(name)
	if local {
		return runs, nil
	}
	s := p.newSession(cluster, &terminalAsker{p: p}, p.warn)
	defer s.Close()
	h := s.LookElsewhere(ctx, cluster.Nodes, "")
	p.sayUnasked(h)
	if len(h.Failed) == len(cluster.Nodes) {
		p.say("%s", p.t("cmd.handover.local-only"))
	}
	return h.Merge(runs), nil
}

// storedRuns lists the runs, of one cluster unless that is empty. A folder that
// cannot be read is said and does not hide the others.
func (p *program) storedRuns(cluster string) []engine.RunInfo {
	runs, problems := engine.Runs(p.runsDir())
	for _, problem := range problems {
		p.say("novatui: %v", problem)
	}
	var chosen []engine.RunInfo
	for _, r := range runs {
		if cluster == "" || r.Cluster == cluster {
			chosen = append(chosen, r)
		}
	}
	return chosen
}

// completeRuns offers the runs' ids, newest first.
func (p *program) completeRuns(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	runs, _ := engine.Runs(p.runsDir())
	ids := make([]string, 0, len(runs))
	for _, r := range runs {
		ids = append(ids, r.ID+"\t"+r.Procedure+" "+r.Cluster)
	}
	return ids, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder
}
