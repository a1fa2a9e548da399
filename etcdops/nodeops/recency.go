package nodeops

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/leaseclock"
)

// Latest returns the later of two times.
func Latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// Recency holds the fields that determine how recent a snapshot or a data directory is.
type Recency struct {
	Descent etcddb.Descent
	// AsOf is the time of the content.
	AsOf     time.Time
	Revision int64
	// Saved is the time of the file.
	Saved time.Time
}

// CompareRecency returns the order of some copies: those of the members' history first, then its ancestors, then the others.
// Within each, the newest comes first: by when the data was last served, and then by revision.
func CompareRecency[T any](copies []T, describe func(T) Recency) func(a, b T) int {
	// A compaction leaves one renewal of each Lease, which sets the time of the content back by up to a period. So a copy
	// with a higher revision and a later file is no older than one that is only that much ahead.
	all, servedAt := make([]Recency, len(copies)), map[Recency]time.Time{}
	for i, c := range copies {
		all[i] = describe(c)
	}
	for _, r := range all {
		at := r.AsOf
		for _, earlier := range all {
			precedes := earlier.Revision < r.Revision && !earlier.Saved.IsZero() && !earlier.Saved.After(r.Saved)
			if precedes && earlier.AsOf.After(at) && earlier.AsOf.Sub(r.AsOf) <= leaseclock.Period {
				at = earlier.AsOf
			}
		}
		servedAt[r] = at
	}
	rank := func(r Recency) int {
		return slices.Index([]etcddb.Descent{etcddb.OfAncestor, etcddb.OfOther}, r.Descent)
	}
	return func(first, second T) int {
		a, b := describe(first), describe(second)
		return cmp.Or(cmp.Compare(rank(a), rank(b)), servedAt[b].Compare(servedAt[a]), cmp.Compare(b.Revision, a.Revision))
	}
}
