package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drilltask"
	"github.com/novatui/novatui/ui/backend"
)

// taskShell is the shell in which a trainee solves a task. It is not recorded, because it may show secrets.
type taskShell struct {
	terminalCommand
	greeting string
}

// PrepareTaskShell prepares the shell of the open drill's task for the wizard's terminal.
func (d *desk) PrepareTaskShell(ctx context.Context, lang string) (backend.Shell, error) {
	if _, seated := d.p.seat(); seated {
		return nil, msg.Error{Msg: msg.M("host.no-shell")}
	}
	cmd, err := drilltask.PrepareShell(ctx, d.Training.State.Lab, d.p.env, lang, d.p.flags.noColor)
	if err != nil {
		return nil, err
	}
	tools := msg.M("task." + string(d.Training.Scenario.Task) + ".tools")
	return &taskShell{terminalCommand{p: d.p, cmd: cmd}, output.WrapSentence(msg.New(lang).T("task.shell", "tools", tools), "")}, nil
}

// Run implements backend.Shell. A shell's exit status is that of its last command, and so no error.
func (s *taskShell) Run() error {
	_, _ = fmt.Fprintf(s.p.stdout, "\n%s\n\n", s.greeting)
	var exit *exec.ExitError
	if err := s.run(io.Discard); !errors.As(err, &exit) {
		return err
	}
	return nil
}
