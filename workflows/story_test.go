package workflows

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/verify"
)

var noon = time.Date(2026, 11, 3, 12, 0, 0, 0, time.UTC)

// storyPlan is a plan with a diagnosis and steps, by their ids.
func storyPlan(t *testing.T, v etcdops.Verdict, steps ...string) engine.Plan {
	t.Helper()
	f := etcdops.Facts{}
	for _, i := range []string{"1", "2", "3"} {
		f.Nodes = append(f.Nodes, nodeops.NodeFacts{Node: "m" + i})
		f.Members = append(f.Members, nodeops.Member{Name: "etcd" + i, Node: "m" + i})
		v.Members = append(v.Members, etcdops.MemberVerdict{Node: "m" + i, Healthy: v.Quorum.Holds})
	}
	basis, err := json.Marshal(planning.Stored{Facts: f, Verdict: v})
	if err != nil {
		t.Fatal(err)
	}
	p := engine.Plan{Input: []byte("{}"), Basis: basis, Stages: []engine.Stage{{ID: "all"}}}
	for _, id := range steps {
		p.Stages[0].Steps = append(p.Stages[0].Steps, engine.Step{ID: id})
	}
	return p
}

// ran is a state in which each step took a minute, one after the other.
func ran(p engine.Plan) engine.State {
	s := engine.State{Steps: map[string]engine.StepState{}, Started: noon, Outcome: engine.OutcomeDone}
	for i, step := range p.Stages[0].Steps {
		at := noon.Add(time.Duration(i) * time.Minute)
		end := at.Add(time.Minute)
		s.Steps[step.ID] = engine.StepState{Status: engine.StatusDone, Started: at, Ended: end, FirstDone: end}
	}
	return s
}

func cause(id, node string) etcdops.Cause {
	return etcdops.Cause{ID: strings.Split(id, ".")[0], Node: node, Confidence: etcdops.Certain, Title: msg.M("diagnosis." + id + ".title")}
}

func said(lang string, list []msg.Msg) string {
	var b []string
	for _, m := range list {
		b = append(b, msg.New(lang).S(m))
	}
	return strings.Join(b, "\n")
}

// TestStoryOfALostMachine: what a run began with is that a machine was gone, not that a new one
// stands ready; and a machine that is no member leaves the cluster healthy.
func TestStoryOfALostMachine(t *testing.T) {
	spare := cause("new-machine.spare", "m4")
	spare.Confidence = etcdops.Likely
	v := etcdops.Verdict{State: etcdops.ClusterDegraded, Quorum: etcdops.Quorum{Holds: true, Healthy: 2, Needed: 2}, Causes: []etcdops.Cause{spare},
		Members: []etcdops.MemberVerdict{{Node: "m4", State: nodeops.StateNoEtcd}}}
	p := storyPlan(t, v)
	p.Input = []byte(`{"procedure":"remove","nodes":["m3"]}`)
	for lang, want := range map[string]string{
		"en": "Node m3 was confirmed permanently lost.\nThe impact on Kubernetes is unknown",
		"ru": "Узел m3 потерян навсегда: это подтвердили перед операцией.\nВлияние на Kubernetes неизвестно",
	} {
		if got := said(lang, opened(t, p).WhatHappened()); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got\n%s\nwant\n%s", lang, got, want)
		}
	}
	if down := opened(t, p).StillDown(v); len(down) > 0 {
		t.Errorf("%v are no members, so the cluster is healthy without them", down)
	}
	p.Input = []byte(`{"procedure":"join","nodes":["m4"]}`)
	if got := said("en", opened(t, p).WhatHappened()); !strings.HasPrefix(got, "m4 had no etcd and was not a member.\nThe impact on Kubernetes is unknown") {
		t.Errorf("the story of its join begins with: %s", got)
	}
}

