package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/workflows/engine"
)

func newDiagnose(p *program) *cobra.Command {
	return &cobra.Command{
		Use:     "diagnose",
		GroupID: groupRepair,
		Example: `  novatui diagnose
  novatui diagnose --nodes ops@m1 --lang ru
  novatui diagnose -o wide
  novatui diagnose -o chat
  novatui diagnose -o json | jq -r .recommended.procedure`,
		Args:    exactly(),
		PreRunE: p.offerFormats("table", "json", "chat", "wide"),
		RunE:    func(cmd *cobra.Command, _ []string) error { return p.diagnose(cmd.Context()) },
	}
}

func (p *program) diagnose(ctx context.Context) error {
	p.looks = true
	s, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	facts, verdict, err := s.Diagnose(ctx)
	if err != nil {
		return err
	}
	verdict, assessed := s.Advise(facts, verdict)
	held, runs := s.Unfinished(ctx, facts)
	if p.format == "chat" {
		err = p.console().WriteChat(facts, verdict, held, runs)
	} else {
		pr := p.msgs()
		if !p.wantsJSON() {
			pr = p.advicePrinter()
		}
		d := output.NewDiagnosis(facts, verdict, assessed, pr)
		d.Holder, d.Unfinished, d.RunNames, d.Origin = output.NewHolder(held), runs, p.runner().RunNames(), p.ledBy()
		for _, r := range runs {
			d.Runs = append(d.Runs, output.NewRun(r, drill.IsOver(r), p.msgs()))
		}
		if p.wantsJSON() {
			err = output.WriteJSON(p.stdout, d)
		} else {
			err = p.console().WriteDiagnosis(d)
		}
	}
	if err != nil {
		return err
	}
	p.sayMissing(s.Inventory(), facts)
	if !facts.Diagnosed() {
		return fmt.Errorf("%w: %w", engine.ErrRefused, errSilent) // the first sentence has said why
	}
	return runner.RequireReachable(facts)
}
