package screens

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// runProgress is how far a run is, by the events that it has sent.
type runProgress struct {
	plan    engine.Plan
	events  []engine.Event
	state   engine.State
	active  map[string]activity // by node: the step under way
	notes   map[string]msg.Msg  // by node: the last word of progress
	touched map[string]bool     // nodes on which something was changed

	paused bool
	ended  bool
	result engine.Result

	startedAt time.Time     // after the approval; as in the report, a resume does not move it
	left      time.Duration // the run still took at leftAt, see forecast
	leftAt    time.Time
}

// findActivity returns the step that a node is at. A watched run that was killed leaves its steps open, so an ended one has none.
func (r *runProgress) findActivity(node string) activity {
	if r.ended {
		return activity{}
	}
	return r.active[node]
}

// findNote returns a node's latest progress note while the run goes on.
func (r *runProgress) findNote(node string) msg.Msg {
	if r.ended {
		return msg.Msg{}
	}
	return r.notes[node]
}

func (r *runProgress) measureElapsed(now time.Time) time.Duration {
	switch {
	case r.startedAt.IsZero():
		return 0
	case r.ended:
		return r.state.Updated.Sub(r.startedAt).Round(time.Second) // as the result's headline does
	}
	return now.Sub(r.startedAt)
}

// wasRefused reports whether the run has ended before it began.
func (r *runProgress) wasRefused() bool {
	return r.result.Outcome == engine.OutcomeRefused || r.result.Outcome == engine.OutcomeLocked
}

// activity is the step that a node is at.
type activity struct {
	step  string
	since time.Time
}

// record keeps what the screen says beside the state that Replay adds up, and reports whether a node has begun a step.
func (r *runProgress) record(ev engine.Event) (began bool) {
	switch ev.Type {
	case engine.StepProbed, engine.StepIntent:
		r.touches(ev)
		if r.active[ev.Node].step != ev.Step {
			r.active[ev.Node] = activity{step: ev.Step, since: ev.Time}
			began = true
		}
	case engine.StepDone, engine.StepSkipped, engine.StepFailed:
		delete(r.active, ev.Node)
		delete(r.notes, ev.Node)
	case engine.Note:
		r.notes[ev.Node] = ev.Text
	case engine.Paused:
		r.paused = true
	case engine.RunResumed:
		if r.startedAt.IsZero() {
			r.startedAt = ev.Time
		}
		// What was under way when the run was cut off is not under way now.
		r.paused = false
		r.active = map[string]activity{}
		r.notes = map[string]msg.Msg{}
	case engine.Continued, engine.StageStarted:
		r.paused = false
	case engine.RunStopped, engine.RunDone, engine.RunOvertaken:
		r.paused = false
		r.active = map[string]activity{}
	case engine.RunStarted, engine.RunApproved:
		r.startedAt = ev.Time
	case engine.Warning, engine.StageDone, engine.GuardChecked, engine.CommandStart, engine.CommandEnd, engine.ValueSet, engine.WouldRun:
	}
	return began
}

// stage is the number of the stage that was begun last, -1 before the first.
func (r *runProgress) stage() int {
	return slices.IndexFunc(r.plan.Stages, func(st engine.Stage) bool { return st.ID == r.state.Stage })
}

// stepByID finds a step of the plan.
func (r *runProgress) stepByID(id string) (engine.Step, bool) {
	for _, st := range r.plan.Stages {
		for _, step := range st.Steps {
			if step.ID == id {
				return step, true
			}
		}
	}
	return engine.Step{}, false
}

// touches notes that a step which changes anything has begun on a node: what does
// not answer there from now on may have been stopped on purpose.
func (r *runProgress) touches(ev engine.Event) {
	if step, ok := r.stepByID(ev.Step); ok && step.Effect != "read" {
		r.touched[ev.Node] = true
	}
}

// forecast works out how long the run still takes, whenever a step has ended: by
// the plan's estimate at first, and the further it gets by its own pace. What was
// done before a resume, and pauses, say nothing of the pace.
func (r *runProgress) forecast() {
	all, done, before := 0, 0, 0
	for _, st := range r.plan.Stages {
		all += len(st.Steps)
	}
	var begun, at, pausedAt time.Time
	for _, ev := range r.events {
		switch ev.Type {
		case engine.RunStarted, engine.RunResumed, engine.RunApproved:
			begun, at, before = ev.Time, ev.Time, done
		case engine.StepDone, engine.StepSkipped:
			done, at = min(done+1, all), ev.Time
		case engine.Paused:
			pausedAt = ev.Time
		case engine.Continued:
			if !pausedAt.IsZero() {
				pause := ev.Time.Sub(pausedAt)
				begun, at = begun.Add(pause), at.Add(pause)
			}
		default:
		}
	}
	if all == 0 || begun.IsZero() || at.Equal(r.leftAt) {
		return
	}
	r.leftAt = at
	r.left = time.Duration(r.plan.Estimate) * time.Second * time.Duration(all-done) / time.Duration(all)
	if own := done - before; own > 0 {
		byPace := at.Sub(begun) * time.Duration(all-done) / time.Duration(own)
		r.left = (r.left*time.Duration(all-done) + byPace*time.Duration(own)) / time.Duration(all-before)
	}
}

