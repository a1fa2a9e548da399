package workflows

import (
	"errors"
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

func buildOn(t *testing.T, s planning.Stored, r planning.Request) Opened {
	t.Helper()
	r.Tag = guardTag
	plan, err := build(newPlanner(nil, s, r))
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := engine.EncodePlan(plan)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := engine.Start(t.Context(), engine.Options{Plan: plan}); !errors.Is(err, engine.ErrManual) || engine.OutcomeOf(err) != engine.OutcomeRefused {
		t.Errorf("Start returned %v", err)
	}
	if plan, err = engine.DecodePlan(encoded); err != nil {
		t.Fatal(err)
	}
	o, err := Open(plan)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestRunbookAppearsOnlyOnceNothingBlocks(t *testing.T) {
	for _, platform := range []nodeops.Platform{nodeops.PlatformK3s, nodeops.PlatformRKE2, nodeops.PlatformK0s} {
		var s planning.Stored
		s.Facts, s.Verdict = guardtest.NewDistroFacts(platform)
		s.Snapshots = []nodeops.Snapshot{guardtest.NewDistroSnapshot(s.Facts, "master-2")}
		s.Facts.Nodes[2] = nodeops.NodeFacts{Node: "master-3", ErrorKind: "unreachable"}
		r := planning.Request{Procedure: nodeops.ProcedureRestore, Overrides: map[string]string{}}
		if o := buildOn(t, s, r); !slices.ContainsFunc(o.Blocked(), func(f engine.Finding) bool { return f.ID == "hosts-reachable" }) {
			t.Errorf("%s: an unreachable server is not refused: %+v", platform, o.Blocked())
		}
		r.Gone = []string{"master-3"}
		blocked := buildOn(t, s, r)
		if len(blocked.Blocked()) == 0 || len(blocked.Runbook) > 0 {
			t.Fatalf("%s: blocked by %+v, with the runbook %s", platform, blocked.Blocked(), blocked.Runbook)
		}
		for _, f := range blocked.Blocked() {
			r.Overrides[f.ID] = f.Override
		}
		o := buildOn(t, s, r)
		if goal := o.Book.Goal; goal.Seed != "master-2" || !slices.Equal(goal.Nodes, []string{"master-1", "master-2"}) || goal.OldMembers["master-3"] != "a3" {
			t.Errorf("%s: the goal is %+v; blocked by %+v", platform, goal, o.Blocked())
		}
	}
}

func TestSoleServerTakesItsNewAddress(t *testing.T) {
	var s planning.Stored
	s.Facts, s.Verdict = guardtest.NewDistroFacts(nodeops.PlatformK3s)
	s.Facts.Nodes, s.Facts.Members, s.Verdict.Members = s.Facts.Nodes[:1], s.Facts.Members[:1], s.Verdict.Members[:1]
	r := planning.Request{Procedure: nodeops.ProcedureSalvage}
	if o := buildOn(t, s, r); len(o.Blocked()) == 0 {
		t.Error("a healthy server may be reset")
	}
	s.Facts.Nodes[0].Distro.NodeIP = "10.0.0.9"
	if o := buildOn(t, s, r); o.Book.Goal.Seed != "master-1" {
		t.Errorf("blocked by %+v", o.Blocked())
	}
}

func TestSQLiteHasNoRunbook(t *testing.T) {
	var s planning.Stored
	s.Facts, s.Verdict = guardtest.NewDistroFacts(nodeops.PlatformK3s)
	s.Facts.Nodes = s.Facts.Nodes[:1]
	s.Facts.Nodes[0].Distro.Datastore = distro.DatastoreSQLite
	blocked := buildOn(t, s, planning.Request{Procedure: nodeops.ProcedureRestart, Nodes: []string{"master-1"}}).Blocked()
	if len(blocked) != 1 || blocked[0].Reason.ID != "runbook.instead.datastore" {
		t.Errorf("blocked by %+v", blocked)
	}
}

func TestAdviceForRunbooks(t *testing.T) {
	f, v := guardtest.NewDistroFacts(nodeops.PlatformK3s)
	v.Recommended.Procedure = nodeops.ProcedureRestart
	v, all := Advise(f, v, nil)
	if r := v.Recommended; r.Procedure != nodeops.ProcedureRestart {
		t.Errorf("a restart by hand became %+v", r)
	}
	want := map[nodeops.Procedure]string{nodeops.ProcedureRestart: Allowed, nodeops.ProcedureRejoin: Blocked, nodeops.ProcedureSalvage: Blocked, nodeops.ProcedureRestore: Confirm}
	var names []string
	for _, a := range all {
		names = append(names, string(a.Procedure))
		if a.Verdict != Blocked || a.Runbook != want[a.Procedure] || a.isBlocked() != (len(a.Stages) == 0) {
			t.Errorf("%s: verdict %s, runbook %q, %d steps", a.Procedure, a.Verdict, a.Runbook, len(a.Stages))
		}
	}
	if !slices.Equal(names, append(Repairs()[1:], string(nodeops.ProcedurePostRestore))) { // fix-cause is listed only with actions.
		t.Errorf("scripts find only %v", names)
	}
}

func TestRejoinMendsTheEffectsOfAnAddressChange(t *testing.T) {
	var s planning.Stored
	s.Facts, s.Verdict = guardtest.NewDistroFacts(nodeops.PlatformK0s)
	guardtest.FailMember(&s.Facts, &s.Verdict, 1, etcdops.Cause{})
	s.Verdict.Causes = []etcdops.Cause{{ID: "cert-bad", Node: "master-2", Outside: true, Confidence: etcdops.Certain}}
	r := planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}}
	if o := buildOn(t, s, r); len(o.Blocked()) == 0 {
		t.Error("a bad certificate at the old address does not block")
	}
	s.Facts.Nodes[1].Distro.NodeIP = "10.0.0.9"
	if o := buildOn(t, s, r); len(o.Blocked()) > 0 {
		t.Errorf("blocked by %+v", o.Blocked())
	}
}

func TestRejoinReplacesAHealthyMemberWhoseServerHangsAtANewAddress(t *testing.T) {
	var s planning.Stored
	s.Facts, s.Verdict = guardtest.NewDistroFacts(nodeops.PlatformK3s)
	s.Facts.Nodes[1].Distro.NodeIP = "10.0.0.9"
	r := planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}}
	if o := buildOn(t, s, r); len(o.Blocked()) == 0 {
		t.Error("the member of a running server may be removed")
	}
	s.Facts.Nodes[1].Service.State = nodeops.ServiceStarting
	if o := buildOn(t, s, r); len(o.Blocked()) > 0 {
		t.Errorf("blocked by %+v", o.Blocked())
	}
}

func TestRejoinReplacesAHealthyMemberThatListensAtANewAddress(t *testing.T) {
	var s planning.Stored
	s.Facts, s.Verdict = guardtest.NewDistroFacts(nodeops.PlatformK0s)
	moved := &s.Facts.Nodes[1]
	moved.Distro.NodeIP, moved.Env.Values["ETCD_INITIAL_ADVERTISE_PEER_URLS"] = "10.0.0.9", "https://10.0.0.9:2380"
	if o := buildOn(t, s, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}}); len(o.Blocked()) > 0 {
		t.Errorf("blocked by %+v", o.Blocked())
	}
}
