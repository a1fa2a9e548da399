package ui

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// showsStyled wants the view to have a text with its styles.
func (d *driver) showsStyled(styled string) {
	d.t.Helper()
	if !strings.Contains(d.m.render(), styled) {
		d.t.Errorf("the screen does not show %q:\n%q", styled, d.m.render())
	}
}

// showsRedBand wants the band on the background of an outage.
func (d *driver) showsRedBand() {
	d.t.Helper()
	red, _, _ := strings.Cut(d.m.s.T.S(theme.Alarm, "|"), "|")
	d.showsStyled(red + " QUORUM LOST")
}

func TestOfferToResumeShowsTheState(t *testing.T) {
	d := drive(t, "en", "quorum-lost", 80, 24, unfinished)
	d.pass(time.Second)
	d.shows("Resume the run", "step 4 of 7")
	d.showsRedBand()
	d.showsRow("master-2", "crash loop")
	d.hides("are connected", "● connected")
}

func TestLostQuorumStaysRedWhenStale(t *testing.T) {
	d := drive(t, "en", "quorum-lost", 120, 36, nil).toDiagnose()
	d.f.hold = "*screens.polled"
	d.pass(7 * time.Second)
	d.shows("stale")
	d.showsRedBand()
}

func TestRunThatEndsWithoutQuorumIsRed(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, func(f *fake) { f.leaves = etcdops.ClusterQuorumLost }).toExecute()
	d.showsStyled(widget.Badge(d.m.s.T, theme.Accent, "RUNNING"))
	d.pass(15 * time.Second)
	d.showsStyled(widget.Badge(d.m.s.T, theme.Bad, "QUORUM LOST"))
	red, _, _ := strings.Cut(d.m.s.T.S(theme.Bad, "|"), "|")
	d.showsStyled(red + "■■■")
	d.press("enter").shows("QUORUM LOST", "── To do ──")
}

func TestPendingRecommendationNamesTheFix(t *testing.T) {
	todo := report.Todo{Text: msg.M("report.todo.procedure", "why", msg.Raw("Salvage from master-1: its data is intact."))}
	withCommand := report.Todo{Text: msg.M("rollback.todo", "run", "oak")}
	d := drive(t, "en", "one-down", 120, 36, func(f *fake) { f.todo = []report.Todo{todo, withCommand} }).toExecute()
	d.pass(15 * time.Second)
	d.shows("[ ] Salvage from master-1", "[ ] Or roll back this run")
	d.hides("novatui rollback")
}

func TestRowIsStoppedAsSoonAsItsStepEnds(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, func(f *fake) { f.hold = "screens.statusSeen" }).toExecute()
	d.showsRow("master-2", "crash loop")
	d.pass(3 * time.Second)
	d.showsRow("master-2", "✗ stopped")
	d.update(d.held) // It was asked for before the step.
	d.hides("crash loop")
}

func TestRowIsStartingAsSoonAsItsStepEnds(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, func(f *fake) { f.hold = "screens.statusSeen" }).toExecute()
	for i := 0; i < 100 && !strings.Contains(d.screen(), "starting"); i++ {
		d.pass(200 * time.Millisecond)
	}
	d.showsRow("master-2", "starting")
}

func TestRollbackAsksOnce(t *testing.T) {
	d := drive(t, "en", "healthy", 80, 24, costlyRollback).toRollback()
	d.shows("Undo not possible", "needs confirmation")
	d.press("enter").shows("takes it down again", "discards all writes", "type the cluster name")
	d.hides("rollback-serving", "rollback-writes")
	if d.press("enter"); len(d.f.approvals) > 0 {
		t.Fatal("the rollback has started without the name")
	}
	d.write("nova-prod")
	d.press("enter")
	want := map[string]string{"rollback-serving": "rollback-serving nova-prod", "rollback-writes": "rollback-writes nova-prod"}
	if a := d.f.approvals; len(a) != 1 || a[0].Confirm != "nova-prod" || !maps.Equal(a[0].Overrides, want) {
		t.Errorf("approved: %+v", a)
	}
}

