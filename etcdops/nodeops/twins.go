package nodeops

import "slices"

// twinMark is appended to the ID of a cluster that was bootstrapped a second time.
const twinMark = "*"

// MarkTwins tells two clusters with one ID apart. etcd derives IDs from its settings, so a member that has lost its data
// and whose settings list only itself, as on the first node of kubeadm, K3s, RKE2 and k0s, bootstraps an empty cluster
// with the old cluster ID and its old member ID.
func MarkTwins(nodes []NodeFacts) {
	for i := range nodes {
		e := &nodes[i].Endpoint
		if len(e.OwnMembers) == 1 && e.IsLeader() && slices.ContainsFunc(nodes, func(n NodeFacts) bool { return isTwinOf(*e, n.Endpoint) }) {
			e.ClusterID += twinMark
		}
	}
}

// isTwinOf reports whether a member that is alone is not of the cluster of another, although they have one cluster ID.
func isTwinOf(alone, other EndpointFacts) bool {
	if other.ClusterID != alone.ClusterID || other.LeaderID == "" || other.LeaderID == alone.MemberID {
		return false
	}
	// A member that was reset is alone too, and keeps the cluster ID.
	return len(other.OwnMembers) > 1 || other.Kubernetes.Known() && alone.HasYoungerKubernetes(other)
}

// HasYoungerKubernetes reports whether a member has no Kubernetes cluster, or one that was created after another member's.
func (e EndpointFacts) HasYoungerKubernetes(than EndpointFacts) bool {
	return e.LacksKubernetes() || e.Kubernetes.Created.After(than.Kubernetes.Created)
}
