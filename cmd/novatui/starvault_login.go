package main

import "github.com/spf13/cobra"

func newStarVaultLogin(p *program) *cobra.Command {
	cmd := &cobra.Command{Use: "login"}
	return cmd
}
