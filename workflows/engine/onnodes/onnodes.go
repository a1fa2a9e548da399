// Package onnodes is what a run keeps on the nodes besides its work on etcd: the lease that
// keeps two runs apart, copies of plan and journal with which another machine can go on,
// and long commands that outlive their connection. All of it lies in script.Dir.
package onnodes

import (
	"context"
	"fmt"
	"path"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Conns opens connections to nodes, by their names.
type Conns interface {
	Conn(ctx context.Context, node string) (remote.Conn, error)
}

// Place makes the commands for what a run keeps on one node. It needs no connection:
// only the node's paths go into them.
type Place struct{ remote.Node }

// RunDir is the folder on the node for what one run leaves there; tag is its plan's.
func (p Place) RunDir(tag string) string { return path.Join(p.Path(script.Dir), tag) }

func placeOf(nodes []remote.Node, name string) (Place, error) {
	for _, n := range nodes {
		if n.Name == name {
			return Place{n}, nil
		}
	}
	return Place{}, fmt.Errorf("no node %q", name)
}
