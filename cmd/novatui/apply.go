package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// runOptions are those of the commands that begin or continue a run.
type runOptions struct {
	term     *terminal
	sessions *connector

	confirm   string
	overrides []string
	dry       bool
	takeOver  bool
	backup    string // only for a stored run
}

func (o *runOptions) register(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.confirm, "confirm", "", "help.flag.confirm")
	cmd.Flags().StringArrayVar(&o.overrides, "override", nil, "help.flag.override")
	cmd.Flags().BoolVar(&o.takeOver, "take-over", false, "help.flag.take-over")
	o.term.addVerboseFlag(cmd)
}

func (o *runOptions) approval() (engine.Approval, error) {
	overrides, err := parseOverrides(o.overrides)
	return engine.Approval{Confirm: o.confirm, Overrides: overrides, TakeOver: o.takeOver}, err
}

func newApply(term *terminal, sessions *connector) *cobra.Command {
	o := &runOptions{term: term, sessions: sessions}
	cmd := &cobra.Command{
		Use:     "apply PLAN.json",
		GroupID: groupRepair,
		Example: `  novatui apply rejoin.json --confirm=prod
  novatui apply rejoin.json --dry-run
  novatui apply restore.json --confirm=prod --override 'restore-while-quorum=restore-while-quorum prod' -o json`,
		Args:    exactly(msg.M("usage.arg.plan")),
		PreRunE: term.offerFormats("text", "json"),
		RunE:    func(cmd *cobra.Command, args []string) error { return o.apply(cmd.Context(), args[0]) },
	}
	o.register(cmd)
	cmd.Flags().BoolVar(&o.dry, "dry-run", false, "help.flag.dry-run")
	return cmd
}

func (o *runOptions) apply(ctx context.Context, path string) error {
	approval, err := o.approval()
	if err != nil {
		return err
	}
	stored, err := readPlanFile(path)
	if err != nil {
		return err
	}
	if stored.Manual {
		return o.term.runner().RefuseManual(stored)
	}
	asks := stored.Destroys() && approval.Confirm == "" && !o.dry && o.term.format == "text" && o.term.attended()
	if !asks {
		if err := o.term.runner().CheckConfirmed(stored, approval, o.dry); err != nil {
			return err
		}
	}
	s, err := o.sessions.open(ctx, toChange)
	if err != nil {
		return err
	}
	defer s.Close()
	plan, err := o.term.runner().Replan(ctx, s, stored, approval)
	if err != nil {
		return err
	}
	var run *engine.Run
	if asks {
		run, err = o.term.runner().BeginAsking(ctx, s, plan, approval)
	} else {
		run, err = s.Begin(ctx, plan, approval, o.dry)
	}
	if err != nil {
		return o.term.runner().ExplainStartError(err)
	}
	if o.dry {
		o.term.printLine("cmd.run.dry")
	}
	return o.term.runner().Finish(ctx, s, run, plan, o.term.wantsJSON())
}
