// Package output formats what the commands print: the JSON of version 1, tables, wrapped text and a run as it goes.
package output

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"charm.land/lipgloss/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// Console is where a command prints, and in which language. Data goes to Stdout, text for people to Stderr.
type Console struct {
	Stdout, Stderr io.Writer
	Printer        *msg.Printer
	// Origin is how the command line found its cluster. Commands that are printed for pasting get its flags.
	Origin engine.Origin
	// Wide is -o wide: tables have all their columns and rows, uncut.
	Wide bool
	// Verbose is --verbose: a run prints every command and its output.
	Verbose bool
	// Attended means that an operator reads and answers at a terminal.
	Attended bool
	// PlanShown means that the operator has just confirmed the plan, so the run does not repeat its title.
	PlanShown bool
	// Columns is the width that tables must fit. With 0 it is that of Stdout, if that is a terminal.
	Columns int
}

// T returns the text of a message. For one that contains a command, use AdvicePrinter.
func (c Console) T(id string, pairs ...any) string { return c.Printer.T(id, pairs...) }

// Printf prints a line to Stderr. A terminal that is gone must not stop a recovery, so errors are ignored.
func (c Console) Printf(format string, args ...any) {
	_, _ = fmt.Fprintf(c.Stderr, format+"\n", args...)
}

// PrintWrapped prints a paragraph to Stderr.
func (c Console) PrintWrapped(text string) { c.Printf("%s", WrapSentence(text, "")) }

// AdvicePrinter returns the printer for texts that go through Wrap: it marks and completes their commands.
func (c Console) AdvicePrinter() *msg.Printer {
	flags := c.Origin.Flags()
	return c.Printer.Marked().Completing(func(command string) string { return c.completeCommand(command, flags) })
}

// FormatLine returns a message as one line of a run's output, followed by its commands on their own lines. The line is
// broken only for an operator at a terminal, so that a log stays greppable.
func (c Console) FormatLine(m msg.Msg) string {
	width := math.MaxInt
	if c.Attended {
		width = Width
	}
	return Wrap(strings.ReplaceAll(c.AdvicePrinter().S(m), "\n", " "), "", width)
}

// FormatDuration returns a duration in words: "1 min 20 s".
func (c Console) FormatDuration(d time.Duration) string {
	return text.New(c.Printer.Lang()).Duration(d)
}

// FormatBytes returns a size with two or three digits: "5.5 MB".
func (c Console) FormatBytes(n int64) string { return text.New(c.Printer.Lang()).Bytes(n) }

// FormatError returns the text of an error for WrapSentence, translated where it has a message.
func (c Console) FormatError(err error) string {
	var said interface{ Message() msg.Msg }
	if errors.As(err, &said) {
		return c.AdvicePrinter().S(said.Message())
	}
	return c.AdvicePrinter().S(engine.Explain(err))
}

// WriteJSON writes indented JSON with a newline at its end.
func WriteJSON(w io.Writer, v any) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		return fmt.Errorf("writing JSON: %w", err)
	}
	return nil
}

// Width is how wide headless text is set: what fits a ticket and 80
// columns. Tables take the width of the terminal.
const Width = 79

// Wrap breaks text at spaces so that lines stay within width columns, and puts
// prefix before each. A word longer than that keeps its own line. A command in the text of a Marked
// printer stands alone on its line, indented and never broken.
func Wrap(said, prefix string, width int) string {
	return wrapLines(said, prefix, prefix, width)
}

// WrapItem is Wrap for an item of a list: its mark stands before the first line only.
func WrapItem(said, mark string, width int) string {
	return wrapLines(said, mark, strings.Repeat(" ", lipgloss.Width(mark)), width)
}

func wrapLines(said, prefix, next string, width int) string {
	width = max(width-lipgloss.Width(prefix), 20)
	var lines []string
	for _, block := range msg.Split(remote.Clean(said)) {
		if block.Command {
			lines = append(lines, fmt.Sprintf("%-*s%s", len(commandIndent), next+"  ", block.Text))
			continue
		}
		words := msg.Each(block.Text, func(words string) string { return words }, text.Glued)
		for _, line := range text.Fill(words, width) {
			lines, prefix = append(lines, prefix+line), next
		}
	}
	return strings.ReplaceAll(strings.Join(lines, "\n"), text.Glue, " ")
}

// ownCommand is one of our own command lines within a sentence.
var ownCommand = regexp.MustCompile(`novatui (?:(?:drill|snapshot) )?[a-z-]+( --(?:cluster|nodes) \S+| --?[a-z-]+(=\S+)?| \d{8}-\S+)*`)

// WrapSentence wraps text for people, and keeps a command that can be copied from it on
// one line.
func WrapSentence(said, prefix string) string {
	if said == msg.Unmarked(said) {
		said = ownCommand.ReplaceAllStringFunc(remote.Clean(said), text.Glued)
	}
	return Wrap(said, prefix, Width)
}

// FormatDay returns the date of a time in UTC.
func FormatDay(t time.Time) string { return t.UTC().Format(time.DateOnly) }

// commandIndent stands before every command that can be pasted.
const commandIndent = "    "

// FormatCommands returns commands below labels that say where to run them, with a blank line before each label.
func FormatCommands(commands []etcdops.FixCommand, pr *msg.Printer) string {
	return formatCommandGroups(etcdops.GroupCommands(commands), pr)
}

func formatCommandGroups(groups []etcdops.CommandGroup, pr *msg.Printer) string {
	var b strings.Builder
	for _, group := range groups {
		b.WriteString("\n" + remote.OneLine(pr.S(group.Label)) + "\n")
		for _, line := range group.Lines {
			b.WriteString(commandIndent + strings.ReplaceAll(remote.Clean(line), "\n", " ") + "\n")
		}
	}
	return b.String()
}

// completeCommand adds to one of our own command lines what it needs to be followed: the flags that lead to this
// cluster, and the file without which a plan cannot be applied. At a terminal a repair is one command, which asks.
func (c Console) completeCommand(command, flags string) string {
	command = text.AddClusterFlags(command, flags)
	if words := strings.Fields(command); len(words) > 2 && strings.HasPrefix(command, "novatui plan ") && !slices.Contains(words, "--out") {
		if c.runsInOneStep(words[2]) && !slices.Contains(words, "-o") {
			return strings.Replace(command, " plan ", " ", 1)
		}
		command += " --out " + words[2] + "-plan.json"
	}
	return command
}

func (c Console) runsInOneStep(procedure string) bool {
	return c.Attended && (slices.Contains(workflows.Repairs(), procedure) || procedure == string(nodeops.ProcedurePostRestore))
}

// CompleteFixes returns commands with flags added to those of them that are our own.
func (c Console) CompleteFixes(commands []etcdops.FixCommand, flags string) []etcdops.FixCommand {
	commands = slices.Clone(commands)
	for i, command := range commands {
		if command.Node == "" {
			commands[i].Line = c.completeCommand(command.Line, flags)
		}
	}
	return commands
}
