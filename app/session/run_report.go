package session

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
	"github.com/novatui/novatui/workflows/verify"
)

// reporter looks at the cluster after a run, and writes the run's report.
type reporter struct {
	options       *Options
	runs          RunStore
	intermediates *Intermediates
	prober        *prober
	diagnose      func(context.Context) (etcdops.Facts, etcdops.Verdict, error)
	advise        func(etcdops.Facts, etcdops.Verdict) (etcdops.Verdict, []workflows.Assessed)
}

func (s *Session) reporter() reporter {
	return reporter{&s.Options, s.Runs(), &s.Intermediates, s.prober, s.Diagnose, s.Advise}
}

// lookAfter bounds how long the report waits for a look at the cluster after a
// run; a node that hangs must not hold back what is known.
const lookAfter = 20 * time.Second

// WriteReport looks at the cluster and writes the report of a run that has ended.
// Of a repair that ended well the last look is its proof, taken after everything
// it changed: that one is judged, and not a second one a moment later.
func (s *Session) WriteReport(ctx context.Context, id string) (report.Report, error) {
	return s.reporter().writeReport(ctx, id, s.Waits != nil)
}

func (r reporter) writeReport(ctx context.Context, id string, attended bool) (report.Report, error) {
	defer r.intermediates.clean()
	plan, state, err := r.runs.Load(id)
	if err != nil {
		return report.Report{}, err
	}
	dir := filepath.Join(r.options.Dirs.Runs(), id)
	opened, err := workflows.Open(plan)
	if err != nil {
		return report.Report{}, err //nolint:wrapcheck // it names what cannot be read
	}
	look := r.diagnose
	if verified := state.Step(verify.StepID); verified.Status == engine.StatusDone {
		look = func(ctx context.Context) (etcdops.Facts, etcdops.Verdict, error) {
			return r.prober.diagnoseSince(ctx, verified.Started)
		}
	}
	// A run's own facts say nothing of the control plane or StarVault.
	before := opened.Before.Facts
	if rebuild := opened.Before.Rebuild; rebuild != nil { // Blank nodes had no control plane yet.
		before = rebuild.Assume(before)
	}
	if state.Outcome == engine.OutcomeDone && !slices.ContainsFunc(before.Nodes, runsControlPlane) && len(before.StarVault.Servers) == 0 {
		// A rollback may return to a cluster that looks healthy until it is compared with the backups.
		if _, verdict := r.prober.peek(); plan.Undoes == "" || verdict != nil && !verdict().Quorum.Holds {
			look = r.prober.lastFacts
		}
	}
	after := r.lookAfterRun(ctx, plan, look)
	if state.Outcome == engine.OutcomeDone && (plan.Undoes != "" || plan.Destroys() && attended) {
		after = r.awaitControlPlane(ctx, plan, after, state.Ended, attended)
	}
	after.Closed = r.settleEarlierRuns(ctx, opened, state, after)
	file := report.GoneFileOf(dir, opened, after)
	if state.Outcome == engine.OutcomeDone {
		file = file.TakeOut(after)
	}
	return report.Build(dir, opened, state, after, file).Write(dir, r.options.Words()) //nolint:wrapcheck // it names the file
}

// settleEarlierRuns closes the runs whose place a finished run has taken, and returns them. It updates their reports, and
// that of a run which was rolled back.
func (r reporter) settleEarlierRuns(ctx context.Context, plan workflows.Opened, state engine.State, after report.Look) (closed []string) {
	if state.Outcome == engine.OutcomeDone && after.Known && plan.Undoes == "" {
		// A run that stays open is judged obsolete by the next diagnosis, and repair closes it.
		closed, _ = r.runs.CloseSuperseded(ctx, after.Facts, after.Verdict, plan)
	}
	for _, earlier := range append(slices.Clone(closed), plan.Undoes) {
		if earlier != "" {
			_ = report.Rewrite(r.options.Dirs.Runs(), earlier, r.options.Words()) // `novatui report` brings it up to date anyway.
		}
	}
	return closed
}

// lookAfterRun returns the state of the cluster for a report; unknown if look fails or takes too long.
func (r reporter) lookAfterRun(ctx context.Context, plan engine.Plan, look func(context.Context) (etcdops.Facts, etcdops.Verdict, error)) report.Look {
	ctx, cancel := context.WithTimeout(ctx, lookAfter)
	defer cancel()
	facts, verdict, err := look(ctx)
	// A probe that a reboot has cut off lacks the files that the run has left on its node.
	if err == nil && slices.ContainsFunc(facts.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable && n.Error != "" }) {
		if f, v, againErr := r.diagnose(ctx); againErr == nil {
			facts, verdict = f, v
		}
	}
	if err != nil || ctx.Err() != nil {
		return report.Look{}
	}
	verdict, _ = r.advise(facts, verdict)
	return report.Look{Known: true, Facts: r.runs.addRunDirs(ctx, facts, plan), Verdict: verdict}
}

// awaitControlPlane gives the components that a run has started some time to serve, so that its report does not blame
// them. A rollback cannot wait for that itself, because it may go back to a broken cluster. Only an operator at a
// terminal also waits for the leader elections. It returns the last complete look.
func (r reporter) awaitControlPlane(ctx context.Context, plan engine.Plan, last report.Look, since time.Time, attended bool) report.Look {
	const limit, interval = 45 * time.Second, 2 * time.Second
	for time.Since(since) < limit && last.Verdict.State == etcdops.ClusterHealthy {
		k := last.Verdict.Kubernetes
		electing := attended && k.State == etcdops.KubernetesUnknown && slices.Contains(k.ShownLayers(), etcdops.LayerScheduler)
		if !k.IsBroken() && !electing {
			break
		}
		if r.options.Waits != nil {
			r.options.Waits(msg.M("rollback.wait.plane"))
		}
		if ctxio.Sleep(ctx, interval) != nil {
			return last
		}
		if next := r.lookAfterRun(ctx, plan, r.diagnose); next.Known {
			last = next
		}
	}
	return last
}

func runsControlPlane(n nodeops.NodeFacts) bool {
	return n.APIServer != "" || n.Platform.Traits().Pods
}
