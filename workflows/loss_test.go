package workflows

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
)

func TestLossOfReplacingACorruptMember(t *testing.T) {
	for name, c := range map[string]struct {
		change func(f *etcdops.Facts, own *etcdops.Copy)
		want   dataloss.Kind
	}{
		"the majority has run throughout": {func(*etcdops.Facts, *etcdops.Copy) {}, dataloss.None},
		"the majority was restarted since": {func(f *etcdops.Facts, _ *etcdops.Copy) {
			f.Nodes[0].Service.SinceSeconds, f.Nodes[1].Service.SinceSeconds = 10, 10
		}, dataloss.Unknown},
		"a power cut, and the majority has passed its WAL": {func(f *etcdops.Facts, _ *etcdops.Copy) { cutPower(f, 0) }, dataloss.None},
		"a power cut, and its WAL goes further":            {func(f *etcdops.Facts, _ *etcdops.Copy) { cutPower(f, 1) }, dataloss.Unknown},
		"its readable pages are ahead":                     {func(f *etcdops.Facts, own *etcdops.Copy) { own.Revision = f.Nodes[0].Endpoint.Revision + 1 }, dataloss.Unknown},
		"it is ahead by leases only": {func(_ *etcdops.Facts, own *etcdops.Copy) {
			own.To = etcddb.Relation{Line: etcddb.Newer, Common: 5, First: etcddb.Only{Changes: 3}}
		}, dataloss.AtMost},
	} {
		f, v := factsOf(3)
		down(&f, &v, 2, brokenDB)
		f.Nodes[2].Data.HasDB = true
		f.Nodes[0].Service.SinceSeconds, f.Nodes[1].Service.SinceSeconds = 3600, 10
		f.Copies = etcdops.CopiesFacts{LookedAt: f.CollectedAt, List: []etcdops.Copy{
			{Reference: true, Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Member, Condition: etcddb.Whole}},
			{Copy: etcddb.Copy{Node: "master-3", Kind: etcddb.Data, Path: "/db", Condition: etcddb.Damaged, Modified: f.CollectedAt.Add(-time.Minute)}},
		}}
		c.change(&f, &f.Copies.List[1])
		p := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-3"}})
		warns := findingOf(t, p, "newer-data-exists").Result == engine.Warn
		if p.Loss.Kind != c.want || warns != (c.want == dataloss.Unknown) {
			t.Errorf("%s: the loss is %+v and the check warns: %t, want %s", name, p.Loss, warns, c.want)
		}
	}
}

// cutPower restarts the first two members. The third one's WAL ends a term earlier, and some entries after theirs.
func cutPower(f *etcdops.Facts, ahead uint64) {
	e := f.Nodes[0].Endpoint
	f.Nodes[0].Service.SinceSeconds, f.Nodes[1].Service.SinceSeconds = 10, 10
	f.Nodes[2].Log = nodeops.LogFacts{ClusterID: e.ClusterID, Term: e.RaftTerm - 1, Index: e.RaftIndex + ahead}
}

// replayedCluster returns three corrupt members, and the snapshot of a complete replay from revision 385 to 413.
func replayedCluster() (planning.Stored, planning.Request) {
	end := nodeops.LogFacts{ClusterID: "c1", Term: 3, Index: 900}
	f, v := factsOf(3)
	v.Quorum.Holds = false
	f.Copies.List = []etcdops.Copy{{Reference: true, Copy: etcddb.Copy{Node: etcdops.LocalNode, Kind: etcddb.Snapshot, Path: "/r.db", Condition: etcddb.Whole, Revision: 413}}}
	for i, n := range f.Nodes {
		f.Nodes[i].Endpoint, f.Nodes[i].Log, f.Nodes[i].WAL.HasWAL = nodeops.EndpointFacts{}, end, true
		f.Copies.List = append(f.Copies.List, etcdops.Copy{Copy: etcddb.Copy{Node: n.Node, Kind: etcddb.Data, Path: "/db", Condition: etcddb.Damaged}})
	}
	return planning.Stored{Facts: f, Verdict: v, Snapshots: []nodeops.Snapshot{{Node: etcdops.LocalNode, Path: "/r.db", Revision: 413}}},
		planning.Request{Procedure: nodeops.ProcedureRestore, Replay: planning.Replay{BaseRevision: 385, End: end, CompleteAt: f.CollectedAt}, Caveats: planning.Caveats{Checked: true}}
}

