package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// findRunFirst returns the run that has to end before the next fix.
func (d diagnosed) findRunFirst() (run engine.RunInfo, found bool) {
	at := slices.IndexFunc(d.runs, func(run engine.RunInfo) bool {
		// A fix that was cut off is planned again from what the nodes show.
		return run.Active || run.ComesFirst() && run.Procedure != string(nodeops.ProcedureFixCause)
	})
	if at < 0 {
		return run, false
	}
	return d.runs[at], true
}

// isLocked reports whether another novatui holds the cluster, or may. A lock of this machine's own dead run does not count.
func (d diagnosed) isLocked() bool { return d.held != nil && (!d.held.Ours || !d.held.Stale) }

// mayResume reports whether repair resumes a run. Without a person, that is a repair which needs no consent, or one whose
// consent was given on this machine. Whoever stops such a run before its point of no return may have changed their mind.
func (o *repairLoop) mayResume(run engine.RunInfo) bool {
	plan, state, _ := run.Stored()
	if run.Standing != engine.MustResume || slices.Contains(o.resumed, run.ID) {
		return false
	}
	// Another version may not have declared its side effects.
	needsConsent := !plan.IsOfThisVersion() || len(workflows.ListQuestions(plan))+len(state.Approval.Overrides) > 0
	hasCrashed, isPastReturn := state.Outcome == "", engine.HasPassedNoReturn(plan, state)
	hasConsent := (hasCrashed || isPastReturn) && !state.Taken && len(run.Nodes) == 0
	return o.mayAsk() || slices.Contains(workflows.Repairs(), run.Procedure) && (!needsConsent || hasConsent)
}

// resumeRun shows an interrupted run, has its resume confirmed, and follows it.
func (o *repairLoop) resumeRun(ctx context.Context, s *session.Session, info engine.RunInfo) error {
	r, approval := o.term.runner(), engine.Approval{Confirm: o.confirm}
	r.Continues = true
	stored, _, _ := info.Stored()
	o.term.printParagraph("\n" + o.term.text("loop.resume", "run", info.ID) + "\n")
	if err := output.WritePlanTerms(o.term.stderr, stored, o.term.advicePrinter()); err != nil {
		return err
	}
	if err := o.confirmPlan(ctx, stored, &approval); err != nil {
		return err
	}
	_, stored, err := r.LoadResumable(ctx, s, info.ID, approval, nil)
	if err != nil {
		return err
	}
	run, plan, err := s.Resume(ctx, info.ID, stored, approval)
	if err != nil {
		return r.ExplainStartError(err)
	}
	return r.Finish(ctx, s, run, plan, false)
}

// takeStaleLock releases the lock of another machine's run that has no heartbeat any more.
func (o *repairLoop) takeStaleLock(ctx context.Context, s *session.Session, held *engine.LockedError) error {
	o.term.printWrapped("loop.take-over", "owner", held.Holder.Owner, "host", held.Holder.Host)
	if err := s.Runs().Lease(true).Break(ctx, held); err != nil {
		return fmt.Errorf("taking over the lock: %w", err)
	}
	return nil
}

// closeObsolete closes the runs without which the cluster works. One that stays open is in nobody's way.
func (o *repairLoop) closeObsolete(ctx context.Context, s *session.Session, d diagnosed) {
	if o.confirm == "" && !o.mayAsk() || !slices.ContainsFunc(d.runs, func(r engine.RunInfo) bool { return r.Standing == engine.Obsolete }) {
		return
	}
	closed, err := s.Runs().CloseSuperseded(ctx, d.facts, d.verdict, workflows.Opened{})
	for _, id := range closed {
		o.term.printWrapped("runs.closed", "run", id)
	}
	if err != nil {
		o.term.printWrapped("runs.not-closed", "error", engine.Explain(err))
	}
}
