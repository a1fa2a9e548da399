package guard_test

import (
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/guard"
)

// listHeartbeats returns a worker that has not reported for an hour, and a control-plane node that does.
func listHeartbeats(c *cluster) etcdops.KubernetesFacts {
	return etcdops.KubernetesFacts{Nodes: []etcdops.Heartbeat{
		{Name: "worker", Revision: 10, At: c.CollectedAt.Add(-time.Hour)}, {Name: "master-1", Revision: 20, At: c.CollectedAt},
	}}
}

var postRestoreRows = []testRow{
	{
		Func: "RequireKubeconfig", ID: "kubeconfig",
		Rule: func(c *cluster) guard.Rule {
			if c.option {
				return guard.RequireKubeconfig("")
			}
			return guard.RequireKubeconfig(target)
		},
		Cases: []testCase{
			refuses("none", "kubeconfig.block", func(c *cluster) { c.option = true }),
			refuses("OpenShift", "kubeconfig.operated", func(c *cluster) { c.Config.Platform = "openshift" }),
		},
	},
	{
		Func: "RequireServing", ID: "etcd-serves",
		Rule: func(*cluster) guard.Rule { return guard.RequireServing() },
		Cases: []testCase{
			passes("one member down", "etcd-serves.pass", func(c *cluster) { c.stop(2) }),
			refuses("no quorum", "etcd-serves.block", func(c *cluster) { c.stop(1); c.stop(2) }),
			refuses("split", "etcd-serves.block", func(c *cluster) { c.verdict.State = etcdops.ClusterSplit }),
			refuses("replaced", "etcd-serves.empty", func(c *cluster) { c.verdict.State = etcdops.ClusterReplaced }),
			refuses("empty", "etcd-serves.empty", func(c *cluster) { c.verdict.Kubernetes.Data = etcdops.DataEmpty }),
		},
	},
	{
		Func: "RequireStaleNodes", ID: "node-stale",
		Setup: func(c *cluster) { c.Kubernetes = listHeartbeats(c) },
		Rule:  func(c *cluster) guard.Rule { return guard.RequireStaleNodes(listHeartbeats(c), []string{"worker"}) },
		Cases: []testCase{
			refuses("no such Node", "node-stale.unknown", func(c *cluster) { c.Kubernetes.Nodes = c.Kubernetes.Nodes[1:] }),
			refuses("reports", "node-stale.block", func(c *cluster) { c.Kubernetes.Nodes[0].At = c.CollectedAt }),
			refuses("reports with a slow clock", "node-stale.block", func(c *cluster) { c.Kubernetes.Nodes[0].Revision = 21 }),
			refuses("reachable", "node-stale.block", func(c *cluster) { c.node().Host.Hostname = "Worker.example.com" }),
		},
	},
}
