package ui

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/workflows"
)

// showAgain repeats the last diagnosis with another recommendation and other fixes.
func (d *driver) showAgain(r etcdops.Recommendation, assessed []workflows.Assessed) {
	v := d.m.s.Verdict
	v.Recommended = r
	d.update(screens.FactsCollected{Facts: d.m.s.Facts, Verdict: v, Assessed: assessed})
}

func TestLossColumnTellsTheFixesApart(t *testing.T) {
	for want, c := range map[string]struct {
		age  time.Duration
		seen dataloss.Seen
	}{
		"none seen":      {time.Hour, dataloss.Seen{None: true}},
		"27+ writes":     {time.Minute, dataloss.Seen{Writes: 27}},
		"last 24h":       {24 * time.Hour, dataloss.Seen{Writes: 27}},
		"at most since ": {time.Minute, dataloss.Seen{}},
	} {
		d := drive(t, "en", "quorum-lost", 80, 24, nil).toDiagnose()
		loss := dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.AtMost, After: d.now.Add(-c.age)}, Seen: c.seen}
		d.showAgain(etcdops.Recommendation{Procedure: nodeops.ProcedureSalvage}, []workflows.Assessed{{Procedure: nodeops.ProcedureSalvage, Verdict: workflows.Allowed, Loss: loss}})
		d.shows("› Salvage survivor " + want)
	}
}

func TestSalvageIsNotRecommendedBesideAMilderFix(t *testing.T) {
	d := drive(t, "en", "quorum-lost", 80, 24, nil).toDiagnose()
	d.showAgain(etcdops.Recommendation{Procedure: nodeops.ProcedureRestart}, []workflows.Assessed{
		{Procedure: nodeops.ProcedureRestart, Verdict: workflows.Allowed}, {Procedure: nodeops.ProcedureSalvage, Verdict: workflows.Allowed},
	})
	d.showsRow("Salvage survivor", "▲ not recommended")
}

func TestCoachNamesTheSelectedFix(t *testing.T) {
	d := drive(t, "en", "quorum-lost", 120, 36, drill).toDiagnose()
	r := d.m.s.Verdict.Recommended
	r.Recovery = etcdops.RecoveryRescue
	d.showAgain(r, d.m.s.Assessed)
	d.shows("Press enter to plan: Restore + rescue data.")
}

func TestLongPathLeavesTheReasonReadable(t *testing.T) {
	d := drive(t, "en", "quorum-lost", 80, 24, nil).toDiagnose()
	r := d.m.s.Verdict.Recommended
	r.Why = msg.M("diagnosis.rec.restore-copy", "path", strings.Repeat("/backups", 12)+"/etcd.db", "node", "master-1", "time", "03:00")
	r.Why = msg.M("diagnosis.rec.with-note", "why", r.Why, "note", "")
	d.showAgain(r, d.m.s.Assessed)
	d.shows("/backups/etcd.db on master-1")
}

func TestBackupRefreshesTheDiagnosis(t *testing.T) {
	d, _ := openSnapshots(t, "en", "healthy")
	before := d.f.looks
	if d.press("b", "y"); d.f.looks == before {
		t.Error("the writes at risk are still those from before the backup")
	}
}