// TestLostMachinesAreToBeReplaced: as long as the cluster survives fewer failures than before,
// the report says how it gets a new member, with a command that leads to the same cluster.
func TestLostMachinesAreToBeReplaced(t *testing.T) {
	p := storyPlan(t, etcdops.Verdict{Quorum: etcdops.Quorum{Holds: true, Voters: 3, Healthy: 2, Needed: 2}})
	p.Input = []byte(`{"procedure":"remove","nodes":["m3"]}`)
	two := etcdops.Verdict{Quorum: etcdops.Quorum{Holds: true, Voters: 2, Healthy: 2, Needed: 2}}
	if got := said("en", opened(t, p).ReplaceGone(two, "--cluster prod.yaml")); !strings.HasSuffix(got, "then run: novatui plan join --node NAME --cluster prod.yaml") {
		t.Errorf("after the removal of one of three remains: %q", got)
	}
	three := etcdops.Verdict{Quorum: etcdops.Quorum{Holds: true, Voters: 3, Healthy: 3, Needed: 2}}
	if got := opened(t, p).ReplaceGone(three, ""); len(got) > 0 {
		t.Errorf("a cluster of three again lacks nothing: %v", got)
	}
}

// TestEveryProcedureIsToldAsDone: a report is titled by what was done, not by what is to be done.
func TestEveryProcedureIsToldAsDone(t *testing.T) {
	for _, name := range Plannable() {
		if !msg.Known(name + ".done") {
			t.Errorf("%s.done is not in the catalogue", name)
		}
	}
}

// TestWhatHappenedIsWholeSentences: a cause is told with its subject, once for
// several members, and what nobody has found out yet is left to do.
func TestWhatHappenedIsWholeSentences(t *testing.T) {
	p := storyPlan(t, etcdops.Verdict{State: etcdops.ClusterQuorumLost, Quorum: etcdops.Quorum{Needed: 2}, Causes: []etcdops.Cause{
		cause("quorum-lost", ""), cause("already-bootstrapped", "m2"), cause("already-bootstrapped", "m3"), cause("unknown.killed", "m1"),
	}})
	for lang, want := range map[string][2]string{
		"en": {
			"etcd2 on m2 had lost its data.\nThe same problem was found on etcd3.\netcd1 on m1 had been killed (SIGKILL); it had not crashed.\nWrites were failing",
			"Find out what killed etcd1 on m1",
		},
		"ru": {
			"etcd2 (m2) потерял свои данные.\nТо же обнаружено у etcd3.\netcd1 (m1) убили сигналом SIGKILL, сам он не падал.\nЗапись не работала, а без неё невозможны деплой и перенос подов.",
			"Выясните, что убило etcd1 (m1)",
		},
	} {
		if got := said(lang, opened(t, p).WhatHappened()); !strings.HasPrefix(got, want[0]) {
			t.Errorf("%s: got\n%s\nwant\n%s", lang, got, want[0])
		}
		left := said(lang, opened(t, p).StillToFindOut(etcdops.Verdict{}))
		if !strings.Contains(left, want[1]) {
			t.Errorf("%s: %q is missing in\n%s", lang, want[1], left)
		}
	}
	still := etcdops.Verdict{Causes: []etcdops.Cause{cause("unknown.killed", "m1")}}
	if got := said("en", opened(t, p).StillToFindOut(still)); strings.Contains(got, "etcd1") {
		t.Errorf("what the last look still shows is told twice:\n%s", got)
	}
}

// TestFullDiskNamesWhatFilledIt: to find out what filled a disk is left to do, and the diagnosis
// has seen what lay there.
func TestFullDiskNamesWhatFilledIt(t *testing.T) {
	v := etcdops.Verdict{Quorum: etcdops.Quorum{Holds: true}, Causes: []etcdops.Cause{cause("disk-full", "m2")}}
	p := storyPlan(t, v)
	var stored planning.Stored
	if err := json.Unmarshal(p.Basis, &stored); err != nil {
		t.Fatal(err)
	}
	for i, path := range []string{"/var/cache/apt", "/var/log/app.log", "/srv"} {
		stored.Facts.Nodes[1].Room.Uses = append(stored.Facts.Nodes[1].Room.Uses, nodeops.UseFacts{Path: path, Bytes: int64(300-i) * 1e6})
	}
	var err error
	if p.Basis, err = json.Marshal(stored); err != nil {
		t.Fatal(err)
	}
	want := "or it will fill up again. Most space was used by: /var/cache/apt (300 MB), /var/log/app.log (299 MB)."
	if got := said("en", opened(t, p).StillToFindOut(etcdops.Verdict{})); !strings.Contains(got, want) {
		t.Errorf("%q is missing in\n%s", want, got)
	}
}

