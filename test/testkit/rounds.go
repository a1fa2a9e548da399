package testkit

import (
	"slices"
	"testing"
	"time"
)

// Rounds are the times that one contender of a benchmark has taken.
type Rounds []time.Duration

// Median returns the median in seconds.
func (r Rounds) Median() float64 {
	sorted := slices.Sorted(slices.Values(r))
	return (sorted[(len(r)-1)/2] + sorted[len(r)/2]).Seconds() / 2
}

// Report reports the median as the metric NAME-s, logs it with the range, and returns it.
func (r Rounds) Report(b *testing.B, name string) float64 {
	b.Helper()
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(r.Median(), name+"-s")
	b.Logf("%s: %.2fs (%.2f to %.2f, %d rounds)", name, r.Median(), slices.Min(r).Seconds(), slices.Max(r).Seconds(), len(r))
	return r.Median()
}

// ReportAgainst reports a metric, and logs it if it is above its target. A miss is no failure.
func ReportAgainst(b *testing.B, name string, got, target float64) {
	b.Helper()
	b.ReportMetric(got, name)
	if got > target {
		b.Logf("MISSED: %s is %.3g, and the target %.3g", name, got, target)
	}
}
