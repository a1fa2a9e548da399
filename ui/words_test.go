package ui

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// recordedLab is a backend with the facts and the plan of a real incident in a lab.
type recordedLab struct {
	backend.Backend
	plan   engine.Plan
	before planning.Stored
}

func (r recordedLab) Collect(context.Context) (etcdops.Facts, etcdops.Verdict, []workflows.Assessed, error) {
	verdict, assessed := workflows.Advise(r.before.Facts, r.before.Verdict, nil)
	return r.before.Facts, verdict, assessed, nil
}

func (r recordedLab) Snapshots(context.Context) ([]nodeops.Snapshot, error) {
	return r.before.Facts.Snapshots(), nil
}

func (r recordedLab) Plan(context.Context, backend.PlanRequest) (engine.Plan, error) {
	return r.plan, nil
}

// openIncident returns the wizard on the diagnosis that a procedure's recorded plan was made from.
func openIncident(t testing.TB, lang, procedure string, w, h int) *driver {
	t.Helper()
	plan := buildLabPlan(t, procedure)
	opened, err := workflows.Open(plan)
	if err != nil {
		t.Fatal(err)
	}
	for i, n := range opened.Before.Facts.Nodes { // A plan keeps no logs, and the timeline needs one.
		if !n.Endpoint.Answers {
			opened.Before.Facts.Nodes[i].Journal = []nodeops.LogLine{{Time: opened.Before.Facts.CollectedAt, Text: "panic: invalid database"}}
		}
	}
	d := &driver{t: t, now: opened.Before.Facts.CollectedAt}
	d.f = newFake(lang, "one-down", func() time.Time { return d.now })
	plan.CreatedAt = d.now
	return d.begin(newModel(backend.Services{Backend: recordedLab{d.f, plan, opened.Before}}, look{lang: lang, colour: true}, d.world()), w, h).toDiagnose()
}

// TestPathToConfirmationIsShort counts every word of the diagnosis and of the plan, with header and footer, and the
// lines that the confirmation adds to the plan.
func TestPathToConfirmationIsShort(t *testing.T) {
	for procedure, limit := range map[string]int{"rejoin": 300, "restore": 450} {
		d := openIncident(t, "en", procedure, 120, 36)
		diagnosis, plan, confirmation := d.screen(), d.press("enter").screen(), d.press("enter").screen()
		d.shows("Type the cluster name", "Preflight") // after two keys, below the plan
		_, added, _ := strings.Cut(confirmation, "── Confirm")
		otherTabs := len(tabs) - 1 // This backend offers none.
		counts := []int{countWords(diagnosis) + otherTabs, countWords(plan), countWords(added) + 1}
		t.Logf("%s: diagnosis, plan and confirmation have %v words", procedure, counts)
		if n := counts[0] + counts[1] + counts[2]; n > limit {
			t.Errorf("%s has %d words, want at most %d:\n%s\n%s\n%s", procedure, n, limit, diagnosis, plan, confirmation)
		}
	}
}

func TestDiagnosisRepeatsNoSentence(t *testing.T) {
	for _, procedure := range []string{"rejoin", "restore"} {
		for _, lang := range msg.Languages {
			d := openIncident(t, lang, procedure, 120, 36)
			for range d.m.s.Assessed {
				if twice := findRepeated(d.screen()); twice != "" {
					t.Errorf("%q stands twice:\n%s", twice, d.screen())
				}
				d.press("down")
			}
		}
	}
}

// BenchmarkKeyToScreen is the time from a key to its frame, on the densest screen.
func BenchmarkKeyToScreen(b *testing.B) {
	d := openIncident(b, "ru", "restore", 200, 50)
	for i := 0; b.Loop(); i++ {
		d.update(key([]string{"down", "up"}[i%2]))
		_ = d.m.View()
	}
}
