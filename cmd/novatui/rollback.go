package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/rollback"
)

func newRollback(term *terminal, sessions *connector, runs runStore) *cobra.Command {
	o := &runOptions{term: term, sessions: sessions}
	cmd := &cobra.Command{
		Use:     "rollback [RUN]",
		GroupID: groupCommon,
		Example: `  novatui rollback
  novatui rollback RUN
  novatui rollback RUN --dry-run
  novatui rollback RUN --confirm=prod
  novatui rollback RUN --confirm=prod --override 'rollback-writes=rollback-writes prod' -o json`,
		Args:              atMost(1),
		ValidArgsFunction: runs.complete,
		PreRunE:           term.offerFormats("text", "json"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return o.rollback(cmd.Context(), args[0])
			}
			if !o.mayAsk() {
				return exactly(msg.M("usage.arg.run"))(cmd, args)
			}
			id, err := o.findLastRun(cmd.Context(), runs)
			if err != nil {
				return err
			}
			return o.rollback(cmd.Context(), id)
		},
	}
	o.registerStored(cmd)
	cmd.Flags().BoolVar(&o.dry, "dry-run", false, "help.flag.dry-rollback")
	return cmd
}

// findLastRun returns the last run of the cluster that was started on this machine.
func (o *runOptions) findLastRun(ctx context.Context, runs runStore) (string, error) {
	s, err := o.sessions.open(ctx, toRead)
	if err != nil {
		return "", err
	}
	defer s.Close()
	if list := runs.list(s.Inventory().Name); len(list) > 0 {
		return list[0].ID, nil
	}
	return "", wrongUsage(msg.M("rollback.no-last", "cluster", s.Inventory().Name), msg.M("usage.hint.runs"))
}

func (o *runOptions) rollback(ctx context.Context, id string) error {
	approval, err := o.approval()
	if err != nil {
		return err
	}
	s, err := o.openUndoable(ctx, id, approval)
	if err != nil {
		return err
	}
	defer s.Close()
	s.FullBackups = cmp.Or(o.backup, s.FullBackups)
	// Another machine may have resumed the run since, or rolled it back.
	if err := s.Runs().Adopt(ctx, s.Runs().LookElsewhere(ctx, s.Inventory().Nodes, id), id, approval.TakeOver); err != nil {
		return o.term.runner().ExplainStartError(err)
	}
	plan, err := s.PlanRollback(ctx, id)
	if err != nil {
		return o.term.runner().ExplainRollbackError(nameWayOn(ctx, s, id, err))
	}
	if o.mayAsk() && !o.dry {
		if err = o.askRollback(ctx, plan, &approval); err == nil { // The cluster may have changed while the plan was read.
			plan, err = o.term.runner().Replan(ctx, s, plan, approval)
		}
	} else {
		err = o.showRollback(plan, approval)
	}
	if err != nil || o.dry {
		return err
	}
	run, err := s.Begin(ctx, plan, approval, false)
	if err != nil {
		return o.term.runner().ExplainStartError(err)
	}
	return o.term.runner().Finish(ctx, s, run, plan, o.term.wantsJSON())
}

// nameWayOn replaces the advice to resume a run that cannot be rolled back, if it cannot be resumed either.
func nameWayOn(ctx context.Context, s *session.Session, id string, refusal error) error {
	if !errors.Is(refusal, engine.ErrPastReturn) {
		return refusal
	}
	next := s.ExplainDeadEnd(ctx, id)
	plan, _, err := s.Runs().Load(id)
	if next.Zero() || err != nil {
		return refusal
	}
	return fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("rollback.past-dead-end", "why", plan.NoReturn, "next", next)})
}

// openUndoable opens the session of a run's cluster. A run that this machine does not have is loaded from the nodes.
func (o *runOptions) openUndoable(ctx context.Context, id string, approval engine.Approval) (*session.Session, error) {
	if err := o.sessions.finder.leadTo(id); err != nil {
		return nil, err
	}
	switch _, _, err := o.term.env.stateDir().Undoable(id); {
	case err == nil:
		return o.sessions.open(ctx, toChange)
	case errors.Is(err, engine.ErrPastReturn): // What to do instead depends on the cluster.
		if s, openErr := o.sessions.open(ctx, toChange); openErr == nil {
			return s, nil
		}
		return nil, o.term.runner().ExplainRollbackError(err)
	case !errors.Is(err, fs.ErrNotExist):
		return nil, o.term.runner().ExplainRollbackError(err)
	}
	s, err := o.sessions.open(ctx, toChange)
	switch {
	case err != nil && !o.sessions.finder.isNamed(): // Without a cluster, the mistake is most likely the name.
		return nil, newNoRunError(id)
	case err != nil:
		return nil, err
	}
	_, _, err = o.term.runner().LoadResumable(ctx, s, id, approval, func(held *engine.LockedError) error {
		if o.dry {
			return held
		}
		return o.takeFromHolder(ctx, s, held, approval.Confirm)
	})
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// askRollback shows the plan and its costs on a terminal, and asks once for what a script gives as flags.
func (o *runOptions) askRollback(ctx context.Context, plan engine.Plan, approval *engine.Approval) error {
	r, shown := o.term.runner(), plan
	costs := slices.DeleteFunc(runner.FindBlocking(plan, approval.Overrides), func(g engine.Finding) bool { return !rollback.IsRollbackCost(g) })
	shown.Guards = slices.DeleteFunc(slices.Clone(plan.Guards), rollback.IsRollbackCost)
	if err := r.AskOverrides(ctx, shown, approval); err != nil {
		return err
	}
	if err := output.WritePlanSummary(o.term.stderr, shown, o.term.advicePrinter()); err != nil {
		return err
	}
	if len(costs) > 0 {
		return r.AskCosts(ctx, plan, costs, approval)
	}
	return o.confirmPlan(ctx, plan, approval)
}

// showRollback prints the plan where it is asked for or cannot run yet, and
// refuses it where a guard blocks or the cluster's name was not given.
func (o *runOptions) showRollback(plan engine.Plan, approval engine.Approval) error {
	blocked := runner.FindBlocking(plan, approval.Overrides)
	unconfirmed := plan.Destroys() && approval.Confirm != plan.Cluster
	switch {
	case o.dry && o.term.wantsJSON() && len(blocked) == 0:
		return output.WriteJSON(o.term.stdout, plan)
	case o.term.format == "text" && (o.dry || unconfirmed || len(blocked) > 0):
		if err := output.WritePlan(o.term.stdout, plan, o.term.msgs()); err != nil {
			return err
		}
	}
	if len(blocked) > 0 {
		return o.term.runner().Refuse(plan.Procedure, blocked)
	}
	return o.term.runner().CheckConfirmed(plan, approval, o.dry)
}
