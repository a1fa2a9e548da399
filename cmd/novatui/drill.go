package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/drills"
	"github.com/novatui/novatui/drills/staging"
	"github.com/novatui/novatui/lab"
)

type drillFlags struct {
	platform string
	guided   bool
	folder   string
	staging  drill.StagingOptions
}

func newDrill(p *program) *cobra.Command {
	var f drillFlags
	cmd := &cobra.Command{
		Use:     "drill [NAME]",
		GroupID: groupLearn,
		Example: `  novatui drill
  novatui drill lose-quorum --lang ru
  novatui drill stop --guided
  novatui drill wipe-data --platform kubeadm
  novatui drill --cluster staging.yaml corrupt-db
  novatui drill list`,
		Args:              atMost(1),
		ValidArgsFunction: f.completeNames,
		PreRunE:           p.offerFormats(""),
		RunE:              func(cmd *cobra.Command, args []string) error { return p.drill(cmd.Context(), args, f) },
	}
	labPlatform(cmd, &f.platform)
	cmd.Flags().BoolVar(&f.guided, "guided", false, "help.flag.guided")
	cmd.Flags().DurationVar(&f.staging.Limit, "limit", drill.DefaultLimit, "help.flag.limit")
	cmd.PersistentFlags().StringVar(&f.staging.Confirm, "confirm", "", "help.flag.confirm")
	cmd.PersistentFlags().StringVar(&f.folder, "scenarios", "", "help.flag.scenarios")
	_ = cmd.MarkPersistentFlagDirname("scenarios")
	cmd.AddCommand(&cobra.Command{
		Use: "list",
		Example: `  novatui drill list
  novatui drill list -o json`,
		Args:    exactly(),
		PreRunE: p.offerFormats("table", "json", "wide"),
		RunE:    func(*cobra.Command, []string) error { return p.listDrills(f.folder) },
	}, newDrillCheck(p, &f), newDrillReport(p, &f), newDrillEnd(p), newDrillUndo(p), newDrillHost(p, &f))
	return cmd
}

// completeNames offers the names of the scenarios to a shell.
func (f *drillFlags) completeNames(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	all, err := drill.LoadScenarios(f.folder)
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	return drillNames(all), cobra.ShellCompDirectiveNoFileComp
}

func drillNames(all []drills.Scenario) []string {
	names := make([]string, len(all))
	for i, s := range all {
		names[i] = s.Name
	}
	return names
}

func (p *program) listDrills(folder string) error {
	all, err := drill.LoadScenarios(folder)
	if err != nil {
		return err
	}
	done, err := drills.History(p.drillStore().HistoryFile())
	if err != nil {
		return err //nolint:wrapcheck // it names the file
	}
	return drill.WriteList(p.console(), all, done, p.wantsJSON())
}

// chooseDrill is the one that was named, or else what is to be practised next.
func (p *program) chooseDrill(args []string, folder string) (drills.Scenario, error) {
	all, err := drill.LoadScenarios(folder)
	if err != nil {
		return drills.Scenario{}, err
	}
	return p.chooseAmong(all, args)
}

func (p *program) chooseAmong(all []drills.Scenario, args []string) (drills.Scenario, error) {
	if p.flags.cluster != "" {
		all = slices.DeleteFunc(all, func(s drills.Scenario) bool { return !staging.Possible(s) })
	}
	if len(args) == 0 {
		done, err := drills.History(p.drillStore().HistoryFile())
		next, found := drills.Next(all, done)
		if !found && len(all) > 0 { // All lack a program, and starting one says which.
			next = all[0]
		}
		return next, err //nolint:wrapcheck // it names the file
	}
	for _, s := range all {
		if s.Name == args[0] {
			return s, nil
		}
	}
	if p.flags.cluster != "" {
		return drills.Scenario{}, wrongUsage(msg.M("practice.impossible", "name", args[0]), msg.M("practice.hint.possible", "names", drillNames(all)))
	}
	return drills.Scenario{}, wrongUsage(msg.M("usage.no-drill", "given", args[0]), near(args[0], drillNames(all), msg.M("usage.hint.drills")))
}

