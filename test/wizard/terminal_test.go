package wizard_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit"
)

// terminal is a tmux server of one test, with one pane.
type terminal struct {
	t   *testing.T
	dir string
}

func newTerminal(t *testing.T) terminal {
	t.Helper()
	if _, err := exec.LookPath("tmux"); err != nil {
		t.Skip(err)
	}
	dir, err := os.MkdirTemp("", "wizard-") // A socket's path must be short.
	testkit.Must(t, err)
	term := terminal{t, dir}
	t.Cleanup(func() { testkit.Must(t, os.RemoveAll(dir)) })
	term.runTmux("new-session", "-d", "-x", "120", "-y", "50", "cat")
	t.Cleanup(func() { term.runTmux("kill-server") })
	return term
}

func (term terminal) runTmux(args ...string) string {
	term.t.Helper()
	cmd := exec.CommandContext(context.WithoutCancel(term.t.Context()), "tmux", "-u", "-f", os.DevNull, "-S", filepath.Join(term.dir, "tmux")) //nolint:gosec // the test's own words
	cmd.Args = append(cmd.Args, args...)
	cmd.Env = append(os.Environ(), "XDG_STATE_HOME="+term.dir, "XDG_CONFIG_HOME="+term.dir, "LC_ALL=C.UTF-8", "SSH_AUTH_SOCK=")
	out, err := cmd.CombinedOutput()
	if err != nil {
		term.t.Fatalf("tmux %v: %v: %s", args, err, out)
	}
	return string(out)
}

// start runs a command, and keeps its last words on the screen above its exit status.
func (term terminal) start(command ...string) {
	term.runTmux(append([]string{"respawn-pane", "-k", "sh", "-c", `"$@"; echo "Exit status $?"; exec cat`, "sh"}, command...)...)
}

// press sends keys by tmux's names. Any other word is typed as it is.
func (term terminal) press(keys ...string) { term.runTmux(append([]string{"send-keys"}, keys...)...) }

func (term terminal) readScreen() string {
	return strings.TrimRight(term.runTmux("capture-pane", "-p"), "\n")
}
