package session

import (
	"context"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
)

// IndexAt lists the keys that the cluster served at a revision.
func (s *Session) IndexAt(ctx context.Context, f etcdops.Facts, revision int64) (history.Index, error) {
	return s.collector.IndexAt(ctx, f, revision)
}
