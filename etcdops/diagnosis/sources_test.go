package diagnosis

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const memberDB = "/var/lib/etcd/member/snap/db"

// loneSurvivor returns a cluster in which only master-1 runs, and master-2 has an intact database and a corrupt WAL.
func loneSurvivor(to etcddb.Relation) etcdops.Facts {
	f := cluster(3)
	badWAL(&f, 2)
	badDB(&f, 3)
	noLeader(&f)
	ahead, member := snapshotOf(theirs), snapshotOf(theirs)
	ahead.Kind, ahead.Node, ahead.Path, ahead.Reference = etcddb.Data, "master-2", memberDB, true
	member.Kind, member.Path, member.To = etcddb.Member, "", to
	f.Copies = etcdops.CopiesFacts{LookedAt: when, List: []etcdops.Copy{ahead, member}}
	return f
}

func TestNoSalvageFromAPrefix(t *testing.T) {
	objects := etcddb.Only{Changes: 3, Objects: []string{"/registry/configmaps/default/a"}}
	v := Diagnose(loneSurvivor(etcddb.Relation{Line: etcddb.Older, Second: objects}))
	if r := v.Recommended; r.Procedure != nodeops.ProcedureRestore || r.Snapshot != "master-2:"+memberDB {
		t.Errorf("the survivor is behind: %+v", r)
	}
	checkWords(t, v)
	if r := Diagnose(loneSurvivor(etcddb.Relation{Line: etcddb.Same})).Recommended; r.Procedure != nodeops.ProcedureSalvage {
		t.Errorf("the survivor has everything: %+v", r)
	}
}

func TestSalvagePrefersTheNewerDatabaseAmongEqualWALs(t *testing.T) {
	for firstEnd, want := range map[uint64]string{70: "master-2", 71: "master-1"} {
		f := cluster(5)
		for i, end := range []uint64{firstEnd, 70} {
			stopped(&f, i+1)
			f.Nodes[i].Log = nodeops.LogFacts{ClusterID: "c", Term: 3, Index: end}
			own := etcddb.Copy{Node: f.Nodes[i].Node, Kind: etcddb.Data, Path: memberDB, Condition: etcddb.Whole, Revision: int64(50 + i)}
			f.Copies.List = append(f.Copies.List, etcdops.Copy{Copy: own})
		}
		for node := 3; node <= 5; node++ {
			badDB(&f, node)
		}
		if r := Diagnose(f).Recommended; r.Procedure != nodeops.ProcedureSalvage || r.Nodes[0] != want {
			t.Errorf("want a salvage from %s, got %+v", want, r)
		}
	}
}

func TestFailedSalvageIsNotRecommendedAgain(t *testing.T) {
	f := loneSurvivor(etcddb.Relation{Line: etcddb.Same})
	f.Copies.Failed = []etcdops.FailedSource{{Run: "the-run", Node: "master-1"}}
	v := Diagnose(f)
	if r := v.Recommended; r.Snapshot != "master-2:"+memberDB || !strings.Contains(msg.New("en").S(r.Why), "Skipped master-1: etcd found this data corrupt in run the-run") {
		t.Errorf("recommended: %+v", r)
	}
	checkWords(t, v)

	f = cluster(3)
	stopped(&f, 3)
	f.Copies.Failed = []etcdops.FailedSource{{Run: "the-run", Node: "master-3"}}
	f.Copies.List = []etcdops.Copy{
		{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Member, Condition: etcddb.Whole}, Reference: true},
		{Copy: etcddb.Copy{Node: "master-3", Kind: etcddb.Data, Path: memberDB, Condition: etcddb.Whole},
			To: etcddb.Relation{Line: etcddb.Newer, First: etcddb.Only{Changes: 1, Objects: []string{"/registry/configmaps/default/a"}}}},
	}
	if r := Diagnose(f).Recommended; !r.Unsafe {
		t.Errorf("the member that is ahead has failed: %+v", r)
	}
}
