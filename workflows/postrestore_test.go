package workflows

import (
	"reflect"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/postrestore"
)

// afterRestore makes a kubeadm cluster whose etcd started a minute ago. master-2's scheduler is older, master-3's
// kubelet is stopped, and one of two workers does not report.
func afterRestore(f *etcdops.Facts, _ *etcdops.Verdict) {
	inPods(f)
	f.Kubernetes.Nodes = []etcdops.Heartbeat{
		{Name: "worker-live", Revision: 9, At: f.CollectedAt}, {Name: "worker-lost", Revision: 2, At: f.CollectedAt.Add(-time.Hour)},
	}
	for i, n := range f.Nodes {
		f.Nodes[i].Service.SinceSeconds, f.Nodes[i].Host.Hostname = 60, n.Node
		f.Kubernetes.Nodes = append(f.Kubernetes.Nodes, etcdops.Heartbeat{Name: n.Node, Revision: 9, At: f.CollectedAt})
		f.ControlPlane.Nodes = append(f.ControlPlane.Nodes, controlplane.Node{
			Name: n.Node, Endpoint: "https://api:6443", Kubelet: controlplane.Unit{Name: "kubelet.service", Active: "active"},
			Components: []controlplane.Component{
				{Name: controlplane.Scheduler, Running: true, AgeSeconds: 50}, {Name: controlplane.APIServer, Running: true, AgeSeconds: 50},
			},
		})
	}
	f.ControlPlane.Nodes[1].Components[0].AgeSeconds = 3600
	f.ControlPlane.Nodes[2].Kubelet.Active = "inactive"
}

func TestFollowUp(t *testing.T) {
	workers, stale := []string{"worker-live", "master-3"}, []string{"worker-lost"}
	for name, c := range map[string]struct {
		procedure nodeops.Procedure
		change    func(before, after *etcdops.Facts)
		want      postrestore.FollowUp
	}{
		"restore": {nodeops.ProcedureRestore, func(_, _ *etcdops.Facts) {}, postrestore.FollowUp{
			NeedsBackup: true,
			Offered:     true, ControlPlanes: []string{"master-2"}, Kubelets: []string{"master-1", "master-2"}, Workers: workers, Stale: stale,
		}},
		"restore without a kubeconfig": {nodeops.ProcedureRestore, func(_, after *etcdops.Facts) { after.ControlPlane = controlplane.Facts{} }, postrestore.FollowUp{NeedsBackup: true}},
		"rejoin":                       {nodeops.ProcedureRejoin, func(_, _ *etcdops.Facts) {}, postrestore.FollowUp{}},
		"postrestore that registered a node": {
			nodeops.ProcedurePostRestore, func(before, _ *etcdops.Facts) { before.Kubernetes.Nodes = before.Kubernetes.Nodes[:3] },
			postrestore.FollowUp{Workers: workers, Stale: stale, Unmarked: []string{"master-2"}},
		},
	} {
		f, v := factsOf(3)
		afterRestore(&f, &v)
		o := Opened{Request: planning.Request{Procedure: c.procedure}, Before: planning.Stored{Facts: f}}
		c.change(&o.Before.Facts, &f)
		if got := o.FollowUp(f, v); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