// TestHowLongWritesStopped: measured where it was seen, and never invented.
func TestHowLongWritesStopped(t *testing.T) {
	quorum := etcdops.Quorum{Voters: 3, Healthy: 3, Needed: 2, Holds: true}
	works := etcdops.Verdict{State: etcdops.ClusterHealthy}
	lost := etcdops.Verdict{State: etcdops.ClusterQuorumLost, Quorum: etcdops.Quorum{Needed: 2}, NoWritesSince: noon.Add(-10 * time.Minute)}
	looked := etcdops.Facts{CollectedAt: noon.Add(time.Hour)}
	for name, c := range map[string]struct {
		before etcdops.Verdict
		steps  []string
		facts  etcdops.Facts
		now    etcdops.Verdict
		want   *Outage
	}{
		"quorum was lost":          {lost, []string{"restart/m1", "wait/m1", "prove"}, looked, works, &Outage{From: noon.Add(-10 * time.Minute), To: noon.Add(2 * time.Minute)}},
		"nobody knows since when":  {etcdops.Verdict{State: etcdops.ClusterQuorumLost, Quorum: etcdops.Quorum{Needed: 2}}, []string{"wait/m1"}, looked, works, &Outage{To: noon.Add(time.Minute)}},
		"it lasts":                 {lost, []string{"snapshot/m1"}, looked, lost, &Outage{From: noon.Add(-10 * time.Minute), Lasts: true}},
		"nobody looked at its end": {lost, nil, etcdops.Facts{}, etcdops.Verdict{}, &Outage{From: noon.Add(-10 * time.Minute)}},
		"one member at a time":     {etcdops.Verdict{State: etcdops.ClusterHealthy, Quorum: quorum}, []string{"restart/m1", "wait/m1", "restart/m2", "wait/m2"}, looked, works, nil},
		"the run stopped all":      {etcdops.Verdict{State: etcdops.ClusterHealthy, Quorum: quorum}, []string{"stop/m1", "stop/m2", "stop/m3", "wait/m1", "prove"}, looked, works, &Outage{From: noon.Add(time.Minute), To: noon.Add(4 * time.Minute), ByRun: true}},
		"nobody could tell":        {etcdops.Verdict{}, nil, looked, works, &Outage{}},
	} {
		p := storyPlan(t, c.before, c.steps...)
		got := opened(t, p).WritesStopped(ran(p), c.facts, c.now)
		if (got == nil) != (c.want == nil) || got != nil && *got != *c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// TestVerificationEndsAnOutage: only one that saw a working cluster does, and at the time when it first did.
func TestVerificationEndsAnOutage(t *testing.T) {
	works := etcdops.Verdict{State: etcdops.ClusterHealthy}
	lost := etcdops.Verdict{State: etcdops.ClusterQuorumLost, NoWritesSince: noon.Add(-time.Hour)}
	first := noon.Add(time.Minute)
	passed := engine.Event{Type: engine.StepDone, Step: verify.StepID, Time: first}
	again := engine.Event{Type: engine.StepIntent, Step: verify.StepID, Time: noon.Add(time.Hour)}
	ended := func(how engine.EventType) engine.Event {
		return engine.Event{Type: how, Step: verify.StepID, Time: noon.Add(2 * time.Hour)}
	}
	for name, c := range map[string]struct {
		undone  *planning.Undone
		journal []engine.Event
		want    time.Time
	}{
		"failed":                     {nil, []engine.Event{again, ended(engine.StepFailed)}, time.Time{}},
		"passed twice":               {nil, []engine.Event{passed, again, ended(engine.StepDone)}, first},
		"passed, then failed":        {nil, []engine.Event{passed, again, ended(engine.StepFailed)}, first},
		"rolled back to a quorum":    {&planning.Undone{Verdict: works}, []engine.Event{passed}, first},
		"rolled back to lost quorum": {&planning.Undone{Verdict: lost}, []engine.Event{passed}, time.Time{}},
	} {
		o := opened(t, storyPlan(t, lost, verify.StepID))
		o.Before.Undone = c.undone
		if got := o.WritesStopped(engine.Replay(c.journal), etcdops.Facts{}, etcdops.Verdict{}); !got.To.Equal(c.want) {
			t.Errorf("%s: the outage ended at %v, want %v", name, got.To, c.want)
		}
	}
}

func TestQuestionIsAskedOnceForAllMembers(t *testing.T) {
	v := etcdops.Verdict{Causes: []etcdops.Cause{cause("db-corrupt", "m1"), cause("wal-corrupt", "m2"), cause("db-corrupt", "m3")}}
	got := said("en", opened(t, storyPlan(t, v)).StillToFindOut(etcdops.Verdict{}))
	if strings.Count(got, "Find out") != 1 || !strings.Contains(got, "etcd1 on m1, etcd2 on m2, etcd3 on m3") {
		t.Errorf("got\n%s", got)
	}
}

func TestOutageKeepsItsStart(t *testing.T) {
	diagnose := func(state etcdops.ClusterState, since time.Time, index uint64) planning.Stored {
		survivor := nodeops.NodeFacts{Node: "m1", Endpoint: nodeops.EndpointFacts{Answers: index > 0, RaftIndex: index}}
		return planning.Stored{Facts: etcdops.Facts{Nodes: []nodeops.NodeFacts{survivor}}, Verdict: etcdops.Verdict{State: state, NoWritesSince: since}}
	}
	var unknown time.Time
	later := noon.Add(time.Hour)
	for name, c := range map[string]struct {
		now  planning.Stored
		want time.Time
	}{
		"the log no longer tells": {diagnose(etcdops.ClusterQuorumLost, unknown, 90), noon},
		"written to in between":   {diagnose(etcdops.ClusterQuorumLost, unknown, 91), unknown},
		"no member shows it":      {diagnose(etcdops.ClusterQuorumLost, unknown, 0), unknown},
		"another outage":          {diagnose(etcdops.ClusterQuorumLost, later, 91), later},
		"it is over":              {diagnose(etcdops.ClusterHealthy, unknown, 90), unknown},
	} {
		if got := DateOutage(diagnose(etcdops.ClusterQuorumLost, noon, 90), c.now); !got.Equal(c.want) {
			t.Errorf("%s: since %s, want %s", name, got, c.want)
		}
	}
}

func TestEstimateScalesWithTheDatabase(t *testing.T) {
	f, _ := factsOf(3)
	for size, want := range map[int64]time.Duration{5e6: 10 * time.Second, 2e9: time.Minute} {
		for i := range f.Nodes {
			f.Nodes[i].Endpoint.DBSize, f.Nodes[i].Data.DBBytes = size, size
		}
		if got := Takes(nodeops.ProcedureSalvage, f, 1); got != want {
			t.Errorf("%d bytes take %s, want %s", size, got, want)
		}
	}
}

func TestEstimateOfARestoreFollowsItsSnapshot(t *testing.T) {
	f, _ := factsOf(3)
	f.Nodes[0].Endpoint.DBSize = 8e9
	var source nodeops.Snapshot
	source.ContentBytes = 2e9
	if got := EstimateFrom(nodeops.ProcedureRestore, f, 1, source); got != time.Minute {
		t.Errorf("it takes %s", got)
	}
}
