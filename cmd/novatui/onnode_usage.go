package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/etcdops/objects"
)

// newOnNodeUsage says what fills the database file of the node's etcd.
func newOnNodeUsage(p *program) *cobra.Command {
	var at place
	var registry string
	c := &cobra.Command{
		Use: "usage FILE", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := endsWithin(cmd.Context(), at.within)
			defer stop()
			measured, err := objects.Measure(ctx, args[0], registry)
			if err != nil {
				return fmt.Errorf("measuring the database: %w", err)
			}
			return writeJSON(p.stdout, measured)
		},
	}
	at.flags(c)
	c.Flags().StringVar(&registry, "registry", history.DefaultRegistry, "the API server's --etcd-prefix")
	return c
}
