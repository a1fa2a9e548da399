package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/backup/backupjob"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows/engine"
)

// keepDays is how long Nova's own backup job keeps its files, unless it is told otherwise.
const keepDays = 7

type timerOptions struct {
	term   *terminal
	finder *clusterFinder
	login  *etcdLogin

	backup.Timer
	confirm string
	print   bool
}

func newSnapshotTimer(term *terminal, finder *clusterFinder, login *etcdLogin) *cobra.Command {
	o := &timerOptions{term: term, finder: finder, login: login}
	cmd := &cobra.Command{
		Use: "install-timer",
		Example: `  novatui snapshot install-timer --into /backup --full --cluster prod.yaml
  novatui snapshot install-timer --into /backup --every 6h --keep 30
  novatui snapshot install-timer --into /backup --full --follow
  novatui snapshot install-timer --into /backup --print`,
		Args:    exactly(),
		PreRunE: term.offerFormats("path"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cmp.Or(o.checkTimer(), checkMetricsName(cmd), o.resolveMetricsFile()); err != nil {
				return err
			}
			if err := o.checkTimerToken(cmd.Context()); err != nil {
				return err
			}
			return o.installTimer(cmd.Context())
		},
	}
	cmd.Flags().StringVar(&o.Dir, "into", "", "help.flag.into")
	cmd.Flags().DurationVar(&o.Every, "every", 24*time.Hour, "help.flag.every")
	cmd.Flag("every").DefValue = "24h"
	registerSaveFlags(cmd, &o.SaveOptions, keepDays)
	cmd.Flags().BoolVar(&o.Follow, "follow", false, "help.flag.follow-timer")
	cmd.Flags().BoolVar(&o.print, "print", false, "help.flag.print")
	cmd.Flags().StringVar(&o.confirm, "confirm", "", "help.flag.confirm-timer")
	_ = cmd.MarkFlagDirname("into")
	return cmd
}

// checkTimer refuses what no timer could work with, and makes the folder's path complete: systemd starts the
// program elsewhere.
func (o *timerOptions) checkTimer() error {
	if o.Dir == "" {
		return wrongUsage(msg.M("timer.no-folder"), msg.M("timer.hint.no-folder"))
	}
	if o.KeepDays < 1 {
		return wrongUsage(msg.M("usage.bad-value", "flag", "--keep", "given", o.KeepDays), msg.M("full.hint.keep"))
	}
	if backup.FormatCalendar(o.Every) == "" {
		return wrongUsage(msg.M("usage.bad-value", "flag", "--every", "given", o.Every), msg.M("timer.hint.every"))
	}
	err := requireDir(o.Dir, msg.M("usage.hint.out-no-folder"))
	if err != nil {
		return err
	}
	o.Dir, err = filepath.Abs(o.Dir)
	o.Mount = backup.FindMount(o.Dir)
	return badFile(err, msg.M("usage.hint.out-no-folder"))
}

// resolveMetricsFile makes the path of the metrics absolute, and checks their directory. A run would only warn.
func (o *timerOptions) resolveMetricsFile() (err error) {
	if o.MetricsFile == "" {
		return nil
	}
	if o.MetricsFile, err = filepath.Abs(o.MetricsFile); err != nil {
		return badFile(err, msg.M("backupjob.hint.metrics"))
	}
	return requireDir(filepath.Dir(o.MetricsFile), msg.M("backupjob.hint.metrics"))
}

// checkTimerToken makes sure that the service will find a token, and makes the path of its file absolute.
func (o *timerOptions) checkTimerToken(ctx context.Context) error {
	if err := loadToken(ctx, o.term, &o.SaveOptions); err != nil || o.TokenFile == "" {
		return err
	}
	if info, err := os.Stat(o.TokenFile); err != nil || !info.Mode().IsRegular() {
		return wrongUsage(msg.M("vaultbackup.timer-token"), msg.Msg{})
	}
	var err error
	o.TokenFile, err = filepath.Abs(o.TokenFile)
	return err
}

