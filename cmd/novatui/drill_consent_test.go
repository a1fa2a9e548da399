package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestDrillUndoOnProduction leaves a drill open, and then takes the cluster out of staging.
func TestDrillUndoOnProduction(t *testing.T) {
	labtest.OnlyMore(t)
	f := newFaultLab(t)
	setEnvironment := func(to string) {
		text := regexp.MustCompile(`(?m)^environment: .*`).ReplaceAllString(read(t, f.file), "environment: "+to)
		testkit.Must(t, os.WriteFile(f.file, []byte(text), 0o600))
	}
	marker := func(node string) string { return filepath.Join(f.NodeRoot(node), etcdops.StagingMarker) }
	expect := func(want int, says string, args ...string) string {
		t.Helper()
		stdout, stderr, status := run(t, f.home, args...)
		if status != want || !strings.Contains(strings.Join(strings.Fields(stdout+stderr), " "), says) {
			t.Fatalf("%v: exit status %d, want %d and %q:\n%s%s", args, status, want, says, stdout, stderr)
		}
		return stdout + stderr
	}
	setEnvironment("staging")
	for _, node := range f.NodeNames() {
		testkit.Must(t, os.MkdirAll(filepath.Dir(marker(node)), 0o755))
		testkit.Must(t, os.WriteFile(marker(node), nil, 0o644))
	}
	screen, process, wait := wizardOn(t, f, "drill", "stop", "--guided", "--confirm", "nova-lab", "--limit", "10m")
	t.Cleanup(func() { // The timer ends when it finds this file.
		for _, dir := range runDirs(f.home, "practice") {
			_ = os.WriteFile(filepath.Join(dir, "data-kept"), nil, 0o600)
		}
	})
	testkit.WaitUntil(f.t, 3*time.Minute, "the wizard opens", func() bool {
		screen.mu.Lock()
		defer screen.mu.Unlock()
		return strings.Contains(screen.out.String(), "\x1b[?1049h")
	})
	testkit.Must(t, process.Kill())
	_ = wait() // It was killed.
	drill := filepath.Base(runDirs(f.home, "practice")[0])
	past := "--at=" + time.Now().Add(-time.Minute).UTC().Format(time.RFC3339)

	setEnvironment("production")
	expect(3, "environment: production", "drill", "undo")
	expect(3, "--confirm=nova-lab", "drill", "undo", drill, past, "--batch", "--confirm=nova-lab")
	expect(3, "may be real data", "rollback", drill, "--confirm=nova-lab")
	expect(3, "does not match the cluster name", "drill", "undo", "--confirm=other")
	setEnvironment("staging")
	testkit.Must(t, os.Remove(marker("master-2")))
	expect(3, "is missing on master-2", "drill", "end")
	testkit.Must(t, os.WriteFile(marker("master-2"), nil, 0o644))
	expect(0, "keeps its current data", "drill", "end", "--keep-data")
	expect(3, "was ended with --keep-data", "drill", "undo", "--cluster", f.file)
	if begun := runDirs(f.home, "rollback"); len(begun) > 0 {
		t.Fatalf("a refusal started a rollback: %v", begun)
	}

	setEnvironment("production")
	said := expect(0, "New objects to delete: 0", "drill", "undo", "--cluster", f.file, "--confirm=nova-lab")
	if strings.Contains(said, "rm -rf") {
		t.Errorf("suggests deleting what may be real data:\n%s", said)
	}
	rollback := filepath.Base(runDirs(f.home, "rollback")[0])
	expect(3, "is not a drill", "drill", "undo", rollback, "--cluster", f.file)
}

func runDirs(home, procedure string) []string {
	dirs, _ := filepath.Glob(filepath.Join(home, "state", "novatui", "runs", "*-"+procedure+"-*")) // The pattern is valid.
	return dirs
}
