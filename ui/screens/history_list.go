package screens

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/rowquery"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

const (
	// detailsBesideFrom is the width from which the details stand beside the list.
	detailsBesideFrom = 170
	// minListHeight leaves space for the borders, the header and three runs.
	minListHeight = 6
	// minRunTitleWidth is how narrow the description gets before a column is dropped.
	minRunTitleWidth = 24
	maxUserWidth     = 20
)

func (h *historyTab) Lines(w, height int) []string {
	t, inner := h.s.T, w-widget.PanelFrame
	if len(h.listShown()) == 0 {
		return h.buildEmpty(inner).Render(t, w, height)
	}
	details := h.buildDetails()
	if w >= detailsBesideFrom {
		left, right := widget.ShareWidth(w, 2, 0)-widget.PanelFrame, widget.ShareWidth(w, 2, 1)-widget.PanelFrame
		return widget.Row(t, w, height, h.buildList(left, height-2), details.buildPanel(h.describePending(), right, height-2))
	}
	warnings := len(h.renderUnasked(inner))
	// The height does not depend on the selected run, so that the panels stay in place.
	top := min(height, len(h.listShown())+3+warnings, max(minListHeight+warnings, height*2/5))
	return append(h.buildList(inner, top-2).Render(t, w, top), details.buildPanel(h.describePending(), inner, height-top-2).Render(t, w, height-top)...)
}

func (h *historyTab) buildEmpty(w int) widget.Panel {
	p := h.s.paint()
	panel := widget.Panel{Title: p.P.T("ui.history.title") + h.FormatQuery(p.Kit), Note: h.formatState(), Focused: true}
	if len(h.list.Runs) > 0 {
		panel.Lines = []string{p.P.T("ui.snapshots.no-match")}
	} else if h.list.NodesAsked {
		panel.Lines = slices.Concat(p.WrapText(theme.Strong, p.P.T("ui.history.empty"), w), h.renderUnasked(w),
			p.WrapText(theme.Dim, p.P.T("ui.history.empty.scope"), w), []string{""},
			renderFacts(p, []fact{{"ui.history.fact.files", text.Clean(h.list.Dir), theme.Command}}, w))
	}
	return panel
}

// formatState returns what is being read, or else the age of the list.
func (h *historyTab) formatState() string {
	switch {
	case h.listedAt.IsZero():
		return h.s.T.Status(theme.Busy, theme.Accent, h.s.P.T("ui.history.reading"))
	case h.loading:
		return h.s.T.Status(theme.Busy, theme.Accent, h.s.P.T("ui.history.asking"))
	}
	return h.s.T.S(theme.Dim, h.s.P.T("ui.history.updated", "age", h.s.P.Ago(h.s.Now().Sub(h.listedAt))))
}

func (h *historyTab) renderUnasked(w int) []string {
	if len(h.list.Unasked) == 0 {
		return nil
	}
	return h.s.paint().WrapMarked(theme.Caution, theme.Warn, theme.Warn, msg.M("ui.history.unasked", "nodes", strings.Join(h.list.Unasked, ", ")), w)
}

// historyColumn is a column of the list of runs.
type historyColumn struct {
	title string // a message ID
	right bool
	// fills gives the column the width that the others leave. For its sake the optional ones are dropped, from the left.
	fills, optional bool
	// ofUnreadable means that a run whose files cannot be read has a value too.
	ofUnreadable bool
	format       func(p widget.Painter, r runhistory.Run, now time.Time) string
}

var historyColumns = []historyColumn{
	{title: "cmd.runs.col.started", format: func(_ widget.Painter, r runhistory.Run, now time.Time) string {
		started := r.Started.In(now.Location())
		if started.Year() != now.Year() {
			return started.Format(time.DateOnly)
		}
		return started.Format("01-02 15:04")
	}},
	{title: "cmd.runs.col.title", fills: true, ofUnreadable: true, format: func(p widget.Painter, r runhistory.Run, _ time.Time) string {
		if r.Unreadable != nil {
			return text.Clean(r.ID)
		}
		return p.P.S(r.Title)
	}},
	{title: "ui.history.col.user", optional: true, format: func(p widget.Painter, r runhistory.Run, _ time.Time) string {
		return text.Cut(formatUser(p.P, r), maxUserWidth)
	}},
	{title: "cmd.runs.col.steps", optional: true, right: true, format: func(_ widget.Painter, r runhistory.Run, _ time.Time) string {
		return formatSteps(r)
	}},
	{title: "cmd.runs.col.outcome", ofUnreadable: true, format: formatOutcome},
}

