package remains

import (
	"cmp"
	"slices"
	"sort"
)

// Endless is above every revision.
const Endless = 1 << 62

// Span is the revisions from First to Last.
type Span struct{ First, Last int64 }

// Spans is a set of revisions: ascending, and with a gap between any two.
type Spans []Span

// NewSpans takes spans in any order, also empty and overlapping ones.
func NewSpans(list ...Span) (s Spans) {
	for _, next := range slices.SortedFunc(slices.Values(list), func(a, b Span) int { return cmp.Compare(a.First, b.First) }) {
		switch n := len(s); {
		case next.First > next.Last:
		case n > 0 && next.First <= s[n-1].Last+1:
			s[n-1].Last = max(s[n-1].Last, next.Last)
		default:
			s = append(s, next)
		}
	}
	return s
}

// Locate returns the position of the first span that ends at or after a revision.
func (s Spans) Locate(revision int64) int {
	return sort.Search(len(s), func(i int) bool { return s[i].Last >= revision })
}

// FindNext returns the first revision of the set from one on, or Endless.
func (s Spans) FindNext(from int64) int64 {
	if i := s.Locate(from); i < len(s) {
		return max(from, s[i].First)
	}
	return Endless
}

// Contains reports whether a revision is in the set.
func (s Spans) Contains(revision int64) bool {
	i := s.Locate(revision)
	return i < len(s) && s[i].First <= revision
}

// FindLast returns the last revision of the set up to one, or 0.
func (s Spans) FindLast(upTo int64) int64 {
	switch i := s.Locate(upTo); {
	case i < len(s) && s[i].First <= upTo:
		return upTo
	case i > 0:
		return s[i-1].Last
	}
	return 0
}

func (s Spans) invert() Spans {
	var others []Span
	var next int64
	for _, span := range s {
		others, next = append(others, Span{next, span.First - 1}), span.Last+1
	}
	return NewSpans(append(others, Span{next, Endless})...)
}

// Subtract returns the revisions that are not in another set.
func (s Spans) Subtract(other Spans) Spans {
	return NewSpans(append(s.invert(), other...)...).invert()
}

// Intersect returns the revisions that are in another set too.
func (s Spans) Intersect(other Spans) Spans { return s.Subtract(other.invert()) }
