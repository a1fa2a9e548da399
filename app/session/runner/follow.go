package runner

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/term"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// stopSignals are the signals that ask the program to end. SIGHUP is among
// them: a closed laptop must end a run at a boundary, not in the middle.
var stopSignals = []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP}

// WithSignals returns a context that the first stop signal cancels, with a cause
// that names the signal. A run in progress is not bound to it: see followSignals.
//
// SIGPIPE is received and dropped, so that writing to a closed pager is a
// write error instead of the end of the program in the middle of a recovery.
// (Ignoring it would be inherited by the shells of a lab.)
func WithSignals(parent context.Context) (context.Context, func()) {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	return signal.NotifyContext(parent, stopSignals...)
}

// InterruptedBy returns which signal ended ctx ("interrupt signal received"), or "" if none did.
func InterruptedBy(ctx context.Context) string {
	if cause := context.Cause(ctx); cause != nil && cause != ctx.Err() { //nolint:errorlint // the very same value is meant
		return cause.Error()
	}
	return ""
}

// isHungUp reports whether the program's terminal was closed. The signal that says so may
// come after the terminal's end was read; a terminal that is gone is none any more.
func (r Runner) isHungUp(ctx context.Context) bool {
	if strings.HasPrefix(InterruptedBy(ctx), syscall.SIGHUP.String()) {
		return true
	}
	return InterruptedBy(ctx) == "" && r.Stdin != nil && !term.IsTerminal(int(r.Stdin.Fd()))
}

// Follow prints a run until it has ended. The first signal stops it at the next boundary, the second aborts it.
// The line that says that it has stopped is left to printStop.
func (r Runner) Follow(ctx context.Context, run *engine.Run, plan engine.Plan, asJSON bool) (printStop func()) {
	f := output.NewFollower(r.Console, run, plan, asJSON)
	f.HoldsStop = true
	r.followSignals(ctx, f, run, false)
	return f.PrintStop
}

// FollowOutline is Follow with the stages only, for a run that prepares or ends something else.
func (r Runner) FollowOutline(ctx context.Context, run *engine.Run, plan engine.Plan) {
	f := output.NewFollower(r.Console, run, plan, false)
	f.Outline = true
	r.followSignals(ctx, f, run, false)
}

// StopAndFollow stops a run whose screen is gone at the next boundary, prints what
// still happens, and waits for its end.
func (r Runner) StopAndFollow(ctx context.Context, s *session.Session, run *engine.Run, plan engine.Plan) {
	f := output.NewFollower(r.Console, run, plan, false)
	f.HoldsStop = true
	f.Skip()
	r.PrintWrapped(r.T("cmd.run.left", "run", run.ID()))
	if r.isHungUp(ctx) {
		run.HangUp()
	} else {
		run.Stop()
	}
	r.followSignals(context.Background(), f, run, true)
	if isPartWay(run.Wait()) && !r.isHungUp(ctx) {
		r.ProbeState(ctx, s)
	}
	f.PrintStop()
}

// followSignals prints until the run has ended. stopping says that it has been asked
// to stop already, so that the first signal aborts it. A signal that came
// before, while the run was being begun, has ended ctx.
//
// A terminal that closes never aborts: it sends SIGHUP, and so does the shell that ends
// with it, so that the second one is no decision of anybody.
func (r Runner) followSignals(ctx context.Context, f *output.Follower, run *engine.Run, stopping bool) {
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, stopSignals...)
	defer signal.Stop(signals)
	if ctx.Err() != nil {
		select {
		case <-signals: // the same one
		default:
		}
		if r.isHungUp(ctx) {
			stopRun(f, run, syscall.SIGHUP)
		} else {
			stopRun(f, run, os.Interrupt)
		}
		stopping = true
	}
	for {
		changed := run.Feed().Changed()
		f.Print()
		select {
		case s := <-signals:
			f.Print()
			switch {
			case !stopping:
				stopRun(f, run, s)
			case s != syscall.SIGHUP:
				f.AnnounceSignal("cmd.run.aborting", s)
				run.Abort()
			}
			stopping = true
		case <-run.Done():
			f.Print()
			return
		case <-changed:
		}
	}
}

// stopRun ends the run at its next boundary because of a signal.
func stopRun(f *output.Follower, run *engine.Run, s os.Signal) {
	f.AnnounceSignal("cmd.run.stopping", s)
	if s == syscall.SIGHUP {
		run.HangUp()
		return
	}
	run.Stop()
}

