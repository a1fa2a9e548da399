// Package historyview renders the History tab: the runs of a cluster, and the details of the selected one.
package historyview

import (
	"fmt"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/view/runhistory"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

const (
	// sideBySide is the width from which the details stand beside the list.
	sideBySide = 170
	// minListHeight leaves space for the borders, the header and three runs.
	minListHeight = 6
	// minTitleWidth is how narrow the description gets before a column is dropped.
	minTitleWidth = 24
	maxUserWidth  = 20
)

// View is the History tab.
type View struct {
	T   *theme.Theme
	P   *text.Printer
	Now time.Time

	History runhistory.History
	// ListedAt is zero until the first list arrives.
	ListedAt time.Time
	Loading  bool
	Selected int
	// Pending names the action that the backend is working on.
	Pending msg.Msg

	// TellRun and RenderCommands are those of the other screens, so that a run and a command read the same everywhere.
	TellRun        func(p *text.Printer, r engine.RunInfo, now time.Time) []string
	RenderCommands func(commands []etcdops.FixCommand, w int) []string
}

// Bind returns the key of an action.
func Bind(a runhistory.Action) keys.Binding {
	switch a {
	case runhistory.ShowReport:
		return keys.Binding{Action: keys.Enter, Help: "ui.history.key.report", Foot: true}
	case runhistory.Watch:
		return keys.Binding{Action: keys.Watch, Help: "ui.history.key.watch", Foot: true}
	case runhistory.Resume:
		return keys.Binding{Action: keys.Resume, Help: "ui.history.key.resume", Foot: true}
	case runhistory.Rollback:
		return keys.Binding{Action: keys.Rollback, Help: "ui.history.key.rollback", Foot: true}
	case runhistory.Replay:
	}
	return keys.Binding{Action: keys.Watch, Help: "ui.history.key.replay"} // A run is either active or can be replayed.
}

// Render returns h lines of w cells.
func (v View) Render(w, h int) []string {
	if len(v.History.Runs) == 0 {
		return v.buildEmpty(w-widget.PanelFrame).Render(v.T, w, h)
	}
	if w >= sideBySide {
		left, right := widget.ShareWidth(w, 2, 0)-widget.PanelFrame, widget.ShareWidth(w, 2, 1)-widget.PanelFrame
		return widget.Row(v.T, w, h, v.buildList(left, h-2), v.buildDetails(right, h-2))
	}
	inner := w - widget.PanelFrame
	warnings := len(v.renderUnasked(inner))
	// The height does not depend on the selected run, so that the panels stay in place.
	height := min(h, len(v.History.Runs)+3+warnings, max(minListHeight+warnings, h*2/5))
	return append(v.buildList(inner, height-2).Render(v.T, w, height), v.buildDetails(inner, h-height-2).Render(v.T, w, h-height)...)
}

func (v View) buildEmpty(w int) widget.Panel {
	panel := widget.Panel{Title: v.P.T("ui.history.title"), Note: v.formatState(), Focused: true}
	if !v.History.NodesAsked {
		return panel
	}
	panel.Lines = append(v.wrap(theme.Strong, v.P.T("ui.history.empty"), w), v.renderUnasked(w)...)
	panel.Lines = append(panel.Lines, v.wrap(theme.Dim, v.P.T("ui.history.empty.scope"), w)...)
	panel.Lines = append(panel.Lines, "")
	panel.Lines = append(panel.Lines, v.renderFacts([]fact{{"ui.history.fact.files", text.Clean(v.History.Dir), theme.Command}}, w)...)
	return panel
}

// formatState returns what is being read, or else the age of the list.
func (v View) formatState() string {
	switch {
	case v.ListedAt.IsZero():
		return v.T.Status(theme.Busy, theme.Accent, v.P.T("ui.history.reading"))
	case v.Loading:
		return v.T.Status(theme.Busy, theme.Accent, v.P.T("ui.history.asking"))
	}
	return v.T.S(theme.Dim, v.P.T("ui.history.updated", "age", v.P.Ago(v.Now.Sub(v.ListedAt))))
}

func (v View) renderUnasked(w int) []string {
	if len(v.History.Unasked) == 0 {
		return nil
	}
	return v.wrapMarked(theme.Caution, theme.Warn, v.P.T("ui.history.unasked", "nodes", strings.Join(v.History.Unasked, ", ")), w)
}

// The columns of the list.
const (
	columnStarted = iota
	columnTitle
	columnUser
	columnSteps
	columnStatus
	columnCount
)

type row [columnCount]string

// buildList returns the table in h lines of w cells, scrolled to the selected run.
func (v View) buildList(w, h int) widget.Panel {
	runs := v.History.Runs
	rows := []row{{v.P.T("cmd.runs.col.started"), v.P.T("cmd.runs.col.title"), v.P.T("ui.history.col.user"), v.P.T("cmd.runs.col.steps"), v.P.T("cmd.runs.col.outcome")}}
	for _, r := range runs {
		rows = append(rows, v.buildRow(r))
	}
	widths := fitColumns(rows, w-2)
	lines := append(v.renderUnasked(w), "  "+v.T.S(theme.Dim, joinCells(rows[0], widths)))
	visible := max(1, h-len(lines))
	first := max(0, min(v.Selected-visible/2, len(runs)-visible))
	for i := first; i < min(len(runs), first+visible); i++ {
		lines = append(lines, widget.ListRow(v.T, zone.Target{Kind: zone.Row, Index: i}, i == v.Selected, joinCells(rows[i+1], widths), w))
	}
	title := v.P.T("ui.history.title.position", "at", v.Selected+1, "of", len(runs))
	return widget.Panel{Title: title, Note: v.formatState(), Lines: lines, Focused: true}
}

func (v View) buildRow(r runhistory.Run) row {
	if r.Unreadable != nil {
		return row{"?", text.Clean(r.ID), "?", "?", v.formatStatus(r)}
	}
	started, layout := r.Started.In(v.Now.Location()), "01-02 15:04"
	if started.Year() != v.Now.Year() {
		layout = time.DateOnly
	}
	return row{started.Format(layout), v.P.S(r.Title), text.Cut(v.formatUser(r), maxUserWidth), formatSteps(r), v.formatStatus(r)}
}

// fitColumns returns the widths of the columns within w cells. A dropped column has none; the details have its value.
func fitColumns(rows []row, w int) (widths [columnCount]int) {
	for _, r := range rows {
		for column, cell := range r {
			widths[column] = max(widths[column], text.Width(cell))
		}
	}
	wanted := min(widths[columnTitle], minTitleWidth)
	widths[columnTitle] = w
	for column, width := range widths {
		if column != columnTitle {
			widths[columnTitle] -= width + 2
		}
	}
	for _, column := range []int{columnUser, columnSteps} {
		if widths[columnTitle] < wanted {
			widths[columnTitle] += widths[column] + 2
			widths[column] = 0
		}
	}
	return widths
}

func joinCells(r row, widths [columnCount]int) string {
	var cells []string
	for column, cell := range r {
		switch {
		case widths[column] <= 0:
		case column == columnSteps:
			cells = append(cells, text.Right(cell, widths[column]))
		default:
			cells = append(cells, text.Left(cell, widths[column]))
		}
	}
	return strings.Join(cells, "  ")
}

func formatSteps(r runhistory.Run) string {
	return fmt.Sprintf("%d/%d", r.Done, r.Done+r.Left+len(r.Unknown))
}

func (v View) formatUser(r runhistory.Run) string {
	switch {
	case r.User == "":
		return v.P.T("ui.history.unknown")
	case r.Host == "":
		return text.Clean(r.User)
	}
	return text.Clean(r.User + "@" + r.Host)
}

// formatStatus returns the outcome of a run in the words of `novatui runs`. Only a verified success has a check mark.
func (v View) formatStatus(r runhistory.Run) string {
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
		if summary := r.Report.Summary; len(summary.StillDown) == 0 && !summary.KubernetesFails() && !summary.LoginsFail {
			mark, style = theme.Done, theme.Good
		}
	case r.Outcome == engine.OutcomeDone:
		id = "ui.history.status.unverified"
	case r.Outcome == engine.OutcomeFailed:
		mark, style = theme.Fail, theme.Bad
	case r.Outcome == engine.OutcomeUnknown:
		mark = theme.Unknown
	}
	return v.T.Status(mark, style, v.P.Or(id, text.Clean(string(r.Outcome))))
}

func (v View) wrap(token theme.Token, s string, w int) []string {
	if s == "" {
		return nil
	}
	lines := text.Wrap(s, max(1, w))
	for i, line := range lines {
		lines[i] = v.T.S(token, line)
	}
	return lines
}

// wrapMarked returns a text that hangs behind a mark.
func (v View) wrapMarked(mark theme.Mark, token theme.Token, s string, w int) []string {
	lead := v.T.S(token, v.T.Glyph(mark)) + " "
	return hang(lead, v.wrap(token, s, w-text.Width(lead)))
}

// hang returns lines with lead before the first, and as many spaces before the others.
func hang(lead string, lines []string) []string {
	for i, line := range lines {
		lines[i] = lead + line
		lead = text.Spaces(text.Width(lead))
	}
	return lines
}
