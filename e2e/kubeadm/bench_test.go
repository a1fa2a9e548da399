//go:build e2e && linux

package kubeadm_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// The targets for the diagnosis of a healthy cluster of three nodes.
const (
	targetTime  = 2 * time.Second
	targetRatio = 1.3
)

// BenchmarkDiagnose reports the median time of diagnose. With NOVATUI_BEFORE=PATH it alternates with that binary.
func BenchmarkDiagnose(b *testing.B) {
	c := startCluster(b, kit.Places()[0], 3)
	c.build(situation{live: []step{backup}, symptom: works})
	programs := []string{"novatui"}
	if before := os.Getenv("NOVATUI_BEFORE"); before != "" {
		c.env, programs = []string{"BEFORE=" + before}, append(programs, `"$BEFORE"`)
	}
	measure := func(program string) time.Duration {
		began := time.Now()
		out, err := c.operate(program + " diagnose -o json")
		if err != nil || !strings.Contains(unwrap(out), `"state": "healthy"`) {
			b.Fatalf("%s: %v\n%s", program, err, out)
		}
		return time.Since(began)
	}
	for _, program := range programs {
		b.Logf("first run of %s: %s", program, measure(program).Round(time.Millisecond))
	}
	times := make([][]time.Duration, len(programs))
	for b.Loop() {
		for i, program := range programs {
			times[i] = append(times[i], measure(program))
		}
	}
	now := median(times[0])
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(now.Seconds(), "diagnose-s")
	if now > targetTime {
		b.Logf("missed: %s, the target is %s", now, targetTime)
	}
	if len(programs) > 1 {
		before := median(times[1])
		ratio := now.Seconds() / before.Seconds()
		b.ReportMetric(before.Seconds(), "before-s")
		b.ReportMetric(ratio, "now/before")
		if ratio > targetRatio {
			b.Logf("missed: %.2f times the time of before, the target is %.1f", ratio, targetRatio)
		}
	}
}

func median(times []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(times))[len(times)/2]
}
