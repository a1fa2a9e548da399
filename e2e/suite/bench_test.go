package suite_test

import (
	"context"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/e2e/suite"
)

// BenchmarkProcedure times novatui beside the same steps typed as one shell script over ssh (testdata), by turns on one
// lab. ratio is the median time of apply, with its verification and report, by the script's. all-ratio also counts
// diagnose and plan, which the script lacks. best-ratio compares the fastest rounds, and rejoin needs it: a learner whose
// first proposal arrives within the leader's snapshot waits for etcd's request timeout of 7 s (server.publishV3), in
// some rounds of both.
func BenchmarkProcedure(b *testing.B) {
	if _, err := exec.LookPath("ssh"); err != nil {
		b.Skip("the scripts need ssh")
	}
	for script, name := range map[string]string{"restart": "stop", "rejoin": "corrupt-db", "restore": "lose-all"} {
		b.Run(script, func(b *testing.B) {
			w := quick(b)
			c := named(b, name)
			c.Nodes = nil
			if name != "lose-all" {
				c.Nodes = []int{1}
			}
			var all, ours, theirs []time.Duration
			for b.Loop() {
				c.Break(b, w)
				first := time.Now()
				file := suite.Plan(b, w, suite.Diagnose(b, w))
				began := time.Now()
				suite.Apply(b, w, nil, file)
				ours, all = append(ours, time.Since(began)), append(all, time.Since(first))
				c.Break(b, w)
				began = time.Now()
				w.runbook(b, script)
				theirs = append(theirs, time.Since(began))
			}
			baseline := reportMedian(b, "script", theirs)
			b.ReportMetric(reportMedian(b, "apply", ours)/baseline, "ratio")
			b.ReportMetric(reportMedian(b, "all", all)/baseline, "all-ratio")
			b.ReportMetric(slices.Min(ours).Seconds()/slices.Min(theirs).Seconds(), "best-ratio")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// reportMedian reports the median of the rounds with their range, and returns it in seconds.
func reportMedian(b *testing.B, name string, rounds []time.Duration) float64 {
	b.Helper()
	sorted, last := slices.Sorted(slices.Values(rounds)), len(rounds)-1
	median := (sorted[last/2] + sorted[(last+1)/2]).Seconds() / 2
	b.ReportMetric(median, name+"-s/op")
	b.Logf("%s: %.2fs (%.2f to %.2f)", name, median, sorted[0].Seconds(), sorted[last].Seconds())
	return median
}

// runbook types a script of testdata.
func (w *labWorld) runbook(t testing.TB, script string) {
	t.Helper()
	archive, _, err := w.Snapshot(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	_, archive, _ = strings.Cut(archive, ":")
	ctx, cancel := context.WithTimeout(context.Background(), suite.Limit)
	defer cancel()
	c := exec.CommandContext(ctx, "sh", "testdata/"+script+".sh")
	c.Env = append(os.Environ(), "LAB="+w.dir, "SNAPSHOT="+archive)
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%s.sh: %v\n%s", script, err, out)
	}
}

// BenchmarkDiagnose times diagnose of the lab with one dead member, the
// program's start and the connections included.
func BenchmarkDiagnose(b *testing.B) {
	w := quick(b)
	c := named(b, "stop")
	c.Break(b, w)
	for b.Loop() {
		suite.Diagnose(b, w)
	}
}

func named(t testing.TB, name string) suite.Case {
	t.Helper()
	for _, c := range suite.Cases {
		if c.Name == name {
			return c
		}
	}
	t.Fatalf("no case %q", name)
	return suite.Case{}
}
