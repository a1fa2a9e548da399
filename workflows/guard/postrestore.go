package guard

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/query"
)

// RequireKubeconfig blocks where no node has an admin kubeconfig, which is when via is empty, and on OpenShift, whose
// restore includes the steps that need it.
func RequireKubeconfig(via string) Rule {
	return Rule{ID: "kubeconfig", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		switch {
		case f.Platform().Traits().Operated:
			return Block(msg.M("guard.kubeconfig.operated"))
		case via == "":
			return Block(msg.M("guard.kubeconfig.block"))
		}
		return Pass(msg.M("guard.kubeconfig.pass", "node", via))
	}}
}

// RequireServing blocks unless etcd serves the cluster's own data. A kubelet that restarts stops every pod that the
// API server does not list for it (kubernetes, pkg/kubelet/kubelet_pods.go, HandlePodCleanups).
func RequireServing() Rule {
	return Rule{ID: "etcd-serves", Evaluate: func(_ etcdops.Facts, v etcdops.Verdict) Result {
		serves := v.State == etcdops.ClusterHealthy || v.State == etcdops.ClusterDegraded
		switch {
		case v.State == etcdops.ClusterReplaced || v.Kubernetes.Data == etcdops.DataEmpty:
			return Block(msg.M("guard.etcd-serves.empty"))
		case !serves || !v.Quorum.Holds:
			return Block(msg.M("guard.etcd-serves.block")).WithFact("%s", v.State)
		}
		return Pass(msg.M("guard.etcd-serves.pass"))
	}}
}

// RequireStaleNodes blocks the deletion of a Node object that is unknown or may be alive: Kubernetes deletes its Pods
// with it (kubernetes, pkg/controller/podgc). A kubelet with a slow clock only seems stale, so a lease that was renewed
// since planning blocks too.
func RequireStaleNodes(planned etcdops.KubernetesFacts, names []string) Rule {
	return Rule{ID: "node-stale", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		stale := query.StaleNodes(f)
		for _, name := range names {
			now, exists := findHeartbeat(f.Kubernetes, name)
			before, _ := findHeartbeat(planned, name)
			switch {
			case !exists:
				return Block(msg.M("guard.node-stale.unknown", "name", name))
			case !slices.Contains(stale, name) || now.Revision != before.Revision:
				return Block(msg.M("guard.node-stale.block", "name", name))
			}
		}
		return Pass(msg.M("guard.node-stale.pass", "names", names))
	}}
}

func findHeartbeat(k etcdops.KubernetesFacts, name string) (etcdops.Heartbeat, bool) {
	return lists.Find(k.Nodes, func(h etcdops.Heartbeat) bool { return h.Name == name })
}
