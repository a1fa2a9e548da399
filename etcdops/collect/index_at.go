package collect

import (
	"context"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// IndexAt is IndexValues for what the cluster served at a revision that is not compacted away yet.
func (c *Collector) IndexAt(ctx context.Context, f etcdops.Facts, revision int64) (etcddb.Index, error) {
	served, ok := f.Served()
	if !ok {
		return etcddb.Index{}, msg.Error{Msg: msg.M("copies.silent")}
	}
	n, _ := f.NodeByName(served.Node)
	e, err := c.clients.endpointOf(n)
	if err != nil {
		return etcddb.Index{}, err
	}
	x, err := e.indexAt(ctx, indexLimit, served.Kubernetes, revision)
	if err != nil {
		return x, err
	}
	return x, e.digestValues(ctx, x, listLasting(x))
}
