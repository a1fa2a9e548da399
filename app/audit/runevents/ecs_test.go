package runevents

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/engine"
)

const planted = "PLANTED-s3cret"

var must = testkit.Must

func numberEvents(events ...engine.Event) []engine.Event {
	for i := range events {
		events[i].Run, events[i].Seq = "run", uint64(i+1)
		events[i].Time = time.Date(2026, 12, 26, 3, 0, i, 0, time.UTC)
	}
	return events
}

// newTroubledRun has every audited type of event, and a planted secret wherever a journal quotes a node.
func newTroubledRun() Run {
	secret := msg.Raw(planted)
	check := func(result engine.GuardResult, overridden bool) engine.Event {
		return engine.Event{Type: engine.GuardChecked, Text: secret, Finding: &engine.Finding{
			ID: "quorum", Title: msg.Raw("rule"), Result: result, Overridden: overridden, Reason: secret, Fact: planted, Override: planted,
		}}
	}
	anna := &engine.Operator{User: "root", SudoUser: "anna", Host: "laptop", SSHUsers: map[string]string{"n1": "ops", "n2": "core", "n3": "ops"}}
	return Run{
		Plan: engine.Plan{
			Procedure: "rollback", Cluster: "prod", Environment: "production", Hash: "abc", Undoes: "earlier", Title: msg.Raw("Plan"),
			Stages: []engine.Stage{{Steps: []engine.Step{{ID: "stop", Title: msg.Raw("Stop")}}}},
		},
		Journal: numberEvents(
			engine.Event{Type: engine.RunStarted, Operator: anna, Approval: &engine.Approval{Overrides: map[string]string{"quorum": planted}}},
			check(engine.Block, true),
			check(engine.Warn, false),
			engine.Event{Type: engine.RunApproved, Operator: anna},
			engine.Event{Type: engine.StepIntent, Step: "stop", Node: "n1", Effect: remote.Change},
			engine.Event{Type: engine.CommandStart, Step: "stop", Line: planted},
			engine.Event{Type: engine.ValueSet, Name: "token", Value: planted},
			engine.Event{Type: engine.Warning, Text: secret},
			engine.Event{Type: engine.StepDone, Step: "stop", Node: "n1", Effect: remote.Change},
			engine.Event{Type: engine.StepDone, Step: "wait", Effect: remote.Read},
			engine.Event{Type: engine.StepIntent, Step: "wipe", Node: "n2", Effect: remote.Destroy, Text: msg.Raw("Wipe")},
			engine.Event{Type: engine.StepFailed, Step: "wipe", Node: "n2", Outcome: engine.OutcomeUnknown, Changed: true, Text: secret, Error: planted},
			engine.Event{Type: engine.RunStopped, Outcome: engine.OutcomeUnknown, Error: planted},
			engine.Event{Type: engine.RunResumed, Operator: &engine.Operator{User: "boris"}},
			check(engine.Block, false),
			engine.Event{Type: engine.RunStopped, Outcome: engine.OutcomeRefused, Error: planted},
			engine.Event{Type: engine.RunResumed},
			engine.Event{Type: engine.RunOvertaken, Text: secret},
			engine.Event{Type: engine.RunDone, Outcome: engine.OutcomeDone},
		),
	}
}

func TestConvertSaysWhoDidWhat(t *testing.T) {
	documents := Convert(newTroubledRun())
	var got strings.Builder
	for _, d := range documents {
		var logins []string
		if o := d.Novatui.Operator; o != nil && o.SelfDeclared {
			logins = o.SSHUsers
		}
		fmt.Fprintf(&got, "\n%d %s %s %s/%s %s %s", d.Event.Sequence, d.Event.Type, d.Event.Outcome, d.User.Name, d.User.Effective.Name, logins, d.Message)
	}
	const want = `
1 [start] unknown anna/root [core ops] Run started: Plan
2 [info] unknown anna/root [core ops] Preflight check overridden: rule
3 [info] unknown anna/root [core ops] Preflight check warned: rule
4 [info] success anna/root [core ops] Run approved: Plan
9 [change] success anna/root [ops] Stop
11 [info] unknown anna/root [core] Destructive step started: Wipe
12 [change] unknown anna/root [core] Step did not complete (outcome: unknown): Wipe
13 [end] unknown anna/root [core ops] Run did not complete (outcome: unknown): Plan
14 [start] unknown boris/ [] Run resumed: Plan
15 [info] failure boris/ [] Preflight check blocked the run: rule
16 [end] failure boris/ [] Run did not complete (outcome: refused): Plan
17 [start] unknown / [] Run resumed: Plan
18 [end] unknown / [] Run closed because the cluster was repaired without it: Plan
19 [end] success / [] Run completed: Plan`
	if got.String() != want {
		t.Fatalf("got%s\nwant%s", &got, want)
	}
	if d := documents[1].Novatui; d.Guard != "quorum" || !*d.Overridden || *documents[2].Novatui.Overridden {
		t.Errorf("the overridden guard: %+v", d)
	}
	// Another form of ID would store every event that was sent before a second time.
	if id := documents[0].Event.ID; id != "run-1-2026-12-26T03:00:00Z" {
		t.Errorf("ID %s", id)
	}
	var lines strings.Builder
	must(t, WriteLines(&lines, documents))
	if strings.Contains(lines.String(), planted) || strings.Count(lines.String(), "\n") != len(documents) {
		t.Errorf("want one line per event and no secret:\n%s", &lines)
	}
}

