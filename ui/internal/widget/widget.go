// Package widget draws the text, panels, gauges and charts of the wizard. All but text has exactly the width
// that it is given. Theme.Fold replaces the glyphs on terminals without UTF-8.
package widget

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

// PanelFrame is how many cells of a panel's width are not content: a border and a space on each side.
const PanelFrame = 4

// Panel is a titled box.
type Panel struct {
	// Title stands on the left of the top border, and Note on its right where there is space. Both may be styled.
	Title, Note string
	Lines       []string
	Focused     bool
	// Open draws a plain rule above the lines instead of a box, whose sides a selection with the mouse would copy along
	// with a command.
	Open bool
	// Zone, if set, is what a click anywhere on the panel selects.
	Zone zone.Target
}

// Render returns the panel as h lines of w cells, borders included. Lines that do not fit are dropped.
func (p Panel) Render(t *theme.Theme, w, h int) []string {
	if w < PanelFrame+2 || h < 2 {
		return nil
	}
	border := theme.Dim
	if p.Focused {
		border = theme.Accent
	}
	title, note := " "+text.Cut(p.Title, w-PanelFrame-2)+" ", ""
	if p.Note != "" && p.FitsNote(p.Note, w) {
		note = " " + p.Note + " "
	}
	rule := strings.Repeat("─", max(0, w-PanelFrame-text.Width(title)-text.Width(note)))
	left, right, side, bottom := "╭─", "─╮", t.S(border, "│"), t.S(border, "╰"+strings.Repeat("─", w-2)+"╯")
	if p.Open {
		left, right, side, bottom = "──", "──", " ", text.Spaces(w)
	}
	lines := []string{t.S(border, left) + t.S(theme.Strong, title) + t.S(border, rule) + note + t.S(border, right)}
	for i := range h - 2 {
		line := ""
		if i < len(p.Lines) {
			line = p.Lines[i]
		}
		lines = append(lines, side+" "+text.Left(line, w-PanelFrame)+" "+side)
	}
	lines = append(lines, bottom)
	if p.Zone.Kind != "" {
		return p.Zone.MarkAll(lines)
	}
	return lines
}

// FitsNote reports whether a note has space beside the title of a panel that is w cells wide.
func (p Panel) FitsNote(note string, w int) bool {
	return text.Width(p.Title)+text.Width(note)+5 <= w-PanelFrame
}

// ListRow returns an entry of a list in w cells, which a click selects. The selected one has a cursor and a background.
func ListRow(t *theme.Theme, target zone.Target, selected bool, line string, w int) string {
	if selected {
		return target.Mark(t.Select(text.Left(t.S(theme.Accent, t.Glyph(theme.Cursor))+" "+line, w)))
	}
	return target.Mark(text.Left("  "+line, w))
}

// Row returns panels side by side, as h lines of w cells that they share equally.
func Row(t *theme.Theme, w, h int, panels ...Panel) []string {
	lines := make([]string, max(0, h))
	for i, p := range panels {
		for y, line := range p.Render(t, ShareWidth(w, len(panels), i), h) {
			lines[y] += line
		}
	}
	return lines
}

// ShareWidth returns the width of the i-th of n panels in a Row of w cells.
func ShareWidth(w, n, i int) int { return w*(i+1)/n - w*i/n }

// Badge returns a label on a background of the token's colour, or in reverse video without colours.
func Badge(t *theme.Theme, token theme.Token, label string) string {
	return t.S(token, ansi.Style{}.Bold().Reverse(true).Styled(" "+label+" "))
}

// Spread returns left and right at the two ends of w cells. left is cut first.
func Spread(left, right string, w int) string {
	right = text.Cut(right, w)
	if right == "" {
		return text.Left(left, w)
	}
	return text.Right(text.Left(left, w-text.Width(right)-1)+" "+right, w)
}

// Hang returns lines with lead before the first, and the others indented to match.
func Hang(lead string, lines []string) []string {
	for i, line := range lines {
		lines[i] = lead + line
		lead = text.Spaces(text.Width(lead))
	}
	return lines
}

// Indent returns lines with n spaces before each.
func Indent(lines []string, n int) []string { return Hang(text.Spaces(n), slices.Clone(lines)) }

// JoinBlocks returns the blocks that are not empty, with an empty line between them.
func JoinBlocks(blocks ...[]string) []string {
	var lines []string
	for _, block := range blocks {
		if len(lines) > 0 && len(block) > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, block...)
	}
	return lines
}

// Beside returns the lines of two panels of one height side by side.
func Beside(left, right []string) []string {
	for y := range min(len(left), len(right)) {
		left[y] += right[y]
	}
	return left
}
