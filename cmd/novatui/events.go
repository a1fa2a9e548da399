package main

import "github.com/spf13/cobra"

func newEvents(p *program) *cobra.Command {
	cmd := &cobra.Command{Use: "events", GroupID: groupRuns}
	return cmd
}
