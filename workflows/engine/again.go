package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

// Again is what a procedure says of a run that is to be gone on with: hours or days may
// have passed, and others may have worked on the cluster.
type Again struct {
	// Overtaken says, where it is not zero, how the cluster was repaired without the run,
	// so that nothing of it is left to do. The run is then closed.
	Overtaken msg.Msg
	// Guards decide whether what is left to do is still right. They must not judge what
	// the run itself has made.
	Guards []Guard
}

// ErrOvertaken says that the cluster was repaired without the run, which is closed.
var ErrOvertaken = errors.New("the run was superseded")

// OvertakenError names the run, and says how the cluster was repaired without it. It
// matches ErrOvertaken, and ErrRefused, because nothing was changed.
type OvertakenError struct {
	Run string
	Why msg.Msg
}

// Error names the run.
func (e *OvertakenError) Error() string { return fmt.Sprintf("%v: %s", ErrOvertaken, e.Run) }

// Unwrap is ErrOvertaken and ErrRefused, and the sentence for people.
func (e *OvertakenError) Unwrap() []error {
	return []error{ErrOvertaken, ErrRefused, msg.Error{Msg: msg.M("runs.overtaken", "run", e.Run, "why", e.Why)}}
}

// admitAgain judges on fresh facts whether a resumed run may go on. Where nothing was
// begun, the plan's own guards decide as they did at its start.
func (r *Run) admitAgain(ctx context.Context) (findings []Finding, overtaken msg.Msg, err error) {
	if r.dry || r.plan.Again == nil {
		if r.state.Begun {
			return nil, msg.Msg{}, nil
		}
		findings, err = r.admitPlan(ctx)
		return findings, msg.Msg{}, err
	}
	if err := r.facts.refresh(ctx, FreshFor, nil); err != nil {
		return nil, msg.Msg{}, fmt.Errorf("refreshing the cluster state: %w", err)
	}
	again, err := protect("re-evaluating the run", func() (Again, error) { return r.plan.Again(r.state), nil })
	if err != nil || !again.Overtaken.Zero() {
		return nil, again.Overtaken, err
	}
	guards := again.Guards
	if !r.state.Begun {
		guards = r.plan.Checks
	}
	if findings, err = r.facts.ask(guards); err != nil {
		return findings, msg.Msg{}, err
	}
	return findings, msg.Msg{}, refusal("", findings)
}

// overtake closes the run, here and in its copies.
func (r *Run) overtake(why msg.Msg, mirror Mirror) error {
	_, err := r.recorder.emit(Event{Type: RunOvertaken, Text: why})
	r.startMirror(mirror)
	r.recorder.mirror.close()
	return errors.Join(err, r.recorder.closeFiles())
}

// Close ends an unfinished run for good, here and in its copies. Options.Plan is the stored one: none of it is run.
func Close(ctx context.Context, o Options, id string, why msg.Msg) (err error) {
	r := &Run{plan: o.Plan, conns: o.Conns, now: time.Now}
	r.recorder = recorder{now: r.now, lease: &r.lease, feed: newFeed(o.Plan.nodes())}
	r.setID(id, o.Dir)
	if err := r.acquire(ctx, o); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.lease.release()) }()
	_, journal, err := loadRun(o.Dir, id)
	if err != nil {
		return err
	}
	state := Replay(journal.events)
	if state.Outcome == OutcomeDone || !state.Overtaken.Zero() {
		return nil
	}
	r.recorder.seq = state.LastSeq
	if r.recorder.journal, err = openJournal(r.dir, journal.size, o.openJournal); err != nil {
		return err
	}
	return r.overtake(why, o.Mirror)
}
