package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"github.com/novatui/novatui/assets/msg"
)

// newMan writes the man pages that packages bring along, one a command. It is for whoever makes the packages.
func newMan(term *terminal) *cobra.Command {
	return &cobra.Command{
		Use:    "man DIR",
		Hidden: true,
		Args:   exactly(msg.Raw("DIR")),
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			speakHelp(term.msgs(), root)
			root.DisableAutoGenTag = true // the same source gives the same pages
			asTyped(root)
			header := &doc.GenManHeader{Title: "NOVATUI", Section: "1", Source: "novatui " + currentVersion().Version}
			if err := doc.GenManTree(root, header, args[0]); err != nil {
				return fmt.Errorf("writing the man pages: %w", err)
			}
			return nil
		},
	}
}

// asTyped keeps the lists in long texts as they are: a man page is made by way of Markdown, where only a text
// that is indented by four more stays so.
func asTyped(c *cobra.Command) {
	c.Long = strings.ReplaceAll(c.Long, "\n  ", "\n      ")
	for _, sub := range c.Commands() {
		asTyped(sub)
	}
}
