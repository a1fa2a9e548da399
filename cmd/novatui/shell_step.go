package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os/exec"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/backend"
)

var _ backend.Guide = (*desk)(nil)

// rootShells are the commands for root's shell, by the program that makes a node's commands root's.
var rootShells = map[string]string{"sudo": "exec sudo -i", "doas": "exec doas -s", "su": "exec su -"}

// stepShell is the shell for a step of a runbook. It is not recorded, because a step may show a join token.
type stepShell struct {
	terminalCommand
	step backend.StepShell
}

// PrepareStepShell implements backend.Guide.
func (d *desk) PrepareStepShell(ctx context.Context, step backend.StepShell) (backend.Shell, error) {
	if _, seated := d.p.seat(); seated {
		return nil, msg.Error{Msg: msg.M("host.no-shell")}
	}
	argv, err := d.buildStepShellArgv(ctx, step.Node)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...) //nolint:gosec // The arguments are the cluster file's.
	cmd.Env = d.p.env
	return &stepShell{terminalCommand{p: d.p, cmd: cmd}, step}, cmd.Err
}

func (d *desk) buildStepShellArgv(ctx context.Context, node string) ([]string, error) {
	own := []string{cmp.Or(d.p.getenv("SHELL"), "/bin/sh")}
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
	_, _ = fmt.Fprint(s.p.stdout, strings.ReplaceAll(lines+"\n", "\n", "\r\n"))
}
