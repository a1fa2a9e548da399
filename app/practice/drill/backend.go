package drill

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// Training is the drill that a session belongs to. Its methods accept nil, which means no drill.
type Training struct {
	Scenario drills.Scenario
	State    State
}

// InjectLateFaults injects the faults that a scenario wants after a stage of the repair. The run waits for it.
func (t *Training) InjectLateFaults(e engine.Event, report func(error)) {
	if t == nil || t.State.Struck || t.State.Lab == "" || e.Type != engine.StageDone {
		return
	}
	for _, fault := range t.Scenario.Faults {
		if fault.After != e.Stage {
			continue
		}
		t.State.Struck = true
		l, err := lab.Open(t.State.Lab)
		if err == nil {
			err = l.Break(context.Background(), fault.Name, fault.Nodes...) // it has a deadline of its own
		}
		if err != nil {
			report(err)
		}
	}
}

func (t *Training) isOnStaging() bool { return t != nil && t.State.Machines != nil }

// HiddenTag returns the tag of the run that set the data aside, which a trainee must not find.
func (t *Training) HiddenTag() string {
	if !t.isOnStaging() {
		return ""
	}
	return t.State.Machines.Tag
}

// BackupDir returns where the drill's lab keeps its full backups, or "". A trainee cannot pick files on this machine.
func (t *Training) BackupDir() string {
	if t == nil || t.State.Lab == "" {
		return ""
	}
	return filepath.Join(t.State.Lab, lab.BackupDir)
}

// Backend is the wizard's backend. During a drill it also grades, and refuses to work on a cluster whose drill has
// ended or that is no longer staging.
type Backend struct {
	*session.Desk
	Training *Training
	grading  sync.WaitGroup
}

// Drill implements backend.Trainer.
func (b *Backend) Drill() backend.Drill {
	t := b.Training
	return backend.Drill{Scenario: t.Scenario, Guided: t.State.Guided, Attempt: t.State.Attempt}
}

// Keep implements backend.Trainer.
func (b *Backend) Keep(_ context.Context, a drills.Attempt) error {
	o := b.Training.State
	o.Attempt = a
	return Store{Dir: b.Dirs}.Save(o)
}

// Grade implements backend.Trainer.
func (b *Backend) Grade(ctx context.Context, a drills.Attempt) (drills.Grade, error) {
	b.grading.Add(1)
	defer b.grading.Done()
	t := b.Training
	a.Proved = a.Proved && (t.Scenario.Task != "" || b.staysHealthy(ctx, a)) // ObserveTask has just checked a task
	a.Proved = a.Proved && checkControlPlane(ctx, t.Scenario, t.State.Lab) == nil
	a.Proved = a.Proved && checkScript(context.WithoutCancel(ctx), b.Session, t.Scenario, checkTimeout) == nil // A trainee who quits is graded too.
	grade := t.Scenario.Judge(a)
	o := t.State
	o.Attempt, o.Graded = a, true
	return grade, errors.Join(drills.Keep(Store{Dir: b.Dirs}.HistoryFile(), drills.Result{Attempt: a, Grade: grade}), Store{Dir: b.Dirs}.Save(o))
}

// WaitForGrade returns once a grade that is being computed has been recorded.
func (b *Backend) WaitForGrade() { b.grading.Wait() }

// staysHealthy polls the cluster until the repair counts, and then diagnoses it once more. If the
// trainee leaves earlier, what was seen until then counts.
func (b *Backend) staysHealthy(ctx context.Context, a drills.Attempt) bool {
	for end := a.StableAt(); time.Now().Before(end); {
		f, err := b.Status(ctx)
		if ctx.Err() != nil {
			return true
		}
		if err != nil || slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return !n.Endpoint.Healthy }) {
			return false
		}
		if ctxio.Sleep(ctx, min(2*time.Second, time.Until(end))) != nil {
			return true
		}
	}
	_, v, _, err := b.Collect(ctx)
	return ctx.Err() != nil || err == nil && v.State == etcdops.ClusterHealthy && !v.Kubernetes.IsBroken()
}

// checkEnded fails if the drill on staging was rolled back, as far as this computer knows or, with askNodes, the nodes.
func (b *Backend) checkEnded(ctx context.Context, askNodes bool) error {
	if !b.Training.isOnStaging() {
		return nil
	}
	if askNodes {
		if _, err := b.Runs().Practised(ctx); err != nil {
			return err
		}
	}
	if engine.CheckUndone(b.Dirs.Runs(), b.Training.State.Machines.Run) != nil {
		return refuse("practice.over") // what is done to them now is no exercise
	}
	return nil
}

// checkStaging is requireStaging during a drill on staging.
func (b *Backend) checkStaging(ctx context.Context) error {
	if !b.Training.isOnStaging() {
		return nil
	}
	f, err := b.LastFacts(ctx)
	if err != nil {
		return err
	}
	return requireStaging(b.Session, f)
}

// Collect implements backend.Backend.
func (b *Backend) Collect(ctx context.Context) (etcdops.Facts, etcdops.Verdict, []workflows.Assessed, error) {
	if err := b.checkEnded(ctx, false); err != nil {
		return etcdops.Facts{}, etcdops.Verdict{}, nil, err
	}
	f, v, assessed, err := b.Desk.Collect(ctx)
	if err == nil {
		err = b.checkStaging(ctx)
	}
	return f, v, assessed, err
}

// Plan implements backend.Backend.
func (b *Backend) Plan(ctx context.Context, r backend.PlanRequest) (engine.Plan, error) {
	if err := b.checkEnded(ctx, true); err != nil {
		return engine.Plan{}, err
	}
	plan, err := b.Desk.Plan(ctx, r)
	if err == nil {
		err = b.checkStaging(ctx)
	}
	return plan, err
}

// Start implements backend.Backend.
func (b *Backend) Start(ctx context.Context, plan engine.Plan, a engine.Approval) (backend.Run, error) {
	if err := b.checkEnded(ctx, true); err != nil {
		return nil, err
	}
	if err := b.checkStaging(ctx); err != nil {
		return nil, err
	}
	return b.Desk.Start(ctx, plan, a)
}

// ResumeRun implements backend.Backend.
func (b *Backend) ResumeRun(ctx context.Context, id string) (backend.Run, engine.Plan, error) {
	if err := b.checkEnded(ctx, true); err != nil {
		return nil, engine.Plan{}, err
	}
	if err := b.checkStaging(ctx); err != nil {
		return nil, engine.Plan{}, err
	}
	return b.Desk.ResumeRun(ctx, id)
}
