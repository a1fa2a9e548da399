package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

type rebuildOptions struct {
	runOptions
	gone   []string
	replay bool
}

func newRebuild(term *terminal, sessions *connector) *cobra.Command {
	o := &rebuildOptions{runOptions: runOptions{term: term, sessions: sessions}}
	cmd := &cobra.Command{
		Use:     "rebuild BACKUP",
		GroupID: groupRepair,
		Example: `  novatui rebuild ./backups
  novatui rebuild ./backups --nodes root@10.0.0.11,root@10.0.0.12,root@10.0.0.13
  novatui rebuild ./backups/etcd_snapshot_prod_2026-01-31_020000.db --confirm=prod -o json`,
		Args:    exactly(msg.M("usage.arg.backup")),
		PreRunE: term.offerFormats("text", "json"),
		RunE:    func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), args[0]) },
	}
	o.register(cmd)
	cmd.Flags().StringSliceVar(&o.gone, "gone", nil, "help.flag.gone")
	cmd.Flags().BoolVar(&o.replay, "replay", false, "help.flag.replay-archive")
	return cmd
}

func (o *rebuildOptions) run(ctx context.Context, backup string) error {
	approval, err := o.approval()
	if err != nil {
		return err
	}
	ref, err := parseSnapshot(nodepath.Join(etcdops.LocalNode, backup))
	if err != nil {
		return err
	}
	s, err := o.sessions.open(ctx, toRebuild)
	if errors.Is(err, remote.ErrDeclined) {
		return fmt.Errorf("%w: %w", engine.ErrRefused, err)
	}
	if err != nil {
		return err
	}
	defer s.Close()
	pl := planner{term: o.term, s: s}
	r := session.DataRequest{Request: planning.Request{Procedure: nodeops.ProcedureRebuild, Snapshots: []planning.SnapshotRef{ref}, Gone: o.gone, Overrides: approval.Overrides}}
	if o.replay {
		r.Recovery = etcdops.RecoveryReplay
	}
	d, err := pl.prepare(ctx, &r.Request)
	if err != nil {
		return err
	}
	plan, err := pl.planData(ctx, d, r)
	if err != nil {
		return err
	}
	if err := o.approveRebuild(ctx, plan, &approval); err != nil {
		pl.discardIntermediate(session.FindIntermediate(plan))
		return err
	}
	run, err := s.Begin(ctx, plan, approval, false)
	if err != nil {
		defer pl.discardIntermediate(session.FindIntermediate(plan))
		return o.term.runner().ExplainStartError(err)
	}
	return o.term.runner().Finish(ctx, s, run, plan, o.term.wantsJSON())
}

// approveRebuild shows what a plan does, and asks for the cluster's name unless that was given.
func (o *rebuildOptions) approveRebuild(ctx context.Context, plan engine.Plan, approval *engine.Approval) error {
	if err := o.term.runner().CheckGuards(plan, approval.Overrides); err != nil {
		return err
	}
	if o.term.format == "text" {
		if err := output.WritePlanSummary(o.term.stdout, plan, o.term.msgs()); err != nil {
			return err
		}
	}
	if approval.Confirm == "" && o.term.format == "text" && o.term.attended() {
		return o.term.runner().AskName(ctx, plan, approval)
	}
	return o.term.runner().CheckConfirmed(plan, *approval, false)
}
