package screens

import (
	"slices"
	"time"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// runView lays out a progress bar, the grid of steps by nodes, a pane per node and the endpoint status table.
type runView struct {
	widget.Painter
	now time.Time
	run *runProgress

	// status says what the run is doing or why it stopped, and menu what can be done then. table is the endpoint
	// status table. All three are styled lines.
	status, menu, table []string

	// colour is that of the progress bar.
	colour theme.Token
	panes  []*pane
	// focus is the index of the pane that the keys act on.
	focus     int
	zoom, raw bool
	// search is nil unless a query is being typed.
	search *overlay.Editor
}

const (
	// paneWidth is the least width of a pane beside others. Three fit a terminal of 120 columns, less its margins.
	paneWidth = 39
	// splitWidth is the width from which the grid fits beside a single pane.
	splitWidth = 76
	// minPaneHeight is what the table must leave to the panes, and goodPaneHeight what the grid should leave.
	minPaneHeight  = 5
	goodPaneHeight = 10
	// minGridHeight shows the current step between its neighbours.
	minGridHeight = gridFrame + 3
)

// render returns the screen as at most h lines of at most w cells. When rows are scarce the grid goes first, then the
// table, the panes and the bar: why a run stopped and what to do next stay to the last.
func (v runView) render(w, h int) []string {
	lines := v.renderHead(w, h)
	room := h - len(lines)
	switch {
	case room <= 0:
	case v.zoom:
		lines = append(lines, v.renderZoomed(w, room)...)
	case len(v.table) > 0 && room-len(v.table)-2 >= minPaneHeight:
		table := widget.Panel{Title: v.P.T("ui.run.table"), Lines: v.table}
		lines = slices.Concat(lines, v.renderWork(w, room-len(v.table)-2), table.Render(v.T, w, len(v.table)+2))
	default:
		lines = append(lines, v.renderWork(w, room)...)
	}
	return lines[:max(0, min(h, len(lines)))]
}

// renderHead returns the bar, the status and the menu.
func (v runView) renderHead(w, h int) []string {
	lines := slices.Clone(v.status)
	switch {
	case v.zoom && len(lines) > 2:
		lines = []string{lines[0], text.More(lines[1], w)}
	case v.zoom:
	case len(v.menu) > 0:
		if len(lines)+len(v.menu)+2 <= h {
			lines = append(lines, "")
		}
		lines = append(lines, v.menu...)
	case len(lines) < 2 && h >= 20: // The panels do not jump when a second line comes and goes.
		lines = append(lines, make([]string, 2-len(lines))...)
	}
	if len(lines) >= h {
		return lines
	}
	return append([]string{v.renderBar(w)}, lines...)
}

// renderBar returns the plan's title, the gauge, the step, the elapsed time and the time left.
func (v runView) renderBar(w int) string {
	const minGauge, minTitle, unit = 10, 16, 100
	t, stages := v.T, v.run.plan.Stages
	figures := v.P.T("ui.run.step", "at", min(len(stages), max(0, v.run.stage())+1), "of", len(stages)) + "  " + text.Clock(v.run.measureElapsed(v.now))
	if left := v.run.formatTimeLeft(v.P, v.now); left != "" {
		figures += "  " + t.S(theme.Dim, left)
	}
	room := w - text.Width(figures) - 2
	title := ""
	if most := min(room-minGauge-2, w/2); most >= minTitle {
		title = t.S(theme.Strong, text.Brief(v.P.S(v.run.plan.Title), most)) + "  "
	}
	done := 0
	for _, stage := range stages {
		if slices.Contains(v.run.state.StagesDone, stage.ID) {
			done += unit
			continue
		}
		for _, step := range stage.Steps {
			if v.run.state.Step(step.ID).Status.Finished() {
				done += unit / len(stage.Steps)
			}
		}
	}
	gauge := widget.Gauge(t, v.colour, int64(done), int64(unit*len(stages)), room-text.Width(title))
	return text.Cut(title+gauge+"  "+figures, w)
}

// renderWork returns the grid and the panes in h lines.
func (v runView) renderWork(w, h int) []string {
	panes := 1
	if w >= 3*paneWidth+1 {
		panes = min(len(v.panes), w/paneWidth)
	}
	var tabs []string
	if panes < len(v.panes) && h > minPaneHeight {
		tabs, h = []string{v.renderTabs(w)}, h-1
	}
	full := len(v.run.plan.Stages) + gridFrame
	gridHeight := min(full, max(minGridHeight, h-goodPaneHeight))
	switch {
	case panes == 1 && w >= splitWidth && gridHeight < full && h >= minGridHeight:
		gridWidth := min(w/2, v.measureTitles()+2*len(v.panes)+1+widget.PanelFrame)
		return append(tabs, widget.Beside(v.renderGrid(gridWidth, h), v.renderPanes(1, w-gridWidth, h))...)
	case h-gridHeight >= minPaneHeight+2:
		return slices.Concat(v.renderGrid(w, gridHeight), tabs, v.renderPanes(panes, w, h-gridHeight))
	}
	return append(tabs, v.renderPanes(panes, w, h)...)
}
