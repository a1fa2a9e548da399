package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// wizardTerminal is the wizard on a lab, in tmux: it redraws only the cells that change, so its output cannot be searched.
type wizardTerminal struct {
	*archiveLab
	socket string
}

func openWizardTerminal(a *archiveLab) wizardTerminal {
	w := wizardTerminal{a, filepath.Join(a.home, "tmux")}
	w.runTmux("-u", "-f", os.DevNull, "new-session", "-d", "-x", "120", "-y", "40", a.program, "--lang", "en", "--cluster", a.ClusterFile())
	a.t.Cleanup(func() { a.check(exec.Command("tmux", "-S", w.socket, "kill-server").Run()) }) //nolint:noctx // The test's context has ended.
	return w
}

func (w wizardTerminal) runTmux(args ...string) string {
	w.t.Helper()
	cmd := exec.CommandContext(w.t.Context(), "tmux", append([]string{"-S", w.socket}, args...)...)
	cmd.Env = w.buildCommand().Env
	out, err := cmd.CombinedOutput()
	if err != nil {
		w.t.Fatalf("tmux %v: %v\n%s", args, err, out)
	}
	return string(out)
}

// awaitScreen returns the screen once it matches a pattern.
func (w wizardTerminal) awaitScreen(pattern string) (screen string) {
	w.t.Helper()
	wanted := regexp.MustCompile(pattern)
	testkit.WaitFor(w.t, 2*time.Minute, pattern, func() error {
		screen = w.runTmux("capture-pane", "-p")
		return testkit.Expect(wanted.MatchString(screen), "the terminal shows\n%s", screen)
	})
	return screen
}

func (w wizardTerminal) pressEnterAt(pattern string) {
	w.t.Helper()
	w.awaitScreen(pattern)
	w.runTmux("send-keys", "Enter")
}

// findAlarmedNode returns the node of a member that has raised an alarm.
func (a *archiveLab) findAlarmedNode() string {
	a.t.Helper()
	alarms, err := a.etcd.AlarmList(a.t.Context())
	a.check(err)
	members, err := a.etcd.MemberList(a.t.Context())
	a.check(err)
	for _, m := range members.Members {
		if len(alarms.Alarms) > 0 && m.ID == alarms.Alarms[0].MemberID {
			return "master-" + strings.TrimPrefix(m.Name, "etcd")
		}
	}
	a.t.Fatalf("no member has an alarm: %v", alarms.Alarms)
	return ""
}

// TestEnterRepairsTwoFaults moves the very member that has raised NOSPACE, so that each fault seems to block the other's fix.
func TestEnterRepairsTwoFaults(t *testing.T) {
	labtest.OnlyMore(t)
	if _, err := exec.LookPath("tmux"); err != nil {
		t.Skip("needs tmux")
	}
	t.Parallel()
	a := newArchiveLab(t, 3)
	a.put("kept", "")
	a.check(a.Break(t.Context(), "nospace"))
	a.check(a.Break(t.Context(), "new-address", a.findAlarmedNode()))

	w := openWizardTerminal(a)
	for _, fix := range []string{"Readdress", "Defrag"} {
		w.pressEnterAt("› " + fix + ".*★ recommended")
		w.pressEnterAt("enter confirm")
		if strings.Contains(w.awaitScreen("y: start|Type the cluster name"), "y: start") {
			w.runTmux("send-keys", "y")
		} else {
			w.runTmux("send-keys", "nova-lab", "Enter")
		}
		w.pressEnterAt("enter report")
		w.pressEnterAt("enter continue")
	}
	w.awaitScreen("Repaired: etcd is healthy")
	a.put("later", "")
	a.requireKeys(2)
}