func TestRollbackStillAsksForOtherOverrides(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, func(f *fake) {
		costlyRollback(f)
		f.blocks = append(f.blocks, f.restoreBlock())
	}).toRollback().press("enter")
	d.write("nova-prod")
	if d.press("enter").shows("Does not match restore anyway"); len(d.f.approvals) > 0 {
		t.Error("the name has overridden another check")
	}
}

// costlyRollback has a run whose rollback stops a working cluster and drops its writes.
func costlyRollback(f *fake) {
	unfinished(f)
	for _, id := range []string{"rollback-serving", "rollback-writes"} {
		reason := msg.Msg{ID: "guard." + id + ".block", Args: msg.Args{"aside": ".novatui-1104"}}
		f.blocks = append(f.blocks, engine.Finding{ID: id, Result: engine.Block, Reason: reason, Override: id + " nova-prod"})
	}
}

func (d *driver) toRollback() *driver {
	d.pass(time.Second)
	d.press("down", "down", "enter").pass(time.Second)
	return d
}

// stopManually has master-2 stopped, and diagnosed as that.
func stopManually(f *fake) {
	f.scenario, f.stopped = "one-down", "master-2"
	f.causes = []etcdops.Cause{{ID: "stopped-by-supervisor", Node: "master-2", Confidence: etcdops.Certain, Title: msg.Raw("stopped manually")}}
}

func TestStoppedMemberIsStartedIntoACrashLoop(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, stopManually).toDiagnose()
	d.shows("stopped manually")
	d.f.stopped, d.f.causes, d.f.hold = "", nil, "screens.FactsCollected"
	d.pass(3 * time.Second)
	d.showsRow("master-2", "crash loop")
	d.hides("stopped manually")
	d.update(d.held)
	d.shows("corrupt database")
}

func TestDiagnosisDuringAChangeIsRepeatedOnce(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil).toDiagnose()
	stopManually(d.f)
	d.pass(2 * time.Second)
	d.shows("stopped manually")
	d.f.causes = nil // No poll can tell.
	d.pass(3 * time.Second)
	d.shows("corrupt database")
	looks := d.f.looks
	if d.pass(5 * time.Second); d.f.looks != looks {
		t.Errorf("%d more diagnoses of a cluster that has not changed", d.f.looks-looks)
	}
}

func TestNoMemberIsGreenUnderNoSpace(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil).toDiagnose()
	d.f.alarms, d.f.alarmed, d.f.hold = []string{etcdops.AlarmNoSpace}, "master-2", "screens.FactsCollected"
	d.pass(time.Second)
	d.shows("WRITES BLOCKED", "▲ NOSPACE")
	d.hides("● healthy")
}

func TestTimelineAdvancesWithThePolls(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 50, nil).toDiagnose()
	for range 3 {
		d.pass(time.Second)
		d.shows(d.now.Format(time.TimeOnly) + " │")
	}
}

func TestDrillQuestionKeepsTheMembersCurrent(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 50, blind).toCommit()
	d.f.scenario = "healthy"
	d.pass(4 * time.Second)
	d.showsRow("master-2", "healthy")
}

func TestDrillKeepsItsRepairBeforeTheScore(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, blind).toCommit()
	d.press("enter", "enter", "enter", "enter", "enter").write(d.f.Cluster().Name)
	if d.press("enter"); len(d.f.attempt.Runs) != 1 {
		t.Errorf("kept during the run: %+v", d.f.attempt)
	}
	if d.pass(time.Minute); !d.f.attempt.Proved {
		t.Errorf("kept after the run: %+v", d.f.attempt)
	}
}

func TestNoticeOfAMissingDiagnosisEndsWithIt(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, stopManually).toDiagnose()
	d.f.stopped, d.f.causes, d.f.hold = "", nil, "screens.FactsCollected"
	d.pass(3 * time.Second)
	d.press("enter").shows("not ready yet")
	d.update(d.held)
	d.hides("not ready yet")
}
