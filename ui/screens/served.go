package screens

import (
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/internal/timeline"
)

// servedTimes are the spans in which each member was seen to be healthy. A diagnosis reads only the end of a log, which
// a crash loop fills within seconds.
type servedTimes map[string][]timeline.Span

// recordDiagnosis keeps what the timeline shows of a healthy member: that it has served since its start.
func (s *servedTimes) recordDiagnosis(f etcdops.Facts) {
	for _, n := range f.Nodes {
		if since := n.Service.SinceSeconds; n.Endpoint.Healthy && n.Service.Seen() && since >= 0 {
			s.record(n.Node, timeline.Span{From: f.CollectedAt.Add(-time.Duration(since) * time.Second), To: f.CollectedAt})
		}
	}
}

// record adds a span, and joins it with the last one if no poll is missing between them.
func (s *servedTimes) record(node string, span timeline.Span) {
	const maxGap, maxSpans = 2 * time.Second, 100
	if *s == nil {
		*s = servedTimes{}
	}
	spans := (*s)[node]
	if last := len(spans) - 1; last >= 0 && span.From.Sub(spans[last].To) <= maxGap {
		if span.To.After(spans[last].To) {
			spans[last].To = span.To
		}
		return
	}
	(*s)[node] = append(spans[max(0, len(spans)-maxSpans):], span)
}
