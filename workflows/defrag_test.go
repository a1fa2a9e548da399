package workflows

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/maintain"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// quotaFull makes the databases reach the quota, so that every member has raised the alarm.
func quotaFull(f *etcdops.Facts, v *etcdops.Verdict) {
	for i := range f.Nodes {
		e := &f.Nodes[i].Endpoint
		e.DBSize, e.DBSizeInUse, e.DBSizeQuota, e.Alarms = 2<<30, 1<<30, 2<<30, []string{etcdops.AlarmNoSpace}
	}
	v.State = etcdops.ClusterDegraded
}

func defragRequest() planning.Request { return planning.Request{Procedure: nodeops.ProcedureDefrag} }

// TestDefragGainIsNoUpperLimit: the figure counts free pages, and the plan compacts before it defragments.
func TestDefragGainIsNoUpperLimit(t *testing.T) {
	for result, inUse := range map[engine.GuardResult]int64{engine.Warn: 1 << 30, engine.Pass: 1 << 20} {
		f, v := factsOf(3)
		for i := range f.Nodes {
			f.Nodes[i].Endpoint.DBSize, f.Nodes[i].Endpoint.DBSizeInUse = 1<<30, inUse
		}
		gain := findingOf(t, mustBuild(t, noSite{}, f, v, defragRequest()), "defrag-worth")
		for lang, want := range map[string]string{"en": "compaction may free more", "ru": "compaction может освободить больше"} {
			if got := msg.New(lang).S(gain.Reason); gain.Result != result || !strings.Contains(got, want) {
				t.Errorf("got %s %q, want %s with %q", gain.Result, got, result, want)
			}
		}
	}
}

// TestDefragForbids: every member is blocked for a while, so nothing else may be wrong, and
// nothing that it destroys may still be needed.
func TestDefragForbids(t *testing.T) {
	for name, c := range map[string]struct {
		spoil       func(*etcdops.Facts, *etcdops.Verdict)
		final, warn string
	}{
		"nothing wrong": {func(*etcdops.Facts, *etcdops.Verdict) {}, "", ""},
		"a member is down": {func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, etcdops.Cause{})
		}, "all-healthy", ""},
		"no quorum": {func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, etcdops.Cause{})
			down(f, v, 2, etcdops.Cause{})
		}, "all-healthy", ""},
		"a learner": {func(f *etcdops.Facts, v *etcdops.Verdict) {
			f.Members[1].Learner, v.Members[1].Member.Learner = true, true
			v.Members[1].State, v.Members[1].Healthy = nodeops.StateLearner, false
		}, "all-healthy", ""},
		"a host does not answer": {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[2].Reachable = false }, "hosts-reachable", ""},
		"the alarm CORRUPT": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].Endpoint.Alarms = append(f.Nodes[1].Endpoint.Alarms, "CORRUPT")
		}, "data-equal", ""},
		"data differ": {func(_ *etcdops.Facts, v *etcdops.Verdict) {
			v.Causes = append(v.Causes, etcdops.Cause{ID: "data-inconsistent", Node: "master-2", Confidence: etcdops.Certain})
		}, "data-equal", ""},
		"no room for the new file": {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[0].Data.FreeBytes = 1 << 30 }, "space", ""},
		"a defect":                 {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[0].Endpoint.Version = "3.5.4" }, "", "defrag-version"},
		"a defect of 3.5.22":       {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[0].Endpoint.Version = "3.5.22" }, "", "defrag-version"},
		"a defect, and a member that will get a snapshot": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].Endpoint.Version = "3.6.4"
			f.Nodes[1].Endpoint.Applied -= query.MaxLag + 1
		}, "defrag-version", ""},
		"a release that repairs it": {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[0].Endpoint.Version = "3.5.23" }, "", ""},
		"hardly any free space": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			for i := range f.Nodes {
				e := &f.Nodes[i].Endpoint
				e.Alarms, e.DBSize = nil, 1100<<20
			}
		}, "", "defrag-worth"},
		"a quota that is too small": {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[1].Endpoint.DBSizeInUse = 1900 << 20 }, "", "quota"},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			quotaFull(&f, &v)
			c.spoil(&f, &v)
			p := mustBuild(t, noSite{}, f, v, defragRequest())
			var final, warned []string
			for _, g := range p.Guards {
				switch g.Result {
				case engine.Block:
					final = append(final, g.ID)
				case engine.Warn:
					warned = append(warned, g.ID)
				case engine.Pass:
				}
			}
			if c.final == "" && len(final) > 0 || c.final != "" && !slices.Contains(final, c.final) {
				t.Errorf("blocked by %v, want %q", final, c.final)
			}
			if c.warn != "" && !slices.Contains(warned, c.warn) || c.warn == "" && c.final == "" && len(warned) > 0 {
				t.Errorf("warned by %v, want %q", warned, c.warn)
			}
			if (len(p.Stages) == 0) != (c.final != "") {
				t.Errorf("%d stages", len(p.Stages))
			}
		})
	}
}

