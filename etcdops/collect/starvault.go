package collect

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// UseStarVault sets the cluster file's address and CA file of StarVault. Call it before the first Collect.
func (c *Collector) UseStarVault(address, caFile string) {
	c.vault = starvault.Settings{Address: address, CAFile: caFile}
}

// suggestsStarVault reports whether the node may have StarVault. It uses what the probe prints anyway, so that a
// cluster without StarVault pays no process and no round trip.
func (o probeOutput) suggestsStarVault() bool {
	return starvault.IsServerName(string(o.find("ports"))) || script.Answer(o.find("platform"))["starvault"] != ""
}

// surveyStarVault returns the state of StarVault, if any node has a sign of it.
func (c *Collector) surveyStarVault(ctx context.Context, nodes []nodeops.NodeFacts, members []nodeops.Member) starvault.Cluster {
	suggested := slices.ContainsFunc(nodes, func(n nodeops.NodeFacts) bool {
		state, _ := c.clients.state(n.Node)
		return n.Reachable && state.material.mayRunVault
	})
	if !suggested && c.vault.Address == "" {
		return starvault.Cluster{}
	}
	var names []string
	for _, n := range nodes {
		names = append(names, n.Node)
	}
	for _, m := range members {
		if m.Node == "" && !slices.Contains(names, m.Name) { // Its node is not listed, and may run the leader.
			names = append(names, cmp.Or(m.Name, m.ID))
		}
	}
	// Waiting for an election must neither delay the diagnosis of a failing etcd nor use up the caller's time.
	patience := starvault.ElectionTime
	if slices.ContainsFunc(nodes, func(n nodeops.NodeFacts) bool { return !n.Endpoint.Healthy }) {
		patience = 0
	}
	if deadline, ok := ctx.Deadline(); ok {
		patience = min(patience, time.Until(deadline)/3)
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)*2/3)
		defer cancel()
	}
	cluster := starvault.Survey(ctx, probedConns{c.access.conns, nodes}, names, c.vault, patience)
	for i := range cluster.Servers {
		cluster.Servers[i].Client = nil // Facts are plain data.
	}
	return cluster
}

// probedConns does not wait again for a node that the probe could not reach.
type probedConns struct {
	conns Conns
	nodes []nodeops.NodeFacts
}

// Conn implements Conns.
func (p probedConns) Conn(ctx context.Context, node string) (remote.Conn, error) {
	if n, _ := (etcdops.Facts{Nodes: p.nodes}).NodeByName(node); !n.Reachable {
		return nil, errors.New(cmp.Or(string(n.ErrorKind), "not listed"))
	}
	return p.conns.Conn(ctx, node)
}
