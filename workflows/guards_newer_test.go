package workflows

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
)

// findingOf is what a guard of a plan has found.
func findingOf(t *testing.T, p engine.Plan, guard string) engine.Finding {
	t.Helper()
	i := slices.IndexFunc(p.Guards, func(f engine.Finding) bool { return f.ID == guard })
	if i < 0 {
		t.Fatalf("the plan has no guard %s", guard)
	}
	return p.Guards[i]
}

// TestNothingNewerGoesUnsaid: what the plan sets aside decides what must be typed, and what the plan
// says of it.
func TestNothingNewerGoesUnsaid(t *testing.T) {
	some := etcddb.Only{Changes: 7, Objects: []string{"/registry/a/b/1", "/registry/a/b/2", "/registry/a/b/3", "/registry/a/b/4", "/registry/a/b/5"}, More: 1}
	const guard = "guard.newer-data-exists."
	for name, c := range map[string]struct {
		to           etcddb.Relation
		kubernetes   string
		result       engine.GuardResult
		reason, lost string
	}{
		"contained":          {etcddb.Relation{Line: etcddb.Older}, "theirs", engine.Pass, guard + "compared", ""},
		"newer":              {etcddb.Relation{Line: etcddb.Newer, First: some}, "theirs", engine.Block, guard + "lost", "lost.newer"},
		"parted":             {etcddb.Relation{Line: etcddb.Parted, First: some, Second: some}, "theirs", engine.Block, guard + "lost", "lost.newer"},
		"deleted, or lost":   {etcddb.Relation{Line: etcddb.Older, Absent: some}, "theirs", engine.Warn, guard + "absent", "lost.absent"},
		"perhaps parted":     {etcddb.Relation{Line: etcddb.Older, Absent: some, MayHaveParted: true}, "theirs", engine.Block, guard + "unproved", "lost.absent"},
		"another Kubernetes": {etcddb.Relation{Line: etcddb.Foreign}, "another", engine.Warn, guard + "foreign", "lost.foreign"},
		"not compared":       {etcddb.Relation{}, "theirs", engine.Warn, guard + "unread", "lost.unread"},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			down(&f, &v, 2, brokenDB)
			f.Nodes[2].Data.HasDB = true
			theirs := etcddb.Kubernetes{UID: "theirs"}
			f.Copies = etcdops.CopiesFacts{LookedAt: f.CollectedAt, List: []etcdops.Copy{
				{Reference: true, Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Member, Condition: etcddb.Whole, Kubernetes: theirs}},
				{To: c.to, Copy: etcddb.Copy{Node: "master-3", Kind: etcddb.Data, Path: "/db", Condition: etcddb.Whole, Kubernetes: etcddb.Kubernetes{UID: c.kubernetes}}},
			}}
			p := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-3"}})
			if got := findingOf(t, p, "newer-data-exists"); got.Result != c.result || got.Reason.ID != c.reason || (got.Override != "") != (c.result == engine.Block) {
				t.Errorf("the guard says %+v", got)
			}
			lost, sentences := "", p.Loss.Details
			if !p.Loss.Summary.Zero() {
				sentences = append([]msg.Msg{p.Loss.Summary}, sentences...)
			}
			if len(sentences) > 0 {
				lost = sentences[0].ID
			}
			if lost != c.lost {
				t.Errorf("what is lost: %v", sentences)
			}
			if lost == "lost.newer" && (len(sentences[0].Args["objects"].([]string)) != loss.Named+1 || len(sentences[0].Args["all"].([]string)) != len(some.Objects)+1) {
				t.Errorf("the objects: %v", sentences[0].Args)
			}
		})
	}
}

// TestUnreadDataNamesItsCondition, in Russian in the plural that «данные» takes.
func TestUnreadDataNamesItsCondition(t *testing.T) {
	for condition, words := range map[etcddb.Condition]map[string]string{
		etcddb.Torn:    {"en": "could not be compared (truncated)", "ru": "данные на master-3 не удалось сравнить (обрезаны)"},
		etcddb.Damaged: {"en": "could not be compared (corrupt)", "ru": "данные на master-3 не удалось сравнить (повреждены)"},
	} {
		f, v := factsOf(3)
		down(&f, &v, 2, brokenDB)
		f.Nodes[2].Data.HasDB = true
		f.Copies = etcdops.CopiesFacts{LookedAt: f.CollectedAt, List: []etcdops.Copy{
			{Reference: true, Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Member, Condition: etcddb.Whole}},
			{Copy: etcddb.Copy{Node: "master-3", Kind: etcddb.Data, Path: "/db", Condition: condition}},
		}}
		reason := findingOf(t, mustBuild(t, noSite{}, f, v, rejoinOf("master-3")), "newer-data-exists").Reason
		for lang, want := range words {
			if got := msg.New(lang).S(reason); !strings.Contains(got, want) {
				t.Errorf("%s: got %q, want %q in it", condition, got, want)
			}
		}
	}
}

