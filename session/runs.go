package session

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/recovery/rollforward"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/report"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/onnodes"
)

// Ours refuses a plan or a run of another cluster than the one that the
// cluster file describes. The name alone does not decide: labs come and go under
// one name, and what a plan says of their nodes' folders is true of one only. Machines that the
// plan takes for gone may have left the file since.
func (s *Session) Ours(plan engine.Plan) error {
	c := s.cluster
	hint := msg.M("usage.hint.other-cluster")
	foreign := func(id string, pairs ...any) error {
		return msg.WithHint(fmt.Errorf("%w: %w", engine.ErrPlanStale, msg.Error{Msg: msg.M(id, pairs...)}), hint)
	}
	if plan.Cluster != c.Name {
		return foreign("usage.other-cluster", "plan", plan.Cluster, "cluster", c.Name)
	}
	opened, err := workflows.Open(plan)
	if err != nil {
		return err //nolint:wrapcheck // it names what cannot be read
	}
	for _, n := range opened.Before.Facts.Nodes {
		at := slices.IndexFunc(c.Nodes, func(m remote.Node) bool { return m.Name == n.Node })
		switch {
		case slices.Contains(opened.Gone(), n.Node):
		case at < 0 && c.Path != "": // as after the removal of a machine that is back
			hint = msg.M("usage.hint.unlisted", "path", c.Path)
			return foreign("usage.unlisted", "node", n.Node, "path", c.Path)
		case at < 0 || c.Nodes[at].Root != n.Root:
			return foreign("usage.same-name", "cluster", c.Name, "node", n.Node)
		}
	}
	return nil
}

// Begin begins to execute a plan. The run outlives ctx: whoever follows it turns signals into a stop at a boundary.
func (s *Session) Begin(ctx context.Context, plan engine.Plan, approval engine.Approval, dry bool) (*engine.Run, error) {
	o := s.options(plan, approval)
	o.DryRun = dry
	return engine.Start(context.WithoutCancel(ctx), o)
}

