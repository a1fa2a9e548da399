package session

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/app/recovery/rollforward"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/engine/onnodes"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/report"
)

// Begin begins to execute a plan. The run outlives ctx: whoever follows it turns signals into a stop at a boundary.
func (s *Session) Begin(ctx context.Context, plan engine.Plan, approval engine.Approval, dry bool) (*engine.Run, error) {
	s.backups.choose(nil) // The plan has them now; the report must not recommend them.
	o := s.options(plan, approval)
	o.DryRun = dry
	o.Replan = func() (engine.Plan, error) { return s.replanIfContended(ctx, plan, approval.Overrides) }
	return engine.Start(context.WithoutCancel(ctx), o)
}

// Build plans a procedure on facts; see workflows.Build. It deletes the intermediate file of a plan that is finally blocked.
func (s *Session) Build(ctx context.Context, f etcdops.Facts, v etcdops.Verdict, r planning.Request) (engine.Plan, error) {
	if err := s.Dirs.claimSource(r); err != nil {
		return engine.Plan{}, err
	}
	recalled, err := rollforward.RecallRescue(r)
	if err != nil {
		return engine.Plan{}, err
	}
	plan, err := workflows.Build(ctx, site{s}, f, v, recalled)
	if err == nil && isRecovery(r) && isFinallyBlocked(plan) {
		_ = s.Dirs.DiscardIntermediate(findLocalSource(r)) // What stays expires, and the blocked plan says more.
	}
	return plan, err //nolint:wrapcheck // it speaks for itself
}

// plannedFilesLast is how long what a plan has read from a file counts, if the file looks unchanged.
const plannedFilesLast = 15 * time.Minute

// Reapply looks at the cluster and makes a stored plan again; see workflows.Reapply.
func (s *Session) Reapply(ctx context.Context, stored engine.Plan, overrides map[string]string) (engine.Plan, error) {
	opened, err := workflows.Open(stored)
	if err != nil {
		return engine.Plan{}, err //nolint:wrapcheck // it names what cannot be read
	}
	if err := checkIntermediate(opened.Request); err != nil {
		return engine.Plan{}, err
	}
	s.backups.choose(opened.Request.Snapshots)
	defer s.backups.choose(nil)
	// Another version may have read the files differently.
	if stored.IsOfThisVersion() && time.Since(opened.Before.Facts.CollectedAt).Abs() < plannedFilesLast {
		s.collector.UsePlanned(&opened.Before.Facts)
		defer s.collector.UsePlanned(nil)
	}
	facts, verdict, err := s.Diagnose(ctx)
	if err != nil {
		return engine.Plan{}, err
	}
	return workflows.Reapply(ctx, site{s}, facts, verdict, stored, overrides) //nolint:wrapcheck // it speaks for itself
}

// options are what every run of this session has in common.
func (s *Session) options(plan engine.Plan, approval engine.Approval) engine.Options {
	opened, _ := workflows.Open(plan) // whoever starts or resumes a run has built its plan
	s.conns.expectSilence(opened.Quiet())
	return engine.Options{
		Plan: plan, Conns: s, Dir: s.Dirs.Runs(), Approval: approval, SSHUsers: s.ListSSHUsers(),
		Version: s.Version, OnEvent: s.OnEvent, Lease: s.Lease(approval.TakeOver, opened.WithoutSay()...),
		Mirror: onnodes.Mirrors{Nodes: s.cluster.Nodes, Tag: plan.Tag},
		Jobs:   onnodes.NewJobs(s.cluster.Nodes, plan.Tag),
		Asker:  s.SSH.Asker,
		Origin: s.origin(),
	}
}

// Lease is what keeps other runs off this session's cluster: a lock on this
// machine, and a lease on the nodes, of which a majority must grant it. Machines that are gone
// for good have no say.
func (s *Session) Lease(takeOver bool, gone ...string) engine.NodeLease {
	voters := slices.DeleteFunc(slices.Clone(s.cluster.Nodes), func(n remote.Node) bool { return slices.Contains(gone, n.Name) })
	return s.replicas().newLease(voters, takeOver)
}

