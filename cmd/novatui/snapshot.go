package main

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/backup"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/session"
)

func newSnapshot(p *program) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "snapshot",
		GroupID: groupRepair,
		Example: `  novatui snapshot list
  novatui snapshot verify backup.db.tar.gz
  novatui snapshot diff live backup.db
  novatui snapshot get live deployment shop/web | kubectl create -f -`,
		Args: cobra.ArbitraryArgs,
		RunE: needsSubcommand,
	}
	cmd.AddCommand(newSnapshotList(p), newSnapshotSave(p), newSnapshotTimer(p), newSnapshotVerify(p), newSnapshotShow(p), newSnapshotDiff(p),
		newSnapshotGet(p), newSnapshotPut(p), newSnapshotFetch(p))
	return cmd
}

// copyArg is an argument that names a copy of the data.
func copyArg() msg.Msg { return msg.M("usage.arg.copy") }

// withCopies calls use with the copies that were named: files of this machine, and what a cluster has, for which it
// is connected to.
func (p *program) withCopies(ctx context.Context, names []string, use func(*session.Session, []session.Source) error) error {
	sources := make([]session.Source, len(names))
	var s *session.Session
	for i, name := range names {
		if !session.OnNode(name) {
			if backup.IsStdin(name) && slices.ContainsFunc(names[:i], backup.IsStdin) {
				return wrongUsage(msg.M("usage.stdin-twice"), msg.M("usage.hint.stdin-twice"))
			}
			file, remove, err := p.backups().OpenLocal(name, "stdin")
			if err != nil {
				return err
			}
			defer remove()
			sources[i] = file
			continue
		}
		if s == nil {
			p.looks = true
			var err error
			if s, err = p.openSession(ctx); err != nil {
				return err
			}
			defer s.Close()
		}
		var err error
		if sources[i], err = s.Source(ctx, name); err != nil {
			return err
		}
	}
	return use(s, sources)
}

func newSnapshotList(p *program) *cobra.Command {
	return &cobra.Command{
		Use: "list [DIR...]",
		Example: `  novatui snapshot list
  novatui snapshot list /mnt/backup -o wide
  novatui snapshot list -o json | jq -r '.copies[] | select(.condition == "whole") | .path'`,
		Args:    cobra.ArbitraryArgs,
		PreRunE: p.offerFormats("table", "json", "wide"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return p.listHere(cmd.Context(), args)
			}
			return p.listCopies(cmd.Context())
		},
	}
}

func (p *program) listCopies(ctx context.Context) error {
	p.looks = true
	s, err := p.openSession(ctx)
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
	if p.wantsJSON() {
		out := output.SnapshotList{Schema: "novatui/snapshots/v1", Copies: rows, Unseen: map[string]string{}, Nova: nova}
		maps.Copy(out.Unseen, f.Copies.Unseen)
		return errors.Join(output.WriteJSON(p.stdout, out), runner.RequireReachable(f))
	}
	if err := p.console().WriteSnapshots(rows); err != nil {
		return err
	}
	for _, node := range slices.Sorted(maps.Keys(f.Copies.Unseen)) {
		p.say("%s", output.WrapSentence(p.t("copies.unseen", "node", etcdops.DescribeNode(node), "why", f.Copies.Unseen[node]), ""))
	}
	p.backups().PrintNova(nova)
	return runner.RequireReachable(f)
}

// backups has the console of this moment: ask for it after the cluster file was read.
func (p *program) backups() backup.Client {
	return backup.Client{Console: p.console(), Stdin: p.stdin, ScratchDir: string(p.stateDir())}
}

// listHere lists the copies in folders of this machine, where a share for backups may be mounted.
func (p *program) listHere(ctx context.Context, folders []string) error {
	list, err := p.backups().List(ctx, folders)
	if err != nil {
		return err
	}
	var cluster backup.Cluster
	if slices.ContainsFunc(list, func(c etcdops.Copy) bool { return backup.NeedsToken(c.Copy) }) {
		cluster = p.findTokens(ctx)
	}
	rows := cluster.CheckTokens(list)
	if p.wantsJSON() {
		return output.WriteJSON(p.stdout, output.SnapshotList{Schema: "novatui/snapshots/v1", Copies: rows, Unseen: map[string]string{}})
	}
	if len(list) == 0 {
		p.say("%s", output.WrapSentence(p.t("copies.none-here", "folders", folders), ""))
		return nil
	}
	return p.console().WriteSnapshots(rows)
}