// Build plans a procedure on facts; see workflows.Build. It deletes the intermediate file of a plan that is finally blocked.
func (s *Session) Build(ctx context.Context, f etcdops.Facts, v etcdops.Verdict, r workflows.Request) (engine.Plan, error) {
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

// Reapply looks at the cluster and makes a stored plan again; see workflows.Reapply.
func (s *Session) Reapply(ctx context.Context, stored engine.Plan, overrides map[string]string) (engine.Plan, error) {
	opened, err := workflows.Open(stored)
	if err != nil {
		return engine.Plan{}, err //nolint:wrapcheck // it names what cannot be read
	}
	if err := checkIntermediate(opened.Request); err != nil {
		return engine.Plan{}, err
	}
	s.chooseLocal(opened.Request.Snapshots)
	defer s.chooseLocal(nil)
	facts, verdict, err := s.Diagnose(ctx)
	if err != nil {
		return engine.Plan{}, err
	}
	return workflows.Reapply(ctx, site{s}, facts, verdict, stored, overrides) //nolint:wrapcheck // it speaks for itself
}

// options are what every run of this session has in common.
func (s *Session) options(plan engine.Plan, approval engine.Approval) engine.Options {
	opened, _ := workflows.Open(plan) // whoever starts or resumes a run has built its plan
	s.mu.Lock()
	s.quiet = opened.Quiet()
	for _, node := range s.quiet { // the look before the run has just waited for them
		if silent, ok := s.lately[node]; ok {
			s.silent[node] = silent
		}
	}
	s.mu.Unlock()
	return engine.Options{
		Plan: plan, Conns: s, Dir: s.Dirs.Runs(), Approval: approval, SSHUsers: s.pool.ListUsers(),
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
	l := engine.NodeLease{
		Local:  engine.LocalLease{Dir: s.Dirs.Runs()},
		Keeper: onnodes.Leases{Conns: s, Nodes: s.cluster.Nodes}, TakeOver: takeOver,
	}
	for _, n := range s.cluster.Nodes {
		if !slices.Contains(gone, n.Name) {
			l.Nodes = append(l.Nodes, n.Name)
		}
	}
	return l
}

// origin is how this session was led to its cluster.
func (s *Session) origin() engine.Origin {
	o := s.Led
	if o.ClusterFile = s.cluster.Path; o.ClusterFile != "" {
		o.Nodes, o.ClusterSHA256 = "", inventory.Sum(o.ClusterFile)
	}
	return o
}

// ownRuns lists the runs of this cluster that this machine has, newest first. A folder that cannot be read as a
// run is not among them; `novatui runs` names it.
func (s *Session) ownRuns(wanted func(engine.RunInfo) bool) []engine.RunInfo {
	runs, _ := engine.Runs(s.Dirs.Runs())
	return slices.DeleteFunc(runs, func(r engine.RunInfo) bool {
		if !wanted(r) {
			return true
		}
		plan, _, err := s.Load(r.ID)
		return err != nil || s.Ours(plan) != nil
	})
}

// Load reads a run of this machine.
func (s *Session) Load(id string) (engine.Plan, engine.State, error) {
	plan, events, err := engine.LoadRun(s.Dirs.Runs(), id)
	if err != nil {
		return plan, engine.State{}, fmt.Errorf("reading run %s: %w", id, err)
	}
	return plan, engine.Replay(events), nil
}

// Resumable lists the runs of this cluster that are under way on this machine or can be resumed, newest first.
func (s *Session) Resumable() []engine.RunInfo {
	return s.ownRuns(func(r engine.RunInfo) bool { return r.Resumable || r.Active })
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

// Unreported reports whether a run of this machine ended well and has no report:
// the program died between the last proof and the report, and nobody was told.
func (s *Session) Unreported(id string) bool {
	_, state, err := s.Load(id)
	if err != nil || state.Outcome != engine.OutcomeDone || engine.CheckUndone(s.Dirs.Runs(), id) != nil {
		return false
	}
	_, err = report.Stored(filepath.Join(s.Dirs.Runs(), id), state.Ended)
	return errors.Is(err, fs.ErrNotExist)
}

// LastUnreported is the newest run of this cluster, when it is one that nobody was told
// the end of.
func (s *Session) LastUnreported() []engine.RunInfo {
	runs := s.ownRuns(func(engine.RunInfo) bool { return true })
	if len(runs) == 0 || runs[0].Active || !s.Unreported(runs[0].ID) {
		return nil
	}
	return runs[:1]
}

// Undoable reads a run and says, before anything is connected to, why it cannot
// be taken back.
func (d StateDir) Undoable(id string) (engine.Plan, engine.State, error) {
	stored, events, err := engine.LoadRun(d.Runs(), id)
	if err != nil {
		return stored, engine.State{}, fmt.Errorf("reading run %s: %w", id, err)
	}
	state := engine.Replay(events)
	if h, held := (engine.LocalLease{Dir: d.Runs()}).Holder(stored.Cluster); held && h.Run == id {
		return stored, state, &engine.LockedError{Holder: h}
	}
	if err := engine.CheckUndone(d.Runs(), id); err != nil {
		return stored, state, err //nolint:wrapcheck // it speaks for itself
	}
	return stored, state, engine.CanUndo(stored, state) //nolint:wrapcheck // as above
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
// Of a run that ended well the last look is its proof, taken after everything
// it changed: that one is judged, and not a second one a moment later.
func (s *Session) WriteReport(ctx context.Context, id string) (report.Report, error) {
	defer s.cleanIntermediates()
	ctx, cancel := context.WithTimeout(ctx, lookAfter)
	defer cancel()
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
	// A run's own facts say nothing of the control plane or StarVault.
	before := opened.Before.Facts
	if rebuild := opened.Before.Rebuild; rebuild != nil { // Blank nodes had no control plane yet.
		before = rebuild.Assume(before)
	}
	if state.Outcome == engine.OutcomeDone && !slices.ContainsFunc(before.Nodes, runsControlPlane) && len(before.StarVault.Servers) == 0 {
		look = s.lastFacts
	}
	after := report.Look{}
	facts, verdict, err := look(ctx)
	if err == nil && ctx.Err() == nil {
		verdict, _ = s.Advise(facts, verdict)
		after = report.Look{Known: true, Facts: s.withCopies(ctx, facts, plan), Verdict: verdict}
	}
	file := report.GoneFileOf(dir, opened, after)
	if state.Outcome == engine.OutcomeDone {
		file = file.TakeOut(after)
	}
	return report.Build(dir, opened, state, after, file).Write(dir, s.Words()) //nolint:wrapcheck // it names the file
}

func runsControlPlane(n etcdops.NodeFacts) bool {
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
	nodes := slices.DeleteFunc(slices.Clone(s.cluster.Nodes), func(n remote.Node) bool {
		seen, _ := f.NodeByName(n.Name)
		return !seen.Reachable
	})
	h := s.LookElsewhere(ctx, nodes, "")
	return h.Holder, Underway(h.Merge(s.Resumable()))
}
