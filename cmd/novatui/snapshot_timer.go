package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/backup"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// keepDays is how long Nova's own backup job keeps its files, unless it is told otherwise.
const keepDays = 7

type timerFlags struct {
	backup.Timer
	confirm string
	print   bool
}

func newSnapshotTimer(p *program) *cobra.Command {
	var f timerFlags
	cmd := &cobra.Command{
		Use: "install-timer",
		Example: `  novatui snapshot install-timer --into /backup --full --cluster prod.yaml
  novatui snapshot install-timer --into /backup --every 6h --keep 30
  novatui snapshot install-timer --into /backup --full --follow
  novatui snapshot install-timer --into /backup --print`,
		Args:    exactly(),
		PreRunE: p.offerFormats("path"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := f.checkTimer(); err != nil {
				return err
			}
			if err := p.checkTimerToken(cmd.Context(), &f.SaveOptions); err != nil {
				return err
			}
			return p.installTimer(cmd.Context(), f)
		},
	}
	cmd.Flags().StringVar(&f.Dir, "into", "", "help.flag.into")
	cmd.Flags().DurationVar(&f.Every, "every", 24*time.Hour, "help.flag.every")
	cmd.Flag("every").DefValue = "24h"
	registerSaveFlags(cmd, &f.SaveOptions, keepDays)
	cmd.Flags().BoolVar(&f.Follow, "follow", false, "help.flag.follow-timer")
	cmd.Flags().BoolVar(&f.print, "print", false, "help.flag.print")
	cmd.Flags().StringVar(&f.confirm, "confirm", "", "help.flag.confirm-timer")
	_ = cmd.MarkFlagDirname("into")
	return cmd
}

// checkTimer refuses what no timer could work with, and makes the folder's path complete: systemd starts the
// program elsewhere.
func (f *timerFlags) checkTimer() error {
	if f.Dir == "" {
		return wrongUsage(msg.M("timer.no-folder"), msg.M("timer.hint.no-folder"))
	}
	if f.KeepDays < 1 {
		return wrongUsage(msg.M("usage.bad-value", "flag", "--keep", "given", f.KeepDays), msg.M("full.hint.keep"))
	}
	if backup.FormatCalendar(f.Every) == "" {
		return wrongUsage(msg.M("usage.bad-value", "flag", "--every", "given", f.Every), msg.M("timer.hint.every"))
	}
	err := requireDir(f.Dir, msg.M("usage.hint.out-no-folder"))
	if err != nil {
		return err
	}
	f.Dir, err = filepath.Abs(f.Dir)
	f.Mount = backup.FindMount(f.Dir)
	return badFile(err, msg.M("usage.hint.out-no-folder"))
}

// installTimer writes a service that saves, and the timer that starts it.
func (p *program) installTimer(ctx context.Context, f timerFlags) error {
	c, err := p.inventory(ctx)
	if err != nil {
		return err
	}
	if f.confirm != "" && f.confirm != c.Name {
		p.say("%s", p.t("cmd.confirm.wrong", "given", f.confirm, "cluster", c.Name))
		return fmt.Errorf("install-timer: %w", engine.ErrNotConfirmed)
	}
	if f.Full && c.Path == "" && len(c.Nodes) == 1 { // without a terminal nobody adds the others
		return wrongUsage(msg.M("timer.one-node", "node", c.Nodes[0].Name), msg.M("timer.hint.one-node", "nodes", remote.Quote(p.flags.nodes)))
	}
	root := os.Geteuid() == 0
	dir := "/etc/systemd/system"
	if !root {
		dir = filepath.Join(p.getenv("HOME"), ".config/systemd/user")
	}
	units, err := p.timerUnits(c, f, dir, root)
	if err != nil {
		return err
	}
	p.backups().WarnAboutMount(f.Timer)
	if f.print {
		return p.backups().PrintUnits(units)
	}
	left, err := backup.FindPending(units)
	if err != nil {
		return err
	}
	if len(left) > 0 && f.confirm == "" {
		if err := p.agreedToUnits(ctx, left, c.Name); err != nil {
			return err
		}
	}
	if err := backup.WriteUnits(left); err != nil {
		return err
	}
	for _, u := range units {
		if err := output.WriteText(p.stdout, "the answer", u.Path+"\n"); err != nil {
			return err
		}
	}
	p.backups().PrintEnableSteps(units, root)
	return nil
}

// agreedToUnits shows what would be written, and asks.
func (p *program) agreedToUnits(ctx context.Context, units []backup.Unit, cluster string) error {
	instead := msg.M("timer.hint.unasked", "cluster", cluster)
	if !p.interactive() {
		return wrongUsage(msg.M("timer.unasked", "batch", p.flags.batch), instead)
	}
	for _, u := range units {
		p.say("# %s\n%s", u.Path, u.Text)
	}
	return p.agreed(ctx, msg.M("timer.ask", "n", len(units)), instead)
}

// timerUnits are the service and its timer, last.
func (p *program) timerUnits(c inventory.Cluster, f timerFlags, dir string, root bool) ([]backup.Unit, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("locating the novatui binary: %w", err)
	}
	words := []string{"--batch"}
	if c.Path != "" {
		file, err := filepath.Abs(c.Path)
		if err != nil {
			return nil, fmt.Errorf("finding the cluster file: %w", err)
		}
		words = append(words, "--cluster", file)
	} else {
		words = append(words, "--nodes", p.flags.nodes)
	}
	if p.flags.unit != "" {
		words = append(words, "--unit", p.flags.unit)
	}
	if p.flags.etcdPasswordFile != "" {
		file, err := filepath.Abs(p.flags.etcdPasswordFile)
		if err != nil {
			return nil, fmt.Errorf("finding the password file: %w", err)
		}
		words = append(words, "--etcd-user", p.etcdUser.User, "--etcd-password-file", file)
	}
	return f.Units(program, words, c.Name, dir, root)
}
