package runner

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/verify"
)

// WatchOptions say which run Watch follows, and how.
type WatchOptions struct {
	Run  string // empty for the one that is under way
	Stop bool   // ask it to stop at the next boundary
	JSON bool
}

// Watch follows a run of another process, and returns the error that sets its exit status. A signal only ends the watching.
func (r Runner) Watch(ctx context.Context, s *session.Session, o WatchOptions) error {
	info, err := r.findActive(ctx, s, o.Run)
	if err != nil {
		return err
	}
	if !o.JSON {
		r.Printf("%s", output.FormatRun(info, r.RunNames(), r.Printer))
	}
	if o.Stop {
		if !session.Here(info) {
			return fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("runs.stop-elsewhere", "host", info.Holder.Holder.Host)})
		}
		if err := engine.AskStop(r.Dir.Runs(), info.ID); err != nil {
			return fmt.Errorf("asking the run to stop: %w", err)
		}
		r.Printf("%s", r.T("runs.stop-asked"))
	}
	r.Printf("%s", r.T("runs.watching"))
	watching, leave := context.WithCancel(ctx)
	defer leave()
	run, plan, err := s.Runs().Follow(watching, info, func(err error) {
		r.Printf("%s", r.T("runs.unseen", "error", remote.Clean(r.FormatError(err))))
	})
	if err != nil {
		return err
	}
	f := output.NewFollower(r.Console, run, plan, o.JSON)
	if !f.JSON {
		f.SkipTo(info.Events + 1) // output.FormatRun has printed what was before
	}
	f.HoldsStop = true
	return r.followOther(ctx, s, f, run, leave)
}

// findActive returns a run that is under way. It connects to the nodes only if there is none on this machine.
func (r Runner) findActive(ctx context.Context, s *session.Session, named string) (engine.RunInfo, error) {
	live := func(run engine.RunInfo) bool { return run.Active && (named == "" || run.ID == named) }
	runs := session.Underway(s.Runs().Resumable())
	if i := slices.IndexFunc(runs, live); i >= 0 {
		return runs[i], nil
	}
	h := s.Runs().LookElsewhere(ctx, s.Inventory().Nodes, named)
	r.PrintGaps(h)
	runs = session.Underway(h.Merge(runs))
	if i := slices.IndexFunc(runs, live); i >= 0 {
		return runs[i], nil
	}
	if named != "" {
		return engine.RunInfo{}, clierr.Usage(msg.M("runs.not-underway", "run", named), msg.M("runs.hint.watch"))
	}
	return engine.RunInfo{}, clierr.Usage(msg.M("runs.none-underway", "cluster", s.Inventory().Name), msg.M("runs.hint.watch"))
}

// followOther prints a run of another process as it goes. The first signal leaves it
// alone and ends the watching.
func (r Runner) followOther(ctx context.Context, s *session.Session, f *output.Follower, run *engine.Watched, leave func()) error {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, stopSignals...)
	defer signal.Stop(signals)
	for {
		changed := run.Feed().Changed()
		f.Print()
		select {
		case <-signals:
			leave()
		case <-ctx.Done():
			leave()
		case <-run.Done():
			f.Print()
			result := run.Wait()
			if result.Outcome == "" {
				r.PrintWrapped(r.AdvicePrinter().T("runs.left", "run", r.RunNames().Format(run.ID())))
				return nil
			}
			if isPartWay(result) {
				r.ProbeState(ctx, s)
			}
			f.PrintStop()
			return r.ReportResult(result, f.JSON)
		case <-changed:
		}
	}
}

// TakeOverLocal stops a run that is under way on this machine and waits for it, or refuses without approval.TakeOver.
// It returns the run to resume; done means that it succeeded meanwhile.
func (r Runner) TakeOverLocal(ctx context.Context, s *session.Session, named string, approval engine.Approval) (id string, done bool, err error) {
	runs := session.Underway(s.Runs().Resumable())
	if len(runs) == 0 || !session.Here(runs[0]) {
		return named, false, nil
	}
	live := runs[0]
	if !approval.TakeOver || named != "" && named != live.ID {
		r.Printf("%s", output.FormatRun(live, r.RunNames(), r.Printer))
		return named, false, fmt.Errorf("%w: %w", clierr.ErrReported, &engine.LockedError{Holder: live.Process})
	}
	if err := engine.AskStop(r.Dir.Runs(), live.ID); err != nil && !errors.Is(err, engine.ErrNotRunning) {
		return live.ID, false, fmt.Errorf("asking the run to stop: %w", err)
	}
	r.Printf("%s", r.T("runs.take-over.wait"))
	tick := time.NewTicker(session.WatchHere)
	defer tick.Stop()
	for {
		now, err := engine.Info(r.Dir.Runs(), live.ID)
		switch {
		case err != nil && !errors.Is(err, fs.ErrNotExist):
			return live.ID, false, fmt.Errorf("reading run %s: %w", live.ID, err)
		case !now.Active && now.Outcome == engine.OutcomeDone:
			r.Printf("%s", r.T("runs.take-over.ended"))
			return live.ID, true, nil
		case !now.Active:
			return live.ID, false, nil
		}
		select {
		case <-ctx.Done():
			return live.ID, false, fmt.Errorf("waiting for run %s to stop: %w", live.ID, context.Cause(ctx))
		case <-tick.C:
		}
	}
}