// origin is how this session was led to its cluster.
func (s *Session) origin() engine.Origin {
	o := s.Led
	if o.ClusterFile = s.cluster.Path; o.ClusterFile != "" {
		o.Nodes, o.ClusterSHA256 = "", inventory.Sum(o.ClusterFile)
	}
	return o
}

// Resume builds the functions of a stored plan again and lets the engine go on.
func (s *Session) Resume(ctx context.Context, id string, stored engine.Plan, approval engine.Approval) (*engine.Run, engine.Plan, error) {
	_, state, err := s.Load(id)
	if err != nil {
		return nil, stored, err
	}
	plan, err := workflows.PlanResume(ctx, site{s}, stored, state)
	if err != nil {
		return nil, plan, fmt.Errorf("building the plan of run %s again: %w", id, err)
	}
	run, err := engine.Resume(context.WithoutCancel(ctx), s.options(plan, approval), id)
	if err != nil {
		return nil, plan, fmt.Errorf("resuming run %s: %w", id, err)
	}
	return run, plan, nil
}

// PlanRollback plans to take a run back, from fresh facts.
func (s *Session) PlanRollback(ctx context.Context, id string) (engine.Plan, error) {
	stored, state, err := s.Dirs.Undoable(id)
	if err != nil {
		return engine.Plan{}, err
	}
	if err := s.Ours(stored); err != nil {
		return engine.Plan{}, err
	}
	facts, verdict, err := s.Diagnose(ctx)
	if err != nil {
		return engine.Plan{}, err
	}
	plan, err := workflows.Rollback(ctx, site{s}, facts, verdict, stored, state)
	if err != nil {
		return plan, fmt.Errorf("planning the rollback of %s: %w", id, err)
	}
	return plan, nil
}

// lookAfter bounds how long the report waits for a look at the cluster after a
// run; a node that hangs must not hold back what is known.
const lookAfter = 20 * time.Second

// WriteReport looks at the cluster and writes the report of a run that has ended.
// Of a repair that ended well the last look is its proof, taken after everything
// it changed: that one is judged, and not a second one a moment later.
func (s *Session) WriteReport(ctx context.Context, id string) (report.Report, error) {
	return s.writeReport(ctx, id, s.Waits != nil)
}

// settleEarlierRuns closes the runs whose place a finished run has taken, and returns them. It updates their reports, and
// that of a run which was rolled back.
func (s *Session) settleEarlierRuns(ctx context.Context, plan workflows.Opened, state engine.State, after report.Look) (closed []string) {
	if state.Outcome == engine.OutcomeDone && after.Known && plan.Undoes == "" {
		// A run that stays open is judged obsolete by the next diagnosis, and repair closes it.
		closed, _ = s.CloseSuperseded(ctx, after.Facts, after.Verdict, plan)
	}
	for _, earlier := range append(slices.Clone(closed), plan.Undoes) {
		if earlier != "" {
			_ = report.Rewrite(s.Dirs.Runs(), earlier, s.Words()) // `novatui report` brings it up to date anyway.
		}
	}
	return closed
}

func (s *Session) writeReport(ctx context.Context, id string, attended bool) (report.Report, error) {
	defer s.cleanIntermediates()
	plan, state, err := s.Load(id)
	if err != nil {
		return report.Report{}, err
	}
	dir := filepath.Join(s.Dirs.Runs(), id)
	opened, err := workflows.Open(plan)
	if err != nil {
		return report.Report{}, err //nolint:wrapcheck // it names what cannot be read
	}
	look := s.Diagnose
	if verified := state.Step(workflows.ProveStep); verified.Status == engine.StatusDone {
		look = func(ctx context.Context) (etcdops.Facts, etcdops.Verdict, error) {
			return s.prober.diagnoseSince(ctx, verified.Started)
		}
	}
	// A run's own facts say nothing of the control plane or StarVault.
	before := opened.Before.Facts
	if rebuild := opened.Before.Rebuild; rebuild != nil { // Blank nodes had no control plane yet.
		before = rebuild.Assume(before)
	}
	if state.Outcome == engine.OutcomeDone && !slices.ContainsFunc(before.Nodes, runsControlPlane) && len(before.StarVault.Servers) == 0 {
		// A rollback may return to a cluster that looks healthy until it is compared with the backups.
		if _, verdict := s.prober.peek(); plan.Undoes == "" || verdict != nil && !verdict().Quorum.Holds {
			look = s.prober.lastFacts
		}
	}
	after := s.lookAfterRun(ctx, plan, look)
	if state.Outcome == engine.OutcomeDone && (plan.Undoes != "" || plan.Destroys() && attended) {
		after = s.awaitControlPlane(ctx, plan, after, state.Ended, attended)
	}
	after.Closed = s.settleEarlierRuns(ctx, opened, state, after)
	file := report.GoneFileOf(dir, opened, after)
	if state.Outcome == engine.OutcomeDone {
		file = file.TakeOut(after)
	}
	return report.Build(dir, opened, state, after, file).Write(dir, s.Words()) //nolint:wrapcheck // it names the file
}