// installTimer writes the units, and puts them to work.
func (o *timerOptions) installTimer(ctx context.Context) error {
	c, err := o.finder.inventory(ctx)
	if err != nil {
		return err
	}
	if o.confirm != "" && o.confirm != c.Name {
		o.term.printLine("cmd.confirm.wrong", "given", o.confirm, "cluster", c.Name)
		return fmt.Errorf("install-timer: %w", engine.ErrNotConfirmed)
	}
	if o.Full && c.Path == "" && len(c.Nodes) == 1 { // without a terminal nobody adds the others
		return wrongUsage(msg.M("timer.one-node", "node", c.Nodes[0].Name), msg.M("timer.hint.one-node", "nodes", remote.Quote(o.finder.origin.Nodes)))
	}
	root := os.Geteuid() == 0
	dir := "/etc/systemd/system"
	if !root {
		dir = filepath.Join(o.term.env.get("HOME"), ".config/systemd/user")
	}
	env := predictServiceEnv(o.term.env, root)
	o.StateHome = env.get("XDG_STATE_HOME")
	units, err := o.timerUnits(c, dir, root)
	if err != nil {
		return err
	}
	o.term.backups().PrintTimerWarnings(o.Timer)
	if o.print {
		return o.term.backups().PrintUnits(units)
	}
	left, err := backup.FindPending(units)
	if err != nil {
		return err
	}
	if (len(left) > 0 || backup.HasSystemd()) && o.confirm == "" { // Units that exist may have been disabled on purpose.
		if err := o.agreedToUnits(ctx, units, c.Name); err != nil {
			return err
		}
	}
	if err := backup.WriteUnits(left); err != nil {
		return err
	}
	jobs, id := backupjob.Store(env.stateDir()), backupjob.ID{Cluster: c.Name, Dir: o.Dir, Full: o.Full}
	o.term.backups().WarnUnrecorded(jobs.RegisterTimer(id, units[len(units)-1].Path, o.Every))
	return o.startUnits(ctx, units, root)
}

// startUnits prints their paths first.
func (o *timerOptions) startUnits(ctx context.Context, units []backup.Unit, root bool) error {
	for _, u := range units {
		if err := output.WriteText(o.term.stdout, "the answer", u.Path+"\n"); err != nil {
			return err
		}
	}
	if !backup.HasSystemd() {
		o.term.backups().PrintEnableSteps(units, root)
		return nil
	}
	return o.term.backups().StartUnits(ctx, units, root)
}

// predictServiceEnv returns the variables that locate the services' state directory. A job that is registered in another
// one would be overdue for ever.
func predictServiceEnv(shell environment, root bool) environment {
	env := environment{"HOME=" + shell.get("HOME")}
	if env.stateDir() != shell.stateDir() {
		env = append(env, "XDG_STATE_HOME="+shell.get("XDG_STATE_HOME"))
	}
	if account, err := user.Lookup("root"); root && err == nil { // sudo may have kept its caller's HOME.
		env = append(env, "HOME="+account.HomeDir)
	}
	return env
}

// agreedToUnits shows what would be written, and asks.
func (o *timerOptions) agreedToUnits(ctx context.Context, units []backup.Unit, cluster string) error {
	instead := msg.M("timer.hint.unasked", "cluster", cluster)
	if !o.term.interactive() {
		return wrongUsage(msg.M("timer.unasked", "batch", o.term.batch), instead)
	}
	for _, u := range units {
		o.term.printf("# %s\n%s", u.Path, u.Text)
	}
	return o.term.agreed(ctx, msg.M("timer.ask", "n", len(units)), instead)
}

// timerUnits are the service and its timer, last.
func (o *timerOptions) timerUnits(c inventory.Cluster, dir string, root bool) ([]backup.Unit, error) {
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
		words = append(words, "--nodes", o.finder.origin.Nodes)
	}
	if o.finder.origin.Unit != "" {
		words = append(words, "--unit", o.finder.origin.Unit)
	}
	if o.login.passwordFile != "" {
		file, err := filepath.Abs(o.login.passwordFile)
		if err != nil {
			return nil, fmt.Errorf("finding the password file: %w", err)
		}
		words = append(words, "--etcd-user", o.login.given.User, "--etcd-password-file", file)
	}
	return o.Units(program, words, c.Name, dir, root)
}
