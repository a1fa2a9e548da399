package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/internal/ctxio"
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
	// resumed are the runs that have been resumed since the last fix.
	resumed []string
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
	cmd.Flags().BoolVar(&o.takeOver, "take-over", false, "help.flag.take-over")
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
		if err != nil {
			return err
		}
		run, isRunFirst := d.findRunFirst()
		switch {
		case d.isLocked() && d.held.Stale && o.takeOver:
			o.takeOver = false
			err = o.takeStaleLock(ctx, s, d.held)
		case d.isLocked(), isRunFirst && !o.mayResume(run):
			return o.stop(d, "fix.loop.stop.run")
		case isRunFirst:
			err = o.continueRun(ctx, s, run)
		case next.Works:
			o.closeObsolete(ctx, s, d)
			o.term.printParagraph(o.term.advicePrinter().S(workflows.DescribeWorking(d.verdict, decision == workflows.Repaired)))
			s.RecordBaseline(ctx, d.facts, d.verdict)
			return nil
		case decision != workflows.RunNext:
			return o.stop(d, stopReasons[decision])
		default:
			err = o.runFix(ctx, s, d, next)
		}
		if err != nil {
			return err
		}
	}
}

// runFix runs the recommended fix. A plan that has gone stale is no error, because the next diagnosis makes another.
func (o *repairLoop) runFix(ctx context.Context, s *session.Session, d diagnosed, next workflows.Next) error {
	switch err := o.runNext(ctx, s, d, next); {
	case err == nil:
		o.loop.RecordRun(next.Key, time.Now())
		o.resumed = nil
	case errors.Is(err, engine.ErrPlanStale) && o.loop.RecordStalePlan(time.Now()):
		o.term.printWrapped("loop.stale")
	default:
		return err
	}
	return nil
}

// continueRun resumes a run. Its failure is no error if it has brought to light a fault that has a fix of its own.
func (o *repairLoop) continueRun(ctx context.Context, s *session.Session, run engine.RunInfo) error {
	o.resumed = append(o.resumed, run.ID)
	err := o.resumeRun(ctx, s, run)
	if err == nil || errors.Is(err, engine.ErrOvertaken) {
		o.loop.RecordRun(run.ID, time.Now())
		return nil
	}
	if engine.OutcomeOf(err) != engine.OutcomeStopped {
		return err
	}
	d, next, diagnoseErr := o.diagnose(ctx, s)
	if _, isRunFirst := d.findRunFirst(); diagnoseErr != nil || isRunFirst || !next.IsRunnable() {
		return err
	}
	return nil
}

func (o *repairLoop) diagnose(ctx context.Context, s *session.Session) (d diagnosed, next workflows.Next, err error) {
	if d.facts, d.verdict, err = s.Diagnose(ctx); err != nil {
		return d, next, err
	}
	d.verdict, d.assessed = s.Advise(d.facts, d.verdict)
	d.held, d.runs = s.Runs().Unfinished(ctx, d.facts)
	d.runs, d.isBrief = workflows.JudgeRuns(d.runs, d.facts, d.verdict), !o.term.verbose
	return d, workflows.ChooseNext(d.verdict, d.assessed), nil
}

// awaitDecision diagnoses until the loop no longer waits, or another run turns out to hold the cluster.
func (o *repairLoop) awaitDecision(ctx context.Context, s *session.Session) (d diagnosed, next workflows.Next, decision workflows.Decision, err error) {
	for isFirst := true; ; isFirst = false {
		if d, next, err = o.diagnose(ctx, s); err != nil {
			return d, next, decision, err
		}
		if _, isRunFirst := d.findRunFirst(); isRunFirst || d.isLocked() {
			return d, next, decision, nil
		}
		if decision = o.loop.Decide(next, time.Now()); decision != workflows.Settle {
			return d, next, decision, nil
		}
		if isFirst {
			o.term.printWrapped("fix.loop.waiting")
		}
		if ctxio.Sleep(ctx, workflows.SettleInterval) != nil {
			return d, next, decision, engine.ErrInterrupted
		}
	}
}

// stop prints the advice with which the operator has to continue, and the text of the reason.
func (o *repairLoop) stop(d diagnosed, why string) error {
	d.isNextStep = why != stopReasons[workflows.StopUnknown] // Without a cause, the tables are all there is.
	if err := errors.Join(d.print(o.term), requireDiagnosis(d.facts)); err != nil {
		return err
	}
	o.term.printParagraph("\n" + o.term.text(why))
	return fmt.Errorf("%w: %w", engine.ErrRefused, errSilent)
}
