package screens

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/app/bundle"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/planning"
)

// TestWizardOffersWhatThePlannerReads compares the wizard's rows with the sources of a restore, on the facts of a cluster
// whose databases are all corrupt, and on variants of them.
func TestWizardOffersWhatThePlannerReads(t *testing.T) {
	setWALs := func(first, last uint64) func(*etcdops.Facts) {
		return func(f *etcdops.Facts) {
			for i := range f.Nodes {
				f.Nodes[i].WAL.FirstEntry, f.Nodes[i].Log = first, nodeops.LogFacts{ClusterID: "c1", Term: 2, Index: last, Commit: last}
			}
		}
	}
	for name, c := range map[string]struct {
		change func(*etcdops.Facts)
		want   bool
	}{
		"the WALs' ends are unreadable":    {func(*etcdops.Facts) {}, true},
		"the WALs span the snapshot":       {setWALs(1, 900), true},
		"the WALs begin after it":          {setWALs(500, 900), true},
		"the WALs end before it":           {setWALs(1, 300), true},
		"the snapshot precedes a restore":  {func(f *etcdops.Facts) { setWALs(1, 900)(f); setDescent(f, etcddb.OfAncestor) }, true},
		"nothing is left but the snapshot": {func(f *etcdops.Facts) { setWALs(0, 0)(f); dropDatabases(f) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			b, err := bundle.Read(t.Context(), "../../app/bundle/testdata/all-corrupt.json.gz")
			testkit.Must(t, err)
			b.Facts = b.Planning.AddCopies(b.Facts)
			c.change(&b.Facts)
			b.Planning.Copies = b.Facts.Copies
			verdict, assessed := b.Diagnose()

			choose := Choose{s: &Wizard{Facts: b.Facts, Verdict: verdict, Assessed: assessed}}
			isOffered := slices.ContainsFunc(choose.ranked(), func(row fix) bool { return row.Recovery != "" })
			source, _ := choose.findSnapshot()
			plan, err := b.Plan(t.Context(), planning.Request{
				Procedure: nodeops.ProcedureRestore, Snapshots: []planning.SnapshotRef{{Node: source.Node, Path: source.Path}},
			})
			testkit.Must(t, err)
			opened, err := workflows.Open(plan)
			testkit.Must(t, err)
			if isRead := workflows.ListSources(opened).MayHaveLaterWrites(); isOffered != c.want || isRead != c.want {
				t.Errorf("later writes are offered: %t, and read: %t; want %t", isOffered, isRead, c.want)
			}
		})
	}
}

func setDescent(f *etcdops.Facts, descent etcddb.Descent) {
	for i := range f.Copies.List {
		f.Copies.List[i].Descent = descent
	}
}

func dropDatabases(f *etcdops.Facts) {
	f.Copies.List = slices.DeleteFunc(f.Copies.List, func(c etcdops.Copy) bool { return c.Kind != etcddb.Snapshot })
}

// A replay replaces every member's data, so it must not stand above a fix that keeps it.
func TestAReplayDoesNotOvertakeAFixThatKeepsTheData(t *testing.T) {
	b, err := bundle.Read(t.Context(), "../../app/bundle/testdata/all-corrupt.json.gz")
	testkit.Must(t, err)
	verdict, _ := b.Diagnose()
	verdict.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause}
	var got []string
	for _, row := range listFixes(b.Facts, verdict, []workflows.Assessed{
		{Procedure: nodeops.ProcedureRestore, Verdict: workflows.Confirm}, {Procedure: nodeops.ProcedureRestart, Verdict: workflows.Allowed},
	}, nodeops.Snapshot{}) {
		got = append(got, row.formatArguments())
	}
	if want := []string{"fix-cause", "restart", "restore"}; !slices.Equal(got, want) {
		t.Errorf("the rows are %q, want %q", got, want)
	}
}
