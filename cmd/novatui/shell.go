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

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/drilltask"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/ssh"
)

// terminalCommand runs a program on a pseudo-terminal of its own. What is typed reaches it as it is, Ctrl-C too: to
// the wizard, and to a run in it, that is never a signal.
type terminalCommand struct {
	stdin  *os.File
	stdout io.Writer
	cmd    *exec.Cmd
}

// attach returns the command as one that runs on this terminal.
func (t *terminal) attach(cmd *exec.Cmd) terminalCommand {
	return terminalCommand{stdin: t.stdin, stdout: t.stdout, cmd: cmd}
}

// nodeShell is the operator's own ssh to a node.
type nodeShell struct {
	terminalCommand
	node, greeting string
	path           string // of the record
}

// Shell implements backend.Backend.
func (d *desk) Shell(ctx context.Context, node string) (backend.Shell, error) {
	if _, sits := d.term.env.seat(); sits { // a lab's node is this machine
		return nil, msg.Error{Msg: msg.M("host.no-shell")}
	}
	n, err := d.Node(node)
	if err != nil {
		return nil, err
	}
	program, args := cmp.Or(d.term.env.get("SHELL"), "/bin/sh"), []string(nil)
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
	cmd.Env = d.term.env
	greeting := d.term.text("cmd.shell.begins", "node", node, "path", path)
	if d.HasActiveRun() {
		greeting += " " + d.term.text("cmd.shell.run-active")
	}
	greeting = output.Wrap(greeting, "", output.Width)
	return &nodeShell{terminalCommand: d.term.attach(cmd), node: node, greeting: greeting, path: path}, nil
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
	_, _ = fmt.Fprintf(s.stdout, "\r\n%s\r\n\r\n", s.greeting)
	return checkShellExit(s.run(record))
}

// checkShellExit returns an error only if ssh itself has failed, with 255, or the shell has not started.
func checkShellExit(err error) error {
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() != 255 {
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
	before, err := term.MakeRaw(int(s.stdin.Fd()))
	if err != nil {
		return fmt.Errorf("setting the terminal to raw mode: %w", err)
	}
	defer func() { err = errors.Join(err, term.Restore(int(s.stdin.Fd()), before)) }()
	size, err := pty.GetsizeFull(s.stdin)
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
		func() { _, _ = io.Copy(own, ctxio.NewReader(ctx, s.stdin)) },
		func() {
			_, _ = io.Copy(io.MultiWriter(s.stdout, plainWriter{lines}), drainingReader{ctx, own})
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
			if now, err := pty.GetsizeFull(s.stdin); err == nil && *now != *last {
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

// rootShells are the commands for root's shell, by the program that makes a node's commands root's.
var rootShells = map[string]string{"sudo": "exec sudo -i", "doas": "exec doas -s", "su": "exec su -"}

// stepShell is the shell for a step of a runbook. It is not recorded, because a step may show a join token.
type stepShell struct {
	terminalCommand
	step backend.StepShell
}

// PrepareStepShell implements backend.Guide.
func (d *desk) PrepareStepShell(ctx context.Context, step backend.StepShell) (backend.Shell, error) {
	if _, seated := d.term.env.seat(); seated {
		return nil, msg.Error{Msg: msg.M("host.no-shell")}
	}
	argv, err := d.buildStepShellArgv(ctx, step.Node)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...) //nolint:gosec // The arguments are the cluster file's.
	cmd.Env = d.term.env
	return &stepShell{d.term.attach(cmd), step}, cmd.Err
}

func (d *desk) buildStepShellArgv(ctx context.Context, node string) ([]string, error) {
	own := []string{cmp.Or(d.term.env.get("SHELL"), "/bin/sh")}
	if node == "" {
		return own, nil
	}
	n, err := d.Node(node)
	if err != nil {
		return nil, err
	}
	program, err := d.FindRootProgram(ctx, node)
	switch {
	case err != nil:
		return nil, err
	case !n.Local: // With a command, sshd prints no message of the day, which would push the banner off the screen.
		return append(append([]string{"ssh"}, sshArgs(n)...), cmp.Or(rootShells[program], `exec "$SHELL" -l`)), nil
	case program != "":
		return []string{"/bin/sh", "-c", rootShells[program]}, nil
	}
	return own, nil
}

// Run implements backend.Shell. It clears the screen first, so that the commands of the last step cannot be mistaken
// for this one's.
func (s *stepShell) Run() error {
	s.print(ansi.CursorHomePosition + ansi.EraseEntireScreen + s.step.Banner + "\n")
	return checkShellExit(s.run(io.Discard, func(ctx context.Context) {
		s.step.Watch(ctx, func(alert string) { s.print("\a\n\n" + alert + "\n") })
	}))
}

// print writes lines to the terminal, which may be in raw mode.
func (s *stepShell) print(lines string) {
	_, _ = fmt.Fprint(s.stdout, strings.ReplaceAll(lines+"\n", "\n", "\r\n"))
}

// taskShell is the shell in which a trainee solves a task. It is not recorded, because it may show secrets.
type taskShell struct {
	terminalCommand
	greeting string
}

// PrepareTaskShell prepares the shell of the open drill's task for the wizard's terminal.
func (d *desk) PrepareTaskShell(ctx context.Context, lang string) (backend.Shell, error) {
	if _, seated := d.term.env.seat(); seated {
		return nil, msg.Error{Msg: msg.M("host.no-shell")}
	}
	cmd, err := drilltask.PrepareShell(ctx, d.Training.State.Lab, d.term.env, lang, d.term.noColor)
	if err != nil {
		return nil, err
	}
	tools := msg.M("task." + string(d.Training.Scenario.Task) + ".tools")
	return &taskShell{d.term.attach(cmd), output.WrapSentence(msg.New(lang).T("task.shell", "tools", tools), "")}, nil
}

// Run implements backend.Shell. A shell's exit status is that of its last command, and so no error.
func (s *taskShell) Run() error {
	_, _ = fmt.Fprintf(s.stdout, "\n%s\n\n", s.greeting)
	var exit *exec.ExitError
	if err := s.run(io.Discard); !errors.As(err, &exit) {
		return err
	}
	return nil
}

// drainingReader reads a terminal until ctx has ended and nothing is left. The terminal's end is not awaited: an ssh that
// stays in the background for later connections keeps it open.
type drainingReader struct {
	ctx  context.Context
	file *os.File
}

// Read implements io.Reader.
func (r drainingReader) Read(b []byte) (int, error) {
	for {
		ended := r.ctx.Err() != nil
		switch ready, err := ctxio.Poll(r.file); {
		case err != nil:
			return 0, err
		case ready:
			return r.file.Read(b)
		case ended:
			return 0, io.EOF
		}
	}
}