// newRunQuery returns the filter and the orders of the list, which begins with the newest run.
func newRunQuery(s *Wizard) *rowquery.Query[runhistory.Run] {
	outcome := func(r runhistory.Run) string { return ansi.Strip(formatOutcome(s.paint(), r, s.Now())) }
	return rowquery.New(
		func(r runhistory.Run) string {
			cells := []string{r.ID}
			for _, c := range historyColumns {
				cells = append(cells, c.format(s.paint(), r, s.Now()))
			}
			return strings.Join(cells, " ")
		},
		rowquery.By("cmd.runs.col.title", func(r runhistory.Run) string { return s.P.S(r.Title) }),
		rowquery.By("ui.history.col.user", func(r runhistory.Run) string { return formatUser(s.P, r) }),
		rowquery.By("cmd.runs.col.outcome", outcome))
}

// buildList returns the table in height lines of w cells, scrolled to the selected run.
func (h *historyTab) buildList(w, height int) widget.Panel {
	p, runs, selected := h.s.paint(), h.listShown(), h.findSelected()
	rows := make([][]string, 1+len(runs))
	for _, column := range historyColumns {
		rows[0] = append(rows[0], p.P.T(column.title))
		for i, r := range runs {
			value := "?"
			if r.Unreadable == nil || column.ofUnreadable {
				value = column.format(p, r, h.s.Now())
			}
			rows[i+1] = append(rows[i+1], value)
		}
	}
	widths := fitHistoryColumns(rows, w-2)
	lines := append(h.renderUnasked(w), "  "+p.T.S(theme.Dim, joinHistoryCells(rows[0], widths)))
	visible := max(1, height-len(lines))
	first := max(0, min(selected-visible/2, len(runs)-visible))
	for i := first; i < min(len(runs), first+visible); i++ {
		lines = append(lines, widget.ListRow(p.T, zone.Target{Kind: zone.Row, Index: i}, i == selected, joinHistoryCells(rows[i+1], widths), w))
	}
	title := p.P.T("ui.history.title.position", "at", selected+1, "of", len(runs))
	return widget.Panel{Title: title + h.FormatQuery(p.Kit), Note: h.formatState(), Lines: lines, Focused: true}
}

// fitHistoryColumns returns the widths of the columns within w cells. A dropped column has none; the details have its value.
func fitHistoryColumns(rows [][]string, w int) []int {
	widths := make([]int, len(historyColumns))
	fills := slices.IndexFunc(historyColumns, func(c historyColumn) bool { return c.fills })
	for i := range widths {
		for _, row := range rows {
			widths[i] = max(widths[i], text.Width(row[i]))
		}
		if i != fills {
			w -= widths[i] + 2
		}
	}
	for i, column := range historyColumns {
		if column.optional && w < min(widths[fills], minRunTitleWidth) {
			w, widths[i] = w+widths[i]+2, 0
		}
	}
	widths[fills] = w
	return widths
}

func joinHistoryCells(row []string, widths []int) string {
	var cells []string
	for i, value := range row {
		if widths[i] > 0 {
			cells = append(cells, align(value, widths[i], column{right: historyColumns[i].right}))
		}
	}
	return strings.Join(cells, "  ")
}

func formatUser(p *text.Printer, r runhistory.Run) string {
	switch {
	case r.User == "":
		return p.T("ui.history.unknown")
	case r.Host == "":
		return text.Clean(r.User)
	}
	return text.Clean(r.User + "@" + r.Host)
}

func formatSteps(r runhistory.Run) string {
	return fmt.Sprintf("%d/%d", r.Done, r.Done+r.Left+len(r.Unknown))
}

// formatOutcome returns the outcome of a run in the words of `novatui history`. Only a verified success has a check mark.
func formatOutcome(p widget.Painter, r runhistory.Run, _ time.Time) string {
	mark, style, id := theme.Caution, theme.Warn, "cmd.outcome."+string(r.Outcome)
	switch {
	case r.Unreadable != nil:
		mark, style, id = theme.Fail, theme.Bad, "ui.history.status.unreadable"
	case r.Awaits:
		mark, style, id = theme.Busy, theme.Accent, "ui.history.status.awaits"
	case r.Active:
		mark, style, id = theme.Busy, theme.Accent, "ui.history.status.running"
	case r.Overtaken:
		mark, style, id = theme.Idle, theme.Dim, "runs.outcome.overtaken"
	case r.RolledBack:
		mark, style, id = theme.Idle, theme.Dim, "cmd.outcome.rolled-back"
	case r.Outcome == engine.OutcomeDone && r.Report != nil && r.Report.Summary.Proved:
		if style, _ = describeResult(r.Report.Summary); style == theme.Good {
			mark = theme.Done
		}
	case r.Outcome == engine.OutcomeDone:
		id = "ui.history.status.unverified"
	case r.Outcome == engine.OutcomeFailed:
		mark, style = theme.Fail, theme.Bad
	case r.Outcome == engine.OutcomeUnknown:
		mark = theme.Unknown
	}
	return p.T.Status(mark, style, p.P.Or(id, text.Clean(string(r.Outcome))))
}
