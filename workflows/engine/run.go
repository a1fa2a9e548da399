package engine

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"time"
)

// Options are what a run needs.
type Options struct {
	// Plan comes from Builder.Build: a plan read from a file has no functions.
	Plan  Plan
	Conns Conns
	// Dir is the folder of all runs (novatui/runs in the XDG state folder).
	Dir      string
	Approval Approval
	// Ahead is the last stage that may run before the plan is approved (Run.Approve), empty for a run that is
	// approved already.
	Ahead string
	// Origin says how the cluster was found, for whoever goes on with the run.
	Origin Origin
	// DryRun probes and asks the guards, and changes nothing: Do and Verify
	// are not called, nothing is locked and nothing is stored.
	DryRun bool
	// Version of the program, for the journal.
	Version string
	// SSHUsers are the accounts that Conns logged in as, by node, for the journal.
	SSHUsers map[string]string
	// OnEvent is called with each event after it is durable and before the run
	// goes on. It must not call Wait.
	OnEvent func(Event)
	// Now is the clock; nil is time.Now.
	Now func() time.Time
	// Lease keeps others off the cluster; nil is LocalLease in Dir.
	Lease Lease
	// Replan is called by Start once it holds the lease, because another run may have changed the cluster until then.
	// It returns Plan, or Plan made again from newer facts. nil keeps Plan.
	Replan func() (Plan, error)
	// Mirror copies plan and journal to the nodes; nil does not.
	Mirror Mirror
	// Jobs runs commands with Detach in sessions of their own on the nodes; nil
	// runs them as any other, and they end with their connection.
	Jobs Jobs
	// Asker is asked whether to try again where a node refuses root's rights in
	// the middle of a run. nil, or a no, ends the step there.
	Asker Asker

	openJournal func(path string) (file, error) // of tests
}

// Run is a procedure on its way. It goes on by itself until it ends; Wait
// waits for that.
type Run struct {
	id, dir string
	plan    Plan
	conns   Conns
	dry     bool
	now     func() time.Time
	version string

	operator *Operator
	state    State // of the parts that ran before
	recorder recorder
	values   values
	facts    facts
	lease    runLease
	jobs     Jobs
	asker    Asker
	book     jobBook
	readings readings
	// strangers is empty for a run that this machine began.
	strangers strangers
	control   control
	ahead     *ahead // nil for a run that was approved before it began

	done   chan struct{}
	result Result
}

func newRun(o Options) (*Run, error) {
	p := o.Plan
	if p.Manual {
		return nil, ErrManual
	}
	if blocked := p.Blocked(); len(p.Stages) == 0 && len(blocked) > 0 {
		return nil, &RefusedError{Findings: blocked}
	}
	if err := p.validate(false); err != nil {
		return nil, err
	}
	hash, err := HashOf(p)
	if err != nil {
		return nil, err
	}
	if hash != p.Hash {
		return nil, fmt.Errorf("%w: the plan was altered after it was built", ErrPlanStale)
	}
	r := &Run{
		plan: p, conns: o.Conns, jobs: o.Jobs, asker: o.Asker, dry: o.DryRun, now: o.Now, version: o.Version,
		operator: IdentifyOperator(o.SSHUsers), state: Replay(nil),
		values: values{all: map[string]string{}}, control: newControl(), done: make(chan struct{}),
	}
	if r.now == nil {
		r.now = time.Now
	}
	r.recorder = recorder{now: r.now, onEvent: o.OnEvent, lease: &r.lease, feed: newFeed(p.nodes()), panes: map[string]*pane{}}
	r.facts = facts{plan: &r.plan, now: r.now, approval: Approval{
		Confirm: o.Approval.Confirm, Overrides: maps.Clone(o.Approval.Overrides), TakeOver: o.Approval.TakeOver,
	}}
	return r, nil
}

// setID names the run, and its folder among those of all runs.
func (r *Run) setID(id, runs string) {
	r.id, r.recorder.run = id, id
	if !r.dry {
		r.dir = filepath.Join(runs, id)
	}
}

// confirmed checks that the cluster's name was typed, if the plan destroys.
func (r *Run) confirmed() error {
	if r.dry || !r.plan.Destroys() || r.facts.approval.Confirm == r.plan.Cluster {
		return nil
	}
	return fmt.Errorf("%w: the plan is destructive; confirm it with the exact cluster name", ErrNotConfirmed)
}

// acquire takes the lease, unless the run is dry.
func (r *Run) acquire(ctx context.Context, o Options) error {
	if r.dry {
		return nil
	}
	return r.lease.acquire(ctx, o, newHolder(r.plan.Cluster, r.id, r.now()))
}

// noteLease journals the lease's notes.
func (r *Run) noteLease() {
	for _, m := range r.lease.notes() {
		_, _ = r.recorder.emit(Event{Type: Warning, Text: m})
	}
}

func (r *Run) opening(t EventType) Event {
	approval := r.facts.approval
	return Event{Type: t, Schema: EventSchema, Hash: r.plan.Hash, Version: r.version,
		Approval: &approval, Operator: r.operator, DryRun: r.dry, Text: r.plan.Title}
}

// launch starts the run's goroutine, which ends with Done.
func (r *Run) launch(ctx context.Context, mirror Mirror) {
	for _, node := range r.plan.nodes() {
		p := &pane{node: node, feed: r.recorder.feed, now: r.now}
		if r.dir != "" {
			p.path = transcriptPath(r.dir, node)
		}
		r.recorder.panes[node] = p
	}
	if r.ahead == nil {
		r.startMirror(mirror)
	} else {
		r.ahead.mirror = mirror
	}
	r.result.Run, r.result.Started = r.id, r.now()
	ctx, cancel := context.WithCancelCause(ctx)
	r.control.abort = cancel
	go func() {
		defer close(r.done)
		defer cancel(nil)
		r.main(ctx)
	}()
}

// ID names the run.
func (r *Run) ID() string { return r.id }

// Dir is the folder of the run; empty in a dry run.
func (r *Run) Dir() string { return r.dir }

// Feed is what can be seen of the run.
func (r *Run) Feed() *Feed { return r.recorder.feed }

// Since is Feed().Since.
func (r *Run) Since(seq uint64, max int) ([]Event, uint64) { return r.recorder.feed.Since(seq, max) }

// Output is Feed().Output.
func (r *Run) Output(node string, seq uint64, max int) ([]OutputLine, uint64) {
	return r.recorder.feed.Output(node, seq, max)
}

// Done is closed when the run has ended and its lease is released.
func (r *Run) Done() <-chan struct{} { return r.done }

// Wait waits for the end.
func (r *Run) Wait() Result {
	<-r.done
	return r.result
}

// Values are the slots that are set, for reports.
func (r *Run) Values() map[string]string { return r.values.copy() }
