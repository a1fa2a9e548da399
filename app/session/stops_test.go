package session

import (
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
)

func TestOnlyACompletedStopStepIsAStop(t *testing.T) {
	began := time.Date(2026, 11, 3, 2, 0, 0, 0, time.UTC)
	ended := began.Add(time.Second)
	state := engine.State{Run: "oak", Steps: map[string]engine.StepState{
		"stop/m1":  {Status: engine.StatusDone, Started: began, Ended: ended},
		"stop/m2":  {Status: engine.StatusSkipped},
		"stop/m3":  {Status: engine.StatusFailed},
		"start/m1": {Status: engine.StatusDone},
	}}
	plan := engine.Plan{Stages: []engine.Stage{{Steps: []engine.Step{{ID: "stop/m1"}, {ID: "stop/m2"}, {ID: "stop/m3"}, {ID: "stop/m4"}, {ID: "start/m1"}}}}}
	if got, want := findStops(plan, state), []etcdops.RunStop{{Run: "oak", Node: "m1", Started: began, Ended: ended}}; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestStopsAreReadOnlyForAStoppedMemberThatNoRunHolds(t *testing.T) {
	t.Parallel()
	runs := restoreLog{session: openStoredRuns(t, "0df1983a").Session}
	list := func(service nodeops.ServiceFacts) []etcdops.RunStop {
		return runs.listStops(etcdops.Facts{Nodes: []nodeops.NodeFacts{{Service: service}}})
	}
	for _, service := range []nodeops.ServiceFacts{{State: nodeops.ServiceRunning}, {State: nodeops.ServiceStopped, Held: true}} {
		if stops := list(service); stops != nil || runs.read != nil {
			t.Errorf("%+v has the runs read: %+v", service, stops)
		}
	}
	stops := list(nodeops.ServiceFacts{State: nodeops.ServiceStopped})
	if len(stops) == 0 || slices.ContainsFunc(stops, func(s etcdops.RunStop) bool { return !changesHistory(s.Run) || s.Ended.IsZero() }) {
		t.Errorf("the stored restores have the stops %+v", stops)
	}
}

func TestAStopSaysWhetherItsRunMovedTheData(t *testing.T) {
	plan := engine.Plan{Stages: []engine.Stage{{Steps: []engine.Step{{ID: "stop/m1"}}}}}
	for id, want := range map[string]bool{"aside/m1": true, "restored-aside/m1": true, "back/m1": true, "aside/m2": false, "env/m1": false} {
		done := engine.StepState{Status: engine.StatusDone, Runs: 1}
		state := engine.State{Steps: map[string]engine.StepState{"stop/m1": done, "place/m1": {Status: engine.StatusSkipped}, id: done}}
		if got := findStops(plan, state); len(got) != 1 || got[0].MovedData != want {
			t.Errorf("after %s: got %+v", id, got)
		}
	}
}
