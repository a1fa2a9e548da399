package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/audit/runevents"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/keyring"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/undelete"
	"github.com/novatui/novatui/session"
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
			r := undelete.Request{Source: args[0], Live: args[0] == session.Live, Kind: args[1]}
			for _, name := range []string{"cluster", "nodes", "unit", encryptionConfigFlag} {
				if flag := cmd.Flag(name); flag != nil && flag.Changed {
					r.Flags = append(r.Flags, "--"+name, flag.Value.String())
				}
			}
			r.Namespace, r.Name, _ = strings.Cut(args[2], "/")
			if r.Name == "" {
				r.Namespace, r.Name = "", args[2]
			}
			return o.withKeys(cmd, args[:1], func(keys *keyring.Keyring, read sources) error {
				if state := read.replayed; state != nil {
					r.Source, r.Until, r.Live = state.BaseName, state.Revision, false
				}
				plan, err := undelete.Load(cmd.Context(), keys, read.from[0], r)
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
