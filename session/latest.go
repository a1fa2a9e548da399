package session

import (
	"context"

	"github.com/novatui/novatui/etcdops/history"
)

// ReadLatestIndex returns an index that is enough for a diff of objects: see history.ReadLatestIndex.
func ReadLatestIndex(ctx context.Context, from Source) (history.Index, error) {
	switch from := from.(type) {
	case File:
		x, err := history.ReadLatestIndex(ctx, from.Scratch, from.Path)
		return x, from.said(err)
	case copied:
		x, err := from.collector.IndexValues(ctx, from.facts, from.of)
		return x, from.explainFailure(ctx, err)
	}
	return from.Index(ctx)
}
