package main

import (
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
)

// commandIndent stands before every command that can be pasted.
const commandIndent = "    "

// formatCommands returns commands below labels that say where to run them, with a blank line before each label.
func formatCommands(commands []etcdops.FixCommand, pr *msg.Printer) string {
	var b strings.Builder
	for _, group := range etcdops.GroupCommands(commands) {
		b.WriteString("\n" + remote.OneLine(pr.S(group.Label)) + "\n")
		for _, line := range group.Lines {
			b.WriteString(commandIndent + strings.ReplaceAll(remote.Clean(line), "\n", " ") + "\n")
		}
	}
	return b.String()
}
