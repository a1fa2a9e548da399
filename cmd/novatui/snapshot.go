package main

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
)

// snapshotOptions are for the subcommands that find the snapshots that their arguments name, here or on the nodes.
type snapshotOptions struct {
	term     *terminal
	sessions *connector
}

func newSnapshot(term *terminal, finder *clusterFinder, sessions *connector) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "snapshot",
		GroupID: groupInspect,
		Example: `  novatui snapshot list
  novatui snapshot verify backup.db.tar.gz
  novatui snapshot diff live backup.db
  novatui snapshot get live deployment shop/web | kubectl create -f -`,
		Args: cobra.ArbitraryArgs,
		RunE: needsSubcommand,
	}
	o := &snapshotOptions{term: term, sessions: sessions}
	cmd.AddCommand(newSnapshotList(o), newSnapshotSave(term, sessions), newSnapshotTimer(term, finder, sessions.login), newSnapshotVerify(o), newSnapshotShow(o), newSnapshotDiff(o),
		newSnapshotGet(o), newSnapshotPut(o), newSnapshotFetch(term, sessions), newSnapshotRecover(term))
	return cmd
}

// copyArg is an argument that names a copy of the data.
func copyArg() msg.Msg { return msg.M("usage.arg.copy") }

func newSnapshotList(o *snapshotOptions) *cobra.Command {
	return &cobra.Command{
		Use: "list [DIR...]",
		Example: `  novatui snapshot list
  novatui snapshot list /mnt/backup -o wide
  novatui snapshot list -o json | jq -r '.copies[] | select(.condition == "whole") | .path'`,
		Args:    cobra.ArbitraryArgs,
		PreRunE: o.term.offerFormats("table", "json", "wide"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return o.listHere(cmd.Context(), args)
			}
			return o.listCopies(cmd.Context())
		},
	}
}

func (o *snapshotOptions) listCopies(ctx context.Context) error {
	s, err := o.sessions.open(ctx, toRead)
	if err != nil {
		return err
	}
	defer s.Close()
	f, err := s.Copies(ctx)
	if err != nil {
		return err
	}
	nova := backup.CheckNova(ctx, s, f)
	rows := backup.NewCluster(f).CheckTokens(f.Copies.List)
	if o.term.wantsJSON() {
		out := output.SnapshotList{Schema: "novatui/snapshots/v1", Copies: rows, Unseen: map[string]string{}, Nova: nova}
		maps.Copy(out.Unseen, f.Copies.Unseen)
		return errors.Join(output.WriteJSON(o.term.stdout, out), runner.RequireReachable(f))
	}
	if err := o.term.console().WriteSnapshots(rows); err != nil {
		return err
	}
	for _, node := range slices.Sorted(maps.Keys(f.Copies.Unseen)) {
		o.term.printWrapped("copies.unseen", "node", collect.DescribeNode(node), "why", f.Copies.Unseen[node])
	}
	o.term.backups().PrintNova(nova)
	return runner.RequireReachable(f)
}

// listHere lists the copies in folders of this machine, where a share for backups may be mounted.
func (o *snapshotOptions) listHere(ctx context.Context, folders []string) error {
	list, err := o.term.backups().List(ctx, folders)
	if err != nil {
		return err
	}
	var cluster backup.Cluster
	if slices.ContainsFunc(list, func(c etcdops.Copy) bool { return backup.NeedsToken(c.Copy) }) {
		cluster = o.findTokens(ctx)
	}
	rows := cluster.CheckTokens(list)
	if o.term.wantsJSON() {
		return output.WriteJSON(o.term.stdout, output.SnapshotList{Schema: "novatui/snapshots/v1", Copies: rows, Unseen: map[string]string{}})
	}
	if len(list) == 0 {
		o.term.printWrapped("copies.none-here", "folders", folders)
		return nil
	}
	return o.term.console().WriteSnapshots(rows)
}
