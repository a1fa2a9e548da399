package suite_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

var debugLogPath = regexp.MustCompile(`(?m)^Debug log: (.*)$`)

// factsLast is how long a command may reuse its facts. On a busy machine they expire, and it is right to probe again.
const factsLast = 10 * time.Second

// countEarlyProbes runs a command, and returns how often it has probed the first node, except after its facts expired.
func (w *labWorld) countEarlyProbes(t *testing.T, args ...string) (probes int) {
	t.Helper()
	expiry := time.Now().Add(factsLast)
	said := w.does(t, 0, append(args, "--debug")...).Stderr
	path := debugLogPath.FindSubmatch(said)
	if path == nil {
		t.Fatalf("no debug log is named:\n%s", said)
	}
	log, err := os.ReadFile(string(path[1]))
	testkit.Must(t, err)
	for line := range bytes.Lines(log) {
		if !bytes.Contains(line, []byte(`"node":"`+w.nodes[0]+`","program":"probe.sh"`)) {
			continue
		}
		var probe struct {
			Ended  time.Time `json:"time"`
			Millis int64     `json:"ms"`
		}
		testkit.Must(t, json.Unmarshal(line, &probe))
		if probes == 0 || probe.Ended.Add(-time.Duration(probe.Millis)*time.Millisecond).Before(expiry) {
			probes++
		}
	}
	return probes
}

// TestRestoreFromADirectoryProbesOnceToPlan: the probe is the largest part of a small repair. Choosing the snapshot and
// planning both need facts, and share them.
func TestRestoreFromADirectoryProbesOnceToPlan(t *testing.T) {
	t.Parallel()
	labtest.OnlyMore(t)
	l, lost := newLocalLab(t), suite.Case{Fault: "lose-all"}
	before := lost.Break(t, l)
	if probes := l.countEarlyProbes(t, "restore", filepath.Dir(l.saved), "--dry-run"); probes != 1 {
		t.Errorf("planning has probed %d times, want once", probes)
	}
	l.does(t, 0, "restore", filepath.Dir(l.saved), "--batch", "--confirm", l.Cluster())
	lost.Proved(t, l, before)
	var report struct {
		Timing struct {
			Facts  int `json:"facts_ms"`
			Login  int `json:"login_ms"`
			Search int `json:"search_ms"`
		}
	}
	testkit.Must(t, json.Unmarshal(l.does(t, 0, "report", "-o", "json").Stdout, &report))
	if took := report.Timing; took.Facts == 0 || took.Search == 0 || took.Login >= took.Facts {
		t.Errorf("the report has the times %+v", took)
	}
}