// TestOlderSnapshotBesideANewerOne: choosing it costs nothing that could not be had again, and is said.
func TestOlderSnapshotBesideANewerOne(t *testing.T) {
	f, v := factsOf(3)
	loseAll(&f, &v)
	for i := range f.Nodes {
		f.Nodes[i].Data.HasDB = false
	}
	older := etcddb.Relation{Line: etcddb.Older, Second: etcddb.Only{Changes: 3, More: 3}, Absent: etcddb.Only{Changes: 1, More: 1}}
	f.Copies = etcdops.CopiesFacts{LookedAt: f.CollectedAt, List: []etcdops.Copy{
		{Reference: true, Copy: etcddb.Copy{Node: "master-2", Kind: etcddb.Snapshot, Path: "/newest.db", Condition: etcddb.Whole}},
		{To: older, Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Snapshot, Path: archive, Condition: etcddb.Whole}},
	}}
	p := mustBuild(t, noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}, f, v, restoreFrom("master-1"))
	got := findingOf(t, p, "newer-data-exists")
	if got.Result != engine.Warn || got.Reason.ID != "guard.newer-data-exists.file" || got.Reason.Args["path"] != "/newest.db" {
		t.Errorf("the guard says %+v", got)
	}
	if text := said("en", []msg.Msg{got.Reason}); !strings.Contains(text, "at least 4 changes") || !strings.Contains(text, "novatui restore master-2:/newest.db") {
		t.Errorf("the deletion or the command is missing in %q", text)
	}
}

func TestSuggestedRestoreKeepsTheOptions(t *testing.T) {
	f, v := factsOf(3)
	newer := etcdops.Copy{Copy: etcddb.Copy{Node: "master-2", Path: "/newest.db"}}
	for want, r := range map[string]planning.Request{
		"master-2:/newest.db":                 {Rescue: &planning.Rescue{}, Replay: planning.Replay{BaseRevision: 5}},
		"master-2:/newest.db --gone master-3": {Replay: planning.Replay{BaseRevision: 5}, Gone: []string{"master-3"}},
		"":                                    {Replay: planning.Replay{BaseRevision: 5, Discarded: &planning.Discarded{Revision: 9}}},
	} {
		r.Procedure = nodeops.ProcedureRestore
		if got := loss.FormatRestoreArguments(planning.NewInput(planning.Stored{Facts: f, Verdict: v}, r), newer); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestFateOf reaches each way in which a node's data can relate to those that stay, and each condition alone.
func TestFateOf(t *testing.T) {
	type relation = etcddb.Relation
	some := etcddb.Only{Objects: []string{"/registry/a"}}
	stays := etcddb.Copy{Node: "master-1", Kind: etcddb.Data, Path: "/db"}
	own := func(to relation, kubernetes string) []etcdops.Copy {
		c := etcddb.Copy{Node: "master-2", Kind: etcddb.Data, Path: "/db", Kubernetes: etcddb.Kubernetes{UID: kubernetes}}
		return []etcdops.Copy{{Copy: c, To: to}}
	}
	same := own(relation{Line: etcddb.Same}, "")
	sameNode := etcddb.Copy{Node: "master-2", Kind: etcddb.Snapshot, Path: "/snapshot.db"}
	for name, c := range map[string]struct {
		copies         []etcdops.Copy
		stays          etcddb.Copy // the zero value where that is not known
		hasDB, answers bool
		want           loss.Fate
	}{
		"no data":                    {nil, stays, false, false, loss.NothingGoes},
		"an unread database":         {nil, stays, true, false, loss.GoesUnread},
		"an unread member":           {nil, stays, false, true, loss.GoesUnread},
		"what stays is unknown":      {same, etcddb.Copy{}, true, false, loss.GoesUnread},
		"they are what stays":        {same, same[0].Copy, true, false, loss.NothingGoes},
		"a file beside them stays":   {same, sameNode, true, false, loss.GoesCovered},
		"the same":                   {same, stays, true, false, loss.GoesCovered},
		"newer objects":              {own(relation{Line: etcddb.Newer, First: some}, ""), stays, true, false, loss.GoesAlone},
		"newer heartbeats only":      {own(relation{Line: etcddb.Newer}, ""), stays, true, false, loss.GoesCovered},
		"older, with own objects":    {own(relation{Line: etcddb.Older, First: some}, ""), stays, true, false, loss.GoesCovered},
		"another Kubernetes":         {own(relation{Line: etcddb.Foreign}, "another"), stays, true, false, loss.GoesForeign},
		"an empty foreign database":  {own(relation{Line: etcddb.Foreign}, ""), stays, true, false, loss.GoesCovered},
		"not compared":               {own(relation{Line: etcddb.Unknown}, ""), stays, true, false, loss.GoesUnread},
		"older, with absent objects": {own(relation{Line: etcddb.Older, Absent: some}, ""), stays, true, false, loss.GoesPerhaps},
		"newer, with absent objects": {own(relation{Line: etcddb.Newer, Absent: some}, ""), stays, true, false, loss.GoesCovered},
	} {
		f, _ := factsOf(3)
		f.Copies.List, f.Nodes[1].Data.HasDB, f.Nodes[1].Endpoint.Answers = c.copies, c.hasDB, c.answers
		reference := func(etcdops.Facts) (etcdops.Copy, bool) {
			return etcdops.Copy{Copy: c.stays, Reference: true}, c.stays.Node != ""
		}
		if got, _, _ := loss.FateOf(newPlanner(nil, planning.Stored{Facts: f}, planning.Request{}).In, f, reference, "master-2"); got != c.want {
			t.Errorf("%s: fate %d, want %d", name, got, c.want)
		}
	}
}

func TestMemberOfAnotherClusterBoundsNoLoss(t *testing.T) {
	f, _ := factsOf(3)
	f.Copies.List = []etcdops.Copy{
		{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Member, Condition: etcddb.Whole}, Reference: true},
		{Copy: etcddb.Copy{Node: "master-2", Kind: etcddb.Member, Condition: etcddb.Whole}, To: etcddb.Relation{Line: etcddb.Newer, First: someKeys}},
	}
	in := newPlanner(nil, planning.Stored{Facts: f}, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}}).In
	if got := loss.StateRejoinLoss(in).Kind; got == dataloss.Unknown {
		t.Fatalf("beside its own cluster, the loss is %s", got)
	}
	in.Verdict.Members = []etcdops.MemberVerdict{{Node: "master-1", State: nodeops.StateWrongCluster}}
	if got := loss.StateRejoinLoss(in).Kind; got != dataloss.Unknown {
		t.Errorf("beside another cluster, the loss is %s", got)
	}
}

