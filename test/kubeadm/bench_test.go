//go:build e2e && linux

package kubeadm_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
)

// targetRatio is for the diagnosis of a healthy cluster of three nodes, against commit 1f6ce7f5.
const targetRatio = 0.5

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
	times := make([]testkit.Rounds, len(programs))
	for b.Loop() {
		for i, program := range programs {
			times[i] = append(times[i], measure(program))
		}
	}
	now := times[0].Report(b, "diagnose")
	if len(programs) > 1 {
		testkit.ReportAgainst(b, "now/before", now/times[1].Report(b, "before"), targetRatio)
	}
}
