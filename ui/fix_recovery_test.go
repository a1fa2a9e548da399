package ui

import (
	"context"
	"slices"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// openRecovery opens a cluster without quorum whose diagnosis recommends a recovery, and some of whose WALs are readable.
func openRecovery(t *testing.T, recovery etcdops.Recovery, readableWALs int) *driver {
	t.Helper()
	d := drive(t, "en", "quorum-lost", 80, 30, nil).toDiagnose()
	facts, verdict, assessed, err := d.f.Collect(t.Context())
	snapshots, _ := d.f.Snapshots(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	newest := snapshots[len(snapshots)-1]
	facts.Copies.List = []etcdops.Copy{{Copy: etcddb.Copy{Node: newest.Node, Path: newest.Path, Kind: etcddb.Snapshot, Applied: 50}}}
	for i := range readableWALs {
		facts.Nodes[i].WAL.FirstEntry, facts.Nodes[i].Log = 1, nodeops.LogFacts{ClusterID: "c1", Index: 90}
	}
	verdict.Recommended.Recovery, verdict.Recommended.Snapshot = recovery, newest.Node+":"+newest.Path
	d.update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
	return d
}

func TestReplayIsListedBesideTheSnapshotAlone(t *testing.T) {
	d := openRecovery(t, etcdops.RecoveryReplay, 2)
	d.shows("› Restore, keep writes not checked", "Restore snapshot only last 3h")
	d.press("enter", "esc", "down", "enter")
	if got := d.f.planned; len(got) != 2 || got[0].Recovery != etcdops.RecoveryReplay || !got[1].SourceOnly || got[0].Snapshot != got[1].Snapshot {
		t.Errorf("planned %+v, want one snapshot with a replay and without", got)
	}
}

// lossChecker counts the checks that the wizard starts, and those that it has cancelled before they ran.
type lossChecker struct{ ran, cancelled int }

func (c *lossChecker) CheckLoss(ctx context.Context, _ backend.PlanRequest) (dataloss.Statement, error) {
	if ctx.Err() != nil {
		c.cancelled++
		return dataloss.Statement{}, ctx.Err()
	}
	c.ran++
	return dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.None}, Reason: msg.Raw("385 + 28 = 413")}, nil
}

func TestReplayIsCheckedOncePerSituation(t *testing.T) {
	d := openRecovery(t, etcdops.RecoveryReplay, 2)
	checker := &lossChecker{}
	d.m.s.Back.CheckLoss = checker.CheckLoss
	diagnose := func(lastEntry uint64) tea.Cmd {
		facts := d.m.s.Facts
		facts.Nodes = slices.Clone(facts.Nodes)
		facts.Nodes[0].Log.Index = lastEntry
		_, cmd := d.m.Update(screens.FactsCollected{Facts: facts, Verdict: d.m.s.Verdict, Assessed: d.m.s.Assessed})
		return cmd
	}
	outdated := diagnose(90)
	d.shows("› Restore, keep writes checking…")
	d.run(diagnose(91))
	d.run(outdated)
	d.run(diagnose(91))
	if d.shows("› Restore, keep writes none", "385 + 28 = 413"); checker.ran != 1 || checker.cancelled != 1 {
		t.Errorf("%d checks ran and %d were cancelled, want one of each", checker.ran, checker.cancelled)
	}
	diagnose(92)
	d.shows("› Restore, keep writes checking…")
}

func TestOneWALPromisesNothing(t *testing.T) {
	openRecovery(t, etcdops.RecoveryReplay, 1).shows("› Restore, keep writes not checked")
}

func TestRescueNeedsNoSnapshot(t *testing.T) {
	d := openRecovery(t, etcdops.RecoveryRescue, 1)
	d.shows("› Restore + rescue data not checked")
	if d.press("enter"); len(d.f.planned) != 1 || d.f.planned[0].Recovery != etcdops.RecoveryRescue || d.f.planned[0].Snapshot != "" {
		t.Errorf("planned %+v, want a rescue", d.f.planned)
	}
}

// planSpy records whether a plan was still wanted when it was made.
type planSpy struct {
	backend.Backend
	err *error
}

func (p planSpy) Plan(ctx context.Context, r backend.PlanRequest) (engine.Plan, error) {
	*p.err = ctx.Err()
	return p.Backend.Plan(ctx, r)
}

func TestEscCancelsAReplay(t *testing.T) {
	d := openRecovery(t, etcdops.RecoveryReplay, 2)
	var err error
	d.m.s.Back.Backend = planSpy{d.f, &err}
	_, replay := d.m.Update(key("enter"))
	d.shows("esc cancel")
	d.press("esc").run(replay)
	if d.shows("Cancelled", "› Restore, keep writes"); err == nil {
		t.Error("the replay was not cancelled")
	}
}

func TestRebuildIsListedWithAndWithoutTheArchive(t *testing.T) {
	d := drive(t, "en", "quorum-lost", 80, 24, nil).toDiagnose()
	facts := etcdops.Facts{CollectedAt: d.now, FullBackup: "/backup/prod-0124", FullBackupContinued: true}
	for _, node := range d.m.s.NodeNames() {
		facts.Nodes = append(facts.Nodes, nodeops.NodeFacts{Node: node, Reachable: true, Platform: nodeops.PlatformNone, Data: nodeops.DirFacts{Path: "/var/lib/etcd"}})
	}
	verdict, assessed := workflows.Advise(facts, diagnosis.Diagnose(facts), nil)
	d.update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
	d.shows("› Rebuild, keep writes", "Rebuild, backup only")
	d.press("r").shows("The WAL archive beside the backup")
	d.hides("Old data directories")
}
