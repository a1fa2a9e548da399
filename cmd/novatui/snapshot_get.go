package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/audit/runevents"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/undelete"
	"github.com/novatui/novatui/app/undelete/keyring"
	"github.com/novatui/novatui/assets/msg"
)

func newSnapshotGet(o *snapshotOptions) *cobra.Command {
	return offerUntil(offerEncryptionConfig(&cobra.Command{
		Use: "get SOURCE KIND [NAMESPACE/]NAME",
		Example: `  novatui snapshot get live deployment shop/web | kubectl create -f -
  novatui snapshot get live configmap shop/app --until 'before configmap shop/app was deleted'
  novatui snapshot get ./backups deployment shop/web --until '2026-01-31 14:05'
  (umask 077; novatui snapshot get backup.db namespace shop > shop.yaml)
  novatui snapshot get master-1:/tmp/etcd.db widgets.example.com shop/first`,
		Args:    exactly(copyArg(), msg.M("usage.arg.kind"), msg.M("usage.arg.object")),
		PreRunE: o.term.offerFormats("yaml"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return o.withKeys(cmd, args[:1], func(keys *keyring.Keyring, read sources) error {
				plan, err := loadObjects(cmd.Context(), keys, read, parseObject(cmd, args[1], args[2]))
				if err != nil {
					return err
				}
				if plan.HasSecret && onTerminal(o.term.stdout) {
					return wrongUsage(msg.M("copies.secret"), msg.M("copies.hint.secret"))
				}
				err = undelete.Print(o.term.console(), plan)
				if plan.HasSecret {
					recordSecretAccess(o.term, keys.Session, runevents.SecretRead, err == nil)
				}
				return err
			})
		},
	}))
}

// parseObject returns the request for KIND [NAMESPACE/]NAME, without a source.
func parseObject(cmd *cobra.Command, kind, path string) undelete.Request {
	r := undelete.Request{Kind: kind}
	for _, name := range []string{"cluster", "nodes", "unit", encryptionConfigFlag} {
		if flag := cmd.Flag(name); flag != nil && flag.Changed {
			r.Flags = append(r.Flags, "--"+name, flag.Value.String())
		}
	}
	r.Namespace, r.Name, _ = strings.Cut(path, "/")
	if r.Name == "" {
		r.Namespace, r.Name = "", path
	}
	return r
}

// loadObjects answers a request from the only source in read.
func loadObjects(ctx context.Context, keys *keyring.Keyring, read sources, r undelete.Request) (undelete.Plan, error) {
	if state := read.replayed; state != nil {
		r.Source, r.Until = state.BaseName, state.Revision
	} else {
		r.Source, r.Live = read.labels[0], read.labels[0] == session.Live
	}
	return undelete.Load(ctx, keys, read.from[0], r)
}
