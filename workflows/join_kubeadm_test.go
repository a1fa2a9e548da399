package workflows

import (
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/rollback"
)

// resetNode leaves the second node as `kubeadm reset` does, and plans its join.
func resetNode(c *guardState) {
	c.plan(nodeops.ProcedureJoin)
	c.node().Endpoint, c.node().Running = nodeops.EndpointFacts{}, nil
	c.planned().Platform, c.planned().Host.Kubeadm = nodeops.PlatformNone, "/usr/bin/kubeadm"
	c.base.Facts.ControlPlane.Nodes = []controlplane.Node{{Name: guardNode, Kubelet: controlplane.Unit{Name: "kubelet.service", Active: "inactive"}}}
}

func (c *guardState) plane() *controlplane.Node { return &c.base.Facts.ControlPlane.Nodes[0] }

func logKubeletIn(c *guardState) {
	c.plane().Kubelet.Active, c.plane().Certs = "active", []controlplane.Cert{{Path: "/etc/kubernetes/kubelet.conf"}}
}

var kubeadmJoinRows = []guardRow{
	{
		Func: "RequireNoControlPlane", ID: "no-etcd", Setup: resetNode,
		Rule: func(c *guardState) guard.Rule { return member.RequireNoControlPlane(c.planner().In, guardNode) },
		Cases: []guardCase{
			refuses("etcd runs", "no-etcd.runs", func(c *guardState) { c.node().Running = []nodeops.ProcessFacts{{PID: 7}} }),
			refuses("it has a manifest", "no-etcd.manifest", func(c *guardState) { c.planned().Platform = nodeops.PlatformKubeadm }),
		},
	},
	{
		Func: "RequireNoWorker", ID: "no-worker", Setup: resetNode,
		Rule: func(c *guardState) guard.Rule { return member.RequireNoWorker(c.planner().In, guardNode) },
		Cases: []guardCase{
			asks("a worker", "no-worker.block", logKubeletIn),
			asks("a worker whose kubelet is down", "no-worker.block", func(c *guardState) { logKubeletIn(c); c.plane().Kubelet.Active = "failed" }),
			passes("it has lost only its manifests", "no-worker.pass", func(c *guardState) { logKubeletIn(c); c.plane().HasCAKey = true }),
			passes("its kubelet runs on without /etc/kubernetes", "no-worker.pass", func(c *guardState) { c.plane().Kubelet.Active = "active" }),
		},
	},
	{
		Func: "RequireKubeadmPrograms", ID: "join-programs", Setup: resetNode,
		Rule: func(c *guardState) guard.Rule { return member.RequireKubeadmPrograms(c.planner().In, guardNode) },
		Cases: []guardCase{
			refuses("no kubeadm", "join-programs.block", func(c *guardState) { c.planned().Host.Kubeadm = "" }),
			refuses("no kubelet", "join-programs.block", func(c *guardState) { c.plane().Kubelet = controlplane.Unit{} }),
			refuses("a masked kubelet", "join-programs.masked", func(c *guardState) { c.plane().Kubelet.File = "masked" }),
		},
	},
	{
		Func: "RequireMemberUntouched", ID: "rollback-serving",
		Setup: func(c *guardState) { resetNode(c); c.begin(member.StepJoinFiles) },
		Rule: func(c *guardState) guard.Rule {
			return rollback.RequireMemberUntouched(c.rollback().In.Undone, guardNode)
		},
		Cases: []guardCase{
			refuses("started", "kubejoin.rollback.started", func(c *guardState) { c.begin(planning.StepStart) }),
			refuses("its data is renamed", "kubejoin.rollback.started", func(c *guardState) { c.begin(planning.StepAside) }),
		},
	},
}