// LoadResumable returns the named run or else the newest, from this machine or from the nodes. With approval.TakeOver
// it calls breakLease for a live holder on another machine.
func (r Runner) LoadResumable(ctx context.Context, s *session.Session, id string, approval engine.Approval,
	breakLease func(*engine.LockedError) error,
) (string, engine.Plan, error) {
	h := s.Runs().LookElsewhere(ctx, s.Inventory().Nodes, id)
	r.PrintGaps(h)
	if held := h.Holder; held != nil && !held.Ours && !held.Stale && approval.TakeOver {
		if err := breakLease(held); err != nil {
			return id, engine.Plan{}, r.ExplainStartError(err)
		}
		h = s.Runs().LookElsewhere(ctx, s.Inventory().Nodes, id) // with what it wrote last
	}
	if id == "" {
		runs := s.Runs().ListUnfinished(h)
		if len(runs) == 0 {
			runs = s.Runs().LastUnreported()
		}
		if len(runs) == 0 {
			return "", engine.Plan{}, clierr.Usage(msg.M("usage.nothing-to-resume", "cluster", s.Inventory().Name), msg.M("usage.hint.runs"))
		}
		id = runs[0].ID
	}
	if err := s.Runs().Adopt(ctx, h, id, approval.TakeOver); err != nil {
		return id, engine.Plan{}, r.ExplainStartError(err)
	}
	if f, ok := h.Found[id]; ok {
		r.Printf("%s", r.FormatLine(msg.M("cmd.handover.adopted", "run", id, "nodes", strings.Join(f.Info.Nodes, ", "),
			"done", f.Info.Done, "left", f.Info.Left, "unknown", len(f.Info.Unknown))))
	}
	stored, _, err := s.Runs().Load(id)
	switch {
	case errors.Is(err, fs.ErrNotExist) && h.Bad[id] != nil:
		return id, stored, fmt.Errorf("run %s is only on the nodes: %w", id, h.Bad[id])
	case errors.Is(err, fs.ErrNotExist):
		return id, stored, clierr.Usage(msg.M("usage.no-run", "run", id), msg.M("usage.hint.runs"))
	case err != nil:
		return id, stored, err
	}
	return id, stored, s.Runs().Ours(stored)
}

// PrintGaps names the nodes whose copies of runs are not known, and the copies
// that cannot be used.
func (r Runner) PrintGaps(h session.Elsewhere) {
	if names := slices.Sorted(maps.Keys(h.Failed)); len(names) > 0 {
		r.Printf("%s", r.T("cmd.handover.unasked", "nodes", strings.Join(names, ", ")))
	}
	for _, id := range slices.Sorted(maps.Keys(h.Bad)) {
		r.Printf("%s", r.T("cmd.handover.bad", "run", id, "error", remote.Clean(h.Bad[id].Error())))
	}
	for _, id := range slices.Sorted(maps.Keys(h.Found)) {
		if f := h.Found[id]; len(f.Bad)+len(f.Differ) > 0 {
			r.Printf("%s", r.T("cmd.handover.differ", "run", id, "nodes", strings.Join(slices.Concat(f.Bad, f.Differ), ", ")))
		}
	}
}

// ReportLate writes the report of a run that succeeded and could not write it. What was proved then may not hold any
// more, so the cluster is diagnosed again before anything is claimed.
func (r Runner) ReportLate(ctx context.Context, s *session.Session, id string, plan engine.Plan, asJSON bool) error {
	facts, verdict, err := s.Diagnose(ctx)
	if err == nil {
		err = RequireReachable(facts)
	}
	if err != nil {
		return err
	}
	_, events, err := engine.LoadRun(r.Dir.Runs(), id)
	if err != nil {
		return fmt.Errorf("reading run %s: %w", id, err)
	}
	if asJSON {
		f := output.NewFollower(r.Console, nil, plan, true)
		for _, e := range events {
			f.WriteEvent(e)
		}
	}
	written, err := s.WriteReport(ctx, id)
	if err != nil {
		return fmt.Errorf("writing the report of run %s: %w", id, err)
	}
	r.Printf("%s", r.T("runs.late", "run", id, "time", msg.Stamp(written.Ended)))
	r.Printf("%s", r.T("cmd.run.report", "path", written.Summary.Path))
	opened, err := workflows.Open(plan)
	if err != nil {
		return err
	}
	now := opened.Judge(facts, verdict)
	if i := slices.IndexFunc(now, func(proof verify.Proof) bool { return proof.Result == verify.Disproved }); i >= 0 && plan.Undoes == "" {
		r.Printf("%s", r.T("runs.since", "what", now[i].Detail))
		return fmt.Errorf("%w: run %s was verified, but the cluster is no longer healthy", clierr.ErrReported, id)
	}
	r.Printf("%s", r.Printer.S(written.Summary.Headline))
	return nil
}

// RequireReachable fails if no node could be probed: then nothing was diagnosed, however well that was printed. Hosts
// that respond and let nobody in are a refusal, because waiting does not help.
func RequireReachable(f etcdops.Facts) error {
	unreachable := true
	for _, n := range f.Nodes {
		if n.Reachable {
			return nil
		}
		unreachable = unreachable && n.Silent()
	}
	if unreachable {
		return msg.WithHint(session.ErrNoNode, msg.M("usage.hint.above"))
	}
	refused := fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("usage.no-login")})
	return msg.WithHint(refused, msg.M("usage.hint.above"))
}
