package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// stopReasons are the texts of the decisions that end the command.
var stopReasons = map[workflows.Decision]string{
	workflows.StopByHand:  "fix.loop.stop.by-hand",
	workflows.StopUnknown: "fix.loop.stop.unknown",
	workflows.StopTried:   "fix.loop.stop.tried",
	workflows.StopLimit:   "loop.stop.limit",
}

// repairLoop is `novatui repair`, which runs what is recommended until the cluster works.
type repairLoop struct {
	repairOptions
	loop workflows.Loop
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
	term.addVerboseFlag(cmd)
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
	o.loop = workflows.StartLoop(time.Now())
	for {
		d, next, decision, err := o.awaitDecision(ctx, s)
		switch {
		case err != nil:
			return err
		case d.isInRun():
			return o.stop(d, "fix.loop.stop.run")
		case next.Works:
			o.term.printMsg(workflows.DescribeWorking(d.verdict, decision == workflows.Repaired))
			return nil
		case decision != workflows.RunNext:
			d.isBrief = d.isBrief && !next.IsRunnable() // The brief form would only recommend this command again.
			return o.stop(d, stopReasons[decision])
		}
		switch err := o.runNext(ctx, s, d, next); {
		case err == nil:
			o.loop.RecordRun(next.Key, time.Now())
		case errors.Is(err, engine.ErrPlanStale) && o.loop.RecordStalePlan(time.Now()):
			o.term.printWrapped("loop.stale")
		default:
			return err
		}
	}
}

// isInRun reports whether the cluster may be broken because a run is under way or was interrupted.
func (d diagnosed) isInRun() bool {
	return d.held != nil || slices.ContainsFunc(d.runs, func(run engine.RunInfo) bool {
		// A fix that was cut off is planned again from what the nodes show, also where it cannot be resumed.
		isFix := run.Procedure == string(etcdops.ProcedureFixCause)
		return run.Active || !isFix && workflows.MustFinishFirst(run, d.verdict.Recommended.Procedure)
	})
}

// awaitDecision diagnoses until the loop no longer waits, or another run turns out to hold the cluster.
func (o *repairLoop) awaitDecision(ctx context.Context, s *session.Session) (d diagnosed, next workflows.Next, decision workflows.Decision, err error) {
	for isFirst := true; ; isFirst = false {
		if d.facts, d.verdict, err = s.Diagnose(ctx); err != nil {
			return d, next, decision, err
		}
		d.verdict, d.assessed = s.Advise(d.facts, d.verdict)
		d.held, d.runs = s.Unfinished(ctx, d.facts)
		d.isBrief = !o.term.verbose
		next = workflows.ChooseNext(d.verdict, d.assessed)
		if decision = o.loop.Decide(next, time.Now()); decision != workflows.Settle || d.isInRun() {
			return d, next, decision, nil
		}
		if isFirst {
			o.term.printWrapped("fix.loop.waiting")
		}
		select {
		case <-ctx.Done():
			return d, next, decision, engine.ErrInterrupted
		case <-time.After(workflows.SettleInterval):
		}
	}
}

// stop prints the diagnosis with which the operator has to continue, and the text of the reason.
func (o *repairLoop) stop(d diagnosed, why string) error {
	if err := errors.Join(d.print(o.term), requireDiagnosis(d.facts)); err != nil {
		return err
	}
	o.term.printParagraph("\n" + o.term.text(why))
	return fmt.Errorf("%w: %w", engine.ErrRefused, errSilent)
}
