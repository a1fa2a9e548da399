package session

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/report"
)

// Desk is the session as the wizard works with it: backend.Backend over real
// connections, but for the shell, which needs the terminal.
type Desk struct {
	*Session
	*Questions

	mu    sync.Mutex
	plans map[string]engine.Plan // of the runs begun here, by run
	runs  []*engine.Run
	// last is the newest report, written at lastAt for the run lastRun.
	last    report.Summary
	lastRun string
	lastAt  time.Time
	// seen are the runs of other processes that are watched, and leave ends that.
	seen  []*engine.Watched
	leave []context.CancelFunc
	// ahead is the run that was begun while its plan is still being read.
	ahead *aheadRun
	// beginning is held while such a run begins or ends. wanted is the hash of the plan that is being read.
	beginning sync.Mutex
	wanted    string
	// planning admits one Plan at a time, because each chooses the session's local files.
	planning sync.Mutex
	// recovered is the newest result of a replay or a rescue. planning guards it.
	recovered *recovered
	// check is the CheckLoss under way, and choosing keeps diagnoses from seeing its file as a backup.
	check    *lossCheck
	choosing sync.RWMutex
	// over means that the next run, and only that, may take over a stale lease.
	over atomic.Bool
}

// NewDesk makes one that hands the session's questions to the wizard.
func NewDesk(s *Session, questions *Questions) *Desk {
	return &Desk{Session: s, Questions: questions, plans: map[string]engine.Plan{}}
}

// Monitor returns the collector for the nodes that there are now.
func (d *Desk) Monitor() backend.Monitor { return d.collector }

// Collect implements backend.Backend.
func (d *Desk) Collect(ctx context.Context) (etcdops.Facts, etcdops.Verdict, []workflows.Assessed, error) {
	d.choosing.RLock()
	defer d.choosing.RUnlock()
	f, v, err := d.Inspect(ctx)
	if err != nil {
		return f, v, nil, err
	}
	d.RecordBaseline(ctx, f, v)
	v, assessed := d.Advise(f, v)
	return f, v, assessed, nil
}

// Status implements backend.Backend.
func (d *Desk) Status(ctx context.Context) (etcdops.Facts, error) {
	prev, err := d.LastFacts(ctx)
	if err != nil {
		return prev, err
	}
	return site{d.Session}.Status(ctx, prev)
}

// Snapshots implements backend.Backend.
func (d *Desk) Snapshots(ctx context.Context) ([]nodeops.Snapshot, error) {
	d.choosing.RLock()
	defer d.choosing.RUnlock()
	f, err := d.LastFacts(ctx)
	if err == nil { // the wizard offers what `snapshot list` shows
		f, err = d.prober.findCopies(ctx, f)
	}
	if err != nil {
		return nil, err
	}
	return listUsableSnapshots(f)
}

func listUsableSnapshots(f etcdops.Facts) ([]nodeops.Snapshot, error) {
	usable := slices.DeleteFunc(f.Snapshots(), func(s nodeops.Snapshot) bool { return !s.Usable() })
	if len(usable) == 0 && len(f.Copies.Unsearched) > 0 { // an empty list would claim that there is none
		return nil, msg.Error{Msg: f.ExplainNoSnapshot()}
	}
	return usable, nil
}

// Plan implements backend.Backend. It looks again first, so that what the
// review shows is how things are now.
func (d *Desk) Plan(ctx context.Context, r backend.PlanRequest) (engine.Plan, error) {
	d.Withdraw()
	d.withdrawn()
	defer context.AfterFunc(ctx, d.yieldCheck(r))()
	if r.Procedure == nodeops.ProcedureRollback {
		// Another machine may have resumed the run since, or rolled it back.
		if err := d.Runs().Adopt(ctx, d.Runs().LookElsewhere(ctx, d.conns.connected(), r.Run), r.Run, false); err != nil {
			return engine.Plan{}, err
		}
		return d.PlanRollback(ctx, r.Run)
	}
	d.planning.Lock()
	defer d.planning.Unlock()
	if !planning.Replaces(r.Procedure) {
		return d.buildPlan(ctx, convertRequest(r))
	}
	plan, err := d.reuseOrRecover(ctx, r, d.buildPlan)
	if err == nil && d.recovered != nil {
		d.recovered.shown = true
	}
	return plan, err
}

