package query

import (
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// IsManual reports whether the cluster is repaired by hand, from a runbook.
func IsManual(f etcdops.Facts) bool { return f.Platform().Traits().Distro != nil }

// LeaderDB is what a joining member will receive: the size of the largest
// database among those that answer, in bytes.
func LeaderDB(f etcdops.Facts, _ nodeops.NodeFacts) int64 {
	size := int64(0)
	for _, n := range f.Nodes {
		size = max(size, n.Endpoint.DBSize)
	}
	return size
}
