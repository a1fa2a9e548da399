package monitor

import "time"

// A database grows in steps and reuses pages after each compaction, every five minutes. A shorter view would show
// only that.
const (
	minGrowthSpan = 5 * time.Minute
	maxSizes      = 60
)

type size struct {
	at    time.Time
	bytes int64
}

// recordSize keeps a size a minute. One that has shrunk, by a defragmentation, starts the series again.
func (n *member) recordSize(at time.Time, bytes int64) {
	if last := len(n.sizes) - 1; last >= 0 {
		if bytes < n.sizes[last].bytes {
			n.sizes = nil
		} else if at.Sub(n.sizes[last].at) < time.Minute {
			return
		}
	}
	n.sizes = appendBounded(n.sizes, maxSizes, size{at, bytes})
}

// GrowthPerHour returns by how many bytes a member's database grows, judged by the last hour at most, and whether it
// was watched long enough to tell.
func (m *Monitor) GrowthPerHour(node string) (int64, bool) {
	sizes := m.findMember(node).sizes
	if len(sizes) == 0 {
		return 0, false
	}
	first, last := sizes[0], sizes[len(sizes)-1]
	span := last.at.Sub(first.at)
	if span < minGrowthSpan {
		return 0, false
	}
	return int64(float64(last.bytes-first.bytes) / span.Hours()), true
}
