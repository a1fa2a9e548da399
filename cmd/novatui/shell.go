package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/creack/pty"
	"golang.org/x/term"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/ssh"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/ui/backend"
)

// terminalCommand runs a program on a pseudo-terminal of its own. What is typed reaches it as it is, Ctrl-C too: to
// the wizard, and to a run in it, that is never a signal.
type terminalCommand struct {
	p   *program
	cmd *exec.Cmd
}

// nodeShell is the operator's own ssh to a node.
type nodeShell struct {
	terminalCommand
	node string
	path string // of the record
}

// Shell implements backend.Backend.
func (d *desk) Shell(ctx context.Context, node string) (backend.Shell, error) {
	if _, sits := d.p.seat(); sits { // a lab's node is this machine
		return nil, msg.Error{Msg: msg.M("host.no-shell")}
	}
	n, err := d.Node(node)
	if err != nil {
		return nil, err
	}
	program, args := cmp.Or(d.p.getenv("SHELL"), "/bin/sh"), []string(nil)
	if !n.Local {
		if program, err = exec.LookPath("ssh"); err != nil {
			return nil, fmt.Errorf("a shell needs ssh on this machine: %w", err)
		}
		args = sshArgs(n)
	}
	path, err := d.shellRecord(node)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, program, args...) //nolint:gosec // the arguments are the cluster file's
	cmd.Env = d.p.env
	return &nodeShell{terminalCommand: terminalCommand{p: d.p, cmd: cmd}, node: node, path: path}, nil
}

// shellRecord is where a shell is recorded: with the newest run that was begun here,
// beside its transcripts, or else with what the wizard saved.
func (d *desk) shellRecord(node string) (string, error) {
	dir := d.Dirs.Saved()
	if runs := d.Begun(); len(runs) > 0 {
		dir = filepath.Join(d.Dirs.Runs(), runs[len(runs)-1])
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("recording the shell: %w", err)
	}
	return filepath.Join(dir, "shell-"+node+".log"), nil
}

// sshArgs begin a shell on a node.
func sshArgs(n remote.Node) []string {
	return slices.Concat([]string{"-t"}, ssh.Arguments(n), []string{"--", n.Address})
}

// SetStdin, SetStdout and SetStderr implement backend.Shell: the shell uses the
// terminal that the program was started on.
func (s *terminalCommand) SetStdin(io.Reader)  {}
func (s *terminalCommand) SetStdout(io.Writer) {}
func (s *terminalCommand) SetStderr(io.Writer) {}

// Run implements backend.Shell. It returns when the shell has ended.
func (s *nodeShell) Run() (err error) {
	record, err := os.OpenFile(s.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("recording the shell: %w", err)
	}
	defer func() { err = errors.Join(err, record.Close()) }()
	_, _ = fmt.Fprintf(record, "--- %s %s\n", time.Now().Format(time.RFC3339), s.node)
	_, _ = fmt.Fprintf(s.p.stdout, "\r\n%s\r\n\r\n", output.Wrap(s.p.t("cmd.shell.begins", "node", s.node, "path", s.path), "", output.Width))
	return checkShellExit(s.run(record))
}

// checkShellExit returns an error only if ssh itself has failed, with 255, or the shell has not started.
func checkShellExit(err error) error {
	var exit *exec.ExitError
	if errors.As(err, &exit) && exit.ExitCode() != 255 {
		return nil // the status of the last command, as a shell ends
	}
	if err != nil {
		return fmt.Errorf("ssh: %w", err)
	}
	return nil
}

// run runs the program to its end, and writes its output to record as plain lines. Each of beside runs meanwhile, until
// its context ends.
func (s *terminalCommand) run(record io.Writer, beside ...func(context.Context)) (err error) {
	before, err := term.MakeRaw(int(s.p.stdin.Fd()))
	if err != nil {
		return fmt.Errorf("setting the terminal to raw mode: %w", err)
	}
	defer func() { err = errors.Join(err, term.Restore(int(s.p.stdin.Fd()), before)) }()
	size, err := pty.GetsizeFull(s.p.stdin)
	if err != nil {
		return fmt.Errorf("reading the terminal size: %w", err)
	}
	own, err := pty.StartWithSize(s.cmd, size)
	if err != nil {
		return fmt.Errorf("starting %s: %w", s.cmd.Path, err)
	}
	defer own.Close()
	// The wizard's own context ends the program, and with it all of this.
	ctx, ended := context.WithCancel(context.Background())
	defer ended()
	lines := &session.LineSplitter{To: func(lines []string) {
		for _, l := range lines {
			_, _ = fmt.Fprintln(record, l)
		}
	}}
	jobs := []func(){
		func() { _, _ = io.Copy(own, contextReader{ctx: ctx, file: s.p.stdin}) },
		func() {
			_, _ = io.Copy(io.MultiWriter(s.p.stdout, plainWriter{lines}), contextReader{ctx: ctx, file: own, drain: true})
		},
		func() { s.resize(ctx, own, size) },
		func() { defer ended(); err = s.cmd.Wait() },
	}
	for _, job := range beside {
		jobs = append(jobs, func() { job(ctx) })
	}
	remote.Each(jobs, func(_ int, do func()) error { do(); return nil })
	return err //nolint:wrapcheck // The callers know the program.
}

// resize hands on the size of the terminal when it changes.
func (s *terminalCommand) resize(ctx context.Context, own *os.File, last *pty.Winsize) {
	look := time.NewTicker(250 * time.Millisecond)
	defer look.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-look.C:
			if now, err := pty.GetsizeFull(s.p.stdin); err == nil && *now != *last {
				last = now
				_ = pty.Setsize(own, now) // a wrong size is no reason to end a shell
			}
		}
	}
}

// plainWriter leaves out what only a terminal understands.
type plainWriter struct{ to io.Writer }

// Write implements io.Writer.
func (w plainWriter) Write(b []byte) (int, error) {
	_, err := io.WriteString(w.to, strings.ReplaceAll(ansi.Strip(string(b)), "\r", ""))
	return len(b), err
}
