package ui

import (
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// leave makes each completed run leave the next of the scenarios, and the one after those a working cluster.
func leave(scenarios ...string) func(*fake) {
	return func(f *fake) { f.then, f.todo, f.kubernetes = scenarios, []report.Todo{}, etcdops.KubernetesWorking }
}

// toNextDiagnosis runs the recommended fix, and presses enter on its result and on its report.
func (d *driver) toNextDiagnosis() *driver {
	d.toExecute().pass(15 * time.Second)
	return d.press("enter", "enter")
}

func TestEnterLeadsFromOneFixToTheNext(t *testing.T) {
	d := drive(t, "en", "quorum-lost", 120, 36, leave("one-down"))
	d.toDiagnose().press("enter")
	d.press("enter", "enter")
	d.write("nova-prod")
	d.press("enter").pass(time.Minute)
	d.press("enter").shows("REPORT", "enter continue")
	d.press("enter").shows("Waiting up to 90s")
	d.press("enter")
	if len(d.f.planned) != 1 {
		t.Fatalf("a fault that was seen once after a run is planned: %+v", d.f.planned)
	}
	d.pass(2 * workflows.SettleInterval)
	d.showsRow("› Rejoin member", "★ recommended")
	d.toNextDiagnosis().shows("Repaired: etcd is healthy, and Kubernetes works.")
	d.press("a").shows("Repaired")

	d.f.cured, d.f.hold = false, "screens.FactsCollected"
	d.pass(2 * time.Second)
	d.hides("Repaired")
	d.f.hold = ""
	d.pass(2 * time.Second)
	d.update(d.held)
	d.showsRow("› Rejoin member", "★ recommended") // This is another incident.
}

func TestEnterDoesNotOfferAFixTwice(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, leave("one-down"))
	d.toNextDiagnosis().pass(workflows.SettleLimit)
	d.shows("(Rejoin member) has already run")
	d.press("enter", "esc", "enter", "esc")
	if len(d.f.planned) != 1 {
		t.Fatalf("planned %+v", d.f.planned)
	}
	d.press("f", "enter").shows("PLAN", "Rejoin etcd2")
}

func TestCertainCauseForAPersonIsNotWaitedFor(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, leave("outside"))
	d.toNextDiagnosis().pass(2 * workflows.SettleInterval)
	d.shows("Not repaired yet", "Renew the certificate")
}

func TestReportLeavesTasksUntilTheClusterIsRepaired(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, leave())
	d.f.todo = []report.Todo{
		{Text: msg.Raw("Restart the kubelets."), Procedure: nodeops.ProcedurePostRestore},
		{Text: msg.M("report.todo.procedure", "why", msg.Raw("Restart etcd3.")), Procedure: nodeops.ProcedureRestart},
	}
	d.toExecute().pass(15 * time.Second)
	d.press("enter").shows("enter continue")
	d.press("tab").shows("enter start task", "› [ ] Restart the kubelets.")
	d.press("tab", "enter").shows("1 Cluster")
}

func TestEnterMakesAStalePlanAgain(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, func(f *fake) { f.startErr = engine.ErrPlanStale })
	d.toExecute().press("enter").shows("enter plan again")
	d.press("enter").hides("plan again")
	if len(d.f.planned) != 2 {
		t.Errorf("planned %+v", d.f.planned)
	}
}

func TestFixesAreOfferedAtOnceAfterARollback(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, func(f *fake) { costlyRollback(f); leave("one-down")(f) }).toRollback().press("enter")
	d.write("nova-prod")
	d.f.unfinished = nil
	d.press("enter").pass(time.Minute)
	d.press("enter", "esc").pass(time.Second)
	d.shows("★ recommended")
}