// formatTimeLeft returns the forecast as it stands now, empty where there is none.
func (r *runProgress) formatTimeLeft(p *text.Printer, now time.Time) string {
	if r.ended || r.paused || r.leftAt.IsZero() || r.left <= 0 {
		return ""
	}
	left := r.left - now.Sub(r.leftAt)
	switch {
	case left < -r.left-10*time.Second:
		return p.T("ui.execute.late")
	case left < 5*time.Second:
		return p.T("ui.execute.soon")
	case left < time.Minute:
		left = (left + 4*time.Second).Truncate(5 * time.Second)
	default:
		left = (left + 29*time.Second).Truncate(30 * time.Second)
	}
	return p.T("ui.execute.left", "d", p.Duration(left))
}

// stopping says that the run ends soon, and what it still waits for.
func (r *runProgress) stopping() msg.Msg {
	nodes := slices.Sorted(maps.Keys(r.active))
	if len(nodes) == 0 {
		return msg.M("ui.execute.stopping")
	}
	return msg.M("ui.execute.stopping-on", "nodes", nodes)
}

// stopped reports that the run ended otherwise than well.
func (r *runProgress) stopped() bool { return r.ended && r.result.Outcome != engine.OutcomeDone }

// canRollBack: the run has stopped where there is still a way back.
func (r *runProgress) canRollBack() bool {
	return r.stopped() && engine.CanUndo(r.plan, r.state) == nil && !r.wasRefused()
}

// next is the stage that comes when a pause ends.
func (r *runProgress) next() msg.Msg {
	for _, st := range r.plan.Stages {
		if !slices.Contains(r.state.StagesDone, st.ID) {
			return st.Title
		}
	}
	return msg.Msg{}
}

// renderFailure says what failed, where, why, and what is known.
func (r *runProgress) renderFailure(p widget.Painter, w int) []string {
	var step engine.Step
	if r.result.FailedStep != nil {
		step = *r.result.FailedStep
	}
	at := max(0, r.stage())
	stage := msg.Msg{}
	if at < len(r.plan.Stages) {
		stage = r.plan.Stages[at].Title
	}
	args := []any{"title", step.Title, "node", r.result.FailedNode, "at", at + 1, "of", len(r.plan.Stages), "stage", stage,
		"done", len(r.state.StagesDone)}
	id := "ui.stopped.failed"
	switch {
	case errors.Is(r.result.Err, engine.ErrTerminalClosed):
		id = "ui.stopped.closed"
	case r.result.Outcome == engine.OutcomeInterrupted:
		id = "ui.stopped.interrupted"
	case r.result.Outcome == engine.OutcomeRefused:
		id = "ui.stopped.refused"
	case step.ID == "":
		id = "ui.stopped.other"
	case r.result.Outcome == engine.OutcomeUnknown:
		id = "ui.stopped.unknown"
	}
	out := p.Paragraph(theme.Bad, msg.M(id, args...), w, 3)
	out = append(out, p.Paragraph(theme.Plain, r.known(p.P), w, 2)...)
	if r.result.Err != nil && r.result.Outcome != engine.OutcomeInterrupted {
		out = append(out, p.Paragraph(theme.Dim, engine.Explain(r.result.Err), w, 2)...)
	}
	if !step.IfItFails.Zero() {
		out = append(out, p.Paragraph(theme.Plain, step.IfItFails, w, 2)...)
	}
	return out
}

// known counts what is done, and names what is not known.
func (r *runProgress) known(p *text.Printer) msg.Msg {
	done, all := 0, 0
	for _, st := range r.plan.Stages {
		for _, step := range st.Steps {
			all++
			if r.state.Step(step.ID).Status.Finished() {
				done++
			}
		}
	}
	unknown := make([]string, 0, len(r.result.Unknown))
	for _, id := range r.result.Unknown {
		title := id
		if step, ok := r.stepByID(id); ok {
			title = p.S(step.Title) + " (" + step.Node + ")"
		}
		unknown = append(unknown, title)
	}
	switch {
	case len(unknown) > 0:
		return msg.M("ui.stopped.known-unknown", "done", done, "all", all, "unknown", unknown)
	case !r.result.Changed:
		return msg.M("ui.stopped.unchanged")
	}
	for _, ev := range r.events {
		if ev.Type == engine.StepFailed && ev.Changed {
			return msg.M("ui.stopped.known-maybe", "done", done, "all", all)
		}
	}
	return msg.M("ui.stopped.known", "done", done, "all", all)
}
