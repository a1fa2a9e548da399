package main

import (
	"context"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/audit/runevents"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/backup"
	"github.com/novatui/novatui/internal/recovery/walarchive"
)

type followFlags struct {
	follow   bool
	interval time.Duration
}

func (f *followFlags) register(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.follow, "follow", false, "help.flag.follow-wal")
	cmd.Flags().DurationVar(&f.interval, "interval", 20*time.Second, "help.flag.follow-interval")
}

func (f followFlags) check(cmd *cobra.Command, dir string) error {
	switch {
	case !f.follow && cmd.Flag("interval").Changed:
		return wrongUsage(msg.M("archive.usage.interval"), msg.M("usage.hint.leave-out", "flags", "--interval"))
	case !f.follow:
		return nil
	case f.interval < time.Second || f.interval > walarchive.MaxInterval:
		return wrongUsage(msg.M("usage.bad-value", "flag", "--interval", "given", f.interval), msg.M("archive.hint.interval"))
	case dir == "":
		return wrongUsage(msg.M("archive.usage.dir"), msg.M("archive.hint.dir"))
	}
	return requireDir(dir, msg.M("archive.hint.dir"))
}

func (p *program) followWAL(ctx context.Context, dir string, o backup.FollowOptions) error {
	if _, err := p.outputFormat("path"); err != nil {
		return err
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return badFile(err, msg.M("archive.hint.dir"))
	}
	if err := p.loadToken(ctx, &o.SaveOptions); err != nil {
		return err
	}
	p.looks = true
	s, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	o.FindVault, o.Saved = findStarVault, func(err error) {
		if o.Full {
			p.recordSecretAccess(s, runevents.FullBackup, err == nil)
		}
	}
	return p.backups().Follow(ctx, s, dir, o)
}
