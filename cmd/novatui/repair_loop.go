package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/recovery/replay"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

const (
	// settleLimit outlasts the start of a control plane and its leader elections.
	settleLimit    = 90 * time.Second
	settleInterval = 3 * time.Second
	// maxRepairs ends a loop in which each fix brings up another cause.
	maxRepairs = 12
)

// repairLoop is `novatui repair`, which runs what is recommended until the cluster works.
type repairLoop struct {
	repairOptions
	// tried has the key of each fix that has run.
	tried []string
}

func newRepairLoop(term *terminal, finder *clusterFinder, sessions *connector) *cobra.Command {
	o := &repairLoop{repairOptions: repairOptions{runOptions{term: term, sessions: sessions}, planOptions{term: term, finder: finder, sessions: sessions}}}
	cmd := &cobra.Command{
		Use:               "repair",
		GroupID:           groupCommon,
		Example:           "  novatui repair\n  novatui repair --nodes ops@m1\n  novatui repair --batch --confirm=prod",
		Args:              exactly(),
		ValidArgsFunction: cobra.NoFileCompletions,
		PreRunE:           term.offerFormats("text"),
		RunE:              func(cmd *cobra.Command, _ []string) error { return o.repair(cmd.Context()) },
	}
	cmd.Flags().StringVar(&o.confirm, "confirm", "", "help.flag.confirm-loop")
	return cmd
}

func (o *repairLoop) repair(ctx context.Context) error {
	s, err := o.sessions.open(ctx, toChange)
	if err != nil {
		return err
	}
	defer s.Close()
	if err := o.term.runner().CheckConfirmed(engine.Plan{Procedure: "repair", Cluster: s.Inventory().Name}, engine.Approval{Confirm: o.confirm}, false); err != nil {
		return err
	}
	for {
		d, next, err := o.awaitDiagnosis(ctx, s)
		switch {
		case err != nil:
			return err
		case next.Works && !d.isInRun():
			o.term.printWrapped("fix.loop.works", "repaired", len(o.tried) > 0, "kubernetes", d.verdict.Kubernetes.State == etcdops.KubernetesWorking)
			return nil
		case d.isInRun(), !next.IsRunnable(), slices.Contains(o.tried, next.Key), len(o.tried) == maxRepairs:
			return o.stop(d, next)
		}
		o.tried = append(o.tried, next.Key)
		if err := o.runNext(ctx, s, d, next); err != nil {
			return err
		}
	}
}

// isInRun reports whether the cluster may be broken because a run is under way or was interrupted.
func (d diagnosed) isInRun() bool {
	return d.held != nil || slices.ContainsFunc(d.runs, func(run engine.RunInfo) bool {
		// A fix that was cut off is planned again from what the nodes show, also where it cannot be resumed.
		isFix := run.Procedure == string(etcdops.ProcedureFixCause)
		return run.Active || run.Changed && !isFix && !workflows.Superseded(run, d.verdict.Recommended.Procedure)
	})
}

// awaitDiagnosis returns a diagnosis to act on. After a run, components that are still starting can look like a new fault,
// so the next fix has to be recommended twice in a row, and only the limit makes it give up.
func (o *repairLoop) awaitDiagnosis(ctx context.Context, s *session.Session) (d diagnosed, next workflows.Next, err error) {
	deadline, last := time.Now().Add(settleLimit), ""
	for isFirst := true; ; isFirst = false {
		if d.facts, d.verdict, err = s.Diagnose(ctx); err != nil {
			return d, next, err
		}
		d.verdict, d.assessed = s.Advise(d.facts, d.verdict)
		d.held, d.runs = s.Unfinished(ctx, d.facts)
		next = workflows.ChooseNext(d.verdict, d.assessed)
		hasRun := len(o.tried) > 0
		isNew := next.IsRunnable() && !slices.Contains(o.tried, next.Key) && (!hasRun || next.Key == last)
		if next.Works || isNew || d.isInRun() || !hasRun && !next.MayPass || time.Now().After(deadline) {
			return d, next, nil
		}
		if last = next.Key; isFirst {
			o.term.printWrapped("fix.loop.waiting")
		}
		select {
		case <-ctx.Done():
			return d, next, engine.ErrInterrupted
		case <-time.After(settleInterval):
		}
	}
}

// stop prints the diagnosis with which the operator has to go on.
func (o *repairLoop) stop(d diagnosed, next workflows.Next) error {
	if err := errors.Join(d.print(o.term), requireDiagnosis(d.facts)); err != nil {
		return err
	}
	why := "fix.loop.stop.by-hand"
	switch {
	case d.isInRun():
		why = "fix.loop.stop.run"
	case next.IsRunnable():
		why = "fix.loop.stop.tried"
	case next.MayPass:
		why = "fix.loop.stop.unknown"
	}
	o.term.printParagraph("\n" + o.term.text(why))
	return fmt.Errorf("%w: %w", engine.ErrRefused, errSilent)
}

// runNext plans the next fix, has it confirmed, and follows its run.
func (o *repairLoop) runNext(ctx context.Context, s *session.Session, d diagnosed, next workflows.Next) (err error) {
	request, r := workflows.Request{Procedure: next.Procedure, Nodes: next.Nodes, Overrides: map[string]string{}}, d.verdict.Recommended
	o.plan.replay, o.plan.rescue = r.Recovery == etcdops.RecoveryReplay, r.Recovery == etcdops.RecoveryRescue
	if r.Procedure == etcdops.ProcedureRestore && !o.plan.rescue {
		if request.Snapshots, err = parseSnapshots(r.Procedure, []string{r.Snapshot}); err != nil {
			return err
		}
		if request.Snapshots, err = o.term.backups().ChooseSources(ctx, s, request); err != nil {
			return runner.WrapRequestError(err)
		}
	}
	pl := planner{term: o.term, s: s, asks: o.mayAsk()}
	plan, err := o.plan.buildAsFlagged(ctx, pl, d.facts, d.verdict, request, replay.Target{})
	if err != nil {
		return err
	}
	if !o.mayAsk() && (mayLoseData(plan) || len(runner.FindBlocking(plan, nil)) > 0) {
		pl.discardIntermediate(session.FindIntermediate(plan))
		err := d.print(o.term)
		o.term.printParagraph("\n" + o.term.text("fix.loop.stop.loss", "title", plan.Title, "loss", plan.Loss.Label()))
		return errors.Join(err, fmt.Errorf("%w: %w", engine.ErrRefused, errSilent))
	}
	o.term.printParagraph("\n" + o.term.msgs().S(d.verdict.Headline) + " " + o.term.msgs().S(d.verdict.Second) + "\n")
	run, plan, err := o.beginRun(ctx, pl, plan, engine.Approval{Confirm: o.confirm, Overrides: request.Overrides})
	if err != nil {
		return err
	}
	follower := o.term.runner()
	follower.Continues = true
	return follower.Finish(ctx, s, run, plan, false)
}

// mayLoseData reports whether a plan replaces data without being known to lose none. Any other plan's loss is unknown
// only because the cluster's is.
func mayLoseData(plan engine.Plan) bool { return plan.Destroys() && plan.Loss.Kind != dataloss.None }
