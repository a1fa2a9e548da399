package report

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

var incidentBegan = time.Date(2027, 1, 9, 3, 0, 0, 0, time.UTC)

// newPart returns a run of one minute that begins some minutes into an incident.
func newPart(title string, minute int, isProved bool) Part {
	p := Part{Operators: []string{"ops@" + title}}
	p.Run = title
	p.Title, p.Cluster, p.Outcome, p.Loss.Kind = msg.Raw(title), "prod", engine.OutcomeDone, dataloss.None
	p.Started = incidentBegan.Add(time.Duration(minute) * time.Minute)
	p.Ended, p.Summary.Proved, p.Summary.KubernetesState = p.Started.Add(time.Minute), isProved, etcdops.KubernetesWorking
	return p
}

func TestIncidentEndsWhenTheClusterWorks(t *testing.T) {
	for name, c := range map[string]struct {
		earlier, later Part
		want           bool
	}{
		"after a run that has not helped": {newPart("a", 0, false), newPart("b", 60, true), true},
		"after one that has":              {newPart("a", 0, true), newPart("b", 5, true), false},
		"on another day":                  {newPart("a", 0, false), newPart("b", 24*60, true), false},
	} {
		if got := c.later.Continues(c.earlier); got != c.want {
			t.Errorf("%s: continues is %t", name, got)
		}
	}
}

func TestIncidentSpansItsRuns(t *testing.T) {
	first, second := newPart("restart", 5, false), newPart("salvage", 20, true)
	first.Before.Verdict.NoWritesSince = incidentBegan
	first.Before.Verdict.Causes = []etcdops.Cause{{ID: "db-corrupt", Node: "m1", Title: msg.Raw("Corrupt database"), Confidence: etcdops.Certain}}
	first.NoWrites = &workflows.Outage{From: incidentBegan, To: first.Ended, Lasts: true}
	second.NoWrites = &workflows.Outage{From: second.Started, To: second.Ended}
	first.Summary.Cleanup = []Cleanup{{Node: "m1", Line: "rm -r /first"}}
	second.Summary.Cleanup = []Cleanup{{Node: "m2", Line: "rm -r /other"}, {Node: "m1", Line: "rm -r /second"}}
	for lang, outage := range map[string]string{"en": "21m", "ru": "21 мин"} {
		summary, details, _ := strings.Cut(Incident{first, second}.Markdown(msg.New(lang)), "\n---\n")
		t.Log("\n" + summary)
		for _, want := range []string{msg.Stamp(incidentBegan), "m1: Corrupt database", outage, "ops@restart", "ops@salvage", "rm -r /first", "rm -r /second"} {
			if !strings.Contains(summary, want) {
				t.Errorf("%s: the summary lacks %q", lang, want)
			}
		}
		if strings.Count(summary, "```") != 2 || strings.Contains(details, "rm -r") || strings.Count(summary, "\n") > 2*24 {
			t.Errorf("%s: want one block of clean-up, in a summary of two screens", lang)
		}
	}
	if text := (Incident{second, first}).Markdown(msg.New("en")); strings.Contains(text, "rm -r") {
		t.Error("the way back is to be deleted while the cluster is still broken")
	}
}
