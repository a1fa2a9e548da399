package query

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// ListAPIServers returns the nodes that show any sign of a Kubernetes API server.
func ListAPIServers(f etcdops.Facts) []nodeops.NodeFacts {
	return slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool {
		return n.APIServer == "" && len(n.APIEtcd) == 0 && !n.Readyz.Asked
	})
}