func convertRequest(r backend.PlanRequest) planning.Request {
	request := planning.Request{Procedure: r.Procedure, Nodes: r.Nodes, DeleteNodes: r.DeleteNodes}
	if r.Procedure != nodeops.ProcedureRemove { // there the nodes themselves are gone
		request.Gone = r.Gone
	}
	if r.Snapshot != "" {
		request.Snapshots = []planning.SnapshotRef{{Node: r.SnapshotNode, Path: r.Snapshot}}
	}
	if workflows.ScopeOf(r.Procedure) == workflows.AllNodes {
		request.Nodes = nil
	}
	return request
}

// buildPlan makes a plan from fresh facts.
func (d *Desk) buildPlan(ctx context.Context, request planning.Request) (_ engine.Plan, err error) {
	if request.Snapshots, err = d.ChooseSnapshots(ctx, request.Snapshots); err != nil {
		return engine.Plan{}, err
	}
	defer d.backups.choose(nil) // A file that was only tried must not be recommended afterwards.
	f, v, err := d.Diagnose(ctx)
	if err != nil {
		return engine.Plan{}, err
	}
	return d.Build(ctx, f, v, request)
}

// Start implements backend.Backend. The plan is made again from fresh facts, as
// apply does: the operator may have read the review for an hour.
func (d *Desk) Start(ctx context.Context, p engine.Plan, a engine.Approval) (backend.Run, error) {
	if run, err := d.approve(ctx, p, a); run != nil || err != nil {
		return run, err
	}
	plan, err := d.Reapply(ctx, p, a.Overrides)
	if err != nil {
		return nil, err
	}
	a.TakeOver = d.over.Swap(false)
	run, err := d.Begin(ctx, plan, a, false)
	if err != nil {
		return nil, err
	}
	return d.began(run, plan), nil
}

func (d *Desk) began(run *engine.Run, plan engine.Plan) backend.Run {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.plans[run.ID()] = plan
	d.runs = append(d.runs, run)
	return backend.FromEngine(run)
}

// Unfinished implements backend.Backend: those of this machine, and those that
// the nodes know of which are connected by now.
func (d *Desk) Unfinished(ctx context.Context) ([]engine.RunInfo, error) {
	var elsewhere Elsewhere
	if nodes := d.conns.connected(); len(nodes) > 0 {
		elsewhere = d.Runs().LookElsewhere(ctx, nodes, "")
	}
	return d.Runs().ListUnfinished(elsewhere), nil
}

// Watch implements backend.Backend.
func (d *Desk) Watch(ctx context.Context, id string) (backend.Run, engine.Plan, error) {
	runs, err := d.Unfinished(ctx)
	if err != nil {
		return nil, engine.Plan{}, err
	}
	i := slices.IndexFunc(runs, func(r engine.RunInfo) bool { return r.ID == id && r.Active })
	if i < 0 {
		return nil, engine.Plan{}, msg.Error{Msg: msg.M("runs.not-underway", "run", id)}
	}
	watching, leave := context.WithCancel(context.WithoutCancel(ctx))
	run, plan, err := d.Runs().Follow(watching, runs[i], func(error) {})
	if err != nil {
		leave()
		return nil, plan, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.plans[id] = plan
	d.seen, d.leave = append(d.seen, run), append(d.leave, leave)
	return backend.FromWatched(run), plan, nil
}

// TakeOver implements backend.Backend.
func (d *Desk) TakeOver(seen *engine.LockedError) { d.over.Store(seen.Token != "") }

// ResumeRun implements backend.Backend.
func (d *Desk) ResumeRun(ctx context.Context, id string) (backend.Run, engine.Plan, error) {
	approval := engine.Approval{TakeOver: d.over.Swap(false)}
	if nodes := d.conns.connected(); len(nodes) > 0 {
		if err := d.Runs().Adopt(ctx, d.Runs().LookElsewhere(ctx, nodes, id), id, approval.TakeOver); err != nil {
			return nil, engine.Plan{}, err
		}
	}
	stored, _, err := d.Runs().Load(id)
	if err == nil {
		err = d.Runs().Ours(stored)
	}
	if err != nil {
		return nil, stored, err
	}
	run, plan, err := d.Resume(ctx, id, stored, approval)
	if err != nil {
		return nil, plan, err
	}
	return d.began(run, plan), plan, nil
}

// Report implements backend.Backend.
func (d *Desk) Report(ctx context.Context, run backend.Run) (report.Summary, error) {
	d.mu.Lock()
	plan, known := d.plans[run.ID()]
	watched := slices.ContainsFunc(d.seen, func(w *engine.Watched) bool { return w.ID() == run.ID() })
	d.mu.Unlock()
	if !known {
		return report.Summary{}, fmt.Errorf("run %s was not begun here", run.ID())
	}
	if _, known := engine.JournalSize(d.Dirs.Runs(), run.ID()); !known || watched { // whoever runs it writes its report
		return d.reportOf(ctx, filepath.Join(d.Dirs.Runs(), run.ID()), run, plan)
	}
	r, err := d.reporter().writeReport(ctx, run.ID(), true)
	if err == nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.last, d.lastRun, d.lastAt = r.Summary, run.ID(), time.Now()
	}
	return r.Summary, err
}

