package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"

	"github.com/novatui/novatui/app/practice/classroom"
	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// hosted is a session with a trainer, as its trainees reach it.
type hosted struct {
	t     *testing.T
	temp  string // where its keys and labs are
	state string
	port  int
	keys  []string
	login []string // what a trainee types behind the key
	hosts string   // the list of known hosts
	cmd   *exec.Cmd
	tty   *os.File
}

var invitation = regexp.MustCompile(`ssh -i (\S+) (-p \d+) (\S+)`)

// newHosted starts one in a terminal.
func newHosted(t *testing.T, trainees int) *hosted {
	t.Helper()
	if _, err := classroom.FindSSHD(); err != nil {
		t.Skip("needs an OpenSSH server: ", err)
	}
	h := &hosted{t: t, temp: t.TempDir(), port: labtest.FreePorts(t, 1)[0]}
	home := t.TempDir()
	h.state, h.hosts = filepath.Join(home, "state/novatui"), filepath.Join(home, "known_hosts")
	h.cmd = command(t, home, "drill", "host", "stop", "--trainees", fmt.Sprint(trainees), "--listen", fmt.Sprintf("127.0.0.1:%d", h.port))
	h.cmd.Env = append(h.cmd.Env, "TMPDIR="+h.temp)
	var err error
	if h.tty, err = pty.StartWithSize(h.cmd, &pty.Winsize{Rows: 50, Cols: 200}); err != nil {
		t.Fatal(err)
	}
	shown := readUntil(t, h.tty, regexp.MustCompile(`(?s)SHA256:.*SHA256:`)) // in the terminal, and then in the table
	for _, m := range invitation.FindAllStringSubmatch(shown, trainees) {
		h.keys, h.login = append(h.keys, m[1]), append(strings.Fields(m[2]), m[3])
	}
	if len(h.keys) != trainees {
		t.Fatalf("it does not say how to get in:\n%s", shown)
	}
	return h
}

// ssh is a trainee's, with his key and further arguments.
func (h *hosted) ssh(program, key string, options []string, rest ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(h.t.Context(), time.Minute)
	h.t.Cleanup(cancel)
	args := append([]string{"-F", "none", "-i", key, "-o", "IdentitiesOnly=yes", "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=accept-new",
		"-o", "UserKnownHostsFile=" + h.hosts, "-o", "Port=" + fmt.Sprint(h.port)}, options...)
	cmd := exec.CommandContext(ctx, program, append(append(args, h.login[len(h.login)-1]), rest...)...)
	cmd.Env = append(os.Environ(), "TERM=xterm-256color", "LANG=C.UTF-8", "SSH_AUTH_SOCK=")
	return cmd
}

