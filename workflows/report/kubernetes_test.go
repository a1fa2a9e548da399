package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

func TestHealthyEtcdIsNotAWorkingKubernetes(t *testing.T) {
	failing := []etcdops.KubernetesNode{{Node: "m1", API: etcdops.ClaimFailing}}
	for want, k := range map[string]etcdops.KubernetesVerdict{
		"Kubernetes was not fully verified.":                {},
		"Kubernetes is still DOWN: kubectl fails on m1":     {State: etcdops.KubernetesDown, Nodes: failing},
		"Kubernetes is EMPTY":                               {State: etcdops.KubernetesWorking, Data: etcdops.DataEmpty},
		"The control plane works: its API servers respond.": {State: etcdops.KubernetesWorking, Deploys: etcdops.ClaimUnknown},
	} {
		r := Report{Summary: Summary{Proved: true}}
		r.describeKubernetes(etcdops.KubernetesDown, Look{Known: true, Verdict: etcdops.Verdict{Kubernetes: k}})
		if got := r.Markdown(msg.New("en")); !strings.Contains(got, want) {
			t.Errorf("no %q in:\n%s", want, got)
		}
	}
}

func TestOpenCausesAreLeftAsCommandsPerNode(t *testing.T) {
	var v etcdops.Verdict
	for _, node := range []string{"m1", "m2"} {
		v.Causes = append(v.Causes, etcdops.Cause{ID: "kube-cert-expired", Node: node, Confidence: etcdops.Certain,
			Commands: []etcdops.FixCommand{{Node: node, Line: "kubeadm certs renew all"}}})
	}
	r := Report{Summary: Summary{Todo: fixTodo(v)}}
	got := r.Markdown(msg.New("en"))
	if len(r.Summary.Todo) != 1 || !strings.Contains(got, "On m2, as root:\n  ```\n  kubeadm certs renew all\n  ```\n") {
		t.Errorf("got\n%s", got)
	}
}

func TestAbsentControlPlaneIsNotStarting(t *testing.T) {
	r := Report{Summary: Summary{Proved: true}}
	r.describeKubernetes(etcdops.KubernetesAbsent, Look{Known: true})
	if got := r.Summary.Kubernetes.ID; got != "advice.kubernetes.absent" {
		t.Errorf("got %s", got)
	}
}

func TestRollbackNamesTheWatchersIfKubernetesRanOnTheRestoredData(t *testing.T) {
	for begun, want := range map[string]bool{
		"place/m1":                               false,
		"place/m1 start/m1":                      true,
		"api-off/m1 place/m1 start/m1":           false,
		"api-off/m1 place/m1 start/m1 api-on/m1": true,
	} {
		var plan workflows.Opened
		plan.Before.Undone = &planning.Undone{Facts: etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "m1"}}}, Begun: strings.Fields(begun)}
		now, _ := controlPlaneTodo(plan, Look{})
		if got := slices.ContainsFunc(now, func(todo Todo) bool { return todo.Text.ID == "rollback.todo.watchers" }); got != want {
			t.Errorf("after %s: got %+v", begun, now)
		}
	}
}

func TestRollbackRestartsKubernetesOnlyOnAWorkingEtcd(t *testing.T) {
	plan := engine.Plan{Procedure: "rollback", Undoes: "r1", Afterwards: msg.M("rollback.afterwards"), Input: []byte("{}"), Basis: []byte("{}")}
	look := func(state etcdops.ClusterState, next nodeops.Procedure) Look {
		after := Look{Known: true, Facts: etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "m1", APIServer: nodeops.APIServerUnit}}}}
		after.Verdict.State, after.Verdict.Recommended.Procedure = state, next
		return after
	}
	young := look(etcdops.ClusterHealthy, nodeops.ProcedureNone)
	young.Verdict.Recommended.Unsafe, young.Verdict.Recommended.Why = true, msg.M("diagnosis.rec.younger")
	for name, c := range map[string]struct {
		after Look
		want  []string
	}{
		"healthy":     {look(etcdops.ClusterHealthy, nodeops.ProcedureNone), []string{"advice.todo.restart"}},
		"degraded":    {look(etcdops.ClusterDegraded, nodeops.ProcedureRejoin), []string{"advice.todo.restart", "report.todo.procedure"}},
		"empty":       {look(etcdops.ClusterReplaced, nodeops.ProcedureRestore), []string{"report.todo.procedure", "rollback.todo.repair-first"}},
		"maybe empty": {young, []string{"diagnosis.rec.younger", "rollback.todo.later"}},
		"no quorum":   {look(etcdops.ClusterQuorumLost, nodeops.ProcedureSalvage), []string{"report.todo.procedure", "rollback.todo.repair-first"}},
		"not checked": {Look{}, []string{"report.todo.look", "rollback.todo.later", "restore.todo.watchers"}},
	} {
		var got []string
		for _, todo := range Build(t.TempDir(), opened(t, plan), engine.State{Outcome: engine.OutcomeDone}, c.after, GoneFile{}).Summary.Todo {
			got = append(got, todo.Text.ID)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
