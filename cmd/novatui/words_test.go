package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"charm.land/lipgloss/v2"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// TestASavedPlanRunsWhenPasted: the command that is told for it leads to the same cluster and
// has what was overridden, as a shell takes it.
func TestASavedPlanRunsWhenPasted(t *testing.T) {
	o := planOptions{out: "my plan.json", overrides: []string{"gone:m3=m3 is gone"}}
	o.finder = &clusterFinder{origin: &engine.Origin{ClusterFile: "lab/novatui.yaml"}}
	got := o.applyCommand("prod")
	if want := "novatui apply 'my plan.json' --cluster lab/novatui.yaml --override 'gone:m3=m3 is gone' --confirm=prod"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// TestRunsFitAndLeaveDrillsOut: the list of runs fits 80 columns in every language,
// and practice does not hide the real ones.
func TestRunsFitAndLeaveDrillsOut(t *testing.T) {
	state := t.TempDir()
	for id, cluster := range map[string]string{
		"20261103-140314-salvage-00aa": "a-production-cluster-with-a-very-long-name-of-its-own", "20261103-150314-rejoin-00bb": "drill-x7qk",
	} {
		dir := filepath.Join(state, "novatui", "runs", id)
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		environment := map[bool]string{true: "lab", false: "production"}[strings.HasPrefix(cluster, "drill")]
		plan := engine.Plan{Schema: engine.PlanSchema, Procedure: "restart", Cluster: cluster, Environment: environment, Tag: id[:15], Title: msg.M("restore.stage.stop")}
		var err error
		if plan.Hash, err = engine.HashOf(plan); err != nil {
			t.Fatal(err)
		}
		for name, v := range map[string]any{"plan.json": plan, "journal.jsonl": engine.Event{Schema: engine.EventSchema, Seq: 1, Time: time.Now(), Type: engine.RunStarted, Run: id, Hash: plan.Hash}} {
			b, err := json.Marshal(v)
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, name), append(b, '\n'), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, lang := range msg.Languages {
		var out, said bytes.Buffer
		p := &program{term: terminal{stdout: &out, stderr: &said, env: []string{"XDG_STATE_HOME=" + state, "HOME=" + state}}}
		if status := p.run([]string{"history", "--local", "--lang", lang}); status != 0 {
			t.Fatalf("status %d: %s", status, said.String())
		}
		if !strings.Contains(out.String(), "name-of-its-own") {
			t.Errorf("%s: a name is cut in a pipe:\n%s", lang, &out)
		}
		requireFit(t, printOnTerminal(t, 80, p.term.env, "history", "--local", "--lang", lang), 80)
		if !strings.Contains(out.String(), "salvage-00aa") || strings.Contains(out.String(), "drill-") || !strings.Contains(said.String(), "history --drills") {
			t.Errorf("%s:\n%s%s", lang, out.String(), said.String())
		}
	}
}

// TestSentencesBreakBetweenWords: in help and errors no line is wider than a terminal,
// and a command that can be copied stays whole.
func TestSentencesBreakBetweenWords(t *testing.T) {
	command := "novatui resume 20261103-140314-rejoin-00bb --take-over"
	text := output.WrapSentence("It may have died. If nobody works there any more, go on with it first, please: "+command+" and then look again.", "  ")
	if !strings.Contains(text, command) || strings.Count(text, "\n") < 2 {
		t.Errorf("got\n%s", text)
	}
	for _, lang := range msg.Languages {
		var out bytes.Buffer
		p := &program{term: terminal{stdout: &out, stderr: &out}}
		if status := p.run([]string{"apply", "--help", "--lang", lang}); status != 0 {
			t.Fatal(out.String())
		}
		for line := range strings.SplitSeq(out.String(), "\n") {
			if strings.Contains(line, "--") && !strings.Contains(line, "novatui") && lipgloss.Width(line) > 86 {
				t.Errorf("%s: %d columns: %s", lang, lipgloss.Width(line), line)
			}
		}
	}
}
