package workflows

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

const etcdManifest = "/etc/kubernetes/manifests/etcd.yaml"

var fixOnSecond = planning.Request{Procedure: nodeops.ProcedureFixCause, Nodes: []string{"master-2"}}

// stopKubelet returns a kubeadm cluster in which nothing runs on master-2.
func stopKubelet() (etcdops.Facts, etcdops.Verdict) {
	f, v := guardtest.NewFacts(3)
	inPods(&f)
	f.Nodes[1].Service, f.Nodes[1].Endpoint = nodeops.ServiceFacts{Name: "static pod etcd", State: nodeops.ServiceStopped}, nodeops.EndpointFacts{}
	f.ControlPlane.Nodes = []controlplane.Node{{Name: "master-2", Manifests: []controlplane.Manifest{{Path: etcdManifest}}}}
	v.State, v.Members[1].Healthy = etcdops.ClusterDegraded, false
	v.Causes = []etcdops.Cause{{
		ID: "kubelet-down", Node: "master-2", Confidence: etcdops.Certain, Title: msg.M("plane.kubelet-stopped.title"),
		Actions: []action.Action{{Kind: action.StartUnit, Name: "kubelet"}},
	}}
	v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Nodes: fixOnSecond.Nodes}
	return f, v
}

func TestFixStartsNoEtcdThatMustStayDown(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(*etcdops.Facts, *etcdops.Verdict)
		blocker string
	}{
		"intact":  {func(*etcdops.Facts, *etcdops.Verdict) {}, ""},
		"no WAL":  {func(_ *etcdops.Facts, v *etcdops.Verdict) { v.Members[1].LogGone = true }, "log-gone"},
		"fenced":  {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Members = f.Members[:1] }, "fix-one-cluster"},
		"a split": {func(_ *etcdops.Facts, v *etcdops.Verdict) { v.State = etcdops.ClusterSplit }, "fix-one-cluster"},
		"forced by a variable": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].Env.Values = map[string]string{"ETCD_FORCE_NEW_CLUSTER": "true"}
		}, "fix-one-cluster"},
		"forced": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.ControlPlane.Nodes[0].Manifests[0].Flags = []controlplane.Flag{{Name: "force-new-cluster"}}
		}, "fix-one-cluster"},
	} {
		f, v := stopKubelet()
		c.change(&f, &v)
		guards, blocker := mustBuild(t, nil, f, v, fixOnSecond).Guards, ""
		if at := slices.IndexFunc(guards, engine.Finding.Stops); at >= 0 {
			blocker = guards[at].ID
		}
		if next := ChooseNext(Advise(f, v, nil)); blocker != c.blocker || next.IsRunnable() != (blocker == "") {
			t.Errorf("%s: blocked by %q, want %q; repair would run %q", name, blocker, c.blocker, next.Procedure)
		}
	}
}

func TestManifestThatKeepsEtcdDownIsNotPutBack(t *testing.T) {
	f, v := stopKubelet()
	v.Members[1].LogGone = true
	v.Causes[0].Actions = append(v.Causes[0].Actions, action.Action{Kind: action.Move, Path: etcdManifest, Target: "/etc/kubernetes/etcd.yaml"})
	plan := mustBuild(t, nil, f, v, fixOnSecond)
	if first := plan.Stages[0].Steps[0].Commands; !slices.Contains(first[0].Command.Argv, etcdManifest) {
		t.Errorf("the first step runs %v", first)
	}
	if _, check := plan.Step("fix-check/master-2"); len(check.Commands) > 0 {
		t.Errorf("undoing it runs %v", check.Commands)
	}
}

func TestCauseWithoutActionsStaysAdvice(t *testing.T) {
	f, v := stopKubelet()
	v.Causes[0].Actions = nil
	advised, assessed := Advise(f, v, nil)
	if _, offered := findAssessed(assessed, nodeops.ProcedureFixCause); offered || ChooseNext(advised, assessed).IsRunnable() {
		t.Error("fix-cause is offered")
	}
}