// lookAfterRun returns the state of the cluster for a report; unknown if look fails or takes too long.
func (s *Session) lookAfterRun(ctx context.Context, plan engine.Plan, look func(context.Context) (etcdops.Facts, etcdops.Verdict, error)) report.Look {
	ctx, cancel := context.WithTimeout(ctx, lookAfter)
	defer cancel()
	facts, verdict, err := look(ctx)
	// A probe that a reboot has cut off lacks the files that the run has left on its node.
	if err == nil && slices.ContainsFunc(facts.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable && n.Error != "" }) {
		if f, v, againErr := s.Diagnose(ctx); againErr == nil {
			facts, verdict = f, v
		}
	}
	if err != nil || ctx.Err() != nil {
		return report.Look{}
	}
	verdict, _ = s.Advise(facts, verdict)
	return report.Look{Known: true, Facts: s.replicas().addRunDirs(ctx, facts, plan), Verdict: verdict}
}

// awaitControlPlane gives the components that a run has started some time to serve, so that its report does not blame
// them. A rollback cannot wait for that itself, because it may go back to a broken cluster. Only an operator at a
// terminal also waits for the leader elections. It returns the last complete look.
func (s *Session) awaitControlPlane(ctx context.Context, plan engine.Plan, last report.Look, since time.Time, attended bool) report.Look {
	const limit, interval = 45 * time.Second, 2 * time.Second
	for time.Since(since) < limit && last.Verdict.State == etcdops.ClusterHealthy {
		k := last.Verdict.Kubernetes
		electing := attended && k.State == etcdops.KubernetesUnknown && slices.Contains(k.ShownLayers(), etcdops.LayerScheduler)
		if !k.IsBroken() && !electing {
			break
		}
		if s.Waits != nil {
			s.Waits(msg.M("rollback.wait.plane"))
		}
		select {
		case <-ctx.Done():
			return last
		case <-time.After(interval):
		}
		if next := s.lookAfterRun(ctx, plan, s.Diagnose); next.Known {
			last = next
		}
	}
	return last
}

func runsControlPlane(n nodeops.NodeFacts) bool {
	return n.APIServer != "" || n.Platform.Traits().Pods
}

// Underway keeps of a list of runs those that are under way or did not end, the ones
// under way first. A run of this very process is not among them: whoever began it
// follows it.
func Underway(runs []engine.RunInfo) []engine.RunInfo {
	open := slices.DeleteFunc(slices.Clone(runs), func(r engine.RunInfo) bool {
		return !r.Resumable && !r.Active || r.Process.PID == os.Getpid()
	})
	slices.SortStableFunc(open, func(a, b engine.RunInfo) int {
		switch {
		case a.Active == b.Active:
			return 0
		case a.Active:
			return -1
		}
		return 1
	})
	return open
}

// Here reports whether a run is under way on this machine.
func Here(r engine.RunInfo) bool { return r.Active && r.Holder == nil }

// Unfinished finds the runs that are under way or did not end, and who holds the cluster:
// to a colleague the middle of a repair looks like a fault, with a unit that only wants
// to be started. Nodes that were not reached are not waited for again.
func (s *Session) Unfinished(ctx context.Context, f etcdops.Facts) (*engine.LockedError, []engine.RunInfo) {
	h := s.LookElsewhere(ctx, s.replicas().listReachable(f), "")
	return h.Holder, h.ListUnfinished(s)
}
