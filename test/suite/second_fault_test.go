package suite_test

import (
	"bufio"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/creack/pty"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// killRepair breaks a lab, kills the repair after an event, and returns the keys to keep and the run.
func (w *labWorld) killRepair(t *testing.T, fault, at string) (keys map[string]string, run string) {
	t.Helper()
	keys = named(t, fault).Break(t, w)
	command := map[string]string{"corrupt-db": "repair", "lose-quorum": "salvage"}[fault] // --confirm does not cover a salvage.
	if a := w.call(t, []string{"NOVATUI_KILL_AT=" + at}, command, "--confirm", w.Cluster()); !a.WasKilled() {
		t.Fatalf("the repair was not killed: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	return keys, onlyRun(t, w)
}

// says requires a command's exit status, and each of some texts in its output.
func (w *labWorld) says(t *testing.T, exit int, args []string, texts ...string) string {
	t.Helper()
	a := w.call(t, nil, args...)
	said := strings.Join(strings.Fields(string(a.Stdout)+" "+string(a.Stderr)), " ")
	if a.Exit != exit || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(said, text) }) {
		t.Fatalf("%v: exit %d, want %d and %q\n%s\n%s", args, a.Exit, exit, texts, a.Stdout, a.Stderr)
	}
	return said
}

// TestQuorumLostDuringARejoin requires every command to name the salvage, and the salvage to close the run for everybody.
func TestQuorumLostDuringARejoin(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	keys, run := w.killRepair(t, "corrupt-db", "step-done:aside/master-2")
	testkit.Must(t, w.Break(t.Context(), "corrupt-db", "master-3"))

	if said := w.says(t, 0, []string{"status"}, "novatui repair", "novatui salvage", "database is corrupt"); strings.Contains(said, "novatui resume") {
		t.Errorf("status names the resume: %s", said)
	}
	for _, command := range []string{"resume", "rollback"} {
		w.says(t, refused, []string{command, run}, "cannot be resumed", "salvage", "novatui repair")
	}
	other := w.elsewhere(t)
	other.says(t, 0, []string{"salvage", "--confirm", w.Cluster()})
	suite.Kept(t, w, w.nodes, keys)
	for _, node := range w.nodes {
		files, _ := filepath.Glob(filepath.Join(w.dir, node, "var/lib/novatui/*/run", run, "journal.jsonl"))
		if len(files) != 1 {
			t.Fatalf("copies on %s: %v", node, files)
		}
		if journal, err := os.ReadFile(files[0]); err != nil || !strings.Contains(string(journal), `"run-overtaken"`) {
			t.Errorf("the run is open on %s: %v", node, err)
		}
	}
	other.says(t, 0, []string{"report", run}, "This run is closed")

	testkit.Must(t, w.Break(t.Context(), "stop", "master-1"))
	for _, machine := range []*labWorld{w, other, w.elsewhere(t)} {
		if said := machine.says(t, 0, []string{"status"}, "Recommended: restart"); strings.Contains(said, run) {
			t.Errorf("status names the closed run: %s", said)
		}
	}
}

// TestRepairAfterAKill requires that repair alone ends a killed repair, whatever has broken meanwhile.
func TestRepairAfterAKill(t *testing.T) {
	labtest.OnlyMore(t)
	var cases []labtest.Case
	systemd, kubeadm, five := []string{"systemd"}, []string{"kubeadm"}, []string{"systemd", "--nodes", "5"}
	for name, c := range map[string]struct {
		lab                     []string
		fault, at, second, node string
		isResumed               bool
	}{
		"no second fault":              {systemd, "corrupt-db", "step-done:remove/master-2", "", "", true},
		"a voter stops":                {systemd, "corrupt-db", "step-done:remove/master-2", "stop", "master-3", true},
		"one more of five is corrupt":  {five, "corrupt-db", "step-done:remove/master-2", "corrupt-db", "master-1", true},
		"the new member is corrupt":    {systemd, "corrupt-db", "step-done:caught-up/master-2", "corrupt-db", "master-2", false},
		"a salvaged member is corrupt": {systemd, "lose-quorum", "step-done:wait/master-2", "corrupt-db", "master-2", true},
		"a salvaged pod is corrupt":    {kubeadm, "lose-quorum", "step-done:wait/master-2", "corrupt-db", "master-2", true},
	} {
		cases = append(cases, labtest.Case{Name: name, Traits: []string{name}, Run: func(t *testing.T) {
			t.Parallel()
			w := quickOf(t, c.lab[0], c.lab[1:]...)
			keys, run := w.killRepair(t, c.fault, c.at)
			if c.second != "" {
				testkit.Must(t, w.Break(t.Context(), c.second, c.node))
			}
			w.says(t, 0, []string{"repair", "--confirm", w.Cluster()}, "Repaired")
			suite.Kept(t, w, w.nodes, keys)
			if runs := w.runs(t); slices.ContainsFunc(runs, func(r storedRun) bool { return r.Resumable }) {
				t.Errorf("a run is left: %+v", runs)
			}
			if c.isResumed {
				w.says(t, 0, []string{"report", run}, "novatui was killed", "Resumed after")
			} else {
				w.says(t, 0, []string{"report", run}, "Closed:")
			}
		}})
	}
	labtest.RunCases(t, cases)
}

// TestRepairFromAnotherMachine requires --take-over, because the run's owner may still be at work.
func TestRepairFromAnotherMachine(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	keys, run := w.killRepair(t, "corrupt-db", "step-done:add/master-2")
	w.age(t)
	other := w.elsewhere(t)
	other.says(t, refused, []string{"repair", "--confirm", w.Cluster()}, "novatui resume "+run+" --take-over")
	other.says(t, 0, []string{"repair", "--take-over", "--confirm", w.Cluster()}, "Repaired")
	suite.Kept(t, w, w.nodes, keys)
}

// TestRepairLeavesRunsToTheirOwners has a run that is alive, and that loses data and is then stopped by a person.
func TestRepairLeavesRunsToTheirOwners(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	named(t, "lose-all").Break(t, w)
	file := suite.Plan(t, w, suite.Diagnose(t, w))
	wake := w.frozen(t, "step-done:stop/master-1", file)
	run, repair := onlyRun(t, w), []string{"repair", "--take-over", "--confirm", w.Cluster()}
	w.says(t, refused, repair, "Repair in progress")
	w.says(t, 0, []string{"unlock", "--confirm", w.Cluster(), "--force"})
	wake()

	w.says(t, refused, repair, "novatui resume "+run)
	w.says(t, 0, []string{"rollback", run, "--confirm", w.Cluster()})
	w.says(t, 0, []string{"report", run}, "Failures, resumes and rollbacks", "Rolled back by run")
}

// TestRollbackOfARunThatEndsMeanwhile leaves the rollback's question open while another machine finishes the run.
func TestRollbackOfARunThatEndsMeanwhile(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	keys, run := w.killRepair(t, "corrupt-db", "step-done:stop/master-2")
	rollback := w.prepare(t.Context(), w.operator, []string{"TERM=xterm"}, "rollback", run)
	tty, err := pty.Start(rollback)
	testkit.Must(t, err)
	defer tty.Close()
	screen := bufio.NewReader(tty)
	for shown := ""; !strings.Contains(shown, "Type yes to confirm:"); {
		more, err := screen.ReadString(':')
		if shown += more; err != nil {
			t.Fatalf("the rollback has not asked: %v\n%s", err, shown)
		}
	}

	w.age(t)
	w.elsewhere(t).says(t, 0, []string{"resume", run, "--take-over"})
	_, err = tty.WriteString("yes\n")
	testkit.Must(t, err)
	said, _ := io.ReadAll(screen) // Reading fails when the program ends.
	if err := rollback.Wait(); rollback.ProcessState.ExitCode() != refused || len(runFolders(t, w)) != 1 {
		t.Errorf("the rollback has begun: %v\n%s", err, said)
	}
	suite.Kept(t, w, w.nodes, keys)
}
