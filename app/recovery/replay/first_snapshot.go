package replay

import (
	"context"
	"fmt"
	"os"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
)

// MakeFirstSnapshot writes the data as it was after the cluster's first write, so that Run can reach any later point
// without a backup. Its error is ErrNeedsSnapshot as for RunFromBootstrap.
func MakeFirstSnapshot(ctx context.Context, h *lineage.History, progress func(done, total uint64), path string) (etcddb.Copy, error) {
	// Only later entries may show that the cluster did not start empty.
	end, err := RunFromBootstrap(ctx, h, progress, path)
	if err == nil {
		err = os.Truncate(path, 0)
	}
	if err != nil {
		return etcddb.Copy{}, err
	}
	err = withStore(path, func(s *store) error {
		for e, err := range h.Log.ReadRequests(ctx, 1, end.Last.Index) {
			if err != nil {
				return err
			}
			if e.Request != nil {
				s.apply(e.Request, e.Size)
			}
			if s.kv.Rev() > 1 {
				s.writeMembers(end.members)
				s.finish(e.EntryID)
				return nil
			}
		}
		return ErrNeedsSnapshot
	})
	if err == nil {
		err = MakeSnapshot(path)
	}
	if err != nil {
		return etcddb.Copy{}, fmt.Errorf("replaying the first write: %w", err)
	}
	return etcddb.Read(path), nil
}
