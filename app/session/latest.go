package session

import (
	"context"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// ReadLatestIndex returns an index that is enough for a diff of objects: see etcddb.ReadLatestIndex.
func ReadLatestIndex(ctx context.Context, from Source) (etcddb.Index, error) {
	switch from := from.(type) {
	case File:
		x, err := etcddb.ReadLatestIndex(ctx, from.Scratch, from.Path)
		return x, from.said(err)
	case copied:
		x, err := from.collector.IndexValues(ctx, from.facts, from.of)
		return x, from.explainFailure(ctx, err)
	}
	return from.Index(ctx)
}
