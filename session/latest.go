package session

import (
	"context"

	"github.com/novatui/novatui/etcdops/history"
)

// ReadLatestIndex returns an index that is enough for a diff of objects: see history.ReadLatestIndex.
func ReadLatestIndex(ctx context.Context, from Source) (history.Index, error) {
	if file, ok := from.(File); ok {
		x, err := history.ReadLatestIndex(ctx, file.Scratch, file.Path)
		return x, file.said(err)
	}
	return from.Index(ctx)
}
