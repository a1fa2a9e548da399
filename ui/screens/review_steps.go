package screens

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/restore"
)

const (
	// numberWidth is the width of the cursor and the number before a step's title.
	numberWidth = 5
	// minTitleWidth is what the titles of steps keep before the names of nodes are abbreviated.
	minTitleWidth = 34
	// maxShortName is the width of the longest abbreviated node name.
	maxShortName = 5
)

// renderSteps returns the list of steps and the selected one beside it. A narrow screen has one of the two.
func (v planView) renderSteps(w, h int) []string {
	switch {
	case w < wideFrom && v.open:
		return v.renderDetail(w, h, false)
	case w < wideFrom:
		return v.renderGrid(w, h)
	}
	left := min(w*45/100, 80)
	return widget.Beside(v.renderGrid(left, h), v.renderDetail(w-left, h, v.open))
}

// renderGrid returns a panel with a row for each step and a column for each node. The top border names the nodes.
func (v planView) renderGrid(w, h int) []string {
	inner := w - widget.PanelFrame
	columns := nameColumns(v.Plan.Nodes, inner-numberWidth-minTitleWidth)
	rows, selected := v.renderRows(columns, inner, true)
	if len(rows) > h-borderRows {
		rows, selected = v.renderRows(columns, inner, false)
	}
	return widget.Panel{
		Title:   v.P.T("ui.plan.steps", "n", len(v.Plan.Stages)),
		Note:    v.T.S(theme.Dim, strings.Join(columns, "  ")),
		Lines:   v.scroll(rows, selected, h-borderRows),
		Focused: true,
	}.Render(v.T, w, h)
}

// renderRows returns the rows of the grid and the index of the selected step's first row. Long titles are wrapped or
// cut.
func (v planView) renderRows(columns []string, w int, wrap bool) (rows []string, selected int) {
	for i, stage := range v.Plan.Stages {
		if i+1 == v.Plan.NoReturnAt() {
			rows = append(rows, v.renderNoReturn(w))
		}
		token := theme.Plain
		if i == v.selected {
			token, selected = theme.Accent, len(rows)
		}
		cells := v.renderCells(i, columns)
		titleWidth := max(1, w-numberWidth-text.Width(cells))
		title := []string{text.Cut(v.P.S(stage.Title), titleWidth)}
		if wrap && title[0] != "" {
			title = text.Wrap(v.P.S(stage.Title), titleWidth)
		}
		for y, line := range widget.Hang(v.T.S(theme.Dim, fmt.Sprintf("%2d ", i+1)), v.Style(token, title)) {
			if y == 0 {
				line = text.Left(line, numberWidth-2+titleWidth) + cells
			}
			rows = append(rows, widget.ListRow(v.T, zone.Target{Kind: zone.Row, Index: i}, i == v.selected && y == 0, line, w))
		}
	}
	return rows, selected
}

// renderNoReturn returns the line that stands above the first step that cannot be undone without loss.
func (v planView) renderNoReturn(w int) string {
	label := v.P.T("ui.plan.no-return")
	if v.Plan.NoReturnCosts {
		label = v.P.T("ui.plan.no-return-costs")
	}
	rule := v.T.Glyph(theme.Rule)
	return v.T.S(theme.Warn, rule+rule+" "+label+" "+strings.Repeat(rule, max(0, w-4-text.Width(label))))
}

// renderCells returns a mark under each node on which the i-th step runs, as the Run screen has it.
func (v planView) renderCells(i int, columns []string) string {
	mark := v.T.S(theme.Dim, "○")
	ahead := restore.Ahead(v.Plan)
	if i <= slices.IndexFunc(v.Plan.Stages, func(s engine.Stage) bool { return s.ID == ahead }) {
		switch {
		case v.ahead.under:
			mark = v.T.S(theme.Accent, "◌")
		case v.ahead.ready:
			mark = v.T.S(theme.Good, "✓")
		}
	}
	var nodes []string
	for _, step := range v.Plan.Stages[i].Steps {
		nodes = append(nodes, step.Node)
	}
	cells := ""
	for x, name := range columns {
		cell := ""
		if slices.Contains(nodes, v.Plan.Nodes[x]) {
			cell = mark
		}
		cells += " " + text.Centre(cell, text.Width(name)) + " "
	}
	return cells
}

// nameColumns returns the names of nodes if they fit w cells, or else abbreviations: master-1 becomes m1. Names that
// have no short and distinct part are numbered.
func nameColumns(nodes []string, w int) []string {
	var names []string
	for _, node := range nodes {
		names = append(names, text.Clean(node))
	}
	if len(names) < 2 || text.Width(strings.Join(names, "  "))+2 <= w {
		return names
	}
	first := []rune(names[0])
	common := len(first)
	for _, name := range names {
		for !strings.HasPrefix(name, string(first[:common])) {
			common--
		}
	}
	var short, numbers []string
	for i, name := range names {
		rest, _, _ := strings.Cut(string([]rune(name)[common:]), ".")
		if name := string(first[:min(1, common)]) + rest; rest != "" && text.Width(name) <= maxShortName && unicode.IsLetter([]rune(name)[0]) {
			short = lists.AppendNew(short, name)
		}
		numbers = append(numbers, fmt.Sprintf("#%d", i+1))
	}
	if len(short) < len(names) {
		return numbers
	}
	return short
}

// scroll returns the h rows around the selected one. The first and the last say how many rows are hidden beyond them.
func (v planView) scroll(rows []string, selected, h int) []string {
	if len(rows) <= h || h <= 0 {
		return rows
	}
	from := max(0, min(selected-h/2, len(rows)-h))
	shown := rows[from : from+h]
	if from > 0 && selected > from {
		shown[0] = "  " + v.Say(theme.Dim, "ui.above", "n", from+1)
	}
	if below := len(rows) - from - h; below > 0 && selected < from+h-1 {
		shown[h-1] = "  " + v.Say(theme.Dim, "ui.below", "n", below+1)
	}
	return shown
}
