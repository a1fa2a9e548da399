package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/audit/runevents"
	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/backup/backupjob"
	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
)

type saveOptions struct {
	term     *terminal
	sessions *connector

	backup.SaveOptions
	follow   bool
	interval time.Duration
	every    time.Duration
	// isDir says that the path is a directory, even if it does not exist yet.
	isDir bool
	// program is what a follower starts after an upgrade; empty if it cannot.
	program string
}

func newSnapshotSave(term *terminal, sessions *connector) *cobra.Command {
	o := &saveOptions{term: term, sessions: sessions}
	cmd := &cobra.Command{
		Use: "save [FILE]",
		Example: `  novatui snapshot save
  novatui snapshot save /backup/before-upgrade.db --nodes ops@m1
  novatui snapshot save --full /backup
  novatui snapshot save --follow --keep 7 /backup
  novatui snapshot save --full --token-file /etc/novatui/token /backup
  17 */6 * * * novatui --batch --cluster /etc/novatui/prod.yaml snapshot save --every 6h /backup    # in a crontab`,
		Args: atMost(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			path := cmd.Flags().Arg(0)
			if err := cmp.Or(o.checkFollow(cmd, path), o.checkFlags(cmd)); err != nil {
				return err
			}
			// A script may have always given `snapshot save` a file without an extension.
			o.isDir = strings.HasSuffix(path, "/") || cmd.Name() == "backup" && path != "" && filepath.Ext(path) == ""
			o.program = o.findRestartable()
			if err := o.run(cmd.Context(), path); !errors.Is(err, backup.ErrUpgraded) {
				return err
			}
			return fmt.Errorf("starting the new novatui: %w", syscall.Exec(o.program, os.Args, o.term.env)) //nolint:gosec // this program
		},
	}
	registerSaveFlags(cmd, &o.SaveOptions, 0)
	cmd.Flags().BoolVar(&o.follow, "follow", false, "help.flag.follow-wal")
	cmd.Flags().DurationVar(&o.interval, "interval", 20*time.Second, "help.flag.follow-interval")
	cmd.Flags().DurationVar(&o.every, "every", 0, "help.flag.save-every")
	return cmd
}

func (o *saveOptions) run(ctx context.Context, path string) error {
	formats := []string{"path", "json"}
	if o.follow {
		formats = formats[:1]
	}
	format, err := o.term.outputFormat(formats...)
	if err != nil {
		return err
	}
	if o.follow {
		if path, err = filepath.Abs(path); err != nil {
			return badFile(err, msg.M("archive.hint.dir"))
		}
	}
	s, err := o.openSession(ctx, path)
	if err != nil {
		o.recordEarlyFailure(path, err)
		return err
	}
	defer s.Close()
	if o.createsDir() {
		if err := os.Mkdir(path, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
			return badFile(err, msg.M("usage.hint.out-no-folder"))
		}
	}
	o.setSchedule(s.Inventory().Name, path)
	o.JSON, o.FindVault = format == "json", findStarVault
	recordAccess := func(err error) {
		action := runevents.Backup
		if o.Full {
			action = runevents.FullBackup
		}
		recordSecretAccess(o.term, s, action, err == nil)
	}
	if o.follow {
		follow := backup.FollowOptions{SaveOptions: o.SaveOptions, Interval: o.interval, Saved: recordAccess, Program: o.program}
		if isRegular(o.TokenFile) {
			follow.ReadToken = func(ctx context.Context) (starvault.Secret, error) { return readToken(ctx, o.term, o.TokenFile) }
		}
		return o.term.backups().Follow(ctx, s, path, follow)
	}
	err = o.term.backups().Save(ctx, s, path, o.SaveOptions)
	recordAccess(err)
	return err
}

// openSession checks the directory and reads the token before it connects.
func (o *saveOptions) openSession(ctx context.Context, path string) (*session.Session, error) {
	var err error
	if _, statErr := os.Stat(path); o.createsDir() && errors.Is(statErr, fs.ErrNotExist) {
		err = requireDir(filepath.Dir(filepath.Clean(path)), msg.M("full.hint.no-folder"))
	} else if o.Full || o.KeepDays > 0 {
		err = requireDir(cmp.Or(path, "."), msg.M("full.hint.no-folder"))
	} else if o.isScheduled() {
		err = requireDir(cmp.Or(path, "."), msg.M("backupjob.hint.dir"))
	}
	if err == nil {
		err = loadToken(ctx, o.term, &o.SaveOptions)
	}
	if err != nil {
		return nil, err
	}
	return o.sessions.open(ctx, toRead)
}

