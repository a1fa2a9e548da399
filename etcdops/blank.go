package etcdops

import (
	"slices"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// IsBlank reports whether the nodes look newly installed: at least one was probed, and none of those has more of etcd
// than its package brings.
func (f Facts) IsBlank() bool {
	return slices.ContainsFunc(f.Nodes, f.isBlankNode) && (f.Platform() == nodeops.PlatformNone || !f.Platform().Foreign()) &&
		!slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return !f.isBlankNode(n) && (n.Endpoint.Answers || !n.Silent()) })
}

func (f Facts) isBlankNode(n nodeops.NodeFacts) bool {
	switch {
	case !n.Unconfigured():
		return n.Bare() && !n.Endpoint.Answers
	case len(f.Nodes) > 1 && n.Env.Exists: // Debian starts the unit at once. Without peers it is no member of this cluster.
		return true
	}
	// A package's config is enough for a cluster of one member, which may have lost the data that its snapshots have.
	return n.Service.Down() && len(n.Running) == 0 && !n.Endpoint.Answers && n.LacksLog() && !n.Data.HasMember && len(n.Snapshots) == 0
}
