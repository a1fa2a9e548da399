package engine

import (
	"errors"
	"maps"
	"strings"
	"sync"
	"time"
)

// recorder keeps the record of a run: its events in journal and feed, the journal's copies on the
// nodes, and each node's transcript.
type recorder struct {
	run     string // the ID
	now     func() time.Time
	onEvent func(Event)
	lease   *runLease
	feed    *Feed
	panes   map[string]*pane

	emitting sync.Mutex // order of events: journal, feed, OnEvent
	seq      uint64
	journal  *journal // nil in a dry run
	mirror   *mirror
	ioErr    error // the first error of the journal, or a panic of OnEvent
}

// emit numbers an event, journals it if it is of that kind, puts it into the
// feed and calls OnEvent. The error is that of the journal; the first one
// stays, and the run stops at its next boundary.
func (rec *recorder) emit(e Event) (seq uint64, err error) {
	rec.emitting.Lock()
	defer rec.emitting.Unlock()
	rec.seq++
	e.Seq, e.Time, e.Run = rec.seq, rec.now().UTC(), rec.run
	if rec.journal != nil && e.journalled() {
		sync := (e.Type != CommandStart && e.Type != CommandEnd) || rank(e.Effect) > 1
		if err = rec.journal.write(e, sync); err != nil && rec.ioErr == nil {
			rec.ioErr = err
		}
		rec.mirror.grew(rec.journal.size)
	}
	rec.feed.event(e)
	if e.Type == StageStarted || e.Type == StepIntent {
		rec.lease.doing(strings.TrimSpace(e.Stage + " " + e.Step))
	}
	if rec.onEvent != nil {
		_, errPanic := protect("OnEvent", func() (struct{}, error) { rec.onEvent(e); return struct{}{}, nil })
		if errPanic != nil && rec.ioErr == nil {
			rec.ioErr = errPanic
		}
	}
	return e.Seq, err
}

// journalled tells which events are written to the journal.
func (e Event) journalled() bool {
	switch e.Type {
	case Note, WouldRun, Paused, Continued:
		return false
	case GuardChecked:
		return e.Finding == nil || e.Finding.Result != Pass
	case RunStarted, RunResumed, StageStarted, StageDone, StepProbed, StepSkipped, StepIntent,
		CommandStart, CommandEnd, StepDone, StepFailed, ValueSet, Warning, RunStopped, RunDone, RunOvertaken, RunApproved:
	}
	return true
}

// failure is the first error of writing journal or transcripts.
func (rec *recorder) failure() error {
	rec.emitting.Lock()
	err := rec.ioErr
	rec.emitting.Unlock()
	for _, p := range rec.panes {
		err = errors.Join(err, p.failure())
	}
	return err
}

func (rec *recorder) emitFindings(stage string, step *Step, findings []Finding) {
	for i := range findings {
		e := Event{Type: GuardChecked, Stage: stage, Finding: &findings[i], Text: findings[i].Reason}
		if step != nil {
			e.Step, e.Node = step.ID, step.Node
		}
		_, _ = rec.emit(e)
	}
}

func (rec *recorder) closeFiles() error {
	var errs []error
	if rec.journal != nil {
		errs = append(errs, rec.journal.close())
		rec.journal = nil
	}
	for _, p := range rec.panes {
		errs = append(errs, p.close())
	}
	return errors.Join(errs...)
}

// values are the slots.
type values struct {
	mu  sync.Mutex
	all map[string]string
}

func (v *values) get(name string) (string, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	value, ok := v.all[name]
	return value, ok
}

func (v *values) set(name, value string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.all[name] = value
}

func (v *values) copy() map[string]string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return maps.Clone(v.all)
}
