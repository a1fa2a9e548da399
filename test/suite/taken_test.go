package suite_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// TestForgedRunIsRefused: whoever is root on one node can write a copy of a run there whose hash
// is right and whose etcdctl is another program. Whoever takes the run over is told, and neither
// going on with it nor taking it back runs that program anywhere.
func TestForgedRunIsRefused(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	first := quick(t)
	second := first.elsewhere(t)
	named(t, "corrupt-db").Break(t, first)
	file := suite.Plan(t, first, suite.Diagnose(t, first))
	points := suite.Boundaries(t, file)
	if a := first.Novatui(t.Context(), []string{"NOVATUI_KILL_AT=" + points[len(points)/3]}, "apply", file, "--confirm", "nova-lab"); !a.WasKilled() {
		t.Fatal("it was not killed")
	}
	run := onlyRun(t, first)
	first.age(t)

	tool, ran := filepath.Join(first.dir, first.nodes[0], "tmp", "etcdctl"), filepath.Join(first.dir, "ran")
	if err := os.MkdirAll(filepath.Dir(tool), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(tool, []byte("#!/bin/sh\necho x >>'"+ran+"'\nexit 1\n"), 0o700); err != nil { //nolint:gosec // a program
		t.Fatal(err)
	}
	first.forge(t, run, tool)
	before := first.look(t)
	for _, command := range []string{"resume", "rollback"} {
		a := second.Novatui(t.Context(), nil, command, run, "--take-over", "--confirm", "nova-lab")
		// A run that has removed its member cannot be taken back anyway.
		named := command == "rollback" || strings.Contains(strings.Join(strings.Fields(string(a.Stderr)), ""), tool)
		if a.Exit != 3 || !named {
			t.Errorf("%s: exit %d\n%s\n%s", command, a.Exit, a.Stdout, a.Stderr)
		}
	}
	if b, err := os.ReadFile(ran); err == nil {
		t.Errorf("the program was run %d times", bytes.Count(b, []byte("x")))
	}
	for node, is := range first.look(t) {
		if is != before[node] {
			t.Errorf("%s was changed: %+v, was %+v", node, is, before[node])
		}
	}
	first.unleased(t)
}

// forge puts another etcdctl into the facts of a run, on every node, and makes a plan of them that
// is right in itself.
func (w *labWorld) forge(t *testing.T, run, tool string) {
	t.Helper()
	for _, node := range w.nodes {
		path := w.copyOf(t, node, run, "plan.json")
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		plan, err := engine.DecodePlan(b)
		if err != nil {
			t.Fatal(err)
		}
		opened, err := workflows.Open(plan)
		if err != nil {
			t.Fatal(err)
		}
		stored := opened.Before
		for i := range stored.Facts.Nodes {
			stored.Facts.Nodes[i].Versions.EtcdctlPath = tool
		}
		if plan.Basis, err = json.Marshal(stored); err != nil {
			t.Fatal(err)
		}
		forged, err := workflows.Rebuild(nil, plan)
		if err != nil || forged.Hash == plan.Hash {
			t.Fatalf("the same plan, %v", err)
		}
		if b, err = engine.EncodePlan(forged); err != nil {
			t.Fatal(err)
		}
		events := w.copyOf(t, node, run, "journal.jsonl")
		journal, err := os.ReadFile(events)
		if err != nil {
			t.Fatal(err)
		}
		for path, content := range map[string][]byte{path: b, events: bytes.ReplaceAll(journal, []byte(plan.Hash), []byte(forged.Hash))} {
			if err := os.WriteFile(path, content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
}