// reportOf tells of a run that another process has ended, which keeps its report.
func (d *Desk) reportOf(ctx context.Context, dir string, run backend.Run, stored engine.Plan) (report.Summary, error) {
	plan, err := workflows.Open(stored)
	if err != nil {
		return report.Summary{}, err //nolint:wrapcheck // it names what cannot be read
	}
	facts, verdict, err := d.Diagnose(ctx)
	if err != nil {
		return report.Summary{}, err
	}
	events, _ := run.Since(0, 0)
	after := report.Look{Known: true, Facts: facts, Verdict: verdict}
	r := report.Build(dir, plan, engine.Replay(events), after, report.GoneFileOf(dir, plan, after))
	r.Summary.Markdown = r.Markdown(d.Words())
	return r.Summary, nil
}

// Save implements backend.Backend.
func (d *Desk) Save(_ context.Context, name string, content []byte) (string, error) {
	if name != filepath.Base(name) || strings.HasPrefix(name, ".") {
		return "", fmt.Errorf("saving %q: that is not a base name", name)
	}
	dir := d.Dirs.Saved()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("saving %s: %w", name, err)
	}
	ext := filepath.Ext(name)
	for n := 1; ; n++ {
		path := filepath.Join(dir, name)
		if n > 1 {
			path = filepath.Join(dir, strings.TrimSuffix(name, ext)+"-"+strconv.Itoa(n)+ext)
		}
		f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
		if errors.Is(err, os.ErrExist) {
			continue
		}
		if err != nil {
			return "", fmt.Errorf("saving %s: %w", name, err)
		}
		_, err = f.Write(content)
		return path, errors.Join(err, f.Close())
	}
}

// Going is a run that goes on without the wizard's screen.
type Going struct {
	*engine.Run
	Plan engine.Plan
}

// Leave ends what the wizard has watched, and lists the runs begun here that are still going.
func (d *Desk) Leave() []Going {
	d.Withdraw()
	d.withdrawn()
	d.endRecovery()
	d.mu.Lock()
	defer d.mu.Unlock()
	for i, leave := range d.leave {
		leave()
		d.seen[i].Wait()
	}
	var going []Going
	for _, run := range d.runs {
		select {
		case <-run.Done():
		default:
			going = append(going, Going{run, d.plans[run.ID()]})
		}
	}
	return going
}

// Begun lists the runs begun here.
func (d *Desk) Begun() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	ids := make([]string, len(d.runs))
	for i, run := range d.runs {
		ids[i] = run.ID()
	}
	return ids
}

// HasActiveRun reports whether a run that was begun here has yet to end.
func (d *Desk) HasActiveRun() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, run := range d.runs {
		select {
		case <-run.Done():
		default:
			return true
		}
	}
	return false
}

// Last is the headline that the wizard has shown last, and the last run's report; of a run without a
// report it is empty. A fault that was diagnosed after the report replaces its headline.
func (d *Desk) Last() (headline msg.Msg, file string) {
	d.mu.Lock()
	runs, last, of, at := d.runs, d.last, d.lastRun, d.lastAt
	d.mu.Unlock()
	facts, verdict := d.prober.peek()
	if n := len(runs); n > 0 {
		switch {
		case runs[n-1].ID() != of:
			return msg.Msg{}, ""
		case facts.CollectedAt.After(at) && verdict().State != etcdops.ClusterHealthy:
			return verdict().Headline, last.Path
		}
		return last.Headline, last.Path
	}
	if verdict != nil {
		return verdict().Headline, ""
	}
	return msg.Msg{}, ""
}
