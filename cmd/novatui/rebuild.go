package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/recovery/replay"
	"github.com/novatui/novatui/internal/recovery/walarchive"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

type rebuildFlags struct {
	applyFlags
	gone   []string
	replay bool
}

func newRebuild(p *program) *cobra.Command {
	var f rebuildFlags
	cmd := &cobra.Command{
		Use:     "rebuild BACKUP",
		GroupID: groupRepair,
		Example: `  novatui rebuild ./backups
  novatui rebuild ./backups --replay
  novatui rebuild ./backups --nodes root@10.0.0.11,root@10.0.0.12,root@10.0.0.13
  novatui rebuild ./backups/etcd_snapshot_prod_2026-01-31_020000.db --confirm=prod -o json`,
		Args:    exactly(msg.M("usage.arg.backup")),
		PreRunE: p.offerFormats("text", "json"),
		RunE:    func(cmd *cobra.Command, args []string) error { return p.rebuild(cmd.Context(), args[0], f) },
	}
	f.register(cmd)
	cmd.Flags().StringSliceVar(&f.gone, "gone", nil, "help.flag.gone")
	cmd.Flags().BoolVar(&f.replay, "replay", false, "help.flag.replay-archive")
	return cmd
}

func (p *program) rebuild(ctx context.Context, backup string, f rebuildFlags) error {
	approval, err := f.approval()
	if err != nil {
		return err
	}
	ref, err := parseSnapshot(nodepath.Join(etcdops.LocalNode, backup))
	if err != nil {
		return err
	}
	s, err := p.openSessionAfter(ctx, (*session.Session).ReplaceHostKeys)
	if errors.Is(err, remote.ErrDeclined) {
		return fmt.Errorf("%w: %w", engine.ErrRefused, err)
	}
	if err != nil {
		return err
	}
	defer s.Close()
	plan, err := p.buildPlan(ctx, s, workflows.Request{
		Procedure: etcdops.ProcedureRebuild, Snapshots: []workflows.SnapshotRef{ref}, Gone: f.gone, Overrides: approval.Overrides,
	})
	if err == nil {
		plan, err = p.replayArchive(ctx, s, plan, f.replay, approval.Overrides)
	}
	if err != nil {
		return err
	}
	if err := p.approveRebuild(ctx, plan, &approval); err != nil {
		p.discardIntermediate(s, session.FindIntermediate(plan))
		return err
	}
	run, err := s.Begin(ctx, plan, approval, false)
	if err != nil {
		defer p.discardIntermediate(s, session.FindIntermediate(plan))
		return p.runner().ExplainStartError(err)
	}
	return p.runner().Finish(ctx, s, run, plan, p.wantsJSON())
}

func (p *program) buildPlan(ctx context.Context, s *session.Session, request workflows.Request) (plan engine.Plan, err error) {
	if request.Snapshots, err = p.backups().ChooseSources(ctx, s, request); err != nil {
		return plan, runner.WrapRequestError(err)
	}
	facts, verdict, err := s.Diagnose(ctx)
	if err != nil {
		return plan, err
	}
	plan, err = s.Build(ctx, facts, verdict, request)
	return plan, runner.WrapRequestError(err)
}

// replayArchive returns the plan of a rebuild from the replayed snapshot if that is wanted, and otherwise offers it.
func (p *program) replayArchive(ctx context.Context, s *session.Session, plain engine.Plan, wanted bool, overrides map[string]string) (engine.Plan, error) {
	opened, err := workflows.Open(plain)
	if err != nil || opened.Before.Verdict.Quorum.Holds { // Beside a quorum the snapshot is not used.
		return plain, err
	}
	if !wanted {
		if slices.ContainsFunc(opened.Before.Snapshots, walarchive.MayContinue) {
			p.advise("archive.rebuild.offer")
		}
		return plain, nil
	}
	return p.planReplay(ctx, s, plain, replay.Target{}, overrides)
}

// approveRebuild shows what a plan does, and asks for the cluster's name unless that was given.
func (p *program) approveRebuild(ctx context.Context, plan engine.Plan, approval *engine.Approval) error {
	if err := p.runner().CheckGuards(plan, approval.Overrides); err != nil {
		return err
	}
	if p.format == "text" {
		if err := output.WritePlanSummary(p.stdout, plan, p.msgs()); err != nil {
			return err
		}
	}
	if approval.Confirm == "" && p.format == "text" && p.attended() {
		return p.runner().AskName(ctx, plan, approval)
	}
	return p.runner().CheckConfirmed(plan, *approval, false)
}
