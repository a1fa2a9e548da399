package widget

import (
	"regexp"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

var (
	// shellWord matches a word, with the spaces that its quotes hold.
	shellWord = regexp.MustCompile(`(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|\S)+`)
	plainPath = regexp.MustCompile(`^/[\w./-]+$`)
)

// BreakLongPaths rewrites each path that is wider than a line into pieces that the shell joins again. A backslash
// inside the path would not do, because the next line is indented.
func BreakLongPaths(command string, width int) string {
	return shellWord.ReplaceAllStringFunc(command, func(word string) string {
		if len(word) <= width || !plainPath.MatchString(word) {
			return word
		}
		pieces := []string{""}
		for part := range strings.SplitAfterSeq(word, "/") {
			if len(pieces[len(pieces)-1])+len(part) >= width {
				pieces = append(pieces, "")
			}
			pieces[len(pieces)-1] += part
		}
		return "$(printf %s " + strings.Join(pieces, " ") + ")"
	})
}

// RenderCommands returns commands below labels that say where to run them.
func (p Painter) RenderCommands(commands []etcdops.FixCommand, w int) []string {
	const margin = len(`     \`) // the indent, and the sign that a line goes on
	var out []string
	for _, group := range etcdops.GroupCommands(commands) {
		out = append(out, p.Paragraph(theme.Strong, group.Label, w, 1)...)
		for _, line := range group.Lines {
			out = append(out, p.RenderCommand(BreakLongPaths(text.Clean(line), w-margin), w)...)
		}
	}
	return out
}

// RenderCommand returns a command on lines of its own, which a shell takes as they stand on the screen.
func (p Painter) RenderCommand(command string, w int) []string {
	return zone.Target{Kind: zone.Command}.MarkAll(Indent(p.WrapText(theme.Command, text.Glued(command), max(10, w-4)), 4))
}
