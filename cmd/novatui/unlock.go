package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

type unlockOptions struct {
	term     *terminal
	sessions *connector

	confirm string
	force   bool
}

func newUnlock(term *terminal, sessions *connector) *cobra.Command {
	o := &unlockOptions{term: term, sessions: sessions}
	cmd := &cobra.Command{
		Use:     "unlock",
		GroupID: groupRuns,
		Example: `  novatui unlock
  novatui unlock --confirm prod`,
		Args:    exactly(),
		PreRunE: term.offerFormats("text", "json"),
		RunE:    func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context()) },
	}
	cmd.Flags().StringVar(&o.confirm, "confirm", "", "help.flag.confirm-unlock")
	cmd.Flags().BoolVar(&o.force, "force", false, "help.flag.force")
	return cmd
}

func (o *unlockOptions) run(ctx context.Context) error {
	if o.force && o.confirm == "" {
		return wrongUsage(msg.M("usage.force-alone"), msg.M("usage.hint.force-alone"))
	}
	s, err := o.sessions.open(ctx, toChange)
	if err != nil {
		return err
	}
	defer s.Close()
	if o.confirm != "" && o.confirm != s.Inventory().Name {
		o.term.printLine("cmd.confirm.wrong", "given", o.confirm, "cluster", s.Inventory().Name)
		return fmt.Errorf("unlock: %w", engine.ErrNotConfirmed)
	}
	lease := s.Runs().Lease(false)
	held, silent := lease.Holder(ctx)
	out := output.Lease{Schema: "novatui/lease/v1", Cluster: s.Inventory().Name, Held: held != nil, Holder: output.NewHolder(held), Silent: silent}
	if len(silent) == len(lease.Nodes) {
		return fmt.Errorf("unlock: %w", session.ErrNoNode)
	}
	switch {
	case held == nil || o.confirm == "":
	case !held.Stale && !o.force:
		err = held
	default:
		if err = lease.Break(ctx, held); err == nil {
			out.Held, out.Removed = false, true
		}
	}
	if o.term.wantsJSON() {
		if errJSON := output.WriteJSON(o.term.stdout, out); errJSON != nil {
			return errJSON
		}
	} else {
		o.term.console().PrintLease(out)
	}
	if err != nil {
		return o.term.runner().ExplainStartError(fmt.Errorf("unlock: %w", err))
	}
	return nil
}