func TestSalvageOfADivergedMemberDoesNotNameItsRevision(t *testing.T) {
	for line, bound := range map[etcddb.Line]int64{etcddb.Newer: 406, etcddb.Parted: 385} {
		f, v := factsOf(2)
		f.Nodes[0].Endpoint.Revision, f.Nodes[1].Endpoint.Revision = 417, 406
		f.Copies.List = []etcdops.Copy{
			{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Member, Condition: etcddb.Whole}, Reference: true},
			{Copy: etcddb.Copy{Node: "master-2", Kind: etcddb.Member, Condition: etcddb.Whole}, To: etcddb.Relation{Line: line, Common: 385, First: someKeys}},
		}
		s := AssessLoss(f, v, planning.Request{Procedure: nodeops.ProcedureSalvage, Nodes: []string{"master-2"}}, nodeops.Snapshot{}, "")
		if text := msg.New("en").S(s.Summary); s.AfterRevision != bound || strings.Contains(text, "406") != (bound == 406) {
			t.Errorf("%s: the bound is %d, want %d: %s", line, s.AfterRevision, bound, text)
		}
	}
}

func TestSalvageOfAnEmptiedMemberDoesNotNameItsRevision(t *testing.T) {
	f, v := factsOf(2)
	f.Nodes[0].Data.DBUsedBytes, f.Nodes[0].Endpoint = 1<<30, nodeops.EndpointFacts{}
	f.Nodes[1].Data.DBUsedBytes, f.Nodes[1].Endpoint.Revision, f.Nodes[1].Endpoint.Healthy = 1<<14, 406, false
	s := AssessLoss(f, v, planning.Request{Procedure: nodeops.ProcedureSalvage, Nodes: []string{"master-2"}}, nodeops.Snapshot{}, "")
	if text := msg.New("en").S(s.Summary); s.Kind != dataloss.Unknown || strings.Contains(text, "406") {
		t.Errorf("the loss is %s: %s", s.Kind, text)
	}
}

func TestEmptyMemberThatAcceptsWritesBoundsNoLoss(t *testing.T) {
	for serves, want := range map[bool]dataloss.Kind{false: dataloss.None, true: dataloss.Unknown} {
		f, _ := factsOf(3)
		f.Nodes[1].Endpoint.Healthy = serves
		f.Copies.List = []etcdops.Copy{
			{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Member, Condition: etcddb.Whole}, Reference: true},
			{Copy: etcddb.Copy{Node: "master-2", Kind: etcddb.Member, Condition: etcddb.Whole, Revision: 1}, To: etcddb.Relation{Line: etcddb.Foreign}},
		}
		in := newPlanner(nil, planning.Stored{Facts: f}, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}}).In
		in.Verdict.Members = []etcdops.MemberVerdict{{Node: "master-2", State: nodeops.StateWrongCluster}}
		if got := loss.StateRejoinLoss(in).Kind; got != want {
			t.Errorf("serving %t: the loss is %s, want %s", serves, got, want)
		}
	}
}

func TestLostObjectsAreNamedByKind(t *testing.T) {
	for key, want := range map[string]string{
		"/registry/minions/m1":                  "Node m1",
		"/kubernetes.io/services/specs/shop/db": "Service shop/db",
		"/registry/example.com/widgets/shop/a":  "widgets.example.com shop/a",
		"/registry/ranges/serviceips":           "ranges/serviceips",
		"/calico/ipam/block":                    "/calico/ipam/block",
	} {
		if got := loss.ObjectNames(etcddb.Only{Objects: []string{key}}); len(got) != 1 || got[0] != want {
			t.Errorf("%s is called %q, want %q", key, got, want)
		}
	}
}