// TestDefragIsOfferedWhereItHelps: the wizard lists it with the alarm, shortly before it, and
// where much is free; by name it can be planned in any case.
func TestDefragIsOfferedWhereItHelps(t *testing.T) {
	for name, c := range map[string]struct {
		size, used int64
		alarm      bool
		want       bool
	}{
		"all in use":           {1 << 30, 1 << 30, false, false},
		"more than half free":  {1 << 30, 400 << 20, false, true},
		"a third free":         {1 << 30, 700 << 20, false, false},
		"small, though sparse": {90 << 20, 10 << 20, false, false},
		"near the quota":       {1900 << 20, 1800 << 20, false, true},
		"the alarm":            {2 << 30, 2 << 30, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			e := &f.Nodes[1].Endpoint
			e.DBSize, e.DBSizeInUse = c.size, c.used
			if c.alarm {
				e.Alarms = []string{etcdops.AlarmNoSpace}
			}
			listed := slices.ContainsFunc(Assess(f, v), func(a Assessed) bool { return a.Procedure == nodeops.ProcedureDefrag })
			if listed != c.want {
				t.Errorf("listed: %t, want %t", listed, c.want)
			}
			if p := mustBuild(t, noSite{}, f, v, defragRequest()); len(p.Stages) == 0 {
				t.Errorf("it cannot be planned: %+v", p.Guards)
			}
		})
	}
}

// TestHistoryThatStays: what API servers still keep is kept, unless the alarm has stopped
// them from dropping it; and never more is dropped than was there when the run was planned.
func TestHistoryThatStays(t *testing.T) {
	for name, c := range map[string]struct {
		compacted int64
		alarm     bool
		want      int64
	}{
		"API servers drop it":          {700, false, 700},
		"the alarm has stopped them":   {700, true, 999},
		"nobody drops it":              {0, false, 999},
		"they have just dropped it":    {1000, false, 999},
		"nobody drops it, with alarms": {0, true, 999},
	} {
		f, v := factsOf(3)
		f.Kubernetes.CompactedAt = c.compacted
		if c.alarm {
			quotaFull(&f, &v)
		}
		if got := maintain.KeepFrom(newPlanner(nil, planning.Stored{Facts: f, Verdict: v}, planning.Request{}).In); got != c.want {
			t.Errorf("%s: kept from revision %d on, want %d", name, got, c.want)
		}
	}
}

// TestRoomMadeIsTold: the sizes of before and after are in the proofs, also after these went
// through the journal.
func TestRoomMadeIsTold(t *testing.T) {
	f, v := factsOf(3)
	quotaFull(&f, &v)
	pl := newPlanner(nil, planning.Stored{Facts: f, Verdict: v}, planning.Request{})
	after, _ := factsOf(3)
	for i := range after.Nodes {
		after.Nodes[i].Endpoint.DBSize, after.Nodes[i].Endpoint.DBSizeInUse = 120<<20, 119<<20
	}
	proofs := maintain.DefragSteps{Builder: pl.Builder}.RoomMade(nil, after)
	said := msg.New("en").S(proofs[1].Detail)
	if want := "etcd1 2.1 GB → 126 MB, etcd2 2.1 GB → 126 MB, etcd3 2.1 GB → 126 MB"; said != want {
		t.Errorf("%q, want %q", said, want)
	}
}

// TestDefragWithoutOthers: what stands in the cluster file and has no member, such as a machine
// that was given up, is not asked for anything.
func TestDefragWithoutOthers(t *testing.T) {
	f, v := factsOf(3)
	quotaFull(&f, &v)
	f.Nodes = append(f.Nodes, nodeops.NodeFacts{Node: "master-9", Address: "10.0.0.9"})
	p := mustBuild(t, noSite{}, f, v, defragRequest())
	if len(p.Stages) == 0 {
		t.Errorf("refused: %+v", p.Guards)
	}
	for _, g := range p.Guards {
		if g.Result == engine.Block {
			t.Errorf("%s: %s", g.ID, g.Reason)
		}
	}
}

// TestOnlyASmallerFileWasDefragmented: right after the history was dropped, all of a database that
// takes no writes may still look used.
func TestOnlyASmallerFileWasDefragmented(t *testing.T) {
	for name, c := range map[string]struct {
		size, used int64
		want       bool
	}{
		"just compacted":           {2 << 30, 2 << 30, false},
		"just compacted, and told": {2 << 30, 1 << 30, false},
		"defragmented":             {1 << 30, 1 << 30, true},
	} {
		now := nodeops.EndpointFacts{Answers: true, DBSize: c.size, DBSizeInUse: c.used}
		if got := maintain.Rewritten(now, 2<<30); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestDefragIsReportedInThePastTense(t *testing.T) {
	f, v := factsOf(3)
	quotaFull(&f, &v)
	for _, stage := range mustBuild(t, noSite{}, f, v, defragRequest()).Stages {
		for _, step := range stage.Steps {
			if kind, _ := planning.About(step.ID); kind == planning.StepDefrag && step.Title.Done().ID == step.Title.ID {
				t.Errorf("%s has no past tense", step.Title.ID)
			}
		}
	}
}
