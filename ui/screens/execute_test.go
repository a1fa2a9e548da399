package screens

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

var start = time.Date(2026, 11, 3, 14, 0, 0, 0, time.UTC)

// newRunView returns a run of ten stages on n nodes. The first stage took 2 s, and the second has been running for 3 s.
func newRunView(n int) runView {
	v := runView{Painter: newPainter(), now: start.Add(5 * time.Second), status: []string{"status"}, table: []string{"NODE"},
		run: &runProgress{plan: engine.Plan{Title: msg.Raw("Restore prod")}, startedAt: start, active: map[string]activity{}, notes: map[string]msg.Msg{}}}
	for s := range 10 {
		stage := engine.Stage{ID: fmt.Sprint(s), Title: msg.Raw(fmt.Sprint("Stage ", s+1))}
		for i := range n {
			stage.Steps = append(stage.Steps, engine.Step{ID: fmt.Sprint(s, "/", i), Node: fmt.Sprint("node-", i+1)})
		}
		v.run.plan.Stages = append(v.run.plan.Stages, stage)
	}
	v.run.state = engine.State{Stage: "1", StagesDone: []string{"0"}, Steps: map[string]engine.StepState{}}
	for i := range n {
		node, active := newPane(fmt.Sprint("node-", i+1), v.P.S), activity{step: fmt.Sprint("1/", i), since: start.Add(2 * time.Second)}
		v.run.active[node.node] = active
		v.run.state.Steps[fmt.Sprint("0/", i)] = engine.StepState{Status: engine.StatusDone, Started: start, Ended: active.since}
		v.run.state.Steps[active.step] = engine.StepState{Status: engine.StatusUnknown, Started: active.since}
		node.add([]engine.OutputLine{{Kind: engine.LineOut, Text: "output of " + node.node}})
		v.panes, v.table = append(v.panes, node), append(v.table, "row")
	}
	return v
}

func checkShown(t *testing.T, lines []string, shown bool, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(flatten(lines), part) != shown {
			t.Errorf("%q: want shown=%v in\n%s", part, shown, ansi.Strip(strings.Join(lines, "\n")))
		}
	}
}

func TestFillsEverySize(t *testing.T) {
	for _, n := range []int{1, 3, 20} {
		v := newRunView(n)
		v.focus = n - 1
		v.panes[n-1].add([]engine.OutputLine{{Kind: engine.LineOut, Text: `{"level":"info"}`}, {Text: strings.Repeat("世界 ", 90)}})
		for _, w := range []int{10, 58, 78, 118, 198} {
			for h := range 48 {
				v.zoom = h%5 == 4
				lines := v.render(w, h)
				if len(lines) != h {
					t.Fatalf("%d nodes at %dx%d: %d lines", n, w, h, len(lines))
				}
				for _, line := range lines {
					if text.Width(line) > w {
						t.Fatalf("%d nodes at %dx%d: %q is too wide", n, w, h, ansi.Strip(line))
					}
				}
			}
		}
	}
}

func TestThreePanesFrom120Columns(t *testing.T) {
	v := newRunView(5)
	checkShown(t, v.render(117, 32), false, "output of node-2")
	checkShown(t, v.render(118, 32), true, "output of node-1", "output of node-2", "output of node-3", "5 ◌ node-5")
	v.focus = 4
	lines := v.render(118, 32)
	checkShown(t, lines, true, "output of node-3", "output of node-5", "› ◌ node-5")
	checkShown(t, lines, false, "output of node-2")
	if n := strings.Count(strings.Join(lines, ""), v.T.S(theme.Accent, "╭─")); n != 1 {
		t.Errorf("%d panels have the accent border", n)
	}
}

func TestGridCells(t *testing.T) {
	v := newRunView(3)
	v.run.notes["node-1"] = msg.Raw("Waiting for a leader")
	v.run.state.Steps["0/2"] = engine.StepState{Status: engine.StatusSkipped}
	checkShown(t, v.render(198, 46), true, "step 2/10 00:05", "✓ 1 Stage 1 ✓ 2.0s ✓ 2.0s ✓ already done",
		"◌ 2 Stage 2 ◌ 3.0s Waiting for a leader ◌ 3.0s ◌ 3.0s", "· 3 Stage 3 · · ·")
	checkShown(t, v.render(78, 20), true, "✓ 1 Stage 1 ✓ ✓ ✓", "output of node-1", "NODE")

	v.run.result.Outcome = engine.OutcomeUnknown
	clear(v.run.active)
	v.run.state.Steps["1/1"] = engine.StepState{Status: engine.StatusFailed}
	v.run.state.Steps["1/2"] = engine.StepState{Status: engine.StatusNotDone}
	checkShown(t, v.render(198, 46), true, "? 2 Stage 2 ? unknown ✗ ·")
}

