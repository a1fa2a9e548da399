package etcdops

import "slices"

// IsBlank reports whether the nodes look newly installed: at least one was probed, and none of those has a trace of etcd.
func (f Facts) IsBlank() bool {
	return slices.ContainsFunc(f.Nodes, NodeFacts.Bare) && (f.Platform() == PlatformNone || !f.Platform().Foreign()) &&
		!slices.ContainsFunc(f.Nodes, func(n NodeFacts) bool { return n.Endpoint.Answers || !n.Bare() && !n.Silent() })
}
