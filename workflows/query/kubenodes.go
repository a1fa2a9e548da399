package query

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// KubeName returns the name of a node's Node object. Without one it returns the name that its kubelet registers by default.
func KubeName(f etcdops.Facts, n nodeops.NodeFacts) (name string, registered bool) {
	host := strings.ToLower(n.Host.Hostname)
	short, _, _ := strings.Cut(host, ".")
	known := HeartbeatNames(f.Kubernetes.Nodes)
	for _, candidate := range []string{host, short, n.Node} {
		if slices.Contains(known, candidate) {
			return candidate, true
		}
	}
	return host, false
}

// KubeNames returns KubeName for each of the nodes.
func KubeNames(f etcdops.Facts, nodes []string) []string {
	var names []string
	for _, n := range Nodes(f, nodes) {
		name, _ := KubeName(f, n)
		names = append(names, name)
	}
	return names
}

// StaleNodes returns the Node objects whose kubelet has stopped renewing its lease or has none, except those of
// reachable nodes. A node that is merely not Ready still renews its lease.
func StaleNodes(f etcdops.Facts) []string {
	stale := slices.Concat(f.Kubernetes.SilentNodes(), f.Kubernetes.SilentSince(0))
	for _, n := range f.Nodes {
		if name, _ := KubeName(f, n); n.Reachable {
			stale = lists.Without(stale, []string{name})
		}
	}
	slices.Sort(stale)
	return stale
}