func TestUploadHasAProgressBar(t *testing.T) {
	v := newRunView(3)
	for _, percent := range []any{int64(40), 40.0} { // as noted, and as read from a journal
		v.run.notes["node-1"] = msg.M("engine.uploading", "done", 4, "total", 10, "percent", percent)
		bar := ansi.Strip(widget.Gauge(v.T, theme.Accent, 1, 1, 5))
		checkShown(t, v.render(78, 20), true, bar, " 40% ")
	}
}

func TestGridKeepsTheCurrentStep(t *testing.T) {
	v := newRunView(3)
	v.run.state.Stage = "9"
	checkShown(t, v.render(78, 20), true, "◌ 10 Stage 10", "4-10 of 10")
}

func TestSilenceIsShownAfterTenSeconds(t *testing.T) {
	v := newRunView(1)
	v.panes[0].lastOutput = start.Add(-time.Hour) // of an earlier step
	v.now = v.run.active["node-1"].since.Add(9 * time.Second)
	checkShown(t, v.render(118, 32), false, "no output")
	v.now = v.now.Add(3 * time.Second)
	checkShown(t, v.render(118, 32), true, "no output for 12")
	v.panes[0].lastOutput = v.now.Add(-time.Second)
	checkShown(t, v.render(118, 32), false, "no output")
}

func TestLogHidesOnlyInfoLines(t *testing.T) {
	const journal = "2026-11-03T14:03:00+0000 node-1 etcd[7]: "
	hidden := []string{
		`{"level":"info","msg":"noise"}`,
		journal + `{"level":"debug","msg":"noise"}`,
		`2026-11-03T14:03:00.1Z stderr F {"level":"info","msg":"noise"}`,
		"2026-11-03T14:03:00Z\tinfo\tbbolt\tbackend/backend.go:213\tnoise",
		journal + "2026-11-03 14:03:00.1 I | etcdserver: noise",
	}
	kept := map[string]string{
		journal + `{"level":"warn","msg":"slow fdatasync"}`:                 "slow fdatasync",
		journal + `{"level":"info","msg":"a4b3 became leader at term 2"}`:   "★ became leader, term 2",
		journal + `{"level":"info","msg":"ready to serve client requests"}`: "ready to serve clients",
		`Error: cannot parse {"level":"info"}`:                              "Error: cannot parse",
		"2026-11-03T14:03:00Z\terror\tsnapshot/v3.go:1\tsee the info above": "see the info above",
		"2026-11-03T14:03:00+0000 node-1 systemd[1]: Started etcd.service.": "Started etcd.service.",
	}
	v := newRunView(1)
	for _, line := range hidden {
		v.panes[0].add([]engine.OutputLine{{Kind: engine.LineErr, Text: line}})
	}
	for line, want := range kept {
		v.panes[0].add([]engine.OutputLine{{Kind: engine.LineOut, Text: line}})
		checkShown(t, v.render(118, 46), true, want, "5 lines hidden")
	}
	checkShown(t, v.render(118, 46), false, "noise")
	v.raw = true
	if n := strings.Count(flatten(v.render(118, 46)), "noise"); n != len(hidden) {
		t.Errorf("the raw log shows %d of %d info lines", n, len(hidden))
	}
}

func TestPaneHidesOnlyExpectedNoise(t *testing.T) {
	const lost = `{"level":"warn","ts":"1","msg":"lost TCP streaming connection with remote peer","error":"%s"}`
	for _, c := range []struct {
		line          string
		stops, hidden bool
	}{
		{fmt.Sprintf(lost, "EOF"), true, true},
		{fmt.Sprintf(lost, "EOF"), false, false},
		{fmt.Sprintf(lost, "x509: certificate has expired"), true, false},
		{`{"level":"warn","msg":"slow fdatasync"}`, true, false},
		{"etcd=" + strings.Repeat("9c", 32), false, true},
		{"hash=ok", false, false},
		{"Error: etcdserver: mvcc: required revision has been compacted", false, true},
		{"Error: etcdserver: mvcc: database space exceeded", false, false},
	} {
		p := newPane("a", newPainter().P.S)
		p.expectsPeerLoss = c.stops
		if p.add([]engine.OutputLine{{Kind: engine.LineErr, Text: c.line}}); (p.filtered.Len() == 0) != c.hidden || p.raw.Len() != 1 {
			t.Errorf("%+v: %d lines are shown, and %d kept", c, p.filtered.Len(), p.raw.Len())
		}
	}
}

func TestTimerContinuesAfterAResume(t *testing.T) {
	run := newRunView(1).run
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	for _, ev := range []engine.Event{
		{Type: engine.RunStarted, Time: at(0)}, {Type: engine.RunStopped, Time: at(40)},
		{Type: engine.RunResumed, Time: at(600)}, {Type: engine.StepIntent, Time: at(610)}, // Then it was killed.
		{Type: engine.RunResumed, Time: at(900)},
	} {
		run.record(ev)
	}
	if got := run.measureElapsed(at(905)); got != 905*time.Second {
		t.Errorf("while it runs: %v", got)
	}
	run.ended, run.state.Updated = true, at(907)
	if got := run.measureElapsed(at(999)); got != 907*time.Second {
		t.Errorf("after its end: %v", got)
	}
}
