package main

import (
	"math"
	"regexp"
	"slices"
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

var (
	// needsCluster matches our commands that find their cluster by flags; the others find it by their run.
	needsCluster = regexp.MustCompile(`^novatui (diagnose|plan [a-z]+|unlock|snapshot (list|save))( |$)`)
	namesCluster = regexp.MustCompile(` --(cluster|nodes)[ =]`)
)

// completeCommand adds to one of our own command lines what it needs to be followed: the flags that lead to this
// cluster, and the file without which a plan cannot be applied.
func completeCommand(command, flags string) string {
	if flags != "" && needsCluster.MatchString(command) && !namesCluster.MatchString(command) && !strings.Contains(command, flags) {
		command += " " + flags
	}
	if words := strings.Fields(command); len(words) > 2 && strings.HasPrefix(command, "novatui plan ") && !slices.Contains(words, "--out") {
		command += " --out " + words[2] + "-plan.json"
	}
	return command
}

func completeFixes(commands []etcdops.FixCommand, flags string) []etcdops.FixCommand {
	commands = slices.Clone(commands)
	for i, c := range commands {
		if c.Node == "" {
			commands[i].Line = completeCommand(c.Line, flags)
		}
	}
	return commands
}

// advicePrinter returns the printer for texts that go through wrap: it marks and completes their commands.
func (p *program) advicePrinter() *msg.Printer {
	flags := p.ledBy().Flags()
	return p.msgs().Marked().Completing(func(command string) string { return completeCommand(command, flags) })
}

// advise prints a text that may contain commands.
func (p *program) advise(id string, pairs ...any) {
	p.say("%s", sentence(p.advicePrinter().T(id, pairs...), ""))
}

// formatLine returns a message as one unbroken line of a run's output, followed by its commands on their own lines.
func (p *program) formatLine(m msg.Msg) string {
	return wrap(strings.ReplaceAll(p.advicePrinter().S(m), "\n", " "), "", math.MaxInt)
}
