package rollforward

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/etcdops/objects"
	"github.com/novatui/novatui/internal/replay"
	"github.com/novatui/novatui/workflows"
)

// maxDiscarded bounds each list of objects in a plan.
const maxDiscarded = 200

// findDiscarded returns what a restore of the snapshot at path gives up; nil if the job has no target. It replays the
// job to the end of the log, because no database may be left to compare with.
func (s scratch) findDiscarded(ctx context.Context, job replay.Job, path string) (*workflows.Discarded, error) {
	if job.Until.IsZero() {
		return nil, nil
	}
	job.Until, job.OnVersion = replay.Target{}, nil
	newest := filepath.Join(s.dir, "newest.db")
	end, err := replay.Run(ctx, job, newest)
	if err != nil {
		return nil, fmt.Errorf("replaying the writes after the point in time: %w", err)
	}
	from, fromErr := history.ReadIndex(newest)
	to, toErr := history.ReadIndex(path)
	switch err := errors.Join(fromErr, toErr); {
	case errors.Is(err, history.ErrTooLarge):
		return &workflows.Discarded{Revision: end.Revision, Uncompared: true}, nil
	case err != nil:
		return nil, fmt.Errorf("comparing with the end of the WALs: %w", err)
	}
	d := objects.Diff(from, to).Lasting()
	first := func(all []objects.Object) []objects.Object { return all[:min(len(all), maxDiscarded)] }
	return &workflows.Discarded{
		Revision: end.Revision, Counts: d.Count(),
		Named: objects.Difference{Removed: first(d.Removed), Changed: first(d.Changed), Added: first(d.Added)},
	}, nil
}
