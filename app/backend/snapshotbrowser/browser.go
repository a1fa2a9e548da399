// Package snapshotbrowser implements the wizard's Snapshots tab with the code of the `novatui snapshot` commands.
package snapshotbrowser

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/novatui/novatui/app/audit/runevents"
	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/undelete/keyring"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// Browser implements snapshotview.Source.
type Browser struct {
	desk *session.Desk
	// busy admits one call at a time. A cancelled call can take a while to end, and each may hold two indexes.
	busy chan struct{}
	// listed holds the content of the local files of the last listing, so that an unchanged one is read once.
	listed map[snapshotview.File][]etcddb.Copy
	// record is told whenever the values of Secrets are shown or saved.
	record func(action runevents.Action, completed bool)
}

// New returns a Browser for the cluster of a desk.
func New(desk *session.Desk, record func(runevents.Action, bool)) *Browser {
	return &Browser{desk: desk, busy: make(chan struct{}, 1), record: record}
}

func (b *Browser) lock(ctx context.Context) error {
	select {
	case b.busy <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (b *Browser) unlock() { <-b.busy }

// WaitForCleanup gives a cancelled call a few seconds to remove its temporary files, which hold Secrets.
func (b *Browser) WaitForCleanup() {
	select {
	case b.busy <- struct{}{}:
		b.unlock()
	case <-time.After(5 * time.Second):
	}
}

func (b *Browser) openSource(ctx context.Context, f snapshotview.File) (session.Source, error) {
	if f.Node == "" {
		return session.File{Path: f.Path, Scratch: string(b.desk.Dirs)}, nil
	}
	return b.desk.Source(ctx, f.Name())
}

func (b *Browser) openKeyring() *keyring.Keyring { return &keyring.Keyring{Session: b.desk.Session} }

// listFlags returns the flags that lead a command to this cluster.
func (b *Browser) listFlags() []string {
	var flags []string
	switch origin := b.desk.Led; {
	case origin.Nodes != "":
		flags = []string{"--nodes", origin.Nodes}
	case origin.ClusterFile != "":
		flags = []string{"--cluster", origin.ClusterFile}
	}
	if unit := b.desk.Led.Unit; unit != "" {
		flags = append(flags, "--unit", unit)
	}
	return flags
}

// FormatCommand implements snapshotview.Source.
func (b *Browser) FormatCommand(args ...string) string {
	words := []string{"novatui"}
	for _, arg := range args {
		words = append(words, remote.Quote(arg))
	}
	return strings.TrimSpace(strings.Join(words, " ") + " " + b.desk.Led.Flags())
}

// SaveSnapshot implements snapshotview.Source.
func (b *Browser) SaveSnapshot(ctx context.Context) (snapshotview.Verification, error) {
	if err := b.lock(ctx); err != nil {
		return snapshotview.Verification{}, err
	}
	defer b.unlock()
	dir, err := os.Getwd()
	if err != nil {
		return snapshotview.Verification{}, fmt.Errorf("saving a snapshot: %w", err)
	}
	// The refusal of an empty etcd must rest on fresh facts, as the command's does.
	facts, _, err := b.desk.Diagnose(ctx)
	if err != nil {
		return snapshotview.Verification{}, err
	}
	saved, err := b.desk.Saver().SaveNewest(ctx, dir, false)
	if b.record(runevents.Backup, err == nil); err != nil {
		return snapshotview.Verification{}, err
	}
	x := saved.Inspection
	file, err := statFile(x.Path)
	notes := append(describeInspection(x), msg.M("copies.saved", "node", saved.Node))
	if caveat := saved.Caveat(); !caveat.Zero() {
		notes = append(notes, caveat)
	}
	notes = append(notes, backup.NewCluster(facts).DescribeSaved(x, false)...)
	return snapshotview.Verification{File: file, Valid: true, Notes: notes}, err
}

// VerifySnapshot implements snapshotview.Source.
func (b *Browser) VerifySnapshot(ctx context.Context, f snapshotview.File) (snapshotview.Verification, error) {
	v := snapshotview.Verification{File: f}
	if err := b.lock(ctx); err != nil {
		return v, err
	}
	defer b.unlock()
	from, err := b.openSource(ctx, f)
	if err != nil {
		return v, err
	}
	all, err := backup.Inspect(ctx, b.desk.Session, []string{f.Name()}, []session.Source{from})
	if err != nil {
		return v, err
	}
	cluster, err := backup.ReadCluster(ctx, b.desk.Session)
	if err != nil {
		return v, err
	}
	v.Valid, v.Notes = all[0].Problem == "", append(describeInspection(all[0]), cluster.DescribeRestore(all[0])...)
	if warning := backup.CheckPair(ctx, from); !warning.Zero() {
		v.Notes = append(v.Notes, warning)
	}
	return v, nil
}

func describeInspection(x etcddb.Inspection) []msg.Msg {
	if x.Problem != "" {
		return []msg.Msg{x.Explain()}
	}
	return backup.DescribeIntact(x, nodeops.SizeText(x.ContentBytes))
}

// CompareSnapshot implements snapshotview.Source.
func (b *Browser) CompareSnapshot(ctx context.Context, f snapshotview.File) (snapshotview.Changes, error) {
	if err := b.lock(ctx); err != nil {
		return snapshotview.Changes{}, err
	}
	defer b.unlock()
	// The member to read from is chosen by the facts, and the last ones can be minutes old.
	if _, _, err := b.desk.Diagnose(ctx); err != nil {
		return snapshotview.Changes{}, err
	}
	d, err := b.diffWithLive(ctx, f)
	return listChanges(d), err
}

func (b *Browser) diffWithLive(ctx context.Context, f snapshotview.File) (objects.Difference, error) {
	from, err := b.openSource(ctx, f)
	if err != nil {
		return objects.Difference{}, err
	}
	live, err := b.desk.Source(ctx, session.Live)
	if err != nil {
		return objects.Difference{}, err
	}
	x, err := backup.ReadIndexes(ctx, []string{f.Name(), session.Live}, []session.Source{from, live})
	if err != nil {
		return objects.Difference{}, err
	}
	d, err := b.openKeyring().Diff(ctx, []session.Source{from, live}, x)
	return d.Lasting(), err
}

func listChanges(d objects.Difference) snapshotview.Changes {
	changes := snapshotview.Changes{Counts: d.Count()}
	add := func(t snapshotview.ChangeType, ids []kubeobject.Object) {
		kept := min(len(ids), snapshotview.MaxChanges-len(changes.List))
		changes.Omitted += len(ids) - kept
		for _, id := range ids[:kept] {
			changes.List = append(changes.List, snapshotview.Change{Object: id, Type: t})
		}
	}
	add(snapshotview.Deleted, d.Removed)
	add(snapshotview.Changed, d.Changed)
	add(snapshotview.Added, d.Added)
	return changes
}
