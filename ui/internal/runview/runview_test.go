package runview

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

var start = time.Date(2026, 11, 3, 14, 0, 0, 0, time.UTC)

// newView returns a run of ten stages on n nodes. The first stage took 2 s, and the second has been running for 3 s.
func newView(n int) View {
	v := View{Theme: theme.New(true, false), Printer: text.New("en"), Now: start.Add(5 * time.Second), Elapsed: 5 * time.Second,
		Plan: engine.Plan{Title: msg.Raw("Restore prod")}, Status: []string{"status"}, Table: []string{"NODE"}}
	for s := range 10 {
		stage := engine.Stage{ID: fmt.Sprint(s), Title: msg.Raw(fmt.Sprint("Stage ", s+1))}
		for i := range n {
			stage.Steps = append(stage.Steps, engine.Step{ID: fmt.Sprint(s, "/", i), Node: fmt.Sprint("node-", i+1)})
		}
		v.Plan.Stages = append(v.Plan.Stages, stage)
	}
	v.State = engine.State{Stage: "1", StagesDone: []string{"0"}, Steps: map[string]engine.StepState{}}
	for i := range n {
		node := Node{Name: fmt.Sprint("node-", i+1), Step: fmt.Sprint("1/", i), Since: start.Add(2 * time.Second), Log: NewLog(v.Printer.S)}
		v.State.Steps[fmt.Sprint("0/", i)] = engine.StepState{Status: engine.StatusDone, Started: start, Ended: node.Since}
		v.State.Steps[node.Step] = engine.StepState{Status: engine.StatusUnknown, Started: node.Since}
		node.Log.Append([]engine.OutputLine{{Kind: engine.LineOut, Text: "output of " + node.Name}})
		v.Nodes, v.Table = append(v.Nodes, node), append(v.Table, "row")
	}
	return v
}

// flatten returns lines without styles and with single spaces.
func flatten(lines []string) string {
	return strings.Join(strings.Fields(ansi.Strip(strings.Join(lines, "\n"))), " ")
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
		v := newView(n)
		v.Focus = n - 1
		v.Nodes[n-1].Log.Append([]engine.OutputLine{{Kind: engine.LineOut, Text: `{"level":"info"}`}, {Text: strings.Repeat("世界 ", 90)}})
		for _, w := range []int{10, 58, 78, 118, 198} {
			for h := range 48 {
				v.Zoom = h%5 == 4
				lines := v.Render(w, h)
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
	v := newView(5)
	checkShown(t, v.Render(117, 32), false, "output of node-2")
	checkShown(t, v.Render(118, 32), true, "output of node-1", "output of node-2", "output of node-3", "5 ◌ node-5")
	v.Focus = 4
	lines := v.Render(118, 32)
	checkShown(t, lines, true, "output of node-3", "output of node-5", "› ◌ node-5")
	checkShown(t, lines, false, "output of node-2")
	if n := strings.Count(strings.Join(lines, ""), v.Theme.S(theme.Accent, "╭─")); n != 1 {
		t.Errorf("%d panels have the accent border", n)
	}
}

func TestGridCells(t *testing.T) {
	v := newView(3)
	v.Nodes[0].Note = msg.Raw("Waiting for a leader")
	v.State.Steps["0/2"] = engine.StepState{Status: engine.StatusSkipped}
	checkShown(t, v.Render(198, 46), true, "step 2/10 00:05", "✓ 1 Stage 1 ✓ 2.0s ✓ 2.0s ✓ already done",
		"◌ 2 Stage 2 ◌ 3.0s Waiting for a leader ◌ 3.0s ◌ 3.0s", "· 3 Stage 3 · · ·")
	checkShown(t, v.Render(78, 20), true, "✓ 1 Stage 1 ✓ ✓ ✓", "output of node-1", "NODE")

	v.Outcome = engine.OutcomeUnknown
	v.Nodes[0].Step, v.Nodes[1].Step, v.Nodes[2].Step = "", "", ""
	v.State.Steps["1/1"] = engine.StepState{Status: engine.StatusFailed}
	v.State.Steps["1/2"] = engine.StepState{Status: engine.StatusNotDone}
	checkShown(t, v.Render(198, 46), true, "? 2 Stage 2 ? unknown ✗ ·")
}

func TestUploadHasAProgressBar(t *testing.T) {
	v := newView(3)
	for _, percent := range []any{int64(40), 40.0} { // as noted, and as read from a journal
		v.Nodes[0].Note = msg.M("engine.uploading", "done", 4, "total", 10, "percent", percent)
		bar := ansi.Strip(widget.Gauge(v.Theme, theme.Accent, 1, 1, 5))
		checkShown(t, v.Render(78, 20), true, bar, " 40% ")
	}
}

func TestUploadIsAsFarAsTheSlowestNode(t *testing.T) {
	note := func(node string, percent int64) engine.Event {
		return engine.Event{Stage: "upload", Node: node, Text: msg.M("engine.uploading", "percent", percent)}
	}
	events := []engine.Event{note("a", 10), note("b", 30), note("a", 70), {}, {Stage: "prepare"}}
	for n, want := range []int64{0, 10, 10, 30, 30, 0} {
		if got, uploading := measureUpload(events[:n]); uploading != (want > 0) || uploading && got != want {
			t.Errorf("after %d events: %d%%, %v; want %d%%", n, got, uploading, want)
		}
	}
}

func TestGridKeepsTheCurrentStep(t *testing.T) {
	v := newView(3)
	v.State.Stage = "9"
	checkShown(t, v.Render(78, 20), true, "◌ 10 Stage 10", "4-10 of 10")
}

func TestSilenceIsShownAfterTenSeconds(t *testing.T) {
	v := newView(1)
	v.Nodes[0].LastOutput = start.Add(-time.Hour) // of an earlier step
	v.Now = v.Nodes[0].Since.Add(9 * time.Second)
	checkShown(t, v.Render(118, 32), false, "no output")
	v.Now = v.Now.Add(3 * time.Second)
	checkShown(t, v.Render(118, 32), true, "no output for 12")
	v.Nodes[0].LastOutput = v.Now.Add(-time.Second)
	checkShown(t, v.Render(118, 32), false, "no output")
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
	v := newView(1)
	for _, line := range hidden {
		v.Nodes[0].Log.Append([]engine.OutputLine{{Kind: engine.LineErr, Text: line}})
	}
	for line, want := range kept {
		v.Nodes[0].Log.Append([]engine.OutputLine{{Kind: engine.LineOut, Text: line}})
		checkShown(t, v.Render(118, 46), true, want, "5 info lines hidden")
	}
	checkShown(t, v.Render(118, 46), false, "noise")
	v.Raw = true
	if n := strings.Count(flatten(v.Render(118, 46)), "noise"); n != len(hidden) {
		t.Errorf("the raw log shows %d of %d info lines", n, len(hidden))
	}
}
