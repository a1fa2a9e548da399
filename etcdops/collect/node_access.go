package collect

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// nodeAccess runs read-only commands and the agent on the nodes. It keeps no results.
type nodeAccess struct {
	cfg   nodeops.Config
	conns Conns
	// programs is nil until UsePrograms.
	programs *NodePrograms
	// planned: see UsePlanned.
	planned atomic.Pointer[etcdops.Facts]
}

func (a *nodeAccess) host(n nodeops.NodeFacts) nodeops.Host {
	return nodeops.Host{Config: a.cfg, Facts: n}
}

// run returns the output of a command, or err if the command could not be built.
func (a *nodeAccess) run(ctx context.Context, node string, cmd remote.Command, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	conn, err := a.conns.Conn(ctx, node)
	if err != nil {
		return nil, fmt.Errorf("connecting: %w", err)
	}
	res, err := nodeops.RunChecked(ctx, conn, node, cmd)
	return res.Stdout, err
}

// queryAgent connects to a node, and sends a request to its agent.
func queryAgent[R any](ctx context.Context, a *nodeAccess, n nodeops.NodeFacts, q protocol.Query[R], l callLimits) (response R, err error) {
	conn, err := a.conns.Conn(ctx, n.Node)
	if err != nil {
		return response, fmt.Errorf("connecting: %w", err)
	}
	return callAgent(ctx, a.programs, conn, a.host(n), q, l)
}
