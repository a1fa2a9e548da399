package rollforward

import (
	"errors"
	"fmt"

	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/etcdops/objects"
	"github.com/novatui/novatui/workflows"
)

// maxDiscarded bounds each list of objects in a plan.
const maxDiscarded = 200

// findDiscarded returns what a restore of the snapshot at path gives up.
func findDiscarded(end newest, path string) (*workflows.Discarded, error) {
	from, fromErr := history.ReadIndex(end.path)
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
