package etcdops

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/remote"
)

// EtcdctlLine returns the beginning of a shell line that runs etcdctl against the node's member, with its endpoint and
// certificates. A node with a static pod usually has etcdctl only in the container.
func (h Host) EtcdctlLine() string {
	traits := h.Facts.Platform.Traits()
	if traits.Operated { // That container has the settings in its environment, and etcdctl refuses them twice.
		return "crictl exec $(crictl ps -q --name '^etcdctl$') etcdctl"
	}
	var variables, flags []string
	for _, setting := range h.etcdctlEnv([]string{h.ClientURL()}) {
		name, value, _ := strings.Cut(setting, "=")
		if value != "" {
			variables = append(variables, name+"="+remote.Quote(value))
			flags = append(flags, "--"+strings.ToLower(strings.TrimPrefix(name, "ETCDCTL_"))+"="+remote.Quote(value))
		}
	}
	if traits.Pods {
		return strings.Join(append([]string{"crictl exec $(crictl ps -q --name '^etcd$') etcdctl"}, flags...), " ")
	}
	tool, err := h.Tool("etcdctl")
	if err != nil {
		tool = "etcdctl"
	}
	// Variables override those of root's profile, with which flags would conflict.
	return strings.Join(slices.Concat([]string{"env"}, variables, []string{remote.Quote(tool)}), " ")
}

// WithEtcdctl adds two arguments to those of a message: "etcdctl" is the EtcdctlLine of a healthy voter, and "via" its
// node. It prefers the leader, to which a promotion has to go. Without a healthy voter it adds nothing.
func (f Facts) WithEtcdctl(pairs ...any) []any {
	var via *NodeFacts
	for i, n := range f.Nodes {
		e := n.Endpoint
		if n.Reachable && e.Healthy && !e.Learner && (via == nil || e.IsLeader()) {
			via = &f.Nodes[i]
		}
	}
	if via == nil {
		return pairs
	}
	return append(slices.Clone(pairs), "etcdctl", Host{Config: f.Config, Facts: *via}.EtcdctlLine(), "via", via.Node)
}

// KubernetesName returns the name under which a kubelet registers the node by default, as a shell word. It is empty
// where the host name is unknown.
func (n NodeFacts) KubernetesName() string {
	if n.Host.Hostname == "" {
		return ""
	}
	return remote.Quote(strings.ToLower(n.Host.Hostname))
}
