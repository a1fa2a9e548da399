package etcdops

import (
	"context"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const (
	// takeoverTime outlasts two attempts of a standby to take a lease, which are up to 4.4 s apart.
	takeoverTime = 9 * time.Second
	takeoverPoll = time.Second
)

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

// awaitTakeover reads the leases again for a while where a leader is missing. Writes may have come back a moment ago.
func (p *clientPool) awaitTakeover(ctx context.Context, f *Facts) {
	lacksLeader := func(n controlplane.Node) bool {
		return f.LacksLeader(n, controlplane.ControllerManager) || f.LacksLeader(n, controlplane.Scheduler)
	}
	serving := slices.IndexFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable && n.Endpoint.Healthy })
	for over := time.Now().Add(takeoverTime); serving >= 0 && time.Now().Before(over) && slices.ContainsFunc(f.ControlPlane.Nodes, lacksLeader); {
		select {
		case <-ctx.Done():
			return
		case <-time.After(takeoverPoll):
		}
		e, err := p.endpointOf(f.Nodes[serving])
		if err != nil {
			return
		}
		if again := e.readPlaneState(ctx, f.Nodes[serving].Platform.Traits().Registry); !again.ReadAt.IsZero() {
			f.ControlPlane.Leases, f.ControlPlane.ReadAt = again.Leases, again.ReadAt
		}
	}
}
