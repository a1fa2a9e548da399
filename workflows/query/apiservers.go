package query

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
)

// ListAPIServers returns the nodes that show any sign of a Kubernetes API server.
func ListAPIServers(f etcdops.Facts) []etcdops.NodeFacts {
	return slices.DeleteFunc(slices.Clone(f.Nodes), func(n etcdops.NodeFacts) bool {
		return n.APIServer == "" && len(n.APIEtcd) == 0 && !n.Readyz.Asked
	})
}
