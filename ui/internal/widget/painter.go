package widget

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// Readable is the widest that a sentence gets; wider terminals get columns.
const Readable = 100

// Painter renders text and lists. It knows the language and the theme, and nothing of a cluster or a screen.
type Painter struct{ overlay.Kit }

// Say returns the styled text of a message.
func (p Painter) Say(token theme.Token, id string, pairs ...any) string {
	return p.T.S(token, p.P.T(id, pairs...))
}

// Style colours each line in place.
func (p Painter) Style(token theme.Token, lines []string) []string {
	for i, line := range lines {
		lines[i] = p.T.S(token, line)
	}
	return lines
}

// WrapText returns a text as styled lines of at most w cells.
func (p Painter) WrapText(token theme.Token, s string, w int) []string {
	return p.Style(token, text.Wrap(s, w))
}

// Wrap returns a whole message as styled lines of at most w cells, with its commands on lines of their own.
func (p Painter) Wrap(token theme.Token, m msg.Msg, w int) []string {
	if m.Zero() {
		return nil
	}
	return p.WrapText(token, p.P.Whole(m), w)
}

// Paragraph is Wrap within a Readable width, and in at most n lines.
func (p Painter) Paragraph(token theme.Token, m msg.Msg, w, n int) []string {
	whole := p.P.Whole(m)
	if whole == "" {
		return nil
	}
	return p.Style(token, text.WrapMax(whole, min(w, Readable), n))
}

// WrapMarked returns a message in the colour body, hanging behind a mark in the colour token.
func (p Painter) WrapMarked(mark theme.Mark, token, body theme.Token, m msg.Msg, w int) []string {
	lead := p.FormatMark(mark, token)
	return Hang(lead, p.Wrap(body, m, w-text.Width(lead)))
}

// FormatMark returns a coloured mark with a space after it.
func (p Painter) FormatMark(mark theme.Mark, token theme.Token) string {
	return p.T.S(token, p.T.Glyph(mark)) + " "
}

// FormatKey returns a key with what it does, as the footer has them.
func (p Painter) FormatKey(action keys.Action, help string) string {
	return p.T.S(theme.Accent, p.Key(action)) + " " + p.Say(theme.Dim, help)
}

// MeasureLabels returns the width of a column for the messages ids, with a gap after it.
func (p Painter) MeasureLabels(ids ...string) int {
	width := 0
	for _, id := range ids {
		width = max(width, text.Width(p.P.T(id)))
	}
	return width + 2
}

// Label returns lines beside the message id, which gets a column of the given width.
func (p Painter) Label(id string, width int, lines []string) []string {
	return Hang(p.T.S(theme.Dim, text.Left(p.P.T(id), width)), lines)
}

// Shorten keeps n lines and says how many it cut.
func (p Painter) Shorten(lines []string, n int) []string {
	if n >= len(lines) {
		return lines
	}
	if n <= 1 {
		return lines[:max(n, 0)]
	}
	more := p.T.S(theme.Dim, "  "+p.P.T("ui.more", "n", len(lines)-n+1))
	return append(lines[:n-1:n-1], more)
}

// Window returns the h lines around the one at focus, with marks where there is
// more above or below.
func (p Painter) Window(lines []string, focus, h int) []string {
	if len(lines) <= h || h <= 0 {
		return lines[:min(len(lines), max(h, 0))]
	}
	from := max(0, min(focus-h/2, len(lines)-h))
	out := append([]string(nil), lines[from:from+h]...)
	if h < 4 {
		return out
	}
	if from > 0 && focus > from {
		out[0] = p.T.S(theme.Dim, "  "+p.P.T("ui.above", "n", from+1))
	}
	if below := len(lines) - from - h; below > 0 && focus < from+h-1 {
		out[h-1] = p.T.S(theme.Dim, "  "+p.P.T("ui.below", "n", below+1))
	}
	return out
}

// Cursor returns the mark before the chosen one of several rows.
func (p Painter) Cursor(on bool) string {
	if on {
		return p.T.S(theme.Accent, p.T.Glyph(theme.Cursor)) + " "
	}
	return "  "
}
