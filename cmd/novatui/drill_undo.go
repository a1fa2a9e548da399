package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows/engine"
)

// drillLimit is after how long a drill on machines is taken back by itself.
const drillLimit = 2 * time.Hour

func newDrillUndo(p *program) *cobra.Command {
	var at string
	c := &cobra.Command{
		Use: "undo [RUN]",
		Example: `  novatui drill undo
  novatui drill undo --cluster staging.yaml
  novatui drill undo --confirm=staging`,
		Args: atMost(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			run := ""
			if len(args) > 0 {
				run = args[0]
			}
			if at == "" {
				return p.drillUndo(cmd.Context(), run, undoTerms{confirm: confirmFlag(cmd)})
			}
			end, err := time.Parse(time.RFC3339, at)
			if err != nil {
				return wrongUsage(msg.M("usage.bad-value", "flag", "--at", "given", at), helpHint(cmd))
			}
			return p.drillUndoAt(cmd.Context(), run, end)
		},
	}
	c.Flags().StringVar(&at, "at", "", "help.flag.at")
	return c
}

// confirmFlag returns --confirm, which the subcommands of drill inherit.
func confirmFlag(cmd *cobra.Command) string { return cmd.Flag("confirm").Value.String() }

// drillUndo gives the machines of a drill back what they had, whoever began it and wherever. Without a name it is the
// last one.
func (p *program) drillUndo(ctx context.Context, run string, terms undoTerms) error {
	open, there, err := p.openDrill()
	if err != nil {
		return err
	}
	here := there && open.Machines != nil && (run == "" || run == open.Machines.Run)
	if here && p.flags.cluster == "" {
		p.flags.cluster = open.Machines.Cluster
	}
	if p.flags.cluster == "" {
		return wrongUsage(msg.M("practice.none-here"), msg.M("practice.hint.none-here"))
	}
	own, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer own.Close()
	if here && own.Inventory().Path == open.Machines.Cluster {
		run = open.Machines.Run
	}
	if run, err = findDrillRun(ctx, own, run); err != nil {
		return err
	}
	here = here && run == open.Machines.Run
	if here && open.Machines.Until.After(terms.until) {
		terms.until = open.Machines.Until
	}
	if err := p.undoMachines(ctx, own, run, terms); err != nil {
		return err
	}
	if here {
		return p.forgetDrill()
	}
	return nil
}

// findDrillRun returns run, or without one the drill that the nodes know of.
func findDrillRun(ctx context.Context, own *session.Session, run string) (string, error) {
	if run != "" {
		return run, nil
	}
	run, err := own.Practised(ctx)
	if err != nil {
		return "", fmt.Errorf("looking for a drill on the nodes: %w", err)
	}
	if run == "" {
		return "", refused("practice.none", "cluster", own.Inventory().Name)
	}
	return run, nil
}

// drillUndoAt is drillUndo at a time. A repair that is under way then is not cut off. It takes no --confirm:
// a name that was given in advance does not confirm a loss that arises later.
func (p *program) drillUndoAt(ctx context.Context, run string, end time.Time) error {
	const often = 10 * time.Second // by the clock on the wall: a machine that slept has no other
	for engine.CheckUndone(p.runsDir(), run) == nil && !p.drillKept(run) {
		if time.Now().Round(0).After(end) {
			var held *engine.LockedError
			if err := p.drillUndo(ctx, run, undoTerms{until: end}); !errors.As(err, &held) {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for the end of the drill: %w", ctx.Err())
		case <-time.After(often):
		}
	}
	return nil
}

// undoLater has a process of its own take a drill back at its end: whoever plays it may be gone by then.
func (p *program) undoLater(m staged) error {
	exe, err := os.Executable()
	if err != nil {
		return fmt.Errorf("limiting the drill: %w", err)
	}
	log, err := os.OpenFile(filepath.Join(string(p.stateDir()), "drill-undo.log"), os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("limiting the drill: %w", err)
	}
	defer func() { _ = log.Close() }()
	cmd := exec.Command(exe, "drill", "undo", m.Run, "--at="+m.Until.Format(time.RFC3339), "--cluster="+m.Cluster, "--batch")
	cmd.Env, cmd.Stdout, cmd.Stderr = p.env, log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("limiting the drill: %w", err)
	}
	return cmd.Process.Release() //nolint:wrapcheck // it cannot fail here
}