func TestLossOfARestore(t *testing.T) {
	until := func(r *planning.Request) {
		r.Replay.CompleteAt, r.Replay.Discarded = time.Time{}, &planning.Discarded{Revision: 420}
	}
	readable := func(s *planning.Stored, r *planning.Request, applied uint64) {
		r.Replay = planning.Replay{}
		for i := range s.Facts.Nodes {
			c := &s.Facts.Copies.List[i+1]
			c.Revision, c.Applied, c.To = 420, applied, etcddb.Relation{Line: etcddb.Newer, Common: 413}
		}
	}
	emptied := func(s *planning.Stored, r *planning.Request) {
		r.Replay, s.Verdict.State, s.Facts.Copies.List[1].Empty = planning.Replay{}, etcdops.ClusterReplaced, true
	}
	taken := time.Unix(1e9, 0).UTC()
	byTime := dataloss.Bounds{Kind: dataloss.AtMost, After: taken}
	none, unknown := dataloss.Bounds{Kind: dataloss.None}, dataloss.Bounds{Kind: dataloss.Unknown}
	atMost, known := dataloss.Bounds{Kind: dataloss.AtMost, AfterRevision: 413}, dataloss.Bounds{Kind: dataloss.Known, AfterRevision: 413, UntilRevision: 420}
	for name, c := range map[string]struct {
		change func(*planning.Stored, *planning.Request)
		want   dataloss.Bounds
		says   string
	}{
		"complete":             {func(*planning.Stored, *planning.Request) {}, none, "Snapshot revision 385 + 28 from the WAL = 413: nothing lost."},
		"one corrupt WAL":      {func(s *planning.Stored, _ *planning.Request) { s.Facts.Nodes[0].Log = nodeops.LogFacts{} }, none, "nothing lost"},
		"no majority":          {func(_ *planning.Stored, r *planning.Request) { r.Replay.CompleteAt = time.Time{} }, atMost, "385 + 28 from the WAL = 413: later writes may be lost"},
		"an earlier version's": {func(_ *planning.Stored, r *planning.Request) { r.Caveats = planning.Caveats{} }, atMost, "do not show"},
		"a doubt":              {func(_ *planning.Stored, r *planning.Request) { r.Caveats.Doubt = msg.Raw("A later term.") }, atMost, "A later term."},
		"a quorum serves":      {func(s *planning.Stored, _ *planning.Request) { s.Verdict.Quorum.Holds = true }, atMost, "accepts writes"},
		"a log has grown":      {func(s *planning.Stored, _ *planning.Request) { s.Facts.Nodes[1].Log.Index++ }, atMost, "beyond the replayed WALs"},
		"another cluster":      {func(s *planning.Stored, _ *planning.Request) { s.Facts.Nodes[1].Log.ClusterID = "c2" }, atMost, "could not be compared"},
		"until":                {func(_ *planning.Stored, r *planning.Request) { until(r) }, known, "(7, up to revision 420)"},
		"until, in doubt":      {func(_ *planning.Stored, r *planning.Request) { until(r); r.Caveats.Doubt = msg.Raw("A gap.") }, atMost, "at least 7"},
		"inexact rescue":       {func(_ *planning.Stored, r *planning.Request) { r.Rescue = &planning.Rescue{Complete: true, Lost: 1} }, unknown, "1 lost"},
		"unverified values": {
			func(_ *planning.Stored, r *planning.Request) {
				r.Rescue = &planning.Rescue{Complete: true, Unverified: 2, FirstUnverified: 300}
			},
			dataloss.Bounds{Kind: dataloss.AtMost, AfterRevision: 299, UntilRevision: 413, Objects: 2}, "values of 2",
		},
		"another history": {func(_ *planning.Stored, r *planning.Request) {
			r.Caveats = planning.Caveats{Doubt: msg.Raw("A rival."), Unbounded: true}
		}, unknown, "A rival."},
		"plain, unreadable": {func(_ *planning.Stored, r *planning.Request) { r.Replay = planning.Replay{} }, unknown, "All writes after"},
		"plain, unreadable, only the file is dated": {
			func(s *planning.Stored, r *planning.Request) {
				r.Replay, s.Snapshots[0].Modified = planning.Replay{}, taken
			},
			dataloss.Bounds{Kind: dataloss.Unknown}, "compare the cluster",
		},
		"plain, unreadable, dated": {
			func(s *planning.Stored, r *planning.Request) {
				r.Replay, s.Facts.Copies.List[0].Kubernetes.AsOf = planning.Replay{}, taken
			}, byTime, "All writes after",
		},
		"plain, over an emptied cluster, only the file is dated": {
			func(s *planning.Stored, r *planning.Request) { emptied(s, r); s.Snapshots[0].Modified = taken }, unknown, "compare the cluster",
		},
		"plain, over an emptied cluster, dated": {
			func(s *planning.Stored, r *planning.Request) {
				emptied(s, r)
				s.Facts.Copies.List[0].Kubernetes.AsOf = taken
			}, byTime, "All writes after",
		},
		"plain, one member's data is gone": {
			func(s *planning.Stored, r *planning.Request) {
				readable(s, r, 900)
				s.Facts.Copies.List[0].Kubernetes.AsOf, s.Facts.Copies.List = taken, s.Facts.Copies.List[:3]
				s.Facts.Nodes[2].Data.HasDB, s.Facts.Nodes[2].WAL.HasWAL = false, false
			}, byTime, "All writes after",
		},
		"plain, readable":   {func(s *planning.Stored, r *planning.Request) { readable(s, r, 900) }, known, "All writes after"},
		"plain, longer WAL": {func(s *planning.Stored, r *planning.Request) { readable(s, r, 899) }, atMost, "All writes after"},
	} {
		stored, request := replayedCluster()
		c.change(&stored, &request)
		got := loss.State(planning.NewInput(stored, request))
		said := msg.New("en").S(draft.JoinSentences(got.ListSentences()...))
		if got.Bounds != c.want || !strings.Contains(said, c.says) || got.Kind == dataloss.None && len(got.Details) > 0 {
			t.Errorf("%s: got %+v, %q; want %+v, %q", name, got.Bounds, said, c.want, c.says)
		}
	}
}

