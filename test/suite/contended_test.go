package suite_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// afterSwap is the point of a restore at which every node has the restored data, and still its old settings.
const afterSwap = "step-intent:env/master-1,step-intent:env/master-2,step-intent:env/master-3"

// pauseBeforeLease starts an apply and holds it between its diagnosis and the lease, where it reads the ID of its state
// directory: that file is a FIFO here. proceed lets it go on and returns its end.
func (w *labWorld) pauseBeforeLease(t *testing.T, args ...string) (proceed func() suite.Answer) {
	t.Helper()
	seat := filepath.Join(w.state, "novatui/runs/.locks/seat")
	if err := errors.Join(os.MkdirAll(filepath.Dir(seat), 0o700), syscall.Mkfifo(seat, 0o600)); err != nil {
		t.Fatal(err)
	}
	var answer suite.Answer
	var applying sync.WaitGroup
	applying.Go(func() { answer = w.Novatui(t.Context(), nil, args...) })
	t.Cleanup(applying.Wait)
	var fifo *os.File
	testkit.WaitFor(t, suite.Limit, "apply to reach the lease", func() (err error) {
		fifo, err = os.OpenFile(seat, os.O_WRONLY|syscall.O_NONBLOCK, 0)
		return err
	})
	return func() suite.Answer {
		if err := errors.Join(os.Remove(seat), fifo.Close()); err != nil {
			t.Fatal(err)
		}
		applying.Wait()
		return answer
	}
}

// killAt runs a command that must be killed at a point.
func (w *labWorld) killAt(t *testing.T, point string, args ...string) {
	t.Helper()
	if a := w.Novatui(t.Context(), []string{"NOVATUI_KILL_AT=" + point}, args...); a.Exit != -1 {
		t.Fatalf("want a kill at %s, got exit %d\n%s", point, a.Exit, a.Stderr)
	}
}

// TestInterruptedRestoreIsAppliedAgain: once the restored data is in place, only the first run can finish, so the
// refusal must point to that run.
func TestInterruptedRestoreIsAppliedAgain(t *testing.T) {
	labtest.OnlyMore(t)
	w := quick(t)
	lost := named(t, "lose-all")
	before := lost.Break(t, w)
	apply := []string{"apply", suite.Plan(t, w, suite.Diagnose(t, w)), "--confirm", w.Cluster()}
	w.killAt(t, afterSwap, apply...)

	a := w.Novatui(t.Context(), nil, apply...)
	if runs := runFolders(t, w); a.Exit != 3 || !strings.Contains(string(a.Stderr), "already used it") || len(runs) != 1 {
		t.Fatalf("want a refusal and one run, got exit %d, runs %v\n%s\n%s", a.Exit, runs, a.Stdout, a.Stderr)
	}
	if a := w.Novatui(t.Context(), nil, "resume"); a.Exit != 0 {
		t.Fatalf("resume: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	lost.Proved(t, w, before)
}

// TestRunBetweenDiagnosisAndLease: a colleague's restore begins after an apply has checked its plan, and is gone before
// that apply takes the lease. The plan runs only if it still fits.
func TestRunBetweenDiagnosisAndLease(t *testing.T) {
	labtest.OnlyMore(t)
	for _, c := range []struct {
		name, killAt string
		stale        bool
	}{
		{name: "data moved", killAt: afterSwap, stale: true},
		{name: "only staged", killAt: "step-done:prepare/master-1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			first := quick(t)
			second := first.elsewhere(t)
			lost := named(t, "lose-all")
			before := lost.Break(t, first)
			apply := []string{"apply", suite.Plan(t, first, suite.Diagnose(t, first)), "--confirm", first.Cluster(), "--take-over"}
			proceed := second.pauseBeforeLease(t, apply...)
			first.killAt(t, c.killAt, apply...)
			first.ageWhereTaken(t)

			a := proceed()
			if c.stale {
				if runs := runFolders(t, second); a.Exit != 3 || !strings.Contains(string(a.Stderr), "The plan is out of date") || len(runs) > 0 {
					t.Fatalf("want a refusal and no run, got exit %d, runs %v\n%s\n%s", a.Exit, runs, a.Stdout, a.Stderr)
				}
				first.unleased(t)
				a = first.Novatui(t.Context(), nil, "resume")
			}
			if a.Exit != 0 {
				t.Fatalf("finishing the restore: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
			}
			lost.Proved(t, first, before)
		})
	}
}
