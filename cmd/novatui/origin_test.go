package main

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// unfinished leaves a run that was stopped among the runs of a state folder.
func unfinished(t *testing.T, state, cluster string, origin engine.Origin) string {
	t.Helper()
	begun, stopped := make(chan struct{}), make(chan struct{})
	plan, err := engine.NewPlan("demo", cluster, "lab", "", time.Now()).Title(msg.Raw("a test")).
		Stage("a", msg.Raw("A"), readingStep("first", func(context.Context, *engine.Exec) error { close(begun); <-stopped; return nil })).
		Stage("b", msg.Raw("B"), readingStep("next", func(context.Context, *engine.Exec) error { return nil })).Build()
	if err != nil {
		t.Fatal(err)
	}
	run, err := engine.Start(t.Context(), engine.Options{Plan: plan, Dir: filepath.Join(state, "novatui", "runs"), Origin: origin})
	if err != nil {
		t.Fatal(err)
	}
	<-begun
	run.Stop()
	close(stopped)
	run.Wait()
	return run.ID()
}

// say runs the program in this process and gives what it said, in one line.
func say(t *testing.T, state string, args ...string) (said string, status int) {
	t.Helper()
	t.Chdir(t.TempDir()) // where there is no cluster file
	out := &shared{}
	p := &program{term: terminal{stdout: out, stderr: out, env: []string{"XDG_STATE_HOME=" + state, "XDG_CONFIG_HOME=" + state, "LC_ALL=C.UTF-8"}}}
	status = p.run(args)
	return strings.Join(strings.Fields(out.String()), " "), status
}

// TestNoClusterFileNamesTheRuns: who has no cluster file at hand still learns how to go
// on, and what became of a file that was there.
func TestNoClusterFileNamesTheRuns(t *testing.T) {
	state := t.TempDir()
	file := filepath.Join(state, "gone.yaml")
	id := unfinished(t, state, "nova", engine.Origin{ClusterFile: file})
	for _, args := range [][]string{{"diagnose"}, {"resume"}} {
		if said, status := say(t, state, args...); status != exitUsage || !strings.Contains(said, "novatui resume "+id) {
			t.Errorf("%s: exit status %d: %s", args, status, said)
		}
	}
	// Nobody wrote its report, so that none is named.
	if said, _ := say(t, state, "report", id); strings.Contains(said, "report.md") || !strings.Contains(said, "novatui diagnose --cluster "+file) {
		t.Errorf("the report: %s", said)
	}
	for _, args := range [][]string{{"resume", id}, {"watch", id}, {"rollback", id}} {
		if said, status := say(t, state, args...); status != exitUsage || !strings.Contains(said, file) || !strings.Contains(said, "--cluster FILE") {
			t.Errorf("%s: exit status %d: %s", args, status, said)
		}
	}
}

// TestDrillWithoutItsLabIsOver: nothing offers to go on with a run whose lab is gone;
// the drill can be played again.
func TestDrillWithoutItsLabIsOver(t *testing.T) {
	state := t.TempDir()
	id := unfinished(t, state, "drill-abcd", engine.Origin{ClusterFile: filepath.Join(state, "lab", "novatui.yaml"), Drill: "lose-quorum"})
	for _, args := range [][]string{{"history", "--drills"}, {"report", id}, {"resume", id}, {"rollback", id}} {
		said, _ := say(t, state, args...)
		if !strings.Contains(said, "novatui drill lose-quorum") || strings.Contains(said, "novatui resume") || strings.Contains(said, "novatui rollback") {
			t.Errorf("%s: %s", args, said)
		}
	}
	if said, _ := say(t, state, "diagnose"); strings.Contains(said, id) {
		t.Errorf("a drill that is over is named as unfinished: %s", said)
	}
}

// readingStep is a step of a plan that needs no node.
func readingStep(id string, do func(context.Context, *engine.Exec) error) engine.Step {
	return engine.Step{ID: id, Title: msg.Raw(id), Why: msg.Raw(id), Node: "n1", Effect: remote.Read, Do: do}
}
