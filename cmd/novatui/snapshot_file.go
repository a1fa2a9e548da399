package main

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/audit/runevents"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/backup"
	"github.com/novatui/novatui/session"
)

func newSnapshotSave(p *program) *cobra.Command {
	var f backup.SaveOptions
	var wal followFlags
	cmd := &cobra.Command{
		Use: "save [FILE]",
		Example: `  novatui snapshot save
  novatui snapshot save /backup/before-upgrade.db --nodes ops@m1
  novatui snapshot save --full /backup
  novatui snapshot save --follow --keep 7 /backup
  novatui snapshot save --full --token-file /etc/novatui/token /backup
  17 */6 * * * novatui --batch --cluster /etc/novatui/prod.yaml snapshot save /backup    # in a crontab`,
		Args: atMost(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			path := cmd.Flags().Arg(0)
			if err := cmp.Or(wal.check(cmd, path), checkSaveFlags(cmd, f, path)); err != nil {
				return err
			}
			if wal.follow {
				return p.followWAL(cmd.Context(), path, backup.FollowOptions{SaveOptions: f, Interval: wal.interval})
			}
			return p.saveSnapshot(cmd.Context(), path, f)
		},
	}
	registerSaveFlags(cmd, &f, 0)
	wal.register(cmd)
	return cmd
}

func (p *program) saveSnapshot(ctx context.Context, path string, f backup.SaveOptions) error {
	format, err := p.outputFormat("path", "json")
	if err != nil {
		return err
	}
	if err := p.loadToken(ctx, &f); err != nil {
		return err
	}
	p.looks = true
	s, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	f.JSON, f.FindVault = format == "json", findStarVault
	err = p.backups().Save(ctx, s, path, f)
	if f.Full {
		p.recordSecretAccess(s, runevents.FullBackup, err == nil)
	}
	return err
}

func registerSaveFlags(cmd *cobra.Command, f *backup.SaveOptions, days int) {
	cmd.Flags().BoolVar(&f.Full, "full", false, "help.flag.full")
	cmd.Flags().IntVar(&f.KeepDays, "keep", days, "help.flag.keep")
	cmd.Flags().BoolVar(&f.AllowEmpty, "allow-empty", false, "help.flag.allow-empty")
	addTokenFlag(cmd, &f.TokenFile)
}

// checkSaveFlags refuses, before anything is connected to, what has no folder to work in.
func checkSaveFlags(cmd *cobra.Command, f backup.SaveOptions, path string) error {
	if cmd.Flag("keep").Changed && f.KeepDays < 1 {
		return wrongUsage(msg.M("usage.bad-value", "flag", "--keep", "given", f.KeepDays), msg.M("full.hint.keep"))
	}
	if !f.Full && f.KeepDays == 0 {
		return nil
	}
	return requireDir(cmp.Or(path, "."), msg.M("full.hint.no-folder"))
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

func newSnapshotVerify(p *program) *cobra.Command {
	var f verifyFlags
	cmd := &cobra.Command{
		Use: "verify SOURCE...",
		Example: `  novatui snapshot verify /backup/*.db
  novatui snapshot verify master-1:/tmp/etcd.db
  novatui snapshot verify 'backups.zip#monday.db'
  novatui snapshot verify starvault_snapshot.db --ask-shares --restore-steps
  age --decrypt -i key.txt etcd.db.age | novatui snapshot verify -
  novatui snapshot verify etcd_snapshot.db.tar.gz -o json | jq .files[0].kubernetes`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return exactly(msg.M("usage.arg.file"))(cmd, args)
			}
			return nil
		},
		PreRunE: p.offerFormats("text", "json"),
		RunE:    func(cmd *cobra.Command, args []string) error { return p.verify(cmd.Context(), args, f) },
	}
	f.register(cmd)
	return cmd
}

func (p *program) verify(ctx context.Context, names []string, f verifyFlags) error {
	o, err := p.buildVerifyOptions(ctx, f)
	if err != nil {
		return err
	}
	o.FindTokens = p.findTokens
	return p.withCopies(ctx, names, func(s *session.Session, from []session.Source) error {
		return p.backups().Verify(ctx, s, names, from, o)
	})
}
