package main

import (
	"cmp"
	"context"
	"errors"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows/engine"
)

func newRollback(p *program) *cobra.Command {
	var f resumeFlags
	cmd := &cobra.Command{
		Use:     "rollback RUN",
		GroupID: groupRuns,
		Example: `  novatui rollback RUN --dry-run
  novatui rollback RUN --confirm=prod
  novatui rollback RUN --confirm=prod --override 'rollback-writes=rollback-writes prod' -o json`,
		Args:              exactly(msg.M("usage.arg.run")),
		ValidArgsFunction: p.completeRuns,
		PreRunE:           p.offerFormats("text", "json"),
		RunE:              func(cmd *cobra.Command, args []string) error { return p.rollback(cmd.Context(), args[0], f) },
	}
	f.register(cmd)
	cmd.Flags().BoolVar(&f.dry, "dry-run", false, "help.flag.dry-rollback")
	return cmd
}

func (p *program) rollback(ctx context.Context, id string, f resumeFlags) error {
	approval, err := f.approval()
	if err != nil {
		return err
	}
	s, err := p.openUndoable(ctx, id, approval, f.dry)
	if err != nil {
		return err
	}
	defer s.Close()
	s.FullBackups = cmp.Or(f.backup, s.FullBackups)
	plan, err := s.PlanRollback(ctx, id)
	if err != nil {
		return p.runner().ExplainRollbackError(err)
	}
	if err := p.showRollback(plan, approval, f.dry); err != nil || f.dry {
		return err
	}
	run, err := s.Begin(ctx, plan, approval, false)
	if err != nil {
		return p.runner().ExplainStartError(err)
	}
	return p.runner().Finish(ctx, s, run, plan, p.wantsJSON())
}

// openUndoable opens the session of a run's cluster. A run that this machine does not have is loaded from the nodes.
func (p *program) openUndoable(ctx context.Context, id string, approval engine.Approval, dry bool) (*session.Session, error) {
	if err := p.leadTo(id); err != nil {
		return nil, err
	}
	switch _, _, err := p.stateDir().Undoable(id); {
	case err == nil:
		return p.openSession(ctx)
	case !errors.Is(err, fs.ErrNotExist):
		return nil, p.runner().ExplainRollbackError(err)
	}
	s, err := p.openSession(ctx)
	switch {
	case err != nil && p.flags.cluster+p.flags.nodes == "": // Without a cluster, the mistake is most likely the name.
		return nil, wrongUsage(msg.M("usage.no-run", "run", id), msg.M("usage.hint.runs"))
	case err != nil:
		return nil, err
	}
	_, _, err = p.runner().LoadResumable(ctx, s, id, approval, func(held *engine.LockedError) error {
		if dry {
			return held
		}
		return p.takeFromHolder(ctx, s, held, approval.Confirm)
	})
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// showRollback prints the plan where it is asked for or cannot run yet, and
// refuses it where a guard blocks or the cluster's name was not given.
func (p *program) showRollback(plan engine.Plan, approval engine.Approval, dry bool) error {
	blocked := runner.FindBlocking(plan, approval.Overrides)
	unconfirmed := plan.Destroys() && approval.Confirm != plan.Cluster
	switch {
	case dry && p.wantsJSON() && len(blocked) == 0:
		return output.WriteJSON(p.stdout, plan)
	case p.format == "text" && (dry || unconfirmed || len(blocked) > 0):
		if err := output.WritePlan(p.stdout, plan, p.msgs()); err != nil {
			return err
		}
	}
	if len(blocked) > 0 {
		return p.runner().Refuse(plan.Procedure, blocked)
	}
	return p.runner().CheckConfirmed(plan, approval, dry)
}
