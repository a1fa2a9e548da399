package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows/engine"
)

func newUnlock(p *program) *cobra.Command {
	var confirm string
	var force bool
	cmd := &cobra.Command{
		Use:     "unlock",
		GroupID: groupRuns,
		Example: `  novatui unlock
  novatui unlock --confirm prod`,
		Args:    exactly(),
		PreRunE: p.offerFormats("text", "json"),
		RunE:    func(cmd *cobra.Command, _ []string) error { return p.unlock(cmd.Context(), confirm, force) },
	}
	cmd.Flags().StringVar(&confirm, "confirm", "", "help.flag.confirm-unlock")
	cmd.Flags().BoolVar(&force, "force", false, "help.flag.force")
	return cmd
}

func (p *program) unlock(ctx context.Context, confirm string, force bool) error {
	if force && confirm == "" {
		return wrongUsage(msg.M("usage.force-alone"), msg.M("usage.hint.force-alone"))
	}
	s, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	if confirm != "" && confirm != s.Inventory().Name {
		p.say("%s", p.t("cmd.confirm.wrong", "given", confirm, "cluster", s.Inventory().Name))
		return fmt.Errorf("unlock: %w", engine.ErrNotConfirmed)
	}
	lease := s.Lease(false)
	held, silent := lease.Holder(ctx)
	out := output.Lease{Schema: "novatui/lease/v1", Cluster: s.Inventory().Name, Held: held != nil, Holder: output.NewHolder(held), Silent: silent}
	if len(silent) == len(lease.Nodes) {
		return fmt.Errorf("unlock: %w", session.ErrNoNode)
	}
	switch {
	case held == nil || confirm == "":
	case !held.Stale && !force:
		err = held
	default:
		if err = lease.Break(ctx, held); err == nil {
			out.Held, out.Removed = false, true
		}
	}
	if p.wantsJSON() {
		if errJSON := output.WriteJSON(p.stdout, out); errJSON != nil {
			return errJSON
		}
	} else {
		p.console().PrintLease(out)
	}
	if err != nil {
		return p.runner().ExplainStartError(fmt.Errorf("unlock: %w", err))
	}
	return nil
}
