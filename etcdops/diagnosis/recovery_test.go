package diagnosis

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestRecoveryIsRecommendedOnEvidence(t *testing.T) {
	const applied, term = 500, 4
	for name, c := range map[string]struct {
		first, last, lastTerm uint64 // of the WAL; last is 0 where its end is unreadable
		noBackup              bool
		want                  etcdops.Recovery
		says                  string
	}{
		"the WAL spans the snapshot":   {first: 1, last: 900, lastTerm: 5, want: etcdops.RecoveryReplay, says: "replays the WALs"},
		"it begins after the snapshot": {first: 501, last: 900, lastTerm: 5, says: "reads the corrupt databases"},
		"it ends before the snapshot":  {first: 1, last: 499, lastTerm: 5, says: "reads the corrupt databases"},
		"its terms began anew":         {first: 1, last: 900, lastTerm: 2, says: "reads the corrupt databases"},
		"it is unreadable":             {first: 1, says: "newest intact source"},
		"no backup":                    {first: 1, last: 900, lastTerm: 5, noBackup: true, want: etcdops.RecoveryRescue, says: "backup elsewhere"},
		"no backup, nothing readable":  {first: 1, noBackup: true, says: "Nothing to restore from"},
	} {
		f := cluster(1)
		badDB(&f, 1)
		ownDatabase(&f, etcddb.Damaged)
		if f.Nodes[0].WAL.FirstEntry = c.first; c.last > 0 {
			endsAt(&f.Nodes[0], theCluster, c.lastTerm, c.last)
		}
		if backup := snapshotOf(theirs); !c.noBackup {
			backup.Applied, backup.Term = applied, term
			f.Copies.List = append(f.Copies.List, backup)
		}
		r := Diagnose(f).Recommended
		if why := msg.New("en").S(r.Why); r.Recovery != c.want || !strings.Contains(why, c.says) || r.LacksSnapshot != c.noBackup {
			t.Errorf("%s: recommended %+v: %s", name, r, why)
		}
	}
}

func TestOnlyAnArchiveIsReplayedOverAnEmptyCluster(t *testing.T) {
	for archivedUntil, want := range map[time.Time]etcdops.Recovery{when: etcdops.RecoveryReplay, {}: ""} {
		f, backup := cluster(1), snapshotOf(theirs)
		serves(&f, newcomer)
		f.Nodes[0].WAL.FirstEntry, f.Nodes[0].Log = 1, nodeops.LogFacts{ClusterID: theCluster, Term: 2, Index: 900}
		backup.Applied, backup.ArchivedUntil = 500, archivedUntil
		f.Copies = etcdops.CopiesFacts{LookedAt: when, List: []etcdops.Copy{backup}}
		if r := Diagnose(f).Recommended; r.Procedure != nodeops.ProcedureRestore || r.Recovery != want {
			t.Errorf("archived until %v: recommended %+v", archivedUntil, r)
		}
	}
}

func TestAMemberThatWasBootstrappedAnewIsNoSource(t *testing.T) {
	for revision, want := range map[int64]bool{1: true, 400: false} {
		f := cluster(3)
		crashing(&f, 1)
		ownDatabase(&f, etcddb.Whole).Revision = revision
		endsAt(&f.Nodes[0], theCluster, 1, 3)
		f.Nodes[1].Log = nodeops.LogFacts{ClusterID: theCluster, Term: 2, Index: 900, SeenRevision: 800}
		if got := PassedOver(f, f.Nodes[0].Node); got != want {
			t.Errorf("at revision %d: passed over is %t", revision, got)
		}
	}
}
