package nodeops

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/history"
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
	Descent history.Descent
	// AsOf is the time of the content.
	AsOf     time.Time
	Revision int64
}

// CompareRecency sorts the copies of the members' history first, then its ancestors, then the others. Within each, the
// newest comes first: by when the data was last served, and then by revision.
func CompareRecency(a, b Recency) int {
	rank := func(r Recency) int {
		return slices.Index([]history.Descent{history.OfAncestor, history.OfOther}, r.Descent)
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), b.AsOf.Compare(a.AsOf), cmp.Compare(b.Revision, a.Revision))
}
