package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote/inventory"
)

// drillOptions are those of `novatui drill` and its subcommands.
type drillOptions struct {
	term     *terminal
	finder   *clusterFinder
	sessions *connector
	wizard   *wizard

	platform string
	guided   bool
	folder   string // of scenarios
	staging  drill.StagingOptions
}

func newDrill(term *terminal, finder *clusterFinder, sessions *connector, w *wizard) *cobra.Command {
	o := &drillOptions{term: term, finder: finder, sessions: sessions, wizard: w}
	cmd := &cobra.Command{
		Use:     "drill [NAME]",
		GroupID: groupCommon,
		Example: `  novatui drill
  novatui drill lose-quorum --lang ru
  novatui drill stop --guided
  novatui drill wipe-data --platform kubeadm
  novatui drill --cluster staging.yaml corrupt-db
  novatui drill list`,
		Args:              atMost(1),
		ValidArgsFunction: o.completeNames,
		PreRunE:           term.offerFormats(""),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), args) },
	}
	labPlatform(cmd, &o.platform)
	cmd.Flags().BoolVar(&o.guided, "guided", false, "help.flag.guided")
	cmd.Flags().DurationVar(&o.staging.Limit, "limit", drill.DefaultLimit, "help.flag.limit")
	cmd.PersistentFlags().StringVar(&o.staging.Confirm, "confirm", "", "help.flag.confirm")
	cmd.PersistentFlags().StringVar(&o.folder, "scenarios", "", "help.flag.scenarios")
	_ = cmd.MarkPersistentFlagDirname("scenarios")
	cmd.AddCommand(&cobra.Command{
		Use: "list",
		Example: `  novatui drill list
  novatui drill list -o json`,
		Args:    exactly(),
		PreRunE: term.offerFormats("table", "json", "wide"),
		RunE:    func(*cobra.Command, []string) error { return o.list() },
	}, newDrillCheck(o), newDrillReport(o), newDrillEnd(o), newDrillUndo(o), newDrillHost(o))
	return cmd
}

// completeNames offers the names of the scenarios to a shell.
func (o *drillOptions) completeNames(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	all, err := drill.LoadScenarios(o.folder)
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	return drill.ListNames(all), cobra.ShellCompDirectiveNoFileComp
}

// isOnStaging reports whether a cluster file names the machines to break, in place of a lab.
func (o *drillOptions) isOnStaging() bool { return o.finder.origin.ClusterFile != "" }

func (o *drillOptions) list() error {
	all, done, err := o.term.env.drillStore().List(o.folder)
	if err != nil {
		return err
	}
	return drill.WriteList(o.term.console(), all, done, o.term.wantsJSON())
}

// choose returns the drill that was named, or else what is to be practised next.
func (o *drillOptions) choose(args []string, folder string) (drills.Scenario, error) {
	all, err := drill.LoadScenarios(folder)
	if err != nil {
		return drills.Scenario{}, err
	}
	return o.term.env.drillStore().Choose(all, args, o.isOnStaging())
}

// run plays a drill: a lab, or machines that a cluster file allows to be broken, its faults, the wizard. They outlive this
// terminal, so that nothing is lost with it.
func (o *drillOptions) run(ctx context.Context, args []string) error {
	if o.finder.origin.Nodes != "" {
		return wrongUsage(msg.M("usage.drill-cluster"), msg.M("usage.hint.leave-out", "flags", "--nodes"))
	}
	open, there, err := o.term.env.drillStore().Load()
	if err != nil {
		return err
	}
	if !there {
		return o.start(ctx, args)
	}
	wantsAnother := len(args) > 0 && args[0] != open.Name || o.isOnStaging() && open.Machines == nil
	if wantsAnother {
		if _, err := o.choose(args, o.folder); err != nil {
			return err
		}
	}
	s, err := o.choose([]string{open.Name}, open.Folder)
	if err != nil {
		return err
	}
	title := s.In(o.term.msgs().Lang()).Title
	if wantsAnother {
		return wrongUsage(msg.M("cmd.drill.another", "title", title), msg.M("cmd.drill.hint.another"))
	}
	if err := o.term.needsTerminal(); err != nil {
		return err
	}
	o.term.advise("cmd.drill.open", "title", title, "ago", o.term.console().FormatDuration(time.Since(open.Attempt.At)))
	return o.train(ctx, &drill.Training{Scenario: s, State: open})
}

