package session

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// FindDistroServer returns a reachable server of K3s, RKE2 or k0s for commands to name: a healthy one if there is any.
func FindDistroServer(f etcdops.Facts) (nodeops.NodeFacts, bool) {
	servers := slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool {
		return !n.Reachable || n.Platform.Traits().Distro == nil || n.Distro.DataDir == "" || n.Distro.Agent
	})
	if len(servers) == 0 {
		return nodeops.NodeFacts{}, false
	}
	return servers[max(0, slices.IndexFunc(servers, func(n nodeops.NodeFacts) bool { return n.Endpoint.Healthy }))], true
}
