package main

import "github.com/spf13/cobra"

func newStarVault(p *program) *cobra.Command {
	cmd := &cobra.Command{Use: "starvault", GroupID: groupRepair}
	cmd.AddCommand(newStarVaultLogin(p))
	return cmd
}
