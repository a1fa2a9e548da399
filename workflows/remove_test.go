package workflows

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
)

func removalOf(nodes ...string) planning.Request {
	return planning.Request{Procedure: nodeops.ProcedureRemove, Nodes: nodes}
}

// TestRemoveAsksOfEachMachine: two machines, two phrases, and both are asked again right
// before their members are removed.
func TestRemoveAsksOfEachMachine(t *testing.T) {
	f, v := factsOf(5)
	silence(&f, &v, 3)
	silence(&f, &v, 4)
	r := removalOf("master-4", "master-5")
	p := mustBuild(t, noSite{}, f, v, r)
	if final, typed := blocks(p); len(final) > 0 || !slices.Equal(typed, []string{"gone:master-4", "gone:master-5"}) {
		t.Fatalf("blocked by %v, to be typed %v", final, typed)
	}
	r.Overrides = map[string]string{"gone:master-4": guard.GonePhrase("master-4"), "gone:master-5": guard.GonePhrase("master-4")}
	if _, typed := blocks(mustBuild(t, noSite{}, f, v, r)); !slices.Equal(typed, []string{"gone:master-5"}) {
		t.Errorf("after one phrase for both: %v", typed)
	}
	asked := 0
	for _, stage := range p.Stages {
		for _, s := range stage.Steps {
			for _, g := range s.Guards {
				if stage.ID == "remove" && (s.ID == "remove/master-4" && g.ID == "gone:master-4" || s.ID == "remove/master-5" && g.ID == "gone:master-5") {
					asked++
				}
			}
		}
	}
	if asked != 2 {
		t.Errorf("%d of two removals ask whether the machine is gone", asked)
	}
}

// TestRemoveRefuses: what answers, what has no member, and what quorum needs.
func TestRemoveRefuses(t *testing.T) {
	f, v := factsOf(3)
	silence(&f, &v, 2)
	if final, _ := blocks(mustBuild(t, noSite{}, f, v, removalOf("master-2"))); !slices.Contains(final, "gone:master-2") {
		t.Errorf("a machine that answers: %v", final)
	}
	without := f
	without.Members = f.Members[:2]
	if final, _ := blocks(mustBuild(t, noSite{}, without, v, removalOf("master-3"))); !slices.Contains(final, "lost-listed") {
		t.Errorf("a machine without a member: %v", final)
	}
	silence(&f, &v, 1)
	if final, _ := blocks(mustBuild(t, noSite{}, f, v, removalOf("master-3"))); !slices.Contains(final, "quorum-holds-remove") {
		t.Errorf("without quorum: %v", final)
	}
}

// TestRemoveOfAStranger: a member whose machine is none of ours is named by its name or its id.
func TestRemoveOfAStranger(t *testing.T) {
	f, v := factsOf(4)
	silence(&f, &v, 3)
	f.Nodes, f.Members[3].Node, v.Members[3].Node = f.Nodes[:3], "", ""
	for _, name := range []string{"etcd4", "a4"} {
		p := mustBuild(t, noSite{}, f, v, removalOf(name))
		if final, typed := blocks(p); len(final) > 0 || !slices.Equal(typed, []string{"gone:" + name}) || len(p.Stages) == 0 {
			t.Errorf("%s: blocked by %v, to be typed %v, %d stages", name, final, typed, len(p.Stages))
		}
	}
}

// TestSpare: of five members with two gone none may fail any more; of the three that are left
// one may.
func TestSpare(t *testing.T) {
	f, v := factsOf(5)
	silence(&f, &v, 3)
	silence(&f, &v, 4)
	pl := newPlanner(nil, planning.Stored{Facts: f, Verdict: v}, planning.Request{})
	if now, then := v.Quorum.Spare(), member.SpareWithout(pl.In, f.Members[3:]); now != 0 || then != 1 {
		t.Errorf("%d may fail now, %d afterwards", now, then)
	}
}

// TestSalvageWithoutGoneMachines: what is left founds the new cluster, and nothing of the plan
// touches, or waits for, the machines that are gone.
func TestSalvageWithoutGoneMachines(t *testing.T) {
	for _, r := range []planning.Request{{Procedure: nodeops.ProcedureSalvage}, restoreFrom("master-1")} {
		f, v := factsOf(3)
		silence(&f, &v, 1)
		silence(&f, &v, 2)
		site := noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}
		if final, _ := blocks(mustBuild(t, site, f, v, r)); !slices.Contains(final, "hosts-reachable") {
			t.Errorf("%s beside silent machines of which nobody said anything: %v", r.Procedure, final)
		}
		r.Gone = []string{"master-2", "master-3"}
		p := mustBuild(t, site, f, v, r)
		final, typed := blocks(p)
		if len(final) > 0 || !slices.Contains(typed, "gone:master-2") || !slices.Contains(typed, "gone:master-3") {
			t.Errorf("%s: blocked by %v, to be typed %v", r.Procedure, final, typed)
		}
		if !slices.Equal(p.Nodes, []string{"master-1"}) {
			t.Errorf("%s works on %v", r.Procedure, p.Nodes)
		}
	}
}

// TestGoneIsOffered: the wizard offers what can be done if a machine is gone, behind a phrase.
func TestGoneIsOffered(t *testing.T) {
	verdicts := func(gone int) map[nodeops.Procedure]Assessed {
		f, v := factsOf(3)
		for i := range gone {
			silence(&f, &v, 2-i)
		}
		list := map[nodeops.Procedure]Assessed{}
		for _, a := range Assess(f, v) {
			list[a.Procedure] = a
		}
		return list
	}
	if _, ok := verdicts(0)[nodeops.ProcedureRemove]; ok {
		t.Error("a healthy cluster is offered a removal")
	}
	if a := verdicts(1)[nodeops.ProcedureRemove]; a.Verdict != Confirm || !slices.Equal(a.Nodes, []string{"master-3"}) {
		t.Errorf("one machine of three: %+v", a)
	}
	two := verdicts(2)
	if _, ok := two[nodeops.ProcedureRemove]; ok {
		t.Error("a removal is offered without quorum")
	}
	if a := two[nodeops.ProcedureSalvage]; a.Verdict != Confirm || !slices.Equal(a.Nodes, []string{"master-1"}) || len(a.Gone) != 2 {
		t.Errorf("two machines of three: %+v", a)
	}
}