func TestEventsDoNotChangeAsTheJournalGrows(t *testing.T) {
	run := newTroubledRun()
	all := Convert(run)
	for n := range len(run.Journal) {
		for i, d := range Convert(Run{Plan: run.Plan, Journal: run.Journal[:n]}) {
			if !reflect.DeepEqual(d, all[i]) {
				t.Fatalf("after %d lines: %+v, later %+v", n, d, all[i])
			}
		}
	}
}

func TestPlansOfEarlierVersionsHaveMessages(t *testing.T) {
	files, _ := filepath.Glob("../../../workflows/testdata/earlier/*.json.gz")
	if len(files) == 0 {
		t.Fatal("no plans")
	}
	for _, name := range files {
		file, err := os.Open(name)
		must(t, err)
		unzipped, err := gzip.NewReader(file)
		must(t, err)
		data, err := io.ReadAll(unzipped)
		must(t, err)
		file.Close()
		plan, err := engine.DecodePlan(data)
		must(t, err)
		journal := []engine.Event{{Type: engine.RunStarted}}
		for _, f := range plan.Guards {
			f.Result = engine.Warn
			journal = append(journal, engine.Event{Type: engine.GuardChecked, Finding: &f})
		}
		for _, stage := range plan.Stages {
			for _, step := range stage.Steps {
				journal = append(journal, engine.Event{Type: engine.StepDone, Step: step.ID, Effect: remote.Change})
			}
		}
		documents := Convert(Run{Plan: plan, Journal: numberEvents(journal...)})
		if len(documents) != len(journal) {
			t.Errorf("%s: %d events of %d", name, len(documents), len(journal))
		}
		for _, d := range documents {
			if d.Message == "" || strings.Contains(d.Message, "map[") || strings.Contains(d.Message, "<no value>") {
				t.Errorf("%s: %q", name, d.Message)
			}
		}
	}
}

// flatten adds the leaves of decoded JSON to fields, by their dotted path.
func flatten(path string, value any, fields map[string]any) {
	object, ok := value.(map[string]any)
	if !ok {
		fields[path] = value
	}
	for key, nested := range object {
		flatten(path+"."+key, nested, fields)
	}
}

func listFields(t testing.TB, documents []Document) map[string]any {
	fields := map[string]any{}
	for _, d := range documents {
		data, err := json.Marshal(d)
		must(t, err)
		var decoded any
		must(t, json.Unmarshal(data, &decoded))
		flatten("", decoded, fields)
	}
	return fields
}

// The template turns dynamic mapping off, so a field that it lacks cannot be searched.
func TestTemplateMapsEveryField(t *testing.T) {
	var template struct {
		Template struct{ Mappings struct{ Properties any } }
	}
	must(t, json.Unmarshal([]byte(Template), &template))
	leaves := map[string]any{}
	flatten("", template.Template.Mappings.Properties, leaves)
	var mapped []string
	for path := range leaves {
		mapped = append(mapped, strings.ReplaceAll(strings.TrimSuffix(path, ".type"), ".properties", ""))
	}
	slices.Sort(mapped)
	if used := slices.Sorted(maps.Keys(listFields(t, Convert(newTroubledRun())))); !slices.Equal(mapped, used) {
		t.Errorf("mapped %s\nused   %s", mapped, used)
	}
}

// A journal may have been fetched from a node.
func FuzzTextsAreBoundedAndPrintable(f *testing.F) {
	for _, seed := range []string{"", "a\nb\x1b[2J", "\xff\u202e", strings.Repeat("я", 20_000), strings.Repeat("\x01", 255)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, s string) {
		documents := Convert(Run{
			Plan: engine.Plan{Procedure: s, Cluster: s, Environment: s, Hash: s, Undoes: s},
			Journal: []engine.Event{{
				Type: engine.GuardChecked, Run: s, Step: s, Node: s, Effect: remote.Effect(s), Outcome: engine.Outcome(s),
				Finding:  &engine.Finding{ID: s, Title: msg.Raw(s)},
				Operator: &engine.Operator{User: s, SudoUser: s, Host: s, SSHUsers: map[string]string{s: s}},
			}},
		})
		if id := documents[0].Event.ID; len(id) > 512 {
			t.Errorf("an ID of %d bytes", len(id))
		}
		for path, value := range listFields(t, documents) {
			if text := strings.Trim(fmt.Sprint(value), "[]"); len(text) > maxText || !utf8.ValidString(text) || strings.ContainsAny(text, "\n\x1b\u202e") {
				t.Errorf("%s: %.100q", path, text)
			}
		}
	})
}
