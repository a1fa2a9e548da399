package workflows

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// silence makes a node's host give no sign of life, as without power.
func silence(f *etcdops.Facts, v *etcdops.Verdict, i int) {
	down(f, v, i, etcdops.Cause{})
	n := &f.Nodes[i]
	*n = nodeops.NodeFacts{Node: n.Node, Address: n.Address, ErrorKind: remote.FailureSilent, Error: "no route to host"}
	v.Members[i].State, v.Members[i].Sound, v.Members[i].SoundKnown = nodeops.StateUnreachable, false, false
}

// TestOnlyASilentMachineMayBeGone: whatever answers is not gone, and no phrase makes it so.
func TestOnlyASilentMachineMayBeGone(t *testing.T) {
	for _, why := range remote.Failures {
		f, v := factsOf(3)
		silence(&f, &v, 2)
		f.Nodes[2].ErrorKind = why
		if r := guard.RequireGone("master-3").Evaluate(f, v); r.Status != engine.Block || r.Overridable != why.Silent() {
			t.Errorf("%s: %s, overridable %t", why, r.Status, r.Overridable)
		}
		f.Nodes[2].Endpoint.Answers = true
		if r := guard.RequireGone("master-3").Evaluate(f, v); r.Status != engine.Block || r.Overridable {
			t.Errorf("%s, and etcd answers: %s, overridable %t", why, r.Status, r.Overridable)
		}
	}
	f, v := factsOf(3)
	if r := guard.RequireGone("master-3").Evaluate(f, v); r.Status != engine.Block || r.Overridable {
		t.Errorf("a healthy machine: %s, overridable %t", r.Status, r.Overridable)
	}
}

// TestEachMachineHasItsPhrase: the phrase names the machine, so that what was typed of one
// says nothing of another.
func TestEachMachineHasItsPhrase(t *testing.T) {
	f, v := factsOf(3)
	silence(&f, &v, 1)
	silence(&f, &v, 2)
	pl := newPlanner(nil, planning.Stored{Facts: f, Verdict: v}, planning.Request{})
	pl.In.Request.Gone = []string{"master-2", "master-3"}
	for i, g := range pl.Guards(draft.GoneRules(pl.In)...) {
		if found, host := g.Check(), pl.In.Request.Gone[i]; found.ID != "gone:"+host || found.Override != host+" is gone" {
			t.Errorf("%s: guard %q wants %q", host, found.ID, found.Override)
		}
	}
}

func TestGoneIsForProceduresThatCanDoWithout(t *testing.T) {
	f, v := factsOf(3)
	silence(&f, &v, 2)
	for _, r := range []planning.Request{
		{Procedure: nodeops.ProcedureRestart, Nodes: []string{"master-2"}, Gone: []string{"master-3"}},
		{Procedure: nodeops.ProcedureSalvage, Gone: []string{"master-9"}},
	} {
		if _, err := Build(t.Context(), noSite{}, f, v, r); !errors.Is(err, draft.ErrRequest) {
			t.Errorf("%+v: %v", r, err)
		}
	}
}

// TestMemberOnNoneOfTheNodes may be removed where it is silent, and named without doubt.
func TestMemberOnNoneOfTheNodes(t *testing.T) {
	f, v := factsOf(4)
	f.Nodes = f.Nodes[:3]
	stranger := &f.Members[3]
	stranger.Node = ""
	if r := guard.RequireGone("etcd4").Evaluate(f, v); r.Status != engine.Block || !r.Overridable {
		t.Errorf("silent: %s, overridable %t", r.Status, r.Overridable)
	}
	stranger.Answers = true
	if r := guard.RequireGone("etcd4").Evaluate(f, v); r.Status != engine.Block || r.Overridable {
		t.Errorf("it answers: %s, overridable %t", r.Status, r.Overridable)
	}
	twin := *stranger
	twin.ID = "a9"
	f.Members = append(f.Members, twin)
	if _, err := Build(t.Context(), noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureRemove, Nodes: []string{"etcd4"}}); !errors.Is(err, draft.ErrRequest) {
		t.Errorf("two of one name: %v", err)
	}
	if m, listed := query.FindMember(f, "a9"); !listed || m.ID != "a9" {
		t.Errorf("by its id: %+v, %t", m, listed)
	}
}

