package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/cmd/novatui/internal/trust"
	"github.com/novatui/novatui/internal/view/runhistory"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/workflows/engine"
)

func newRuns(p *program) *cobra.Command {
	var f runsFlags
	cmd := &cobra.Command{
		Use:     "runs",
		GroupID: groupRuns,
		Example: `  novatui runs
  novatui runs --cluster prod.yaml
  novatui runs --drills
  novatui runs -o json`,
		Args:    exactly(),
		PreRunE: p.offerFormats("table", "json", "wide"),
		RunE:    func(cmd *cobra.Command, _ []string) error { return p.listRuns(cmd.Context(), f) },
	}
	cmd.Flags().BoolVar(&f.local, "local", false, "help.flag.local")
	cmd.Flags().BoolVar(&f.drills, "drills", false, "help.flag.drills")
	return cmd
}

type runsFlags struct{ local, drills bool }

// listRuns prints the runs. The table leaves those of drills out unless they are
// asked for, so that the real ones are found; JSON has all.
func (p *program) listRuns(ctx context.Context, f runsFlags) error {
	runs, err := p.allRuns(ctx, f.local)
	if err != nil {
		return err
	}
	out := output.RunList{Schema: "novatui/runs/v1", Dir: p.runsDir(), Runs: []output.Run{}}
	hidden := 0
	var shown []output.Run
	for _, r := range runs {
		j := output.NewRun(r, drill.IsOver(r), p.msgs())
		out.Runs = append(out.Runs, j)
		if drill.IsPractice(r) && !f.drills && p.flags.cluster == "" {
			hidden++
			continue
		}
		shown = append(shown, j)
	}
	if p.wantsJSON() {
		return output.WriteJSON(p.stdout, out)
	}
	if len(out.Runs) == 0 {
		p.say("%s", p.t("cmd.runs.none", "dir", out.Dir))
		return nil
	}
	if err := p.console().WriteRuns(shown, p.runner().RunNames()); err != nil {
		return err
	}
	if hidden > 0 {
		p.advise("cmd.runs.drills", "n", hidden)
	}
	return nil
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
		_, here := trust.FindLocalNode(ctx, cluster)
		local = err != nil || here // a file that was not asked for is not complained about
	}
	runs := p.storedRuns(name)
	if local {
		return runs, nil
	}
	s := p.newSession(cluster, &terminalAsker{p: p}, p.warn)
	defer s.Close()
	h := s.LookElsewhere(ctx, cluster.Nodes, "")
	p.runner().PrintGaps(h)
	if len(h.Failed) == len(cluster.Nodes) {
		p.say("%s", p.t("cmd.handover.local-only"))
	}
	return h.Merge(runs), nil
}

// storedRuns lists the runs, of one cluster unless that is empty. A folder that
// cannot be read is said and does not hide the others.
func (p *program) storedRuns(cluster string) []engine.RunInfo {
	runs, problems := runhistory.ListStored(p.runsDir(), cluster)
	for _, problem := range problems {
		p.say("novatui: %v", problem)
	}
	return runs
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
