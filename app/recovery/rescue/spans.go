package rescue

import (
	"cmp"
	"slices"
	"sort"
)

// endless is above every revision.
const endless = 1 << 62

// Span is the revisions from First to Last.
type Span struct{ First, Last int64 }

// spans is a set of revisions: ascending, and with a gap between any two.
type spans []Span

// newSpans takes spans in any order, also empty and overlapping ones.
func newSpans(list ...Span) (s spans) {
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

// locate returns the position of the first span that ends at or after a revision.
func (s spans) locate(revision int64) int {
	return sort.Search(len(s), func(i int) bool { return s[i].Last >= revision })
}

// findNext returns the first revision of the set from one on, or endless.
func (s spans) findNext(from int64) int64 {
	if i := s.locate(from); i < len(s) {
		return max(from, s[i].First)
	}
	return endless
}

func (s spans) contains(revision int64) bool {
	i := s.locate(revision)
	return i < len(s) && s[i].First <= revision
}

// findLast returns the last revision of the set up to one, or 0.
func (s spans) findLast(upTo int64) int64 {
	switch i := s.locate(upTo); {
	case i < len(s) && s[i].First <= upTo:
		return upTo
	case i > 0:
		return s[i-1].Last
	}
	return 0
}

func (s spans) invert() spans {
	var others []Span
	var next int64
	for _, span := range s {
		others, next = append(others, Span{next, span.First - 1}), span.Last+1
	}
	return newSpans(append(others, Span{next, endless})...)
}

func (s spans) subtract(other spans) spans {
	return newSpans(append(s.invert(), other...)...).invert()
}

func (s spans) intersect(other spans) spans { return s.subtract(other.invert()) }