func TestLossFollowsTheDescentOfTheSnapshot(t *testing.T) {
	for descent, says := range map[etcddb.Descent]string{
		etcddb.OfCurrent: "All writes after", etcddb.OfAncestor: "All writes after", "": "This assumes",
		etcddb.OfOther: "another history", etcddb.Undecided: "another history",
	} {
		for _, deleted := range []bool{false, true} {
			stored, _ := replayedCluster()
			source := &stored.Facts.Copies.List[0]
			source.Descent, source.Members, source.Kubernetes.AsOf = descent, []etcddb.ListedMember{{ID: "1"}}, time.Unix(1e9, 0)
			for i := range stored.Facts.Nodes {
				stored.Facts.Nodes[i].Data.HasDB = !deleted
			}
			if deleted {
				stored.Facts.Copies.List = stored.Facts.Copies.List[:1]
			}
			got := loss.State(planning.NewInput(stored, planning.Request{Procedure: nodeops.ProcedureRestore}))
			said := msg.New("en").S(draft.JoinSentences(got.ListSentences()...))
			unbounded := descent == etcddb.OfOther || descent == etcddb.Undecided
			if got.Kind == dataloss.Unknown != unbounded || got.After.IsZero() != unbounded || !strings.Contains(said, says) {
				t.Errorf("%q, databases deleted %t: the loss is %+v: %s", descent, deleted, got.Bounds, said)
			}
		}
	}
}

func TestNoFsyncRulesOutALossOfNone(t *testing.T) {
	stored, request := replayedCluster()
	stored.Facts.Nodes[1].Service.Args = []string{"etcd", "--unsafe-no-fsync"}
	if got := loss.State(planning.NewInput(stored, request)); got.Kind != dataloss.AtMost || got.Reason.ID != "loss.reason.no-fsync" {
		t.Errorf("got %+v for the reason %s", got.Bounds, got.Reason.ID)
	}
}

func TestObjectsGainedOverABackupAreNoLoss(t *testing.T) {
	stored, request := replayedCluster()
	made := &stored.Facts.Copies.List[0]
	made.Reference, made.To.Line, made.Instead = false, etcddb.Newer, objects.Counts{Added: 5}
	request.Rescue = &planning.Rescue{Complete: true, Exact: 400}
	got := loss.State(planning.NewInput(stored, request))
	if got.Kind != dataloss.None || slices.ContainsFunc(got.Details, func(m msg.Msg) bool { return m.ID == "restore.lost.objects" }) {
		t.Errorf("an exact rescue states %+v", got)
	}
}

// survivedCluster returns a member at revision 413 without quorum, two wiped ones, and a snapshot that lacks 27 writes.
func survivedCluster() (etcdops.Facts, etcdops.Verdict) {
	f, v := factsOf(3)
	down(&f, &v, 1, brokenDB)
	down(&f, &v, 2, brokenDB)
	v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureSalvage, Nodes: []string{"master-1"}}
	f.Nodes[0].Endpoint.Revision, f.Nodes[0].Endpoint.Healthy = 413, false
	recent := etcddb.Kubernetes{AsOf: f.CollectedAt.Add(-time.Minute)}
	f.Copies.List = []etcdops.Copy{
		{Reference: true, Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Member, Condition: etcddb.Whole, Revision: 413, Kubernetes: recent}},
		{
			Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Snapshot, Path: "/s.db", Condition: etcddb.Whole, Revision: 386, Kubernetes: recent},
			To:   etcddb.Relation{Line: etcddb.Older, Common: 386, Second: etcddb.Only{Changes: 27}},
		},
	}
	for i := 1; i < 3; i++ {
		f.Nodes[i].Data.HasDB, f.Nodes[i].WAL.HasWAL, f.Nodes[i].Log = true, false, nodeops.LogFacts{}
		f.Copies.List = append(f.Copies.List, etcdops.Copy{Copy: etcddb.Copy{
			Node: f.Nodes[i].Node, Kind: etcddb.Data, Path: "/db", Condition: etcddb.Damaged, Revision: 1,
			Unreadable: &backupfile.UnreadableError{Cause: backupfile.CauseOtherBolt},
		}})
	}
	return f, v
}