// drill plays one: a lab, or machines that a cluster file allows to be broken, its faults, the wizard. They outlive this
// terminal, so that nothing is lost with it.
func (p *program) drill(ctx context.Context, args []string, f drillFlags) error {
	if p.flags.nodes != "" {
		return wrongUsage(msg.M("usage.drill-cluster"), msg.M("usage.hint.leave-out", "flags", "--nodes"))
	}
	open, there, err := p.drillStore().Load()
	if err != nil {
		return err
	}
	if there && (len(args) > 0 && args[0] != open.Name || p.flags.cluster != "" && open.Machines == nil) {
		if _, err := p.chooseDrill(args, f.folder); err != nil {
			return err
		}
		s, err := p.chooseDrill([]string{open.Name}, open.Folder)
		if err != nil {
			return err
		}
		return wrongUsage(msg.M("cmd.drill.another", "title", s.In(p.msgs().Lang()).Title), msg.M("cmd.drill.hint.another"))
	}
	if there {
		f.folder = open.Folder
		args = []string{open.Name}
	}
	s, err := p.chooseDrill(args, f.folder)
	if err != nil {
		return err
	}
	if !there {
		return p.startDrill(ctx, s, f)
	}
	if err := p.needsTerminal(); err != nil {
		return err
	}
	p.say("%s", output.WrapSentence(p.advicePrinter().T("cmd.drill.open", "title", s.In(p.msgs().Lang()).Title, "ago", p.console().FormatDuration(time.Since(open.Attempt.At))), ""))
	return p.train(ctx, s, open)
}

func (p *program) startDrill(ctx context.Context, s drills.Scenario, f drillFlags) error {
	if err := drill.RequirePrograms(s); err != nil {
		return err
	}
	if err := p.needsTerminal(); err != nil {
		return err
	}
	if p.flags.cluster != "" {
		return p.drillOnMachines(ctx, s, f)
	}
	p.say("%s", output.WrapSentence(p.msgs().S(drill.DescribeStart(s)), ""))
	l, err := p.drills().BreakLab(ctx, s, lab.Options{Idle: drillIdle, Platform: f.platform})
	if err != nil {
		return err
	}
	open := drill.State{Name: s.Name, Folder: f.folder, Lab: l.Dir(), Guided: f.guided, Attempt: drills.Attempt{Drill: s.Name, At: time.Now().UTC()}}
	if err := p.drillStore().Save(open); err != nil {
		return errors.Join(err, drill.StopLab(ctx, l))
	}
	return p.train(ctx, s, open)
}

func newDrillReport(p *program, f *drillFlags) *cobra.Command {
	return &cobra.Command{
		Use: "report",
		Example: `  novatui drill report
  novatui drill report -o json`,
		Args:    exactly(),
		PreRunE: p.offerFormats("markdown", "json"),
		RunE:    func(*cobra.Command, []string) error { return p.drillReport(f.folder) },
	}
}

// drillReport prints the result of the last drill, and what to practise next.
func (p *program) drillReport(folder string) error {
	done, err := drills.History(p.drillStore().HistoryFile())
	if err != nil {
		return err //nolint:wrapcheck // it names the file
	}
	if len(done) == 0 {
		return msg.WithHint(msg.Error{Msg: msg.M("cmd.drill.no-result")}, msg.M("cmd.drill.hint.no-result"))
	}
	last := done[len(done)-1]
	if p.wantsJSON() {
		return output.WriteJSON(p.stdout, last)
	}
	all, err := drill.LoadScenarios(folder)
	if err != nil {
		return err
	}
	return output.WriteText(p.stdout, "the report", drill.FormatReport(p.console(), last, all, done))
}