func (o *drillOptions) start(ctx context.Context, args []string) error {
	s, err := o.choose(args, o.folder)
	if err != nil {
		return err
	}
	if !o.isOnStaging() { // Those nodes have their own.
		err = drill.RequirePrograms(s)
	}
	if err := cmp.Or(err, o.term.needsTerminal()); err != nil {
		return err
	}
	t := &drill.Training{Scenario: s, State: drill.State{Name: s.Name, Folder: o.folder, Guided: o.guided, Attempt: drills.Attempt{Drill: s.Name}}}
	if !o.isOnStaging() {
		if err := o.sessions.drills().StartInLab(ctx, t, o.platform); err != nil {
			return err
		}
		return o.train(ctx, t)
	}
	own, err := o.sessions.open(ctx, toChange)
	if err != nil {
		return err
	}
	defer own.Close()
	if err := o.sessions.drills().StartOnStaging(ctx, own, t, o.staging, o.term.env); err != nil {
		return err
	}
	return o.train(ctx, t)
}

// train opens the wizard on the cluster of a drill. One that was graded ends with it.
func (o *drillOptions) train(ctx context.Context, t *drill.Training) error {
	machines := t.State.Machines
	file, stays, ends := filepath.Join(t.State.Lab, "novatui.yaml"), o.term.advicePrinter().T("cmd.drill.stays"), o.term.text("cmd.drill.stopping")
	if machines != nil {
		file, stays, ends = machines.Cluster, o.term.advicePrinter().T("practice.stays", "time", machines.Until.Local().Format("15:04")), o.term.text("practice.undoing")
	}
	cluster, _, err := inventory.Load(file)
	if err != nil {
		return fmt.Errorf("reading the drill's cluster file: %w", err)
	}
	err = o.wizard.openWizard(ctx, cluster, t, false)
	now, there, _ := o.term.env.drillStore().Load()
	if there {
		o.term.printMsg(drill.DescribeScore(t.Scenario, now))
	}
	switch {
	case there && !now.Graded:
		o.term.printParagraph(stays)
		return err
	case !there && machines != nil: // its time was over, or somebody has ended it
		o.term.printLine("practice.undone.before")
		return err
	}
	o.term.printf("%s", ends)
	if endErr := o.end(ctx, ""); endErr != nil {
		return errors.Join(err, endErr)
	}
	o.term.advise("cmd.drill.over")
	return err
}

func newDrillReport(o *drillOptions) *cobra.Command {
	return &cobra.Command{
		Use: "report",
		Example: `  novatui drill report
  novatui drill report -o json`,
		Args:    exactly(),
		PreRunE: o.term.offerFormats("markdown", "json"),
		RunE: func(*cobra.Command, []string) error {
			return o.term.env.drillStore().WriteReport(o.term.console(), o.folder, o.term.wantsJSON())
		},
	}
}

func newDrillCheck(o *drillOptions) *cobra.Command {
	return &cobra.Command{
		Use: "check [NAME...]",
		Example: `  novatui drill check
  novatui drill check stop lose-quorum
  novatui drill check --scenarios ./our-drills`,
		Args:    cobra.ArbitraryArgs,
		PreRunE: o.term.offerFormats("text"),
		RunE:    func(cmd *cobra.Command, args []string) error { return o.check(cmd.Context(), args) },
	}
}

// check plays scenarios without a person.
func (o *drillOptions) check(ctx context.Context, names []string) error {
	return o.sessions.drills().Check(ctx, o.folder, names, o.isOnStaging(), func(s drills.Scenario) (string, error) {
		if !o.isOnStaging() {
			return o.sessions.drills().PlayInLab(ctx, s, o.platform)
		}
		own, err := o.sessions.open(ctx, toChange)
		if err != nil {
			return "", err
		}
		defer own.Close()
		return o.sessions.drills().PlayOnStaging(ctx, own, s, o.staging)
	})
}
