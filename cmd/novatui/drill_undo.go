package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
)

func newDrillUndo(p *program) *cobra.Command {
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
				return p.drillUndo(cmd.Context(), run, drill.RollbackTerms{Confirm: confirmFlag(cmd)})
			}
			end, err := time.Parse(time.RFC3339, at)
			if err != nil {
				return wrongUsage(msg.M("usage.bad-value", "flag", "--at", "given", at), helpHint(cmd))
			}
			// No --confirm: a name that was given in advance does not confirm a loss that arises later.
			return p.drills().RollBackAt(cmd.Context(), run, end, func() error {
				return p.drillUndo(cmd.Context(), run, drill.RollbackTerms{Until: end})
			})
		},
	}
	c.Flags().StringVar(&at, "at", "", "help.flag.at")
	return c
}

// confirmFlag returns --confirm, which the subcommands of drill inherit.
func confirmFlag(cmd *cobra.Command) string { return cmd.Flag("confirm").Value.String() }

// drillUndo gives the machines of a drill back what they had, whoever began it and wherever. Without a name it is the
// last one.
func (p *program) drillUndo(ctx context.Context, run string, terms drill.RollbackTerms) error {
	open, there, err := p.drillStore().Load()
	if err != nil {
		return err
	}
	here := there && open.Machines != nil && (run == "" || run == open.Machines.Run)
	if here && p.flags.cluster == "" {
		p.flags.cluster = open.Machines.Cluster
	}
	if p.flags.cluster == "" {
		return wrongUsage(msg.M("practice.none-here"), msg.M("practice.hint.none-here"))
	}
	own, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer own.Close()
	if here && own.Inventory().Path == open.Machines.Cluster {
		run = open.Machines.Run
	}
	if run, err = drill.FindRun(ctx, own, run); err != nil {
		return err
	}
	here = here && run == open.Machines.Run
	if here && open.Machines.Until.After(terms.Until) {
		terms.Until = open.Machines.Until
	}
	if err := p.drills().RollBack(ctx, own, run, terms); err != nil {
		return err
	}
	if here {
		return p.drillStore().Forget()
	}
	return nil
}
