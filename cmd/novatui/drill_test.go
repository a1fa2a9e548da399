package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/creack/pty"

	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestDrillsCanBePlayed: the diagnosis finds what the scenario calls right, and the repair leads to health.
func TestDrillsCanBePlayed(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	all, err := drill.LoadScenarios("")
	if err != nil {
		t.Fatal(err)
	}
	// Each is a command of its own: together they outlast the limit that tells a hanging command from a working one.
	for _, s := range all {
		t.Run(s.Name, func(t *testing.T) {
			if s.Name != "stop" && s.Name != "two-at-once" {
				labtest.OnlyFull(t)
			}
			if len(s.Missing) > 0 || s.IsScripted() {
				t.Skip("it needs other programs, and has a test of its own")
			}
			said, errs, status := run(t, t.TempDir(), "drill", "check", s.Name)
			if status != 0 || !strings.Contains(said, "100 points") {
				t.Errorf("exit status %d\n%s%s", status, said, errs)
			}
		})
	}
}

// TestDrillOutlivesItsTerminal: the lab is there afterwards, with what the trainee has said, until he ends it.
func TestDrillOutlivesItsTerminal(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	home := t.TempDir()
	open := func(want string) string {
		t.Helper()
		cmd := command(t, home, "drill")
		tty, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 24, Cols: 80})
		if err != nil {
			t.Fatal(err)
		}
		shown := readUntil(t, tty, regexp.MustCompile(want))
		_ = tty.Close() // the terminal is gone
		_ = cmd.Wait()  // with whatever status
		return shown
	}
	open("Incident channel")
	state, err := filepath.Glob(filepath.Join(home, "state/novatui/drill.json"))
	if err != nil || len(state) != 1 {
		t.Fatalf("the drill is not noted: %v %v", state, err)
	}
	if shown := open("members healthy"); !strings.Contains(shown, "Resuming the open drill") {
		t.Errorf("the second time it shows\n%s", shown)
	}
	if _, errs, status := run(t, home, "drill", "stop"); status != 2 || !strings.Contains(errs, "another drill is open") {
		t.Errorf("another one beside it: exit status %d\n%s", status, errs)
	}
	if _, errs, status := run(t, home, "drill", "end"); status != 0 || !strings.Contains(errs, "has ended without a score") {
		t.Errorf("its end: exit status %d\n%s", status, errs)
	}
	if _, err := os.Stat(state[0]); !os.IsNotExist(err) {
		t.Errorf("the drill is still noted: %v", err)
	}
}

func TestDrillsOnTheControlPlaneCanBePlayedInALab(t *testing.T) {
	addKubernetesToPath(t)
	all, err := drill.LoadScenarios("")
	testkit.Must(t, err)
	all = slices.DeleteFunc(all, func(s drills.Scenario) bool { return !s.IsScripted() || s.Script.NeedsMachines })
	for _, s := range labtest.ChooseCases(t, all, func(s drills.Scenario) []string { return []string{fmt.Sprint(s.Script.Nodes), s.Repairs[0]} }) {
		t.Run(s.Name, func(t *testing.T) {
			if said, errs, status := run(t, t.TempDir(), "drill", "check", s.Name); status != 0 || !strings.Contains(said, "100 points") {
				t.Errorf("exit status %d\n%s%s", status, said, errs)
			}
		})
	}
}

// A drill that breaks a host's swap or runtime must never reach this machine, whose files a lab's nodes share.
func TestLabRefusesDrillsThatNeedMachines(t *testing.T) {
	if _, errs, status := run(t, t.TempDir(), "drill", "check", "first-reboot"); status != 3 || !strings.Contains(errs, "only a staging cluster") {
		t.Errorf("exit status %d\n%s", status, errs)
	}
}