// TestGivenUpMachineIsBack: a new cluster is not started beside one that may serve again, but it
// is completed once its first member was.
func TestGivenUpMachineIsBack(t *testing.T) {
	f, v := factsOf(3)
	silence(&f, &v, 1)
	silence(&f, &v, 2)
	pl := newPlanner(nil, planning.Stored{Facts: f, Verdict: v}, planning.Request{Procedure: nodeops.ProcedureSalvage, Gone: []string{"master-2", "master-3"}, Tag: "20261103-140314"})
	whole, _ := factsOf(3)
	for name, c := range map[string]struct {
		change func(*etcdops.Facts)
		want   engine.GuardResult
	}{
		"they stayed away":    {func(*etcdops.Facts) {}, engine.Pass},
		"one is back":         {func(f *etcdops.Facts) { f.Nodes[2] = whole.Nodes[2] }, engine.Block},
		"its etcd answers":    {func(f *etcdops.Facts) { f.Nodes[2].Endpoint.Answers = true }, engine.Block},
		"one was set up anew": {func(f *etcdops.Facts) { f.Nodes[2].Reachable = true }, engine.Pass},
		"the new cluster serves": {func(f *etcdops.Facts) {
			f.Nodes[2] = whole.Nodes[2]
			f.Nodes[0].Env.Values = map[string]string{"ETCD_INITIAL_CLUSTER_TOKEN": pl.In.RestoredToken()}
		}, engine.Pass},
	} {
		now := f
		now.Nodes = slices.Clone(f.Nodes)
		now.Nodes[0].Service.Held = name != "the new cluster serves"
		c.change(&now)
		if r := draft.StayedAway(pl.In).Evaluate(now, v); r.Status != c.want {
			t.Errorf("%s: %s, want %s", name, r.Status, c.want)
		}
	}
}

// TestLostOneAfterTheOther: a machine was removed and still stands in the cluster file when the next
// one is lost, and quorum with it. What is offered then does without both.
func TestLostOneAfterTheOther(t *testing.T) {
	f, v := factsOf(3)
	silence(&f, &v, 1)
	silence(&f, &v, 2)
	f.Members, f.MembersFrom = f.Members[:2], etcdops.FromLocal
	f.Nodes[0].Endpoint.Healthy, f.Nodes[0].Endpoint.LeaderID = false, ""
	v = diagnosis.Diagnose(f)
	for _, a := range Assess(f, v) {
		if a.Procedure == nodeops.ProcedureSalvage && (a.Verdict != Confirm || !slices.Equal(a.Gone, []string{"master-2", "master-3"})) {
			t.Errorf("%s without %v: %s", a.Verdict, a.Gone, a.Why)
		}
	}
}

// TestHowAWorkingMachineLeaves: whoever is told that a machine is not gone is told how it leaves the
// cluster all the same, and never to switch off one that the others cannot do without.
func TestHowAWorkingMachineLeaves(t *testing.T) {
	off := map[string]string{"en": "power off the node, then plan again", "ru": "выключите узел и составьте план заново"}
	join := map[string]string{"en": "add another node", "ru": "добавьте узел"}
	for name, c := range map[string]struct {
		members int
		spoil   func(*etcdops.Facts, *etcdops.Verdict)
		want    map[string]string
	}{
		"it works":                {3, func(*etcdops.Facts, *etcdops.Verdict) {}, off},
		"its etcd is stopped":     {3, func(f *etcdops.Facts, v *etcdops.Verdict) { down(f, v, 1, etcdops.Cause{}) }, off},
		"nobody can log in":       {3, func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[1].Reachable = false }, off},
		"another one is down":     {3, func(f *etcdops.Facts, v *etcdops.Verdict) { down(f, v, 2, etcdops.Cause{}) }, join},
		"there are only two":      {2, func(*etcdops.Facts, *etcdops.Verdict) {}, join},
		"there is no quorum left": {2, func(f *etcdops.Facts, v *etcdops.Verdict) { down(f, v, 0, etcdops.Cause{}) }, nil},
	} {
		f, v := factsOf(c.members)
		c.spoil(&f, &v)
		r := guard.RequireGone("master-2").Evaluate(f, v)
		if r.Status != engine.Block || r.Overridable {
			t.Errorf("%s: %s, overridable %t", name, r.Status, r.Overridable)
		}
		for _, language := range []string{"en", "ru"} {
			said := msg.New(language).S(r.Reason)
			for _, way := range []map[string]string{off, join} {
				if told := strings.Contains(said, way[language]); told != (c.want != nil && way[language] == c.want[language]) {
					t.Errorf("%s: %s", name, said)
				}
			}
		}
	}
}
