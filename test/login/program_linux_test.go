package login

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"
)

// answer is what a run of the program novatui gave back.
type answer struct {
	stdout, stderr string
	status         int
}

// program runs novatui where nobody is: without a terminal.
func program(t testing.TB, env []string, args ...string) answer {
	t.Helper()
	cmd := exec.Command(os.Getenv(programVariable), args...)
	cmd.Env = append(cmd.Environ(), env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stop := time.AfterFunc(patience, func() { _ = cmd.Process.Kill() })
	defer stop.Stop()
	err := cmd.Wait()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return answer{stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()}
}

// diagnosed is what `novatui diagnose -o json` says of a node.
type diagnosed struct {
	Name      string `json:"name"`
	Reachable bool   `json:"reachable"`
	ErrorKind string `json:"error_kind"`
	Error     string `json:"error"`
}

// nodes reads that JSON.
func (a answer) nodes(t testing.TB) []diagnosed {
	t.Helper()
	var d struct {
		Nodes []diagnosed `json:"nodes"`
	}
	if err := json.Unmarshal([]byte(a.stdout), &d); err != nil || len(d.Nodes) == 0 {
		t.Fatalf("no diagnosis (%v), status %d:\n%s%s", err, a.status, a.stdout, a.stderr)
	}
	return d.Nodes
}

// reaches shows that `novatui diagnose` gets in to a server.
func reaches(t testing.TB, env []string, s *server) {
	t.Helper()
	a := program(t, env, "diagnose", "--nodes", s.name, "-o", "json")
	if n := a.nodes(t)[0]; !n.Reachable || n.ErrorKind != "" {
		t.Errorf("novatui diagnose does not get in: %+v\n%s", n, a.stderr)
	}
}

// typed runs a program on a terminal of its own. When the terminal shows a text, the
// keys that stand behind it are typed; then the next text is waited for. It returns
// everything that was shown.
func typed(t testing.TB, cmd *exec.Cmd, dialogue ...string) answer {
	t.Helper()
	return typedWhile(t, cmd, func(*os.Process) {}, dialogue...)
}

// typedWhile is typed, and calls started once the program runs.
func typedWhile(t testing.TB, cmd *exec.Cmd, started func(*os.Process), dialogue ...string) answer {
	t.Helper()
	tty, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 24, Cols: 80})
	if err != nil {
		t.Fatal(err)
	}
	started(cmd.Process)
	defer func() { _ = tty.Close() }()
	stop := time.AfterFunc(patience, func() { _ = cmd.Process.Kill() })
	defer stop.Stop()
	var shown strings.Builder
	buf := make([]byte, 4096)
	for from := 0; ; {
		n, err := tty.Read(buf)
		shown.Write(buf[:n])
		if len(dialogue) > 0 {
			if at := strings.Index(shown.String()[from:], dialogue[0]); at >= 0 {
				if _, err := io.WriteString(tty, dialogue[1]); err != nil {
					t.Fatal(err)
				}
				from, dialogue = shown.Len(), dialogue[2:]
			}
		}
		if err != nil { // the program has ended
			break
		}
	}
	_ = cmd.Wait() // its status tells
	if len(dialogue) > 0 {
		t.Errorf("%q was never shown:\n%s", dialogue[0], shown.String())
	}
	return answer{stdout: shown.String(), status: cmd.ProcessState.ExitCode()}
}
