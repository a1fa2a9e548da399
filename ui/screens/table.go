package screens

import (
	"strings"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

// column of a table. Columns with a higher drop go first when it is too wide;
// those with 0 stay.
type column struct {
	title string
	right bool
	mid   bool
	path  bool // it is shortened from the front
	fills bool // it is the last, and gets the width that the others leave
	min   int  // the narrowest that it starts with, so that nothing jumps
	drop  int
}

// cell of a table, styled after it was measured.
type cell struct {
	text  string
	token theme.Token
}

// renderTable renders rows under a header line, with a cursor before the chosen row. No row is ever wrapped. The rows
// are zones of a kind, unless chosen is negative: then there is no cursor.
func renderTable(t *theme.Theme, kind zone.Kind, cols []column, rows [][]cell, chosen, w int) []string {
	widths := make([]int, len(cols))
	for i, c := range cols {
		widths[i] = max(c.min, text.Width(c.title))
		for _, r := range rows {
			widths[i] = max(widths[i], text.Width(r[i].text))
		}
	}
	cols = sizeFiller(cols, widths, w-2)
	shown := fit(cols, widths, w-2)
	if last := len(cols) - 1; last >= 0 && cols[last].fills { // It also gets the width of the columns that were dropped.
		widths[last] = w - 2
		for _, i := range shown[:len(shown)-1] {
			widths[last] -= widths[i] + 2
		}
	}
	out := make([]string, 0, len(rows)+1)
	cells := make([]string, len(shown))
	for n, i := range shown {
		cells[n] = align(cols[i].title, widths[i], cols[i])
	}
	out = append(out, t.S(theme.Dim, text.Cut("  "+strings.Join(cells, "  "), w)))
	for at, r := range rows {
		for n, i := range shown {
			token := r[i].token
			if at == chosen && token == theme.Plain {
				token = theme.Strong
			}
			cells[n] = t.S(token, align(r[i].text, widths[i], cols[i]))
		}
		line := strings.Join(cells, "  ")
		if chosen < 0 {
			out = append(out, text.Cut("  "+line, w))
		} else {
			out = append(out, widget.ListRow(t, zone.Target{Kind: kind, Index: at}, at == chosen, line, w))
		}
	}
	return out
}

// sizeFiller gives a column that fills its width, and returns the columns without it if not even its title fits.
// One with a min stays, and others are dropped for it.
func sizeFiller(cols []column, widths []int, w int) []column {
	last := len(cols) - 1
	if last < 0 || !cols[last].fills {
		return cols
	}
	for _, width := range widths[:last] {
		w -= width + 2
	}
	if widths[last] = max(w, cols[last].min); widths[last] < text.Width(cols[last].title) {
		return cols[:last]
	}
	return cols
}

func align(t string, w int, c column) string {
	switch {
	case c.right:
		return text.Right(t, w)
	case c.mid:
		return text.Centre(t, w)
	case c.path:
		t = text.End(t, w)
	}
	return text.Left(t, w)
}

// fit chooses the columns that have room, and narrows the widest left-aligned
// one when even those that must stay do not.
func fit(cols []column, widths []int, w int) []int {
	var shown []int
	total := -2
	for i := range cols {
		shown = append(shown, i)
		total += widths[i] + 2
	}
	for total > w {
		at := -1
		for n, i := range shown {
			if cols[i].drop > 0 && (at < 0 || cols[i].drop > cols[shown[at]].drop) {
				at = n
			}
		}
		if at < 0 {
			break
		}
		total -= widths[shown[at]] + 2
		shown = append(shown[:at:at], shown[at+1:]...)
	}
	for total > w {
		at := -1
		for _, i := range shown {
			if !cols[i].right && widths[i] > 6 && (at < 0 || widths[i] > widths[at]) {
				at = i
			}
		}
		if at < 0 {
			break
		}
		widths[at]--
		total--
	}
	return shown
}
