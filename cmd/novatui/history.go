package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/session/trust"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

type historyOptions struct {
	term     *terminal
	finder   *clusterFinder
	sessions *connector
	runs     runStore

	local, drills bool
}

func newHistory(term *terminal, finder *clusterFinder, sessions *connector, runs runStore) *cobra.Command {
	o := &historyOptions{term: term, finder: finder, sessions: sessions, runs: runs}
	cmd := &cobra.Command{
		Use:     "history",
		GroupID: groupCommon,
		Example: `  novatui history
  novatui history --cluster prod.yaml
  novatui history --drills
  novatui history -o json`,
		Args:    exactly(),
		PreRunE: term.offerFormats("table", "json", "wide"),
		RunE:    func(cmd *cobra.Command, _ []string) error { return o.listRuns(cmd.Context()) },
	}
	cmd.Flags().BoolVar(&o.local, "local", false, "help.flag.local")
	cmd.Flags().BoolVar(&o.drills, "drills", false, "help.flag.drills")
	return cmd
}

// listRuns prints the runs. The table leaves those of drills out unless they are
// asked for, so that the real ones are found; JSON has all.
func (o *historyOptions) listRuns(ctx context.Context) error {
	runs, err := o.allRuns(ctx, o.local)
	if err != nil {
		return err
	}
	out := output.RunList{Schema: "novatui/runs/v1", Dir: o.term.env.runsDir(), Runs: []output.Run{}}
	hidden := 0
	var shown []output.Run
	for _, r := range runs {
		j := output.NewRun(r, drill.IsOver(r), o.term.msgs())
		out.Runs = append(out.Runs, j)
		if drill.IsPractice(r) && !o.drills && o.finder.origin.ClusterFile == "" {
			hidden++
			continue
		}
		shown = append(shown, j)
	}
	if o.term.wantsJSON() {
		return output.WriteJSON(o.term.stdout, out)
	}
	if len(out.Runs) == 0 {
		o.term.printLine("cmd.runs.none", "dir", out.Dir)
		return nil
	}
	if err := o.term.console().WriteRuns(shown, o.term.runner().RunNames()); err != nil {
		return err
	}
	if hidden > 0 {
		o.term.advise("cmd.runs.drills", "n", hidden)
	}
	return nil
}

// allRuns lists this machine's runs, of the chosen cluster where one is chosen,
// and what the nodes know beyond them. Nodes that cannot be asked are named.
func (o *historyOptions) allRuns(ctx context.Context, local bool) ([]engine.RunInfo, error) {
	cluster, name := inventory.Cluster{}, ""
	var err error
	switch {
	case o.finder.isNamed():
		if cluster, err = o.finder.inventory(ctx); err != nil {
			return nil, err
		}
		name = cluster.Name
	case !local:
		cluster, _, err = o.finder.load()
		_, here := trust.FindLocalNode(ctx, cluster)
		local = err != nil || here // a file that was not asked for is not complained about
	}
	runs := o.runs.list(name)
	if local {
		return runs, nil
	}
	s := o.sessions.newSession(cluster, nil)
	defer s.Close()
	h := s.Runs().LookElsewhere(ctx, cluster.Nodes, "")
	o.term.runner().PrintGaps(h)
	if len(h.Failed) == len(cluster.Nodes) {
		o.term.printLine("cmd.handover.local-only")
	}
	return h.Merge(runs), nil
}

// runStore reads the runs that this machine has kept, for the commands that take the name of one.
type runStore struct{ term *terminal }

func newNoRunError(id string) error {
	return wrongUsage(msg.M("usage.no-run", "run", id), msg.M("usage.hint.runs"))
}

// list returns the runs, of one cluster unless that is empty. A folder that
// cannot be read is said and does not hide the others.
func (r runStore) list(cluster string) []engine.RunInfo {
	runs, problems := runhistory.ListStored(r.term.env.runsDir(), cluster)
	for _, problem := range problems {
		r.term.printf("novatui: %v", problem)
	}
	return runs
}

// complete offers the runs' ids, newest first.
func (r runStore) complete(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	runs, _ := engine.Runs(r.term.env.runsDir())
	ids := make([]string, 0, len(runs))
	for _, run := range runs {
		ids = append(ids, run.ID+"\t"+run.Procedure+" "+run.Cluster)
	}
	return ids, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder
}

// choose returns the run that was named, or the newest. A rehearsal, which a timer may have started, is not meant.
func (r runStore) choose(args []string) (string, error) {
	if len(args) == 1 {
		return args[0], nil
	}
	isOperators := func(run engine.RunInfo) bool { return !drill.IsPractice(run) || run.Origin.Drill != "" }
	if run, found := lists.Find(r.list(""), isOperators); found {
		return run.ID, nil
	}
	return "", wrongUsage(msg.M("usage.no-run-yet"), msg.M("usage.hint.runs"))
}
