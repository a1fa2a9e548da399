package collect

import (
	"context"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/ctxio"
)

const (
	// takeoverTime outlasts two attempts of a standby to take a lease, which are up to 4.4 s apart.
	takeoverTime = 9 * time.Second
	takeoverPoll = time.Second
)

// awaitTakeover reads the leases again for a while where a leader is missing. Writes may have come back a moment ago.
func (p *clientPool) awaitTakeover(ctx context.Context, f *etcdops.Facts) {
	lacksLeader := func(n controlplane.Node) bool {
		return f.LacksLeader(n, controlplane.ControllerManager) || f.LacksLeader(n, controlplane.Scheduler)
	}
	serving := slices.IndexFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable && n.Endpoint.Healthy })
	for over := time.Now().Add(takeoverTime); serving >= 0 && time.Now().Before(over) && slices.ContainsFunc(f.ControlPlane.Nodes, lacksLeader); {
		if ctxio.Sleep(ctx, takeoverPoll) != nil {
			return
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
