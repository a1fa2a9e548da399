package ui

import (
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/screens"
)

func TestFixesShowTheirCost(t *testing.T) {
	d := openIncident(t, "en", "rejoin", 120, 36)
	d.shows("Timeline", "› Replace member unknown ~20s ★ recommended", "Restart members none known ~10s", "Restore snapshot last ")
	d.press("m", "down", "down", "down").shows("› Rebuild from survivor ✗ blocked")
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
		verdict.Recommended = etcdops.Recommendation{Procedure: etcdops.ProcedureFixCause, Why: msg.Raw("Fix the owner.")}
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
