package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/drills"
	"github.com/novatui/novatui/drills/staging"
	"github.com/novatui/novatui/internal/drill"
	"github.com/novatui/novatui/internal/output"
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
	for _, name := range names {
		if !slices.Contains(drillNames(all), name) {
			return wrongUsage(msg.M("usage.no-drill", "given", name), near(name, drillNames(all), msg.M("usage.hint.drills")))
		}
	}
	var bad error
	for _, s := range all {
		if len(names) > 0 && !slices.Contains(names, s.Name) {
			continue
		}
		if p.flags.cluster != "" && !staging.Possible(s) {
			if len(names) > 0 {
				return wrongUsage(msg.M("practice.impossible", "name", s.Name), msg.M("usage.hint.drills"))
			}
			continue
		}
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
