package collect

import (
	"context"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// ReadPrefixes is Values for prefixes that few keys have: a live member is not asked for the list of all its keys first.
func (c *Collector) ReadPrefixes(ctx context.Context, f etcdops.Facts, of etcdops.Copy, prefixes []string) (map[string][]byte, error) {
	return c.reader.readPrefixes(ctx, &f, of, prefixes)
}

func (r copyReader) readPrefixes(ctx context.Context, f *etcdops.Facts, of etcdops.Copy, prefixes []string) (map[string][]byte, error) {
	if of.Kind != etcddb.Member {
		found, err := r.selectKeys(ctx, f, of, etcddb.Selection{Prefixes: prefixes})
		return found.Values, err
	}
	n, _ := f.NodeByName(of.Node)
	e, err := r.clients.endpointOf(n)
	if err != nil {
		return nil, err
	}
	return e.values(ctx, indexLimit, prefixes)
}