// findRestartable returns the path of this program, if a follower could start again without a prompt or a pipe.
func (o *saveOptions) findRestartable() string {
	for _, file := range []string{o.TokenFile, o.sessions.login.passwordFile} {
		if file != "" && !isRegular(file) {
			return ""
		}
	}
	if !o.follow || !o.term.batch {
		return ""
	}
	self, _ := os.Executable() // It is empty if it is unknown.
	// A link that leads to this program is preferred, because an upgrade may move it.
	if called, err := exec.LookPath(os.Args[0]); err == nil {
		if target, _ := filepath.EvalSymlinks(called); target == self {
			return called
		}
	}
	return self
}

func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// createsDir reports whether a missing directory is created. For a recurring job it may be a share that is not mounted.
func (o *saveOptions) createsDir() bool { return o.isDir && !o.follow && !o.isScheduled() }

// isScheduled reports whether this is a run of a recurring job. The timer of every version passes --batch and --keep.
func (o *saveOptions) isScheduled() bool {
	return o.every > 0 || o.MetricsFile != "" || o.term.batch && o.KeepDays > 0
}

func (o *saveOptions) setSchedule(cluster, path string) {
	if dir, err := filepath.Abs(path); err == nil && o.isScheduled() {
		id := backupjob.ID{Cluster: cluster, Dir: dir, Full: o.Full}
		o.Schedule = backup.Schedule{Store: backupjob.Store(o.term.env.stateDir()), ID: id, Interval: o.every}
	}
}

// recordEarlyFailure records a run that got no session. Without its cluster file, the job can only become overdue.
func (o *saveOptions) recordEarlyFailure(path string, failure error) {
	if !o.isScheduled() || o.follow {
		return
	}
	if cluster, err := o.sessions.finder.named(); err == nil {
		o.setSchedule(cluster.Name, path)
		o.term.backups().RecordRun(o.SaveOptions, backup.SaveResult{}, failure)
	}
}

func (o *saveOptions) checkFollow(cmd *cobra.Command, dir string) error {
	switch {
	case !o.follow && cmd.Flag("interval").Changed:
		return wrongUsage(msg.M("archive.usage.interval"), msg.M("usage.hint.leave-out", "flags", "--interval"))
	case !o.follow:
		return nil
	case o.interval < time.Second || o.interval > walarchive.MaxInterval:
		return wrongUsage(msg.M("usage.bad-value", "flag", "--interval", "given", o.interval), msg.M("archive.hint.interval"))
	case dir == "":
		return wrongUsage(msg.M("archive.usage.dir"), msg.M("archive.hint.dir"))
	}
	return requireDir(dir, msg.M("archive.hint.dir"))
}

// loadToken reads the file of --token-file, if there is one. A backup never prompts: it usually runs unattended.
func loadToken(ctx context.Context, term *terminal, o *backup.SaveOptions) (err error) {
	switch {
	case o.TokenFile == "":
		return nil
	case !o.Full:
		return wrongUsage(msg.M("vaultbackup.needs-full"), msg.Msg{})
	}
	o.Token, err = readToken(ctx, term, o.TokenFile)
	return err
}

func registerSaveFlags(cmd *cobra.Command, f *backup.SaveOptions, days int) {
	cmd.Flags().BoolVar(&f.Full, "full", false, "help.flag.full")
	cmd.Flags().IntVar(&f.KeepDays, "keep", days, "help.flag.keep")
	cmd.Flags().BoolVar(&f.AllowEmpty, "allow-empty", false, "help.flag.allow-empty")
	cmd.Flags().StringVar(&f.MetricsFile, "metrics-file", "", "help.flag.metrics-file")
	addTokenFlag(cmd, &f.TokenFile)
}

func (o *saveOptions) checkFlags(cmd *cobra.Command) error {
	if cmd.Flag("keep").Changed && o.KeepDays < 1 {
		return wrongUsage(msg.M("usage.bad-value", "flag", "--keep", "given", o.KeepDays), msg.M("full.hint.keep"))
	}
	if cmd.Flag("every").Changed && o.every <= 0 {
		return wrongUsage(msg.M("usage.bad-value", "flag", "--every", "given", o.every), helpHint(cmd))
	}
	return checkMetricsName(cmd)
}

// checkMetricsName refuses a name that node_exporter would ignore. That also keeps a slip from replacing another file.
func checkMetricsName(cmd *cobra.Command) error {
	if flag := cmd.Flag("metrics-file"); flag.Changed && filepath.Ext(flag.Value.String()) != ".prom" {
		return wrongUsage(msg.M("usage.bad-value", "flag", "--metrics-file", "given", flag.Value.String()), msg.M("backupjob.hint.metrics"))
	}
	return nil
}

// requireDir returns a usage error unless path is a directory. hint is for a path that is something else.
func requireDir(path string, hint msg.Msg) error {
	switch info, err := os.Stat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return wrongUsage(msg.M("usage.dir-absent", "path", path), msg.M("usage.hint.out-no-folder"))
	case err != nil:
		return badFile(err, hint)
	case !info.IsDir():
		return wrongUsage(msg.M("full.no-folder", "path", path), hint)
	}
	return nil
}
