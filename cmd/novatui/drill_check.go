package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/drills"
	"github.com/novatui/novatui/drills/staging"
)

func newDrillCheck(p *program, f *drillFlags) *cobra.Command {
	return &cobra.Command{
		Use: "check [NAME...]",
		Example: `  novatui drill check
  novatui drill check stop lose-quorum
  novatui drill check --scenarios ./our-drills`,
		Args:    cobra.ArbitraryArgs,
		PreRunE: p.offerFormats("text"),
		RunE:    func(cmd *cobra.Command, args []string) error { return p.checkDrills(cmd.Context(), args, *f) },
	}
}

// errDrill: a scenario cannot be played as it is written.
var errDrill = fmt.Errorf("%w: some drills failed the check", errSilent)

// checkDrills plays scenarios without a person.
func (p *program) checkDrills(ctx context.Context, names []string, f drillFlags) error {
	all, err := drill.LoadScenarios(f.folder)
	if err != nil {
		return err
	}
	if all, err = p.selectPlayable(all, names); err != nil {
		return err
	}
	var bad error
	for _, s := range all {
		said, err := p.playDrill(ctx, s, f)
		if ctx.Err() != nil {
			return fmt.Errorf("running drill %s: %w", s.Name, ctx.Err())
		}
		if err != nil {
			if p.flags.cluster != "" { // no more is broken on machines where something went wrong
				return err
			}
			said, bad = p.t("cmd.drill.check.wrong", "name", s.Name, "why", err.Error()), errDrill
		}
		if err := output.WriteText(p.stdout, "the answer", said+"\n"); err != nil {
			return err
		}
	}
	return bad
}

// selectPlayable returns the named scenarios, or an error if one cannot be played here. Without names it returns all
// that can.
func (p *program) selectPlayable(all []drills.Scenario, names []string) (playable []drills.Scenario, err error) {
	for _, name := range names {
		if !slices.Contains(drillNames(all), name) {
			return nil, wrongUsage(msg.M("usage.no-drill", "given", name), near(name, drillNames(all), msg.M("usage.hint.drills")))
		}
	}
	for _, s := range all {
		named := slices.Contains(names, s.Name)
		switch {
		case len(names) > 0 && !named:
		case p.flags.cluster != "" && !staging.Possible(s):
			if named {
				return nil, wrongUsage(msg.M("practice.impossible", "name", s.Name), msg.M("usage.hint.drills"))
			}
		case len(s.Missing) > 0:
			if named {
				return nil, drill.RequirePrograms(s)
			}
			p.advise("task.unavailable", "name", s.Name, "programs", s.Missing)
		default:
			playable = append(playable, s)
		}
	}
	return playable, nil
}

func (p *program) playDrill(ctx context.Context, s drills.Scenario, f drillFlags) (string, error) {
	if p.flags.cluster == "" {
		return p.drills().PlayInLab(ctx, s, f.platform)
	}
	own, err := p.openSession(ctx)
	if err != nil {
		return "", err
	}
	defer own.Close()
	return p.drills().PlayOnStaging(ctx, own, s, f.staging)
}
