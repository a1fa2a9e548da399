package main

import (
	"cmp"
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/assets/msg"
)

func newDrillEnd(o *drillOptions) *cobra.Command {
	var keep bool
	c := &cobra.Command{
		Use: "end",
		Example: `  novatui drill end
  novatui drill end --keep-data`,
		Args: exactly(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			open, there, err := o.term.env.drillStore().Load()
			if err != nil || !there {
				o.term.printLine("cmd.drill.none-open")
				return err
			}
			if keep && open.Machines != nil {
				return o.keepDrillData(cmd.Context(), *open.Machines)
			}
			if err := o.end(cmd.Context(), o.staging.Confirm); err != nil {
				return err
			}
			if open.Graded {
				o.term.printLine("cmd.drill.ended")
			} else {
				o.term.printLine("cmd.drill.ended-unscored")
			}
			return nil
		},
	}
	c.Flags().BoolVar(&keep, "keep-data", false, "help.flag.keep-data")
	return c
}

// end takes the lab of the open drill down, or gives its machines back what they had. confirm is the
// cluster's name where it was given for this rollback, and not for the start of the drill.
func (o *drillOptions) end(ctx context.Context, confirm string) error {
	open, there, err := o.term.env.drillStore().Load()
	if err != nil || !there {
		return err
	}
	if open.Machines == nil {
		return o.term.env.drillStore().EndInLab(ctx, open)
	}
	o.finder.origin.ClusterFile = open.Machines.Cluster
	return o.undo(ctx, open.Machines.Run, drill.RollbackTerms{Confirm: confirm})
}

// keepDrillData closes a drill on machines without a rollback, and says what stays.
func (o *drillOptions) keepDrillData(ctx context.Context, m drill.Machines) error {
	store := o.term.env.drillStore()
	if err := store.KeepData(m); err != nil {
		return err
	}
	o.finder.origin.ClusterFile = m.Cluster
	own, err := o.sessions.open(ctx, toChange)
	if err != nil {
		return err
	}
	defer own.Close()
	if err := o.sessions.drills().CancelTimers(ctx, own, m); err != nil {
		return err // The drill stays open, so that this can be repeated.
	}
	if err := store.Forget(); err != nil {
		return err
	}
	o.term.advise("practice.data-kept", "tag", m.Tag)
	return nil
}

func newDrillUndo(o *drillOptions) *cobra.Command {
	var at string
	c := &cobra.Command{
		Use: "undo [RUN]",
		Example: `  novatui drill undo
  novatui drill undo --cluster staging.yaml
  novatui drill undo --confirm=staging`,
		Args: atMost(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			run := cmd.Flags().Arg(0)
			if at == "" {
				return o.undo(cmd.Context(), run, drill.RollbackTerms{Confirm: o.staging.Confirm})
			}
			end, err := time.Parse(time.RFC3339, at)
			if err != nil {
				return wrongUsage(msg.M("usage.bad-value", "flag", "--at", "given", at), helpHint(cmd))
			}
			// No --confirm: a name that was given in advance does not confirm a loss that arises later.
			return o.sessions.drills().RollBackAt(cmd.Context(), run, end, func() error {
				return o.undo(cmd.Context(), run, drill.RollbackTerms{Until: end})
			})
		},
	}
	c.Flags().StringVar(&at, "at", "", "help.flag.at")
	return c
}

// undo gives the machines of a drill back what they had, whoever began it and wherever. Without a name it is the
// last one.
func (o *drillOptions) undo(ctx context.Context, run string, terms drill.RollbackTerms) error {
	open, _, err := o.term.env.drillStore().Load()
	if err != nil {
		return err
	}
	var here *drill.Machines
	if open.Machines != nil && (run == "" || run == open.Machines.Run) {
		here = open.Machines
		o.finder.origin.ClusterFile = cmp.Or(o.finder.origin.ClusterFile, here.Cluster)
	}
	if !o.isOnStaging() {
		return wrongUsage(msg.M("practice.none-here"), msg.M("practice.hint.none-here"))
	}
	own, err := o.sessions.open(ctx, toChange)
	if err != nil {
		return err
	}
	defer own.Close()
	return o.sessions.drills().Undo(ctx, own, run, here, terms)
}
