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

func newDiagnose(term *terminal, sessions *connector) *cobra.Command {
	return &cobra.Command{
		Use:     "diagnose",
		GroupID: groupInspect,
		Example: `  novatui diagnose
  novatui diagnose --nodes ops@m1 --lang ru
  novatui diagnose -o wide
  novatui diagnose -o chat
  novatui diagnose -o json | jq -r .recommended.procedure`,
		Args:    exactly(),
		PreRunE: term.offerFormats("table", "json", "chat", "wide"),
		RunE:    func(cmd *cobra.Command, _ []string) error { return diagnose(cmd.Context(), term, sessions) },
	}
}

func diagnose(ctx context.Context, term *terminal, sessions *connector) error {
	s, err := sessions.open(ctx, toRead)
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
	if term.format == "chat" {
		err = term.console().WriteChat(facts, verdict, held, runs)
	} else {
		pr := term.msgs()
		if !term.wantsJSON() {
			pr = term.advicePrinter()
		}
		d := output.NewDiagnosis(facts, verdict, assessed, pr)
		d.Holder, d.Unfinished, d.RunNames, d.Origin = output.NewHolder(held), runs, term.runner().RunNames(), term.origin
		for _, r := range runs {
			d.Runs = append(d.Runs, output.NewRun(r, drill.IsOver(r), term.msgs()))
		}
		if term.wantsJSON() {
			err = output.WriteJSON(term.stdout, d)
		} else {
			err = term.console().WriteDiagnosis(d)
		}
	}
	if err != nil {
		return err
	}
	sayMissing(term, s.Inventory(), facts)
	if !facts.Diagnosed() {
		return fmt.Errorf("%w: %w", engine.ErrRefused, errSilent) // the first sentence has said why
	}
	return runner.RequireReachable(facts)
}
