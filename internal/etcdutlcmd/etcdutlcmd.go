// Package etcdutlcmd builds etcdutl's root command, which upstream keeps in a package main (etcdutl 3.7, ctl.go).
package etcdutlcmd

import (
	"time"

	"github.com/spf13/cobra"
	"go.etcd.io/etcd/etcdutl/v3/etcdutl"
)

// NewRoot returns the root command with its flags, `snapshot` and `version`. It has no other command, so that the
// agent does not link them.
func NewRoot(short string) *cobra.Command {
	root := &cobra.Command{Use: "etcdutl", Short: short}
	flags := root.PersistentFlags()
	flags.DurationVar(&etcdutl.FlockTimeout, "timeout", 10*time.Second, "time to wait to obtain a file lock on db file, 0 to block indefinitely")
	flags.StringVarP(&etcdutl.OutputFormat, "write-out", "w", "simple", "set the output format (fields, json, protobuf, simple, table)")
	root.AddCommand(etcdutl.NewSnapshotCommand(), etcdutl.NewVersionCommand())
	return root
}
