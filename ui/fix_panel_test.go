package ui

import (
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/screens"
)

func TestFixesShowTheirCost(t *testing.T) {
	d := openIncident(t, "en", "rejoin", 120, 36)
	d.shows("Timeline", "› Rejoin member none ~20s ★ recommended", "Restart members none ~10s", "Restore snapshot at most since ")
	d.press("m", "down", "down", "down").shows("› Salvage survivor ✗ blocked")
}

// TestCommandsOfAManualFixCanBePasted: they stand without borders, in full or not at all.
func TestCommandsOfAManualFixCanBePasted(t *testing.T) {
	const command = "chown -R etcd:etcd /var/lib/etcd"
	for _, size := range sizes {
		d := drive(t, "en", "one-down", size.w, size.h, nil).toDiagnose()
		facts, verdict, assessed, err := d.f.Collect(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		verdict.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Why: msg.Raw("Fix the owner.")}
		verdict.Causes[0].Commands = []etcdops.FixCommand{{Node: "master-2", Line: command}}
		d.update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
		if size.h > 24 {
			d.shows(command)
			d.hides("│ "+command, command+" │")
		}
		d.hides("chown -R …")
		d.press("enter", "end").shows(command)
	}
}

func TestPlanForAnotherTabIsDropped(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, nil).toDiagnose()
	_, pending := d.m.Update(key("enter"))
	d.press("3")
	d.run(pending)
	d.hides("Preflight")
	d.press("1", "enter").shows("Preflight")
}

// TestLateListKeepsTheChosenSnapshot: a search that ends after the operator has chosen must not choose for them.
func TestLateListKeepsTheChosenSnapshot(t *testing.T) {
	d := drive(t, "en", "quorum-lost", 120, 36, nil).toDiagnose()
	facts, verdict, assessed, err := d.f.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	_, search := d.m.Update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
	d.press("tab", "down", "esc")
	d.run(search)
	if d.press("enter"); len(d.f.planned) != 1 || d.f.planned[0].SnapshotNode != "master-2" {
		t.Errorf("planned %+v, want the second snapshot", d.f.planned)
	}
}

func TestSelectionEndsWithItsIncident(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, nil).toDiagnose()
	d.press("tab", "down", "space", "esc").shows("Nodes master-3")
	for _, d.f.scenario = range []string{"healthy", "one-down"} {
		d.pass(2 * time.Minute)
	}
	d.shows("Nodes master-2")
}

func TestQuitAsksWhileAResumeStarts(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, unfinished)
	d.pass(time.Second)
	d.f.hold = "screens.runResumed"
	d.press("enter", "y").pass(time.Second)
	if d.press("q").shows("Quit novatui?"); d.quit {
		t.Error("quit under a run that was starting")
	}
}
