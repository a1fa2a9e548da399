package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
)

// changesOptions are those of `novatui changes`.
type changesOptions struct {
	term     *terminal
	sessions *connector
}

func newChanges(term *terminal, sessions *connector) *cobra.Command {
	o := changesOptions{term: term, sessions: sessions}
	return &cobra.Command{
		Use:               "changes",
		GroupID:           groupInspect,
		Example:           "  novatui changes\n  novatui changes --nodes ops@m1\n  novatui changes -o json",
		Args:              exactly(),
		ValidArgsFunction: cobra.NoFileCompletions,
		PreRunE:           term.offerFormats("text", "json"),
		RunE:              func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context()) },
	}
}

func (o changesOptions) run(ctx context.Context) error {
	s, err := o.sessions.open(ctx, toRead)
	if err != nil {
		return err
	}
	defer s.Close()
	facts, verdict, err := s.Diagnose(ctx)
	if err != nil {
		return err
	}
	facts, verdict, readErr := s.AddChanges(ctx, facts, verdict)
	changes := output.NewChanges(facts, verdict)
	if o.term.wantsJSON() {
		err = output.WriteJSON(o.term.stdout, changes)
	} else {
		err = o.term.console().WriteNodeChanges(changes)
	}
	return errors.Join(err, readErr, requireDiagnosis(facts))
}
