package query

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// ListMoves returns the address change of each node. It has no addresses for a node that has not moved.
func ListMoves(f etcdops.Facts, nodes []string) []etcdconf.Move {
	moves := make([]etcdconf.Move, len(nodes))
	for i, node := range nodes {
		n, _ := f.NodeByName(node)
		moves[i], _ = n.Moved()
		moves[i].Node = node
	}
	return moves
}

// OrderMovedNodes returns the nodes so that each leaves its address before another takes it, because etcd refuses a peer
// URL that a member still has. Otherwise it keeps their order, also for swapped addresses, where no order works.
func OrderMovedNodes(moves []etcdconf.Move) []string {
	var nodes []string
	for left := slices.Clone(moves); len(left) > 0; {
		next := max(0, slices.IndexFunc(left, func(m etcdconf.Move) bool {
			return !slices.ContainsFunc(left, func(other etcdconf.Move) bool { return other.Node != m.Node && other.Old == m.New })
		}))
		nodes = append(nodes, left[next].Node)
		left = slices.Delete(left, next, next+1)
	}
	return nodes
}
