package engine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// A run may begin while its plan is still being read. Its first stages then do what changes nothing that is in
// use and takes most of the time, as when each node unpacks a snapshot. The next stage waits for Approve. Where
// the approval does not come, what was prepared is taken away again, and nothing tells that there was a run.

// aheadFor is how long a run that nobody approves keeps others off the cluster.
const aheadFor = 15 * time.Minute

// cleanupTime bounds how long the nodes have for taking away what was prepared.
const cleanupTime = time.Minute

// ErrWithdrawn is the answer to an approval that came when the run had ended, or was ending.
var ErrWithdrawn = errors.New("the staged files were removed")

// ahead is what a run has that began before it was approved.
type ahead struct {
	last   int    // the last stage that may run before
	mirror Mirror // begins with the approval: until then nobody else could go on with the run

	prepared chan struct{} // closed when those stages are done
	approved chan struct{} // closed by Approve

	mu        sync.Mutex
	withdrawn bool
}

// newAhead finds the stage up to which a run may go before it is approved.
func newAhead(o Options) (*ahead, error) {
	if o.Ahead == "" {
		return nil, nil //nolint:nilnil // it is an ordinary run
	}
	last := slices.IndexFunc(o.Plan.Stages, func(s Stage) bool { return s.ID == o.Ahead })
	if last < 0 || o.DryRun {
		return nil, fmt.Errorf("%w: nothing can be staged before step %q", ErrInvalidPlan, o.Ahead)
	}
	for _, s := range o.Plan.Stages[:last+1] {
		if s.Destroys() {
			return nil, fmt.Errorf("%w: step %s is destructive and cannot start before approval", ErrInvalidPlan, s.ID)
		}
	}
	return &ahead{last: last, prepared: make(chan struct{}), approved: make(chan struct{})}, nil
}

// Prepared is closed when everything is done that a run may do before it is approved. It never is where the run
// ends before that.
func (r *Run) Prepared() <-chan struct{} { return r.ahead.prepared }

// Approve lets a run go on that began with Options.Ahead. plan is its own plan, made again just now: while it was
// read, the data that it would set aside may have changed. The guards of that plan are asked, as by Start; whatever
// refuses leaves the run waiting. ErrWithdrawn says that there is no run any more.
func (r *Run) Approve(ctx context.Context, plan Plan, a Approval) error {
	if plan.Hash != r.plan.Hash {
		return ErrPlanStale
	}
	before := r.facts.approve(a)
	err := r.confirmed()
	var findings []Finding
	if err == nil {
		findings, err = r.facts.ask(plan.Checks)
	}
	if err = errors.Join(err, refusal("", findings)); err != nil {
		r.facts.approve(before)
		return err
	}
	r.ahead.mu.Lock()
	defer r.ahead.mu.Unlock()
	if r.ahead.withdrawn {
		return ErrWithdrawn
	}
	if _, err := r.recorder.emit(Event{Type: RunApproved, Approval: &a, Operator: r.operator}); err != nil {
		return err
	}
	r.recorder.emitFindings("", nil, r.plan.unsaid(findings))
	r.recorder.emitting.Lock()
	r.startMirror(r.ahead.mirror)
	r.recorder.emitting.Unlock()
	close(r.ahead.approved)
	return nil
}

// unsaid are the findings that were others when the plan was made.
func (p Plan) unsaid(findings []Finding) []Finding {
	return slices.DeleteFunc(findings, func(f Finding) bool {
		return slices.ContainsFunc(p.Guards, func(g Finding) bool {
			return g.ID == f.ID && g.Result == f.Result && reflect.DeepEqual(g.Reason, f.Reason)
		})
	})
}

// awaitApproval is the place before a stage where a run waits that is ahead of its approval.
func (a *ahead) awaitApproval(ctx context.Context, stage int, c *control) error {
	if a == nil || stage != a.last+1 {
		return nil
	}
	close(a.prepared)
	limit := time.NewTimer(aheadFor)
	defer limit.Stop()
	select {
	case <-a.approved:
		return nil
	case <-c.stopped:
		return c.why
	case <-ctx.Done():
		return interrupted(ctx)
	case <-limit.C:
		return ErrNotConfirmed
	}
}

// withdraw takes away what was prepared, unless it was approved meanwhile, and reports whether nothing is left.
func (r *Run) withdraw(ctx context.Context) bool {
	a := r.ahead
	if a == nil {
		return false
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	select {
	case <-a.approved:
		return false
	default:
	}
	a.withdrawn = true
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTime)
	defer cancel()
	steps := r.plan.undoable(a.last)
	clean := true
	for _, err := range remote.Each(steps, func(_ int, s stepOf) error {
		x := &Exec{run: r, stage: s.stage, step: s.step, phase: inUndo}
		_, err := protect("rolling back "+s.step.ID, func() (struct{}, error) {
			defer x.over()
			return struct{}{}, x.RunAll(ctx, s.step.Undo)
		})
		return err
	}) {
		if err != nil {
			clean = false
			_, _ = r.recorder.emit(Event{Type: Warning, Text: msg.M("engine.not-withdrawn", "error", err.Error()), Error: clip(err.Error())})
		}
	}
	return clean
}

// stepOf is a step with its stage.
type stepOf struct {
	stage string
	step  *Step
}

// undoable lists what can be taken away again of the stages up to last.
func (p Plan) undoable(last int) []stepOf {
	var all []stepOf
	for _, stage := range p.Stages[:last+1] {
		for i := range stage.Steps {
			if len(stage.Steps[i].Undo) > 0 {
				all = append(all, stepOf{stage.ID, &stage.Steps[i]})
			}
		}
	}
	return all
}

// forget removes the folder of a run of which nothing is left anywhere.
func (r *Run) forget() {
	if err := os.RemoveAll(r.dir); err != nil {
		r.result.Err = errors.Join(r.result.Err, fmt.Errorf("removing the run directory: %w", err))
	}
}
