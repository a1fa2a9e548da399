package main

import (
	"context"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/nodepath"
)

func newSnapshotPut(o *snapshotOptions) *cobra.Command {
	return &cobra.Command{
		Use: "put FILE NODE[:PATH]",
		Example: `  novatui snapshot put backup.db master-1
  aws s3 cp s3://backups/etcd.db.tar.gz - | novatui snapshot put - master-1`,
		Args:    exactly(msg.M("usage.arg.file"), msg.M("usage.arg.node-path")),
		PreRunE: o.term.offerFormats("path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return o.putSnapshot(cmd.Context(), args[0], args[1])
		},
	}
}

func (o *snapshotOptions) putSnapshot(ctx context.Context, file, to string) error {
	name := "etcd_snapshot_" + time.Now().UTC().Format("2006-01-02_150405")
	if _, path := nodepath.Split(to); path != "" {
		name = filepath.Base(path)
	}
	local, remove, err := o.term.backups().OpenSnapshot(ctx, nil, file, name)
	if err != nil {
		return err
	}
	defer remove()
	x, err := o.term.backups().VerifyLocal(ctx, local)
	if err != nil {
		return err
	}
	s, err := o.sessions.open(ctx, toChange)
	if err != nil {
		return err
	}
	defer s.Close()
	return o.term.backups().Put(ctx, s, x, to)
}
