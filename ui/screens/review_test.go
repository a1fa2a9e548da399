package screens

import (
	"fmt"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// newPlanView returns a plan of one step that says nothing about itself.
func newPlanView() planView {
	step := engine.Step{ID: "env/a", Node: "a", Effect: remote.Change}
	return planView{View: planterms.View{Painter: newPainter(), Plan: engine.Plan{
		Title: msg.Raw("Title"), Nodes: []string{"a"}, Stages: []engine.Stage{{ID: "env", Title: msg.Raw("Step"), Steps: []engine.Step{step}}},
	}}}
}

func newPainter() widget.Painter {
	return widget.Painter{Kit: overlay.Kit{P: text.New("en"), T: theme.New(true, false)}}
}

func flatten(lines []string) string {
	return strings.Join(strings.Fields(ansi.Strip(strings.Join(lines, " "))), " ")
}

func TestTilesSayUnknown(t *testing.T) {
	v := newPlanView()
	v.Plan.Loss.Kind = dataloss.Unknown
	want := "Data loss unknown see below Downtime unknown Rollback unknown Preflight unknown"
	if got := flatten(v.renderTiles(80, false)); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDowntimeCountsAPIServers(t *testing.T) {
	v := newPlanView()
	for _, c := range []struct{ node, want string }{{"a", "Downtime API on a"}, {"b", "Downtime one node at a time"}} {
		v.Plan.Stages = append(v.Plan.Stages, engine.Stage{Steps: []engine.Step{{ID: "reload-kube-apiserver/" + c.node}}})
		if got := flatten(v.renderTiles(80, false)); !strings.Contains(got, c.want) {
			t.Errorf("got %q, want %q in it", got, c.want)
		}
	}
}

func TestWarningsAreCutOnlyOnFullScreens(t *testing.T) {
	v := newPlanView()
	for i := range 12 {
		v.Plan.Guards = append(v.Plan.Guards, engine.Finding{Result: engine.Warn, Reason: msg.Raw(fmt.Sprintf("warning %d.", i))})
	}
	for _, w := range []int{58, 118} {
		for h := 12; h < 50; h++ {
			lines := v.render(w, h)
			all, marked := strings.Contains(flatten(lines), "warning 11."), strings.Contains(flatten(lines), "g the checks")
			if len(lines) != h || all == marked || h >= 21 && w == 58 && !all {
				t.Errorf("at %dx%d:\n%s", w, h, strings.Join(lines, "\n"))
			}
		}
	}
}

func TestRenderFitsAnySize(t *testing.T) {
	v := newPlanView()
	v.Source.Path, v.Plan.Loss.Summary, v.Plan.NoReturnStage = "/backup/世界.db", msg.M("restore.lost", "time", "世 界", "revision", 1), "env"
	for w := 1; w < 130; w += 3 {
		for h := range 30 {
			v.open = h%2 == 0
			if lines := v.render(w, h); len(lines) > h {
				t.Fatalf("%d lines at %dx%d", len(lines), w, h)
			}
		}
		v.renderConfirmation(w)
	}
}

func TestNameColumns(t *testing.T) {
	for names, want := range map[string]string{
		"a b":                               "a b",
		"master-1 master-2 master-10":       "m1 m2 m10",
		"cp1.example.org cp2.example.org":   "c1 c2",
		"frankfurt-main amsterdam-fallback": "#1 #2",
		"10.0.1.5 10.0.2.5":                 "#1 #2",
	} {
		if got := strings.Join(nameColumns(strings.Fields(names), 10), " "); got != want {
			t.Errorf("%s: got %q, want %q", names, got, want)
		}
	}
}

func TestCanPaste(t *testing.T) {
	for name, c := range map[string]remote.Command{
		"":       {Argv: []string{"systemctl", "stop", "etcd"}},
		"script": {Argv: []string{"sh", "-c", "a\nb"}},
		"slot":   {Argv: []string{"etcdctl", "member", "promote", "@{member-id}"}},
		"secret": {Argv: []string{"etcdctl", "--password=hunter2"}, Secrets: []string{"hunter2"}},
		"input":  {Argv: []string{"cat"}, Stdin: "x"},
	} {
		if got := canPaste(engine.NodeCommand{Command: c}); got != (name == "") {
			t.Errorf("%q: got %v", name, got)
		}
	}
}

func TestInexactRescueAsksForConsent(t *testing.T) {
	rescue := engine.Finding{ID: "rescue-exact", Result: engine.Block, Reason: msg.Raw("not exact"), Override: "accept rescue-exact"}
	other := engine.Finding{ID: "restore-while-quorum", Result: engine.Block, Reason: msg.Raw("quorum holds"), Override: "restore anyway"}
	v := newPlanView()
	for want, findings := range map[string][]engine.Finding{
		"▲ 1 ✗ 0 needs confirmation": {rescue},
		"▲ 1 ✗ 1 not recommended":    {rescue, other},
	} {
		v.Plan.Guards = findings
		if got := flatten(v.render(80, 24)); !strings.Contains(got, want) || !strings.Contains(got, "▲ not exact") {
			t.Errorf("got %q, want %q and a warning in it", got, want)
		}
	}
	labels := planterms.LabelOverrides([]engine.Finding{rescue, other})
	if strings.Contains(v.P.S(labels[0]), "Blocked") || !strings.Contains(v.P.S(labels[1]), "Blocked") {
		t.Errorf("the prompts are %q and %q, want only the second as a block", v.P.S(labels[0]), v.P.S(labels[1]))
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
