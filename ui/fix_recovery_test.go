package ui

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/ui/screens"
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
	facts.Copies.List = []etcdops.Copy{{Copy: history.Copy{Node: newest.Node, Path: newest.Path, Kind: history.Snapshot, Applied: 50}}}
	for i := range readableWALs {
		facts.Nodes[i].WAL.FirstEntry, facts.Nodes[i].Log = 1, etcdops.LogFacts{ClusterID: "c1", Index: 90}
	}
	verdict.Recommended.Recovery, verdict.Recommended.Snapshot = recovery, newest.Node+":"+newest.Path
	d.update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
	return d
}

func TestReplayIsListedBesideTheSnapshotAlone(t *testing.T) {
	d := openRecovery(t, etcdops.RecoveryReplay, 2)
	d.shows("restore --replay", "› Restore + replay WAL none expected", "Restore snapshot only last 3h")
	d.press("enter", "esc", "down", "enter")
	if got := d.f.planned; len(got) != 2 || got[0].Recovery != etcdops.RecoveryReplay || got[1].Recovery != "" || got[0].Snapshot != got[1].Snapshot {
		t.Errorf("planned %+v, want one snapshot with a replay and without", got)
	}
}

func TestOneWALPromisesNothing(t *testing.T) {
	openRecovery(t, etcdops.RecoveryReplay, 1).shows("› Restore + replay WAL unknown")
}

func TestRescueNeedsNoSnapshot(t *testing.T) {
	d := openRecovery(t, etcdops.RecoveryRescue, 1)
	d.shows("› Rescue corrupt data unknown")
	if d.press("enter"); len(d.f.planned) != 1 || d.f.planned[0].Recovery != etcdops.RecoveryRescue || d.f.planned[0].Snapshot != "" {
		t.Errorf("planned %+v, want a rescue", d.f.planned)
	}
}
