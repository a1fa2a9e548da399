package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"

	"golang.org/x/term"
	"mvdan.cc/sh/v3/shell"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/ctxio"
)

// labCommands get no flags of the wizard's cluster: with --cluster, a drill would break that cluster and not a lab.
var labCommands = []string{"drill", "lab"}

// ListCommands returns the commands that the wizard's palette offers.
func (d *desk) ListCommands() []string { return d.commands }

// ListDrills returns what `novatui drill list` shows.
func (d *desk) ListDrills() ([]drills.Scenario, []drills.Result, error) {
	return d.term.env.drillStore().List("")
}

// PrepareCommand prepares another novatui process for the wizard's terminal.
func (d *desk) PrepareCommand(ctx context.Context, line, lang string) (backend.Shell, error) {
	if _, seated := d.term.env.seat(); seated {
		return nil, errors.ErrUnsupported
	}
	args, err := d.buildArguments(line, lang)
	if err != nil {
		return nil, err
	}
	if open, there, _ := d.term.env.drillStore().Load(); there && open.Machines != nil && slices.Contains(args, "drill") {
		// It would be resumed on those nodes, where the Drills tab promises a lab.
		return nil, errors.New(msg.New(lang).T("ui.drills.staging-open"))
	}
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("finding novatui: %w", err)
	}
	cmd := exec.CommandContext(ctx, self, args...) //nolint:gosec // The operator has typed or selected it.
	cmd.Env = d.term.env
	return &subcommand{d.term.attach(cmd), line, msg.New(lang).T("ui.palette.return"), ctxio.NewReader(ctx, d.term.stdin)}, nil
}

// buildArguments returns the arguments of a line after the wizard's own flags, so that the line's win.
func (d *desk) buildArguments(line, lang string) ([]string, error) {
	words, err := shell.Fields(line, d.term.env.get)
	if err != nil {
		return nil, fmt.Errorf("parsing the command: %w", err)
	}
	if len(words) < 2 || !slices.Contains(d.commands, words[1]) {
		return nil, fmt.Errorf("not a novatui command: %s", line)
	}
	args := []string{"--lang", lang}
	if d.term.noColor {
		args = append(args, "--no-color")
	}
	if slices.Contains(labCommands, words[1]) {
		return append(args, words[1:]...), nil
	}
	cluster, err := shell.Fields(d.Led.Flags(), d.term.env.get)
	if err != nil {
		return nil, fmt.Errorf("parsing the cluster's flags: %w", err)
	}
	if user := d.login.user; user != "" {
		args = append(args, "--etcd-user", user)
	}
	if file := d.login.passwordFile; file != "" {
		args = append(args, "--etcd-password-file", file)
	}
	return slices.Concat(args, cluster, words[1:]), nil
}

// subcommand is a novatui command whose output stays on the terminal until a key is pressed.
type subcommand struct {
	terminalCommand
	line, returnHint string
	// keys ends with the wizard.
	keys io.Reader
}

// Run implements backend.Shell. A command that fails has said why itself.
func (c *subcommand) Run() (err error) {
	_, _ = fmt.Fprintf(c.stdout, "\r\n$ %s\r\n", c.line)
	var exit *exec.ExitError
	if err := c.run(io.Discard); err != nil && !errors.As(err, &exit) {
		return err
	}
	before, err := term.MakeRaw(int(c.stdin.Fd()))
	if err != nil {
		return fmt.Errorf("setting the terminal to raw mode: %w", err)
	}
	defer func() { err = errors.Join(err, term.Restore(int(c.stdin.Fd()), before)) }()
	_, _ = fmt.Fprintf(c.stdout, "\r\n%s\r\n", c.returnHint)
	if _, err := c.keys.Read(make([]byte, 16)); err != nil {
		return fmt.Errorf("waiting for a key: %w", err)
	}
	return nil
}
