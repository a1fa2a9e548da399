package output

import (
	"cmp"
	"io"
	"math"
	"os"
	"slices"
	"strings"

	"golang.org/x/term"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/remote"
)

// Table is printed as kubectl prints its tables: a header, and columns separated by spaces.
type Table struct {
	Columns []Column
	// Hint says how to get what did not fit the terminal. The default names -o wide.
	Hint string
	// isQuiet leaves the hint out, where the text around the table has one.
	isQuiet bool
	rows    [][]string
}

// Column says how a column is printed, and what happens to it in a terminal that is too narrow.
type Column struct {
	Title string
	Right bool // aligned right
	// WideOnly columns are printed only with -o wide.
	WideOnly bool
	// OmitEmpty hides the column if no row has a value in it.
	OmitEmpty bool
	// Drop is the order in which columns are hidden, from 1. A column with 0 is never hidden.
	Drop int
	// CutTo is the width to which cells may be cut before any column is hidden. With 0 they are never cut.
	CutTo int
	// KeepEnd cuts the start of a cell, because a path differs from its neighbours at the end.
	KeepEnd bool
}

const (
	// NameWidth is the CutTo of host and cluster names: only fully qualified ones are longer.
	NameWidth = 20
	// minCellWidth is how far cells are cut after every column that may be hidden is gone.
	minCellWidth = 12
	// The gap between columns is kubectl's if there is room, and otherwise restic's.
	wideGap, narrowGap = 3, 2
	// emptyCell keeps the columns of a row countable, for the eye and for awk.
	emptyCell = "-"
)

// Add appends a row, which has a cell for every column.
func (t *Table) Add(cells ...string) {
	row := make([]string, len(cells))
	for i, cell := range cells {
		row[i] = remote.OneLine(cell)
	}
	t.rows = append(t.rows, row)
}

// WriteTable prints a table to Stdout.
func (c Console) WriteTable(t Table) error {
	return WriteText(c.Stdout, "a table", c.formatTable(t))
}

// formatTable returns a table that fits the terminal, followed by a hint if anything was hidden or cut for that.
func (c Console) formatTable(t Table) string {
	all, limit := t.selectColumns(c.Wide), c.tableWidth()
	shown, hidden := all.dropColumns(limit)
	cut := shown.cutColumns(limit)
	if shown.width(narrowGap) > limit {
		return t.formatRecords(all)
	}
	gap := wideGap
	if shown.width(gap) > limit {
		gap = narrowGap
	}
	table := t.formatRows(shown, gap)
	if t.isQuiet || !cut && len(hidden) == 0 {
		return table
	}
	hint := cmp.Or(t.Hint, c.T("cmd.table.use-wide", "flag", text.Glued("-o wide")))
	if len(hidden) > 0 {
		hint = c.T("cmd.table.hidden", "columns", strings.Join(hidden, ", ")) + " " + hint
	}
	return table + Wrap(hint, "", limit) + "\n"
}

// tableWidth returns the width that a table must fit. There is no limit with -o wide, in a file or in a pipe.
func (c Console) tableWidth() int {
	if c.Wide {
		return math.MaxInt
	}
	return cmp.Or(c.Columns, terminalWidth(c.Stdout), math.MaxInt)
}

// terminalWidth returns the width of a terminal, or 0 if w is none or does not report its size.
func terminalWidth(w io.Writer) int {
	if f, ok := w.(*os.File); ok {
		if width, _, err := term.GetSize(int(f.Fd())); err == nil {
			return width
		}
	}
	return 0
}

// sizedColumn is a column with its position in a row, and the width at which it is printed.
type sizedColumn struct {
	Column
	index, width int
}

// layout is the columns that are printed, from left to right.
type layout []sizedColumn

// selectColumns returns the columns of the default or the wide format, each as wide as its longest cell.
func (t *Table) selectColumns(wide bool) layout {
	var l layout
	for i, column := range t.Columns {
		width := 0
		for _, row := range t.rows {
			width = max(width, text.Width(row[i]))
		}
		if column.WideOnly && !wide || column.OmitEmpty && width == 0 {
			continue
		}
		l = append(l, sizedColumn{column, i, max(width, text.Width(column.Title), len(emptyCell))})
	}
	return l
}

func (l layout) width(gap int) int {
	total := gap * (len(l) - 1)
	for _, column := range l {
		total += column.width
	}
	return total
}

// cuttableWidth returns how much is saved by cutting every column to its CutTo.
func (l layout) cuttableWidth() int {
	total := 0
	for _, column := range l {
		if column.CutTo > 0 {
			total += max(0, column.width-column.CutTo)
		}
	}
	return total
}

// dropColumns returns a copy of l without the columns that must go for the rest to fit, and their titles.
func (l layout) dropColumns(limit int) (shown layout, hidden []string) {
	shown = slices.Clone(l)
	for _, next := range slices.SortedStableFunc(slices.Values(l), func(a, b sizedColumn) int { return a.Drop - b.Drop }) {
		if next.Drop > 0 && shown.width(narrowGap)-shown.cuttableWidth() > limit {
			shown = slices.DeleteFunc(shown, func(column sizedColumn) bool { return column.index == next.index })
			hidden = append(hidden, next.Title)
		}
	}
	return shown, hidden
}

// cutColumns narrows columns until l fits, and reports whether it narrowed any. Each step takes from the column that
// is widest in relation to its CutTo, so that a long path is not cut down to the width of a name.
func (l layout) cutColumns(limit int) (cut bool) {
	for l.width(narrowGap) > limit {
		var widest *sizedColumn
		for i, column := range l {
			if column.CutTo == 0 || column.width <= max(minCellWidth, text.Width(column.Title)) {
				continue
			}
			if widest == nil || column.width*widest.CutTo > widest.width*column.CutTo {
				widest = &l[i]
			}
		}
		if widest == nil {
			break
		}
		widest.width--
		cut = true
	}
	return cut
}

// formatCell returns a cell at the column's width.
func (column sizedColumn) formatCell(cell string) string {
	if column.KeepEnd {
		cell = text.End(cell, column.width)
	}
	if column.Right {
		return text.Right(cell, column.width)
	}
	return text.Left(cell, column.width)
}

func (t *Table) formatRows(l layout, gap int) string {
	var b strings.Builder
	cells := make([]string, len(l))
	writeLine := func(cellOf func(sizedColumn) string) {
		for i, column := range l {
			cells[i] = column.formatCell(cellOf(column))
		}
		b.WriteString(strings.TrimRight(strings.Join(cells, text.Spaces(gap)), " ") + "\n")
	}
	writeLine(func(column sizedColumn) string { return column.Title })
	for _, row := range t.rows {
		writeLine(func(column sizedColumn) string { return cmp.Or(row[column.index], emptyCell) })
	}
	return b.String()
}

// formatRecords returns each row as a block with a line per cell, uncut: the form for a terminal that no table fits.
func (t *Table) formatRecords(l layout) string {
	width := 0
	for _, column := range l {
		width = max(width, text.Width(column.Title))
	}
	records := make([]string, len(t.rows))
	for i, row := range t.rows {
		for _, column := range l {
			records[i] += text.Left(column.Title, width+narrowGap) + cmp.Or(row[column.index], emptyCell) + "\n"
		}
	}
	return strings.Join(records, "\n")
}