// Finish is Follow, then Conclude.
func (r Runner) Finish(ctx context.Context, s *session.Session, run *engine.Run, plan engine.Plan, asJSON bool) error {
	printStop := r.Follow(ctx, run, plan, asJSON)
	return r.concludeRun(ctx, s, run, asJSON, printStop)
}

// Conclude probes the cluster after a run, writes and summarizes the report, and returns the error that sets the
// exit status.
func (r Runner) Conclude(ctx context.Context, s *session.Session, run *engine.Run, asJSON bool) error {
	return r.concludeRun(ctx, s, run, asJSON, func() {})
}

func (r Runner) concludeRun(ctx context.Context, s *session.Session, run *engine.Run, asJSON bool, printStop func()) error {
	result := run.Wait()
	if run.Dir() == "" {
		printStop()
		return r.ReportResult(result, asJSON)
	}
	// The signals that ended the run must not keep the report from probing the cluster.
	probe, stop := WithSignals(context.WithoutCancel(ctx))
	defer stop()
	written, err := s.WriteReport(probe, run.ID())
	if isPartWay(result) {
		var facts etcdops.Facts
		if !written.LookedAt.IsZero() { // Otherwise the newest facts are from before the stop.
			facts, _ = s.LastFacts(probe) // Without facts the state is unknown.
		}
		r.printState(facts)
	}
	printStop()
	if err != nil {
		r.Printf("novatui: the report could not be written: %v", err)
		return r.ReportResult(result, asJSON)
	}
	if !isPartWay(result) { // The line that ends such a run says the same.
		r.PrintWrapped(r.Printer.S(written.Summary.Headline))
	}
	err = r.ExplainResult(result, asJSON)
	r.printSummary(written.Summary, err == nil)
	return err
}

// printSummary prints what follows the result of a run: the state of Kubernetes, the data loss and what is left to do.
func (r Runner) printSummary(summary report.Summary, isDone bool) {
	if r.Continues && isDone { // The next diagnosis is newer, and its fix needs no asking.
		summary.Kubernetes = msg.Msg{}
		summary.Todo = slices.DeleteFunc(summary.Todo, func(t report.Todo) bool {
			return t.Procedure != "" && t.Procedure != nodeops.ProcedurePostRestore || t.IsCause
		})
	}
	var loss msg.Msg
	if isDone && summary.Loss.Kind != "" {
		loss = summary.Loss.DescribeWithBound()
	}
	for _, m := range []msg.Msg{summary.Kubernetes, summary.StarVault, loss} {
		if !m.Zero() {
			r.PrintWrapped(r.Printer.S(m))
		}
	}
	r.printTodo(summary.Todo)
	r.Printf("%s", r.T("cmd.run.report", "path", summary.Path))
}

// printTodo lists what is left to do: whoever reads that the cluster is healthy may not open the report.
func (r Runner) printTodo(todo []report.Todo) {
	if len(todo) == 0 {
		return
	}
	r.Printf("%s:", r.T("report.section.todo"))
	for _, t := range todo {
		r.Printf("%s", output.WrapItem(r.AdvicePrinter().S(t.Text), "- ", output.Width))
		if len(t.Commands) > 0 {
			r.Printf("%s", output.FormatCommands(r.CompleteFixes(t.Commands, r.Origin.Flags()), r.Printer))
		}
	}
}

// ReportResult is ExplainResult, followed by the command that resumes an unfinished run.
func (r Runner) ReportResult(result engine.Result, asJSON bool) error {
	err := r.ExplainResult(result, asJSON)
	if err != nil && result.Outcome != engine.OutcomeRefused && result.Outcome != engine.OutcomeLocked {
		r.PrintWrapped(r.AdvicePrinter().T("cmd.run.how-to-resume", "run", r.RunNames().Format(result.Run)))
	}
	return err
}

// ExplainResult prints why a run did not succeed, and returns the error that sets the exit status. The outcome itself
// is printed only after JSON, because the text of a Follower has it already.
func (r Runner) ExplainResult(result engine.Result, asJSON bool) error {
	if result.Outcome == engine.OutcomeDone && result.Err == nil {
		return nil
	}
	if asJSON {
		r.Printf("%s", r.T("cmd.run.outcome."+string(result.Outcome)))
	}
	if result.Err != nil && engine.Explain(result.Err).ID != "engine.interrupted" { // That only repeats the outcome.
		r.Printf("%s", output.WrapSentence(r.AdvicePrinter().S(engine.Explain(result.Err)), "  "))
	}
	for _, step := range result.Unknown {
		r.Printf("  %s", r.T("cmd.run.unknown-step", "step", step))
	}
	return fmt.Errorf("%w: %w", clierr.ErrReported, result.Err)
}
