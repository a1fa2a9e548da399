package etcdops

import (
	"slices"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// IsLeftBehind reports whether a node still runs the old cluster beside one that was restored without it. Such nodes may
// outnumber the others. What tells them apart is the token, to which each restore of novatui adds its time.
func (f Facts) IsLeftBehind(node string) bool {
	namesCluster := func(n nodeops.NodeFacts) bool {
		return (n.Endpoint.Answers || n.Endpoint.PeerAnswers) && n.Endpoint.ClusterID != "" && n.Env.Token() != ""
	}
	n, _ := f.NodeByName(node)
	token, restored := n.Env.Founded()
	return namesCluster(n) && slices.ContainsFunc(f.Nodes, func(other nodeops.NodeFacts) bool {
		otherToken, otherRestored := other.Env.Founded()
		return namesCluster(other) && other.Endpoint.ClusterID != n.Endpoint.ClusterID && otherToken == token && otherRestored > restored
	})
}
