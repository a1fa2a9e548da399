package readiness_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/readiness"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/test/testkit"
)

// TestAlertsFireOnTheRealMetrics gives Prometheus' own tool what WriteMetrics prints, for two hours.
func TestAlertsFireOnTheRealMetrics(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("skipped because promtool is not installed")
	}
	rules, err := filepath.Abs("../../assets/prometheus/alerts.yaml")
	testkit.Must(t, err)
	now := time.Unix(7200, 0) // promtool begins at 0.
	row := func(state readiness.State, kind risk.Kind, at time.Time) []readiness.Summary {
		return []readiness.Summary{{Cluster: `prod "a"`, At: at, State: state, Risks: risk.List{risk.New(kind, msg.Raw("text"))}}}
	}
	for name, c := range map[string]struct {
		clusters []readiness.Summary
		want     string
	}{
		"only a notice":  {row(readiness.Working, risk.InProgress, now), ""},
		"down":           {row(readiness.Down, risk.Fault, now), "NovatuiClusterDown"},
		"degraded":       {row(readiness.Degraded, risk.Fault, now), "NovatuiCriticalRisk"},
		"unreachable":    {row(readiness.Unknown, risk.Unchecked, now), "NovatuiCriticalRisk"},
		"unrehearsed":    {row(readiness.Working, risk.Unrehearsed, now), "NovatuiRisk"},
		"an hour old":    {row(readiness.Working, risk.InProgress, now.Add(-time.Hour)), "NovatuiStatusStale"},
		"no metrics yet": {nil, "NovatuiStatusStale"},
	} {
		t.Run(name, func(t *testing.T) {
			var metrics, series strings.Builder
			testkit.Must(t, readiness.WriteMetrics(&metrics, c.clusters))
			runPromtool(t, metrics.String(), "check", "metrics")
			for line := range strings.Lines(metrics.String()) {
				if at := strings.LastIndexByte(line, ' '); line[0] != '#' {
					fmt.Fprintf(&series, "{series: %q, values: '%s+0x120'},", line[:at], strings.TrimSpace(line[at:]))
				}
			}
			want := ""
			if c.want != "" {
				want = fmt.Sprintf(`{labels: '{alertname=%q}', value: 1}`, c.want)
			}
			file := filepath.Join(t.TempDir(), "test.yaml")
			testkit.Must(t, os.WriteFile(file, fmt.Appendf(nil, `{rule_files: [%q], tests: [{interval: 1m, input_series: [%s], promql_expr_test: [
				{expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2h, exp_samples: [%s]}]}]}`, rules, &series, want), 0o600))
			runPromtool(t, "", "test", "rules", file)
		})
	}
}

func runPromtool(t *testing.T, stdin string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "promtool", args...) //nolint:gosec // The arguments are the test's.
	cmd.Stdin = strings.NewReader(stdin)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("promtool %v: %v\n%s", args, err, out)
	}
}
