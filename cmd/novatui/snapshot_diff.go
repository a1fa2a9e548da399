package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/undelete/keyring"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
)

func newSnapshotDiff(o *snapshotOptions) *cobra.Command {
	return offerUntil(offerEncryptionConfig(&cobra.Command{
		Use: "diff SOURCE SOURCE",
		Example: `  novatui snapshot diff live backup.db
  novatui snapshot diff monday.db tuesday.db
  novatui snapshot diff live live --until 90m
  novatui snapshot diff live master-1:/tmp/etcd.db -o json | jq -r '.removed[] | .kind'`,
		Args:    exactly(copyArg(), copyArg()),
		PreRunE: o.term.offerFormats("table", "json", "wide"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return o.withKeys(cmd, args, func(keys *keyring.Keyring, read sources) error {
				return o.diffObjects(cmd.Context(), keys, args, read)
			})
		},
	}))
}

func (o *snapshotOptions) diffObjects(ctx context.Context, keys *keyring.Keyring, names []string, read sources) error {
	x, err := backup.ReadIndexes(ctx, read.labels, read.from)
	if err != nil {
		return err
	}
	d, err := keys.Diff(ctx, read.from, x)
	if err != nil {
		return err
	}
	if o.term.wantsJSON() {
		return output.WriteJSON(o.term.stdout, output.Diff{Schema: "novatui/diff/v1", From: names[0], To: names[1], Difference: d})
	}
	d = d.Lasting()
	older := etcddb.Precedes(x[1], x[0])
	since, until := x[0].Kubernetes.AsOf, x[1].Kubernetes.AsOf
	known := !since.IsZero() && !until.IsZero()
	if known && msg.Stamp(since) == msg.Stamp(until) && x[0].Revision != x[1].Revision { // Only Kubernetes' own writes have a time.
		o.term.printWrapped("copies.diff.from-revision", "from", read.labels[0], "first", x[0].Revision, "to", read.labels[1], "second", x[1].Revision)
	} else {
		o.term.printWrapped("copies.diff.from", "from", read.labels[0], "since", msg.Stamp(since), "to", read.labels[1], "time", msg.Stamp(until), "known", known)
	}
	if counts := d.Count(); older && counts != (objects.Counts{}) {
		o.term.printMsg(msg.M("copies.diff.if-restored", "changes", counts.Message(true)))
	} else {
		o.term.printMsg(counts.Message(false))
	}
	return o.term.console().WriteChanges(d)
}
