package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

type applyFlags struct {
	confirm   string
	overrides []string
	dry       bool
	takeOver  bool
}

func (f *applyFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.confirm, "confirm", "", "help.flag.confirm")
	cmd.Flags().StringArrayVar(&f.overrides, "override", nil, "help.flag.override")
	cmd.Flags().BoolVar(&f.takeOver, "take-over", false, "help.flag.take-over")
}

func (f *applyFlags) approval() (engine.Approval, error) {
	overrides, err := parseOverrides(f.overrides)
	return engine.Approval{Confirm: f.confirm, Overrides: overrides, TakeOver: f.takeOver}, err
}

func newApply(p *program) *cobra.Command {
	var f applyFlags
	cmd := &cobra.Command{
		Use:     "apply PLAN.json",
		GroupID: groupRepair,
		Example: `  novatui apply rejoin.json --confirm=prod
  novatui apply rejoin.json --dry-run
  novatui apply restore.json --confirm=prod --override 'restore-while-quorum=restore-while-quorum prod' -o json`,
		Args:    exactly(msg.M("usage.arg.plan")),
		PreRunE: p.offerFormats("text", "json"),
		RunE:    func(cmd *cobra.Command, args []string) error { return p.apply(cmd.Context(), args[0], f) },
	}
	f.register(cmd)
	cmd.Flags().BoolVar(&f.dry, "dry-run", false, "help.flag.dry-run")
	return cmd
}

func (p *program) apply(ctx context.Context, path string, f applyFlags) error {
	approval, err := f.approval()
	if err != nil {
		return err
	}
	stored, err := readPlanFile(path)
	if err != nil {
		return err
	}
	if stored.Manual {
		return p.runner().RefuseManual(stored)
	}
	asks := stored.Destroys() && approval.Confirm == "" && !f.dry && p.format == "text" && p.attended()
	if !asks {
		if err := p.runner().CheckConfirmed(stored, approval, f.dry); err != nil {
			return err
		}
	}
	s, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	plan, err := p.runner().Replan(ctx, s, stored, approval)
	if err != nil {
		return err
	}
	var run *engine.Run
	if asks {
		run, err = p.runner().BeginAsking(ctx, s, plan, approval)
	} else {
		run, err = s.Begin(ctx, plan, approval, f.dry)
	}
	if err != nil {
		return p.runner().ExplainStartError(err)
	}
	if f.dry {
		p.say("%s", p.t("cmd.run.dry"))
	}
	return p.runner().Finish(ctx, s, run, plan, p.wantsJSON())
}
