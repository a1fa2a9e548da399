package runhistory

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// Printer translates messages and durations. The wizard and the commands share one.
type Printer interface {
	T(id string, pairs ...any) string
	Ago(d time.Duration) string
	Short(d time.Duration) string
}

// DescribeStage returns the number and the title of the last step that a run has begun.
func DescribeStage(r engine.RunInfo) msg.Msg {
	if r.StageAt == 0 {
		return msg.M("runs.stage.none")
	}
	return msg.M("runs.stage", "at", r.StageAt, "of", r.Stages, "stage", r.Stage, "done", r.IsStageDone && r.Resumable && !r.Active)
}

// Describe says in a few sentences what a run is doing, since when and where, or how far
// it came and when it stopped. The first one is the one that matters.
func Describe(p Printer, r engine.RunInfo, now time.Time) []string {
	by := r.Process
	if r.Holder != nil {
		by = r.Holder.Holder
	}
	if by.Since.IsZero() {
		by.Since = r.Started
	}
	stage := DescribeStage(r)
	var said []string
	say := func(id string, pairs ...any) { said = append(said, p.T(id, pairs...)) }
	if !r.Active {
		last := r.Ended
		if last.IsZero() { // it died
			last = r.Started
		}
		if r.Why.Zero() {
			say("runs.open", "what", r.Title, "run", r.ID)
		} else {
			say("runs.open.judged", "what", r.Title, "run", r.ID)
		}
		say("runs.open.at", "stage", stage, "age", p.Ago(now.Sub(last)))
		if standing := DescribeStanding(r); !standing.Zero() {
			said = append(said, p.T(standing.ID, "why", r.Why))
		}
		return said
	}
	if r.Awaits {
		say("runs.awaits", "what", r.Title, "run", r.ID)
	} else {
		say("runs.underway", "what", r.Title, "run", r.ID)
	}
	switch {
	case r.Awaits:
	case r.Step.Zero():
		say("runs.underway.at", "stage", stage)
	default:
		say("runs.underway.step", "stage", stage, "step", r.Step, "time", p.Short(now.Sub(r.StepSince)))
	}
	since := by.Since.Local().Format(time.DateTime)
	if r.Holder == nil {
		say("runs.underway.here", "since", since, "owner", by.Owner, "pid", by.PID)
	} else {
		say("runs.underway.elsewhere", "since", since, "owner", by.Owner, "host", by.Host, "seconds", int(r.Holder.Age.Seconds()))
	}
	return said
}

// DescribeStanding returns what keeps a judged run from being resumed now, and what becomes of it; zero if nothing does.
func DescribeStanding(r engine.RunInfo) msg.Msg {
	id, known := map[engine.Standing]string{
		engine.MustRollBack: "runs.standing.roll-back", engine.Waiting: "runs.standing.waiting",
		engine.Superseded: "runs.standing.superseded", engine.Obsolete: "runs.standing.obsolete",
	}[r.Standing]
	if !known || r.Why.Zero() {
		return msg.Msg{}
	}
	return msg.M(id, "why", r.Why)
}