func TestSalvageSaysWhenNoLossWasSeen(t *testing.T) {
	age := func(f *etcdops.Facts) { f.Copies.List[0].Kubernetes.AsOf = f.CollectedAt.Add(-7 * 24 * time.Hour) }
	for name, c := range map[string]struct {
		change func(*etcdops.Facts, *etcdops.Verdict)
		want   bool
	}{
		"the others are wiped":      {func(*etcdops.Facts, *etcdops.Verdict) {}, true},
		"the survivor is stale":     {func(f *etcdops.Facts, _ *etcdops.Verdict) { age(f) }, false},
		"another WAL is longer":     {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[1].Log.Index = f.Nodes[0].Endpoint.RaftIndex + 1 }, false},
		"corrupt pages are further": {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Copies.List[2].Revision = 414 }, false},
		"a node is unreachable":     {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[2].Reachable = false }, false},
		"a backup is newer":         {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Copies.List[0].Reference = false }, false},
		"it ran until the outage": {func(f *etcdops.Facts, v *etcdops.Verdict) {
			age(f)
			f.Nodes[0].Service.SinceSeconds, v.NoWritesSince = 7200, f.CollectedAt.Add(-time.Hour)
		}, true},
	} {
		f, v := survivedCluster()
		c.change(&f, &v)
		got := AssessLoss(f, v, planning.Request{Procedure: nodeops.ProcedureSalvage, Nodes: []string{"master-1"}}, nodeops.Snapshot{}, "")
		if got.Kind != dataloss.AtMost || got.Seen.None != c.want {
			t.Errorf("%s: got %+v and %+v", name, got.Bounds, got.Seen)
		}
	}
}

func TestWipedDataIsNotCalledKept(t *testing.T) {
	f, v := survivedCluster()
	loss := AssessLoss(f, v, planning.Request{Procedure: nodeops.ProcedureSalvage, Nodes: []string{"master-1"}}, nodeops.Snapshot{}, "")
	got := said("en", loss.Done().ListSentences())
	if !strings.Contains(got, "after revision 413 was found") || !strings.Contains(got, "etcd on master-2") || strings.Contains(got, "Kept at") {
		t.Errorf("the report says:\n%s", got)
	}
}

func TestRestoreCountsTheWritesThatASurvivorHas(t *testing.T) {
	f, v := survivedCluster()
	got := AssessLoss(f, v, planning.Request{Procedure: nodeops.ProcedureRestore}, nodeops.Snapshot{Node: "master-1", Path: "/s.db", Revision: 386}, "")
	if got.Kind != dataloss.AtMost || got.Seen != (dataloss.Seen{Writes: 27, Revision: 386}) {
		t.Errorf("got %+v and %+v", got.Bounds, got.Seen)
	}
}

func TestRestoreBesideASalvageDoesNotUseTheSurvivorsDatabase(t *testing.T) {
	f, v := factsOf(3)
	f.Copies.List = []etcdops.Copy{
		{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Data, Path: "/db", Condition: etcddb.Whole, Revision: 413, Keys: 9}},
		{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Snapshot, Path: "/s.db", Condition: etcddb.Whole, Revision: 386, Keys: 9}},
	}
	for p, want := range map[nodeops.Procedure]string{nodeops.ProcedureSalvage: "/s.db", nodeops.ProcedureRestart: "/db"} {
		v.Recommended = etcdops.Recommendation{Procedure: p, Nodes: []string{"master-1"}}
		if got := loss.FindRecommendedSnapshot(f, v).Path; got != want {
			t.Errorf("beside a %s: got %q, want %q", p, got, want)
		}
	}
	v.Recommended.Procedure = nodeops.ProcedureSalvage
	sources := f.Snapshots()
	if sources[1].Foreign = true; loss.FindDefaultSource(sources, v) != 0 {
		t.Error("another cluster's snapshot is preferred to the survivor's database")
	}
}

func TestUnreadDataGetsOnlyItsOwnReason(t *testing.T) {
	f, _ := survivedCluster()
	f.Copies.List[2].Unreadable = nil
	for want, nodes := range map[string][]string{
		"the data on master-2 could not be compared (corrupt)":  {"master-2", "master-3"},
		"the data on master-1, master-2 could not be compared,": {"master-1", "master-2", "master-3"},
		"the data directory on master-3 has no data to compare": {"master-3"},
	} {
		if got := said("en", []msg.Msg{loss.DescribeUnread(f, nodes)}); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
