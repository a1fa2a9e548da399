package workflows

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// needsRejoin returns a cluster whose second member has a corrupt database.
func needsRejoin() (etcdops.Facts, etcdops.Verdict) {
	f, v := factsOf(3)
	down(&f, &v, 1, brokenDB)
	v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}, Why: msg.Raw("Rejoin it.")}
	return f, v
}

func TestBlockedProcedureIsNotRecommended(t *testing.T) {
	f, v := needsRejoin()
	if got, _ := Advise(f, v, nil); got.Recommended.Procedure != nodeops.ProcedureRejoin {
		t.Fatalf("nothing blocks the rejoin, yet: %+v", got.Recommended)
	}
	f.Members = append(f.Members, nodeops.Member{ID: "b7", Learner: true, PeerURLs: []string{"https://10.0.0.9:2380"}})
	got, _ := Advise(f, v, nil)
	if got.Recommended.Procedure != nodeops.ProcedureFixCause {
		t.Fatalf("recommended: %+v", got.Recommended)
	}
	want := msg.Block{Command: true, Text: "env ETCDCTL_ENDPOINTS=https://10.0.0.1:2379 ETCDCTL_CACERT=/etc/ssl/ca.pem " +
		"ETCDCTL_CERT=/etc/ssl/c.pem ETCDCTL_KEY=/etc/ssl/k.pem /opt/etcd/etcdctl member remove b7"}
	for _, lang := range msg.Languages {
		if blocks := msg.Split(msg.New(lang).Marked().S(got.Recommended.Why)); !slices.Contains(blocks, want) {
			t.Errorf("%s: no command that unblocks it: %+v", lang, blocks)
		}
	}
}

func TestFailedRunIsNotRecommendedUnchanged(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*etcdops.Facts, *engine.StepState)
		want   nodeops.Procedure
	}{
		"unchanged":        {func(*etcdops.Facts, *engine.StepState) {}, nodeops.ProcedureFixCause},
		"config edited":    {func(f *etcdops.Facts, _ *engine.StepState) { f.Nodes[1].Env.SHA256 = "other" }, nodeops.ProcedureRejoin},
		"long ago":         {func(f *etcdops.Facts, _ *engine.StepState) { f.CollectedAt = f.CollectedAt.Add(2 * time.Hour) }, nodeops.ProcedureRejoin},
		"only interrupted": {func(_ *etcdops.Facts, s *engine.StepState) { s.Status = engine.StatusUnknown }, nodeops.ProcedureRejoin},
	} {
		f, v := needsRejoin()
		plan := opened(t, mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}}))
		ended, step := f.CollectedAt, engine.StepState{Status: engine.StatusFailed, Error: "input/output error"}
		c.change(&f, &step)
		state := engine.State{Run: "r1", Ended: ended, Steps: map[string]engine.StepState{plan.Stages[0].Steps[0].ID: step}}
		got, _ := Advise(f, v, []Attempt{{Plan: plan, State: state}})
		why := msg.New("en").S(got.Recommended.Why)
		if got.Recommended.Procedure != c.want || c.want == nodeops.ProcedureFixCause && !strings.Contains(why, step.Error) {
			t.Errorf("%s: %s: %s", name, got.Recommended.Procedure, why)
		}
	}
}

func TestFullQuotaDoesNotBlockRestore(t *testing.T) {
	f, v := factsOf(3)
	v.Causes = []etcdops.Cause{{ID: "nospace-alarm", Node: "master-1", Confidence: etcdops.Certain, Outside: true}}
	restore, _ := findAssessed(Assess(f, v), nodeops.ProcedureRestore)
	at := slices.IndexFunc(restore.Guards, func(g engine.Finding) bool { return g.ID == "cause-outside-data" })
	if at < 0 || restore.Guards[at].Result != engine.Pass {
		t.Errorf("guards: %+v", restore.Guards)
	}
}

func TestStalePlanSaysWhatChanged(t *testing.T) {
	f, v := needsRejoin()
	plan := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}})
	f.Nodes[2].Env.SHA256 = "other"
	_, err := Reapply(t.Context(), noSite{}, f, v, plan, nil)
	if said := msg.New("en").S(engine.Explain(err)); !errors.Is(err, engine.ErrPlanStale) || !strings.Contains(said, "/etc/etcd.env on master-3 was edited") {
		t.Errorf("got %v: %s", err, said)
	}
}

func TestRestartedAPIServersAreNotLeftToRestart(t *testing.T) {
	f, _ := factsOf(3)
	for i := range f.Nodes {
		f.Nodes[i].APIServer = nodeops.APIServerPod
	}
	o := Opened{Before: planning.Stored{Facts: f}, Plan: engine.Plan{Procedure: "restore", Afterwards: msg.M("restore.afterwards"), Stages: []engine.Stage{{
		Steps: []engine.Step{{ID: planning.StepID("api-on", "master-1")}, {ID: planning.StepID("api-on", "master-3")}},
	}}}}
	if left := o.RestartCommands(f); len(left) != 1 || left[0].Node != "master-2" {
		t.Errorf("left: %+v", left)
	}
	f.Nodes[1].APIServer = ""
	if left := o.RestartKubernetes(f); len(left) > 0 {
		t.Errorf("master-2 runs no API server, yet: %+v", left)
	}
}

func TestWarningLeavesSomethingToDo(t *testing.T) {
	f, v := factsOf(3)
	v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureNone, Why: msg.M("diagnosis.rec.healthy-spare", "node", "oak")}
	for want, risks := range map[string]risk.List{"Nothing to do": nil, "check the warnings. oak": {risk.New(risk.Disk, msg.Raw("disk"))}} {
		v.Risks = risks
		if got, _ := Advise(f, v, nil); !strings.Contains(msg.New("en").S(got.Recommended.Why), want) {
			t.Errorf("got %v, want %q", got.Recommended.Why, want)
		}
	}
}
