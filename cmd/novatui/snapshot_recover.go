package main

import (
	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/recovery/recovered"
	"github.com/novatui/novatui/assets/msg"
)

func newSnapshotRecover(term *terminal) *cobra.Command {
	var r recovered.Request
	var until string
	cmd := &cobra.Command{
		Use: "recover PATH... --out FILE",
		Example: `  novatui snapshot recover /mnt/disk/var/lib/etcd --out etcd.db
  novatui snapshot recover m1.tgz m2.tgz m3.tgz --stopped --out etcd.db
  novatui snapshot recover etcd-copy /backup --until 04:30 --out etcd.db`,
		Args:    oneOrMore(msg.M("recover.arg.path"), cobra.ArbitraryArgs),
		PreRunE: term.offerFormats("table", "json", "wide"),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			switch hasPoint := cmd.Flag(untilFlag).Changed; {
			case r.Out == "" || r.Out == "-":
				return wrongUsage(msg.M("recover.no-out"), helpHint(cmd))
			case hasPoint && r.Rescue:
				return wrongUsage(msg.M("recover.rescue-until"), helpHint(cmd))
			case hasPoint:
				if r.Until, err = parsePoint(until); err != nil {
					return err
				}
				reportTime(term, "--until", r.Until.Time)
			}
			r.Paths, r.JSON, r.Restores = args, term.wantsJSON(), term.env.stateDir().ListRestores()
			return recovered.Run(cmd.Context(), term.console(), r)
		},
	}
	cmd.Flags().StringVar(&r.Out, "out", "", "help.flag.recover.out")
	cmd.Flags().StringVar(&until, untilFlag, "", "help.flag.recover.until")
	cmd.Flags().IntVar(&r.History, "history", 0, "help.flag.recover.history")
	cmd.Flags().BoolVar(&r.Rescue, "rescue", false, "help.flag.recover.rescue")
	cmd.Flags().BoolVar(&r.Stopped, "stopped", false, "help.flag.recover.stopped")
	return cmd
}
