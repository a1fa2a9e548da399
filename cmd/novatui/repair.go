package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/restore"
)

// repairOptions are those of a command that is plan and apply in one.
type repairOptions struct {
	runOptions
	plan planOptions
}

func newRepairs(term *terminal, finder *clusterFinder, sessions *connector) (commands []*cobra.Command) {
	for _, name := range append(workflows.Repairs(), string(nodeops.ProcedurePostRestore)) {
		o := &repairOptions{runOptions{term: term, sessions: sessions}, planOptions{term: term, finder: finder, sessions: sessions}}
		commands = append(commands, newRepair(o, name))
	}
	return commands
}

func newRepair(o *repairOptions, name string) *cobra.Command {
	cmd := &cobra.Command{
		Use:               name,
		GroupID:           groupRepair,
		Annotations:       map[string]string{sharedHelp: "procedure"},
		Args:              exactly(),
		ValidArgsFunction: cobra.NoFileCompletions,
		PreRunE:           o.term.offerFormats("text", "json"),
		RunE:              o.run,
	}
	o.register(cmd)
	cmd.Flags().Lookup("confirm").Usage = "help.flag.confirm-repair"
	cmd.Flags().BoolVar(&o.dry, "dry-run", false, "help.flag.dry-rollback")
	example := "  novatui " + name
	if workflows.ScopeOf(nodeops.Procedure(name)) != workflows.AllNodes {
		cmd.Use, example = name+" --node NODE", example+" --node master-2"
		o.plan.addNodesFlag(cmd, &o.plan.nodes, "node")
	}
	switch nodeops.Procedure(name) {
	case nodeops.ProcedureRestore:
		cmd.Use, example = name+" SNAPSHOT", example+" ./backups"
		cmd.GroupID, cmd.Args, cmd.ValidArgsFunction = groupCommon, atMost(1), nil
		cmd.Example = "  novatui restore backup.db\n  novatui restore master-1:/tmp/etcd.db\n  novatui restore --rescue\n" +
			"  novatui restore backup.db --override 'newer-data-exists=newer-data-exists prod'\n"
		o.plan.addSourceFlags(cmd)
		o.plan.addNodesFlag(cmd, &o.plan.gone, "gone")
	case nodeops.ProcedureSalvage, nodeops.ProcedureJoin:
		o.plan.addNodesFlag(cmd, &o.plan.gone, "gone")
	case nodeops.ProcedurePostRestore:
		cmd.Flags().StringSliceVar(&o.plan.deleted, "delete-node", nil, "help.flag.delete-node")
	default:
	}
	cmd.Example += fmt.Sprintf("%[1]s\n%[1]s --dry-run\n%[1]s --batch --confirm=prod", example)
	return cmd
}

func (o *repairOptions) run(cmd *cobra.Command, args []string) error {
	o.plan.snapshots, o.plan.overrides = append(o.plan.snapshots, args...), o.overrides
	if cmd.Name() == string(nodeops.ProcedureRestore) && o.plan.lacksSource() {
		return wrongUsage(msg.M("usage.needs-snapshot"), msg.M("usage.hint.restore"))
	}
	if o.dry {
		return o.plan.run(cmd, cmd.Name())
	}
	o.plan.asks = o.mayAsk()
	return o.plan.withPlan(cmd, cmd.Name(), func(pl planner, plan engine.Plan, facts etcdops.Facts, overrides map[string]string) error {
		if plan.Manual { // Exit status 0 would say that it was done.
			if err := o.plan.printPlan(pl, plan, facts, overrides); err != nil {
				return err
			}
			return engine.ErrManual
		}
		run, plan, err := o.beginRun(cmd.Context(), pl, plan, engine.Approval{Confirm: o.confirm, Overrides: overrides, TakeOver: o.takeOver})
		if err != nil {
			return err
		}
		r := o.term.runner()
		r.PlanShown = o.mayAsk()
		return r.Finish(cmd.Context(), pl.s, run, plan, o.term.wantsJSON())
	})
}

// justPlanned is the age up to which the facts of a plan that nobody has waited for are not collected again.
const justPlanned = 5 * time.Second

// beginRun shows a plan, has it confirmed and begins it. It returns the plan that runs.
func (o *repairOptions) beginRun(ctx context.Context, pl planner, shown engine.Plan, approval engine.Approval) (run *engine.Run, plan engine.Plan, err error) {
	defer func() {
		if err != nil {
			pl.discardIntermediate(session.FindIntermediate(shown))
		}
	}()
	r, plan := o.term.runner(), shown
	if o.mayAsk() {
		if err := r.AskOverrides(ctx, shown, &approval); err != nil {
			return nil, plan, err
		}
	}
	if err := o.showPlan(shown, approval); err != nil {
		return nil, plan, err
	}
	if o.mayAsk() && shown.Destroys() && restore.Ahead(shown) != "" {
		run, err = r.BeginStaged(ctx, pl.s, shown, approval)
	} else {
		if err := o.confirmPlan(ctx, shown, &approval); err != nil {
			return nil, plan, err
		}
		// The cluster may have changed while the plan was read.
		if o.confirm == "" || time.Since(shown.FactsAt) > justPlanned {
			if plan, err = r.Replan(ctx, pl.s, shown, approval); err != nil {
				return nil, plan, err
			}
		}
		run, err = pl.s.Begin(ctx, plan, approval, false)
	}
	if err != nil {
		return nil, plan, r.ExplainStartError(err)
	}
	return run, plan, nil
}

func (o *runOptions) mayAsk() bool {
	return o.confirm == "" && !o.term.wantsJSON() && o.term.attended()
}

// showPlan prints a plan or refuses it. It goes to stderr, so that a redirection cannot part it from the question.
func (o *repairOptions) showPlan(plan engine.Plan, approval engine.Approval) error {
	if err := o.term.runner().CheckGuards(plan, approval.Overrides); err != nil {
		return err
	}
	// The steps of a restore would push what it loses, or later its result, off the screen.
	omitsSteps := o.confirm == plan.Cluster || o.mayAsk() && planning.Replaces(nodeops.Procedure(plan.Procedure))
	if omitsSteps && !o.term.wantsJSON() && !o.term.verbose {
		return output.WritePlanTerms(o.term.stderr, plan, o.term.advicePrinter())
	}
	return output.WritePlanSummary(o.term.stderr, plan, o.term.advicePrinter())
}

// confirmPlan requires a confirmation even where apply needs none: this plan was not reviewed before the command.
func (o *runOptions) confirmPlan(ctx context.Context, plan engine.Plan, approval *engine.Approval) error {
	switch {
	case o.confirm != "":
		return o.term.runner().CheckConfirmed(plan, *approval, false)
	case !o.mayAsk():
		o.term.printWrapped("cmd.confirm.unattended", "cluster", plan.Cluster)
		return fmt.Errorf("%w: %w", engine.ErrNotConfirmed, errSilent)
	case plan.Destroys():
		return o.term.runner().AskName(ctx, plan, approval)
	}
	answer, err := o.term.prompt(ctx, o.term.text("cmd.confirm.yes", "procedure", plan.Procedure, "cluster", plan.Cluster))
	switch {
	case ctx.Err() != nil:
		return engine.ErrInterrupted
	case err != nil || !saysYes(answer):
		o.term.printWrapped("cmd.confirm.declined")
		return fmt.Errorf("%w: %w", engine.ErrNotConfirmed, errSilent)
	}
	return nil
}
