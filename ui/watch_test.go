package ui

import (
	"context"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/workflows/engine"
)

// Watch implements backend.Backend: the fake plays the run of another process.
func (f *fake) Watch(context.Context, string) (backend.Run, engine.Plan, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	p := f.plan2()
	f.started = newFakeRun(f, p, "done")
	return f.started, p, nil
}

func repairedByAnn(f *fake) {
	f.unfinished = []engine.RunInfo{{
		ID: "20261103-135500-rejoin-1", Title: msg.Raw("Rejoin etcd1 on master-1"), Started: epoch.Add(-8 * time.Minute),
		Active: true, Changed: true, StageAt: 3, Stages: 9, Stage: msg.Raw("Stop etcd1"),
		Step: msg.Raw("Stop etcd on master-1"), StepSince: epoch.Add(-time.Minute),
		Process: engine.Holder{Owner: "ann", PID: 4711, Since: epoch.Add(-8 * time.Minute)},
	}}
}

// TestRepairUnderWayIsShownFirst: somebody who opens the wizard beside a repair is told
// of it on every screen before anything else, also on a small one, and can watch and
// leave it. No other repair is recommended.
func TestRepairUnderWayIsShownFirst(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, repairedByAnn)
	d.shows("Repair in progress: Rejoin etcd1", "step 3 of 9", "Stop etcd on master-1", "ann", "Watch the run")
	d.pass(2 * time.Second)
	d.press("down", "enter")
	d.pass(time.Second)
	d.shows("1 Cluster", "Repair in progress: Rejoin etcd1", "step 3 of 9")
	d.hides("Recommended", "recommended", "Rejoin member")
	d.press("enter", "enter")
	d.pass(time.Second)
	d.shows("step 1/7", "Take a safety snapshot", "read-only")
	d.hides("pause")
	if d.m.s.Run.IsActive() {
		t.Error("the wizard says that it changes things")
	}
	d.press("esc")
	d.shows("1 Cluster")
	if d.f.runs != 0 {
		t.Errorf("%d runs were begun", d.f.runs)
	}
}

// TestRefusedPlanPromisesNothing: of a plan that a guard blocks for good there are no
// stages, and what it would have kept or put back is not said.
func TestRefusedPlanPromisesNothing(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toDiagnose()
	d.run(d.m.s.Screens.Push(screens.NewReview(d.m.s, engine.Plan{
		Title: msg.Raw("Roll back run 7"), Kept: msg.Raw("The old data is moved back."), Estimate: 15, Cluster: "nova-prod",
		Guards: []engine.Finding{{ID: "rollback-possible", Result: engine.Block, Reason: msg.Raw("etcd1 was removed")}},
	}, backend.PlanRequest{Procedure: nodeops.ProcedureRollback, Run: "7"})))
	d.shows("Roll back run 7", "cannot run", "etcd1 was removed")
	d.hides("steps", "15s", "moved back", "Data loss")
}

// TestOvertakenRunGoes: a run that turns out to be needless is not offered again.
func TestOvertakenRunGoes(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, unfinished)
	d.f.startErr = &engine.OvertakenError{Run: "run-1", Why: msg.M("again.healthy")}
	d.pass(2 * time.Second)
	d.press("enter")
	d.f.unfinished = nil // the backend has closed it
	d.press("y")
	d.shows("was repaired without this run")
	d.press("esc")
	d.hides("Unfinished run")
}