// TestHostedDrill: a trainee's key leads into his drill and nowhere else, and with the trainer's program everything ends.
func TestHostedDrill(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	h := newHosted(t, 2)
	stranger := filepath.Join(t.TempDir(), "key")
	private, _, err := etcdnode.NewSSHKey("stranger")
	if err != nil || os.WriteFile(stranger, private, 0o600) != nil {
		t.Fatal(err)
	}
	behind := fmt.Sprintf("127.0.0.1:%d", h.port) // something that certainly answers
	for name, c := range map[string]struct {
		cmd  *exec.Cmd
		want string
	}{
		"a command":               {h.ssh("ssh", h.keys[0], nil, "id"), "cannot run commands"},
		"a command on a terminal": {h.ssh("ssh", h.keys[0], []string{"-tt"}, "id"), "cannot run commands"},
		"no terminal":             {h.ssh("ssh", h.keys[0], []string{"-T"}), "needs a terminal"},
		"a tunnel":                {h.ssh("ssh", h.keys[0], []string{"-W", behind}), "prohibited"},
		"a tunnel back":           {h.ssh("ssh", h.keys[0], []string{"-N", "-o", "ExitOnForwardFailure=yes", "-R", "0:" + behind}), "forwarding failed"},
		"files":                   {h.ssh("sftp", h.keys[0], nil), "onnection closed"},
		"another key":             {h.ssh("ssh", stranger, []string{"-tt"}), "Permission denied (publickey)"},
	} {
		out, err := c.cmd.CombinedOutput()
		var exit *exec.ExitError
		if said := string(out); !errors.As(err, &exit) || !strings.Contains(said, c.want) || strings.Contains(said, "uid=") || strings.Contains(said, "SSH-2.0") {
			t.Errorf("%s: %v\n%s", name, err, said)
		}
	}

	h.noForward(behind)

	trainee := h.ssh("ssh", h.keys[0], []string{"-tt"})
	tty, err := pty.StartWithSize(trainee, &pty.Winsize{Rows: 24, Cols: 80})
	if err != nil {
		t.Fatal(err)
	}
	defer tty.Close()
	readUntil(t, tty, regexp.MustCompile("Incident channel"))
	seats, err := filepath.Glob(filepath.Join(h.state, "host/*/trainee-1/novatui/drill.json"))
	if err != nil || len(seats) != 1 {
		t.Errorf("his drill is not in his seat: %v %v", seats, err)
	}

	if err := h.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	shown := readUntil(t, h.tty, regexp.MustCompile(`trainee-2 +- +- +0 [^\n]*never joined`))
	if !strings.Contains(shown, "not finished, 0") {
		t.Errorf("the results are\n%s", shown)
	}
	_ = h.cmd.Wait() // by a signal
	_ = trainee.Wait()
	if c, err := net.DialTimeout("tcp", behind, time.Second); err == nil {
		_ = c.Close()
		t.Error("its SSH server is still there")
	}
	if left, err := os.ReadDir(h.temp); err != nil || len(left) > 0 {
		t.Errorf("it leaves %v, %v", left, err)
	}
	if out, _ := exec.Command("ps", "-A", "-ww", "-o", "args=").Output(); strings.Contains(string(out), h.temp) {
		t.Errorf("processes are left:\n%s", out)
	}
}

// noForward opens a tunnel from a port of the trainee's own machine: nothing may answer at its other end.
func (h *hosted) noForward(behind string) {
	h.t.Helper()
	own := fmt.Sprintf("127.0.0.1:%d", labtest.FreePorts(h.t, 1)[0])
	tunnel := h.ssh("ssh", h.keys[1], []string{"-N", "-L", own + ":" + behind})
	var said strings.Builder
	tunnel.Stderr = &said
	if err := tunnel.Start(); err != nil {
		h.t.Fatal(err)
	}
	var c net.Conn
	var err error
	for i := 0; i < 200; i++ {
		if c, err = net.Dial("tcp", own); err == nil {
			break
		}
		time.Sleep(50 * time.Millisecond)
	}
	if err != nil {
		h.t.Fatal("no tunnel was tried: ", err)
	}
	_ = c.SetDeadline(time.Now().Add(20 * time.Second))
	if got, err := io.ReadAll(c); err != nil || len(got) > 0 {
		h.t.Errorf("through a tunnel comes %q, %v", got, err)
	}
	_ = c.Close()
	_ = tunnel.Process.Kill()
	_ = tunnel.Wait() // killed
	if !strings.Contains(said.String(), "prohibited") {
		h.t.Errorf("the tunnel was not refused: %s", said.String())
	}
}

// TestHostRefuses: what cannot become a session is refused before anything is started.
func TestHostRefuses(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	for want, args := range map[string][]string{
		"1 to 16":          {"--trainees", "17"},
		"an IP address":    {"--listen", "2222"},
		"without a port":   {"--address", "-oProxyCommand=x"},
		"unknown drill":    {"nothing-of-that-name"},
		"needs a terminal": nil,
	} {
		_, errs, status := run(t, home, slices.Concat([]string{"drill", "host"}, args)...)
		if strings.Contains(errs, "no OpenSSH server") {
			continue // the machine of the test has none
		}
		if status != 2 || !strings.Contains(errs, want) {
			t.Errorf("%v: exit status %d, want %q\n%s", args, status, want, errs)
		}
	}
}

// TestNoShellInASeat: the lab's nodes are this machine.
func TestNoShellInASeat(t *testing.T) {
	d := &desk{term: &terminal{env: []string{classroom.SeatVariable + "=" + t.TempDir()}}}
	if shell, err := d.Shell(t.Context(), "master-1"); err == nil || shell != nil {
		t.Errorf("%v, %v", shell, err)
	}
	if command, err := d.PrepareCommand(t.Context(), "novatui version", "en"); !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("%v, %v", command, err)
	}
}
