package suite_test

import (
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// loseMachines returns the directory of a full backup, and a check that some nodes have its keys.
func (w *labWorld) loseMachines(t *testing.T) (dir string, checkKeys func(nodes ...string)) {
	t.Helper()
	saved, err := w.Keys(t.Context(), w.nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	w.mustBreak(t, "blank-machine", w.nodes...)
	return filepath.Join(w.dir, lab.BackupDir), func(nodes ...string) {
		t.Helper()
		for _, node := range nodes {
			if keys, err := w.Keys(t.Context(), node); err != nil || !maps.Equal(keys, saved) {
				t.Fatalf("%s has %d of %d keys: %v", node, len(keys), len(saved), err)
			}
		}
	}
}

// expectSaid fails unless an answer has each text, wherever its lines are wrapped.
func expectSaid(t *testing.T, a suite.Answer, texts ...string) {
	t.Helper()
	squeeze := func(s string) string { return strings.Join(strings.Fields(s), "") }
	for _, text := range texts {
		if !strings.Contains(squeeze(string(a.Stdout)+string(a.Stderr)), squeeze(text)) {
			t.Errorf("it does not say %q:\n%s%s", text, a.Stdout, a.Stderr)
		}
	}
}

// TestRebuildFromAnotherMachine resumes a rebuild on a second machine and rolls it back on a third. Both have the backup
// in another directory than the first.
func TestRebuildFromAnotherMachine(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	first := quick(t)
	second, third := first.elsewhere(t), first.elsewhere(t)
	dir, checkKeys := first.loseMachines(t)
	if a := first.call(t, []string{"NOVATUI_KILL_AT=step-done:upload/master-2"}, "rebuild", dir, "--confirm", first.Cluster()); !a.WasKilled() {
		t.Fatalf("it was not killed: exit %d\n%s", a.Exit, a.Stderr)
	}
	run := onlyRun(t, first)
	first.age(t)
	copied, damaged := filepath.Join(t.TempDir(), "copy"), filepath.Join(t.TempDir(), "damaged")
	err := errors.Join(os.Rename(dir, copied), exec.Command("cp", "-a", copied, damaged).Run())
	archives, _ := filepath.Glob(damaged + "/*master-3.tar.gz")
	if err = errors.Join(err, os.Remove(archives[0])); err != nil {
		t.Fatal(err)
	}

	resume := []string{"resume", run, "--take-over", "--confirm", first.Cluster()}
	expectSaid(t, second.does(t, refused, resume...), "expected in "+dir, "--backup")
	expectSaid(t, second.does(t, refused, append(resume, "--backup", damaged)...), "another checksum")
	archives, _ = filepath.Glob(copied + "/*.tar.gz")
	if err := os.Chmod(archives[0], 0o666); err != nil {
		t.Fatal(err)
	}
	expectSaid(t, second.does(t, refused, append(resume, "--backup", copied)...), "another user")
	if err := os.Chmod(archives[0], 0o600); err != nil {
		t.Fatal(err)
	}
	second.does(t, 0, append(resume, "--backup", copied)...)
	checkKeys(first.nodes...)

	rollback := slices.Concat([]string{"rollback", run, "--confirm", first.Cluster()}, accepted)
	expectSaid(t, third.does(t, refused, rollback...), "expected in", "--backup")
	if a := third.call(t, []string{"NOVATUI_KILL_AT=step-done:files-back/master-2"}, append(rollback, "--backup", copied)...); !a.WasKilled() {
		t.Fatalf("the rollback was not killed: exit %d\n%s", a.Exit, a.Stderr)
	}
	first.age(t)
	// An override holds only where it was typed, and the nodes' copy may not show yet that its step is done.
	second.does(t, 0, append([]string{"resume", "--take-over", "--confirm", first.Cluster(), "--backup", copied}, accepted...)...)
	expectSaid(t, second.does(t, 0, "diagnose"), "newly installed")
	for _, node := range first.nodes {
		requireNoKeys(t, filepath.Join(first.dir, node))
	}
}

// TestRebuildOneNode rebuilds a node beside a quorum.
func TestRebuildOneNode(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quick(t)
	w.mustBreak(t, "blank-machine", "master-2")
	w.does(t, 0, "rebuild", filepath.Join(w.dir, lab.BackupDir), "--confirm", w.Cluster())
	if d := suite.Diagnose(t, w); d.State != "healthy" || len(d.Members) != 3 {
		t.Errorf("the cluster is %s, with %+v", d.State, d.Members)
	}
}

// TestRebuildWithoutGoneNode rebuilds two nodes while the third stays lost.
func TestRebuildWithoutGoneNode(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quick(t)
	dir, checkKeys := w.loseMachines(t)
	w.dies(t, "master-3")
	rebuild := []string{"rebuild", dir, "--confirm", w.Cluster()}
	expectSaid(t, w.does(t, refused, rebuild...), "--gone master-3")
	rebuild = append(rebuild, "--gone", "master-3")
	expectSaid(t, w.does(t, refused, rebuild...), "master-3 is gone")
	expectSaid(t, w.does(t, 0, append(rebuild, "--override", "gone:master-3=master-3 is gone")...), "Do not boot master-3")
	checkKeys("master-1", "master-2")
	if d := suite.Diagnose(t, w); d.State != "healthy" || len(d.Members) != 2 {
		t.Errorf("the cluster is %s, with %+v", d.State, d.Members)
	}
}

// requireNoKeys fails if a node has a private key in PEM, other than in a database or a program.
func requireNoKeys(t *testing.T, root string) {
	t.Helper()
	out, _ := exec.CommandContext(t.Context(), "grep", "-rlE", "--exclude=*db", "--exclude=*.wal", "--exclude-dir=bin", "--exclude-dir=ssh",
		"^-----BEGIN (EC |RSA )?PRIVATE KEY", root+"/etc", root+"/var/lib").Output()
	if len(out) > 0 {
		t.Errorf("private keys are left:\n%s", out)
	}
}
