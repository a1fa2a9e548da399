package main

import "github.com/spf13/cobra"

func newWho(p *program) *cobra.Command {
	cmd := &cobra.Command{Use: "who", GroupID: groupRepair}
	return cmd
}
