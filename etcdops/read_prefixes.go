package etcdops

import (
	"context"

	"github.com/novatui/novatui/etcdops/history"
)

// ReadPrefixes is Values for prefixes that few keys have: a live member is not asked for the list of all its keys first.
func (c *Collector) ReadPrefixes(ctx context.Context, f Facts, of Copy, prefixes []string) (map[string][]byte, error) {
	if of.Kind != history.Member {
		return c.Values(ctx, f, of, prefixes)
	}
	n, _ := f.NodeByName(of.Node)
	e, err := c.clients.endpointOf(n)
	if err != nil {
		return nil, err
	}
	return e.values(ctx, indexLimit, prefixes)
}
