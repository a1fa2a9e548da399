package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
)

func TestTimingFollowsTheSlowestNode(t *testing.T) {
	at := func(ms int64, what EventType, step, node string, effect remote.Effect) Event {
		return Event{Time: time.UnixMilli(ms), Type: what, Stage: "s", Step: step, Node: node, Effect: effect}
	}
	start := at(0, StageStarted, "", "", "")
	for name, c := range map[string]struct {
		events []Event
		want   []StageTiming
	}{
		"two nodes": {[]Event{
			start, at(1, StepProbed, "copy", "n2", ""), at(2, StepIntent, "other", "n1", remote.Change),
			at(21, StepIntent, "copy", "n2", remote.Change), at(30, StepDone, "other", "n1", remote.Change),
			at(321, CommandEnd, "copy", "n1", remote.Change), at(400, CommandEnd, "copy", "n2", remote.Read),
			at(4321, StepDone, "copy", "n2", remote.Change), at(4321, StepIntent, "wait", "n2", remote.Read),
			at(54321, StepDone, "wait", "n2", remote.Read), at(54322, StageDone, "", "", ""),
		}, []StageTiming{{"s", "n2", 54321, Phases{1, 20, 300, 4000, 50000}}}},
		"a guard refuses": {
			[]Event{start, at(5, StepProbed, "a", "n1", ""), at(75, StepFailed, "a", "n1", "")},
			[]StageTiming{{"s", "n1", 75, Phases{Precheck: 5, Preflight: 70}}},
		},
		"a step without an intent fails": {
			[]Event{start, at(40, StepFailed, "verify", "n1", remote.Read)},
			[]StageTiming{{"s", "n1", 40, Phases{ReadOnly: 40}}},
		},
		"killed, and resumed much later": {[]Event{
			start, at(5, StepIntent, "a", "n1", remote.Change), at(9000, RunResumed, "", "", ""),
			at(9000, StageStarted, "", "", ""), at(9007, StepProbed, "a", "n1", ""), at(9008, StepSkipped, "a", "n1", ""),
		}, []StageTiming{{"s", "n1", 5, Phases{Preflight: 5}}, {"s", "n1", 8, Phases{Precheck: 8}}}},
		"the clock is set back": {
			[]Event{start, at(5, StepIntent, "a", "n1", remote.Change), at(-900, StepDone, "a", "n1", remote.Change)},
			[]StageTiming{{"s", "n1", 5, Phases{Preflight: 5}}},
		},
	} {
		if got := Replay(c.events).Timing; !slices.Equal(got, c.want) {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got, c.want)
		}
	}
}

func TestTimingOfARunCoversEachStage(t *testing.T) {
	o := options(newLocal(t), build(t, demo()))
	r, _ := run(t, o)
	_, events, err := LoadRun(o.Dir, r.ID())
	state := Replay(events)
	if err != nil || len(state.Timing) != len(o.Plan.Stages) {
		t.Fatalf("got %+v, %v", state.Timing, err)
	}
	for i, stage := range o.Plan.Stages {
		began := events[slices.IndexFunc(events, func(e Event) bool { return e.Stage == stage.ID })].Time
		var want int64
		for _, step := range stage.Steps {
			want = max(want, state.Step(step.ID).Ended.Sub(began).Milliseconds())
		}
		got := state.Timing[i]
		if got.Stage != stage.ID || got.Total != want || got.Precheck+got.Preflight+got.Commands+got.Verification+got.ReadOnly != want {
			t.Errorf("stage %s took %d ms, got %+v", stage.ID, want, got)
		}
	}
}
