package main

import (
	"context"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/etcdops/data/objects"
)

func newSnapshotShow(o *snapshotOptions) *cobra.Command {
	var namespace string
	cmd := &cobra.Command{
		Use: "show SOURCE",
		Example: `  novatui snapshot show backup.db
  novatui snapshot show master-1:/opt/backup/etcd.db.tar.gz --namespace shop
  novatui snapshot show backup.db --until 184220
  novatui snapshot show live -o json`,
		Args:    exactly(copyArg()),
		PreRunE: o.term.offerFormats("table", "json", "wide"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return o.withSources(cmd, args, func(_ *session.Session, read sources) error {
				return o.showObjects(cmd.Context(), read.labels[0], read.from[0], namespace)
			})
		},
	}
	cmd.Flags().StringVarP(&namespace, "namespace", "n", "", "help.flag.namespace")
	return offerUntil(cmd)
}

// showObjects never holds all objects in memory: a snapshot may have a million.
func (o *snapshotOptions) showObjects(ctx context.Context, name string, from session.Source, namespace string) error {
	// By default the heap grows to twice the key list. The list has few pointers, so collecting often is cheap.
	const gcPercent = 25
	defer debug.SetGCPercent(debug.SetGCPercent(gcPercent))
	keys, err := session.ListKeys(ctx, from)
	if err != nil {
		return err
	}
	all := objects.All(keys, namespace)
	if o.term.wantsJSON() {
		return output.WriteObjectsJSON(o.term.stdout, keys, all)
	}
	return o.term.console().WriteObjects(name, namespace, keys, all)
}
