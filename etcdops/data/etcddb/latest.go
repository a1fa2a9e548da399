package etcddb

import (
	"context"
	"slices"
	"strings"
)

// ReadLatestIndex is ReadPackedIndex in memory that depends on the number of keys, not of revisions. It may lack
// changes that later ones have replaced, so it serves a diff of objects and Precedes, but not Compare.
func ReadLatestIndex(ctx context.Context, root, path string) (Index, error) {
	return buildIndex(path, dropReplaced, func(visit func(*record)) (Copy, error) { return readRecords(ctx, root, path, visit) })
}

// minPruned is the number of changes below which pruning is not worth a pass.
const minPruned = 4096

// dropReplaced keeps the last change of each key that exists, and the newest lease renewals, which date the copy.
func dropReplaced(changes []Change) []Change {
	seen, renewals, first := make(map[string]bool, len(changes)/2), 0, len(changes)
	for _, c := range slices.Backward(changes) {
		_, givesPrefix := RegistryOf(c.Key)
		// Without its deletion, a renewal that is kept would bring a lease back.
		keep := !seen[c.Key] && (!c.Deleted || givesPrefix || strings.Contains(c.Key, string(ofLeases)))
		if c.At != 0 && renewals < LastLeases {
			keep = true
			renewals++
		}
		if seen[c.Key] = true; keep {
			first--
			changes[first] = c
		}
	}
	return slices.Delete(changes, 0, first)
}
