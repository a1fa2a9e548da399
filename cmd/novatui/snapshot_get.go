package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/undelete"
	"github.com/novatui/novatui/session"
)

func newSnapshotGet(p *program) *cobra.Command {
	return &cobra.Command{
		Use: "get SOURCE KIND [NAMESPACE/]NAME",
		Example: `  novatui snapshot get live deployment shop/web | kubectl create -f -
  (umask 077; novatui snapshot get backup.db namespace shop > shop.yaml)
  novatui snapshot get master-1:/tmp/etcd.db widgets.example.com shop/first`,
		Args:    exactly(copyArg(), msg.M("usage.arg.kind"), msg.M("usage.arg.object")),
		PreRunE: p.offerFormats("yaml"),
		RunE: func(cmd *cobra.Command, args []string) error {
			r := undelete.Request{Source: args[0], Live: args[0] == session.Live, Kind: args[1]}
			for _, name := range []string{"cluster", "nodes", "unit"} {
				if flag := cmd.Flag(name); flag != nil && flag.Changed {
					r.Flags = append(r.Flags, "--"+name, flag.Value.String())
				}
			}
			r.Namespace, r.Name, _ = strings.Cut(args[2], "/")
			if r.Name == "" {
				r.Namespace, r.Name = "", args[2]
			}
			return p.withCopies(cmd.Context(), args[:1], func(s *session.Session, from []session.Source) error {
				plan, err := undelete.Load(cmd.Context(), s, from[0], r)
				if err != nil {
					return err
				}
				if plan.HasSecret && onTerminal(p.stdout) {
					return wrongUsage(msg.M("copies.secret"), msg.M("copies.hint.secret"))
				}
				return undelete.Print(p.console(), plan)
			})
		},
	}
}
