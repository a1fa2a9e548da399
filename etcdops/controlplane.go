package etcdops

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// ListMissingKeys returns the keys of the sampled Secrets that are not among some names from an encryption configuration.
func (f Facts) ListMissingKeys(names []string) []string {
	return slices.DeleteFunc(slices.Clone(f.ControlPlane.Keys), func(key string) bool { return encryption.MayHaveKey(names, key) })
}

// LacksLeader reports whether a node's controller manager or scheduler has had time to take its lease, and nobody renews it.
func (f Facts) LacksLeader(n controlplane.Node, name string) bool {
	limit, elects := n.ElectionLimit(name)
	process, _ := n.Component(name)
	server, _ := n.Component(controlplane.APIServer)
	hasRun := func(c controlplane.Component) bool { return c.Running && c.AgeSeconds >= 0 && !c.Younger(limit) }
	// A fresh lease of another component shows that leases can be read, and that the API servers write to this etcd.
	if !elects || !hasRun(process) || !hasRun(server) || !slices.ContainsFunc(f.ControlPlane.Leases, f.LeaseRenewed) {
		return false
	}
	lease, _ := f.ControlPlane.Lease(name)
	if lease.Renewed.IsZero() {
		return true
	}
	// A holder on none of the nodes may have another time.
	_, isOurs := f.LeaseHolder(lease)
	return f.LeaseAge(lease) >= limit && (isOurs || len(f.Kubernetes.Servers) <= len(f.ControlPlane.Nodes))
}

const (
	// leaderRenewal is the age up to which a lease counts as being renewed. The controller manager and the
	// scheduler renew theirs every 2 s; an API server renews its own every 10 s.
	leaderRenewal = 6 * time.Second
	serverRenewal = 13 * time.Second
)

// LeaseHolder returns the node whose host holds a lease.
func (f Facts) LeaseHolder(l controlplane.Lease) (nodeops.NodeFacts, bool) {
	short := func(host string) string { name, _, _ := strings.Cut(strings.ToLower(host), "."); return name }
	return lists.Find(f.Nodes, func(n nodeops.NodeFacts) bool { return l.Host != "" && short(n.Host.Hostname) == short(l.Host) })
}

// LeaseAge returns how long before it was read a lease was renewed, by its holder's clock. For a holder that is not
// among the nodes it is by the operator's.
func (f Facts) LeaseAge(l controlplane.Lease) time.Duration {
	holder, _ := f.LeaseHolder(l)
	return f.ControlPlane.ReadAt.Add(time.Duration(holder.Host.SkewMillis) * time.Millisecond).Sub(l.Renewed)
}

// LeaseRenewed reports whether a lease is being renewed, which shows that writes reach etcd.
func (f Facts) LeaseRenewed(l controlplane.Lease) bool {
	limit := serverRenewal
	if l.Name == controlplane.ControllerManager || l.Name == controlplane.Scheduler {
		limit = leaderRenewal
	}
	if f.Platform().Traits().Operated {
		limit = 30 * time.Second // OpenShift's components renew up to 26 s apart.
	}
	age := f.LeaseAge(l)
	return age > -leaderRenewal && age < limit
}
