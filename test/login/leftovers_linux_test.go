package login

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
)

// What stays behind when novatui is left at an odd moment.

// TestStoppedAtAPassphrase: after Ctrl-Z and fg the answer is still not shown.
func TestStoppedAtAPassphrase(t *testing.T) {
	inWorld(t)
	locked := key(t, "ed25519", "horse staple")
	s := serve(t, "m1", accepts(t, locked))
	s.config("IdentityFile "+locked, "IdentitiesOnly yes")
	a := typed(t, exec.Command("env", "PS1=ready>", "bash", "--norc", "-i"),
		"ready>", os.Getenv(programVariable)+" diagnose --nodes "+s.name+"\n", "assphrase", "\x1a",
		"Stopped", "fg\n", "assphrase", "horse staple\n", "Type yes", "no\n", "ready>", "exit\n")
	if strings.Contains(a.stdout, "horse staple") {
		t.Errorf("the passphrase was shown:\n%s", a.stdout)
	}
	if s.logins() == 0 {
		t.Errorf("not logged in:\n%s", a.stdout)
	}
}

// TestNothingStaysBehind: whenever the operator leaves, no ssh and no folder outlives the
// program. Where it is killed, each ssh ends by itself.
func TestNothingStaysBehind(t *testing.T) {
	inWorld(t)
	locked := key(t, "ed25519", "horse staple")
	asks, waits, ready := serve(t, "m1", accepts(t, locked)), serve(t, "m2", runs(t, "sleep 4"), "AuthenticationMethods keyboard-interactive"), serve(t, "m3")
	asks.config("IdentityFile "+locked, "IdentitiesOnly yes")
	for _, c := range []struct {
		what   string
		nodes  []*server
		signal syscall.Signal
		within time.Duration
	}{
		{"at a question", []*server{asks, ready}, syscall.SIGINT, 3 * time.Second},
		{"at a login", []*server{waits, ready}, syscall.SIGINT, 3 * time.Second},
		{"by a closed terminal", []*server{asks, ready}, syscall.SIGHUP, 3 * time.Second},
		{"killed at a question", []*server{asks, ready}, syscall.SIGKILL, 36 * time.Second},
		{"killed at a login", []*server{waits, ready}, syscall.SIGKILL, 40 * time.Second},
	} {
		t.Run(c.what, func(t *testing.T) {
			t.Parallel()
			dir := "/run/user/0/" + unique("x") // short enough for sockets
			if err := os.Mkdir(dir, 0o700); err != nil {
				t.Fatal(err)
			}
			before := ready.logins()
			cmd := exec.Command(os.Getenv(programVariable), "diagnose", "--nodes", c.nodes[0].name+","+c.nodes[1].name)
			cmd.Env = append(cmd.Environ(), "XDG_RUNTIME_DIR="+dir)
			stop := time.AfterFunc(patience, func() { _ = cmd.Process.Kill() })
			defer stop.Stop()
			typedWhile(t, cmd, func(novatui *os.Process) {
				go func() {
					for len(running(dir)) < 2 || ready.logins() == before {
						time.Sleep(10 * time.Millisecond)
					}
					time.Sleep(300 * time.Millisecond) // into the question, or the login
					_ = novatui.Signal(c.signal)
				}()
			})
			ended := time.Now()
			testkit.WaitUntil(t, patience, "every ssh has ended", func() bool { return len(running(dir)) == 0 })
			if took := time.Since(ended); took > c.within {
				t.Errorf("an ssh has lived for %s longer", took)
			}
			left, err := os.ReadDir(dir)
			if err != nil || len(left) > 0 && c.signal != syscall.SIGKILL {
				t.Errorf("left behind: %v, %v", left, err)
			}
		})
	}
}

// running are the processes that have a folder in their arguments.
func running(dir string) (pids []string) {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, f := range files {
		if line, _ := os.ReadFile(f); strings.Contains(string(line), dir+"/") { // it may just have ended
			pids = append(pids, filepath.Base(filepath.Dir(f)))
		}
	}
	return pids
}
