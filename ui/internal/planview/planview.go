// Package planview draws a plan for review and for confirmation. It holds no state: the same View always gives the
// same lines.
package planview

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// Staging is how far the nodes are with the steps that run while the plan is read.
type Staging int

// The states of staging.
const (
	NotStaged Staging = iota
	StagingNow
	Staged
)

// View is a plan and the state of the screen that shows it.
type View struct {
	P *text.Printer
	T *theme.Theme

	Plan engine.Plan
	// Source is the snapshot that the plan restores. It has no Path if there is none.
	Source etcdops.Snapshot
	// Selected is an index into Plan.Stages, which the screen calls steps.
	Selected int
	// Open shows the selected step instead of the list on a narrow screen, and on all its nodes on a wide one.
	Open bool
	// Busy is what the screen waits for, if anything.
	Busy       msg.Msg
	Staging    Staging
	StagingErr error
	Now        time.Time
}

const (
	// wideFrom is the width from which the tiles have borders and the selected step stands beside the list.
	wideFrom = 112
	// tallFrom is the height from which tiles and warnings have borders.
	tallFrom = 26
	// borderRows is the height of a panel's borders.
	borderRows = 2
	// minStepRows is the height that the list of steps keeps when warnings need the rest.
	minStepRows = 3 + borderRows
	// minPathWidth is the least of a snapshot's path that is worth showing beside the title.
	minPathWidth = 24
	// staleAfter is the age from which the screen suggests planning again.
	staleAfter = 5 * time.Minute
)

// Render returns the review screen as at most h lines of at most w cells.
func (v View) Render(w, h int) []string { return v.render(w, h, w >= wideFrom && h >= tallFrom) }

// RenderUncut returns the screen if h lines hold all its steps and warnings, so that a confirmation below it need not
// repeat them.
func (v View) RenderUncut(w, h int) ([]string, bool) {
	notes := v.renderNotes(append(v.collectWarnings(), v.collectRemarks()...), w-widget.PanelFrame)
	needed := len(v.RenderTitle(w)) + 1 + len(v.renderTiles(w, true)) + len(v.Plan.Stages) + 1 + borderRows + len(notes) + borderRows
	if w < wideFrom || h < needed {
		return nil, false
	}
	return v.render(w, h, true), true
}

func (v View) render(w, h int, boxed bool) []string {
	lines := v.RenderTitle(w)
	if status := v.renderStatus(); status != "" || boxed {
		lines = append(lines, text.Cut(status, w))
	}
	if len(v.Plan.Stages) == 0 { // A refused plan does nothing, so it has no loss, downtime or rollback.
		lines = append(lines, v.renderTileLines(w, v.buildPreflightTile())...)
		notes := v.renderNotes(v.collectFindings(), w)
		return clip(append(lines, v.shorten(notes, h-len(lines), w, "ui.plan.more-checks")...), h)
	}
	lines = append(lines, v.renderTiles(w, boxed)...)
	warnings := v.renderWarnings(w, h-len(lines), boxed)
	lines = append(lines, v.renderSteps(w, h-len(lines)-len(warnings))...)
	return clip(append(lines, warnings...), h)
}

// RenderTitle returns the plan's title and its source, on one line if both fit.
func (v View) RenderTitle(w int) []string {
	title := v.P.S(v.Plan.Title)
	lines := v.style(theme.Strong, text.WrapMax(title, w, 2))
	if v.Source.Path == "" {
		return lines
	}
	node, facts := v.formatSourceNode(), v.describeSource()
	pathWidth := w - text.Width(node+facts)
	if beside := pathWidth - text.Width(title) - 2; beside >= minPathWidth && len(lines) == 1 {
		return []string{lines[0] + "  " + node + text.End(text.Clean(v.Source.Path), beside) + facts}
	}
	// Names of snapshots differ at their end.
	return append(lines, text.Cut(node+text.End(text.Clean(v.Source.Path), max(pathWidth, minPathWidth/2))+facts, w))
}

// formatSourceNode returns what precedes the source's path.
func (v View) formatSourceNode() string {
	if v.Source.Node == etcdops.LocalNode {
		return v.P.T("ui.plan.source.local") + ": "
	}
	return text.Clean(v.Source.Node) + ":"
}

// describeSource returns the result of the snapshot's checksum and its revision, each after a separator.
func (v View) describeSource() string {
	separator := v.T.S(theme.Dim, " · ")
	checksum := v.T.Status(theme.Unknown, theme.Warn, v.P.T("ui.plan.source.unknown"))
	switch v.Source.Hash {
	case etcdops.HashOK:
		checksum = v.T.Status(theme.Done, theme.Good, v.P.T("ui.plan.source.verified"))
	case etcdops.HashBad:
		checksum = v.T.Status(theme.Fail, theme.Bad, v.P.T("ui.plan.source.bad"))
	case etcdops.HashMissing:
		checksum = v.T.Status(theme.Caution, theme.Warn, v.P.T("ui.plan.source.missing"))
	}
	if v.Source.Revision == 0 {
		return separator + checksum
	}
	return separator + v.P.T("ui.plan.source.revision", "revision", v.Source.Revision) + separator + checksum
}

// renderStatus returns what is going on while the plan is shown, or nothing.
func (v View) renderStatus() string {
	switch {
	case !v.Busy.Zero():
		return v.T.Status(theme.Busy, theme.Accent, v.P.S(v.Busy))
	case v.Staging == StagingNow:
		return v.T.Status(theme.Busy, theme.Accent, v.P.T("ui.plan.staging"))
	case v.Staging == Staged:
		return v.T.Status(theme.Done, theme.Good, v.P.T("ui.plan.staged"))
	}
	return ""
}

// renderWarnings returns the notes in as many of h rows as they may take. Blocks, losses and warnings push the steps
// down to minStepRows. Remarks, which the confirmation repeats, only get the rows that the steps leave.
func (v View) renderWarnings(w, h int, boxed bool) []string {
	inner, border := w, 0
	if boxed {
		inner, border = w-widget.PanelFrame, borderRows
	}
	lines := v.renderNotes(v.collectWarnings(), inner)
	urgent := len(lines)
	lines = append(lines, v.renderNotes(v.collectRemarks(), inner)...)
	if len(lines) == 0 {
		return nil
	}
	h -= border
	spare := h - borderRows - len(v.Plan.Stages) - min(1, v.Plan.NoReturnAt())
	rows := max(1, spare, min(urgent+1, max(2, h-minStepRows)))
	lines = v.shorten(lines, rows, inner, "ui.plan.more-notes")
	if !boxed {
		return lines
	}
	return widget.Panel{Title: v.P.T("ui.plan.warnings"), Lines: lines}.Render(v.T, w, len(lines)+border)
}

// shorten returns at most h lines. If some are left out, the last one is the message id, which says how to open them.
func (v View) shorten(lines []string, h, w int, id string) []string {
	if len(lines) <= h || h <= 0 {
		return clip(lines, h)
	}
	return append(lines[:h-1:h-1], v.T.S(theme.Accent, text.Cut(v.P.T(id, "n", len(lines)-h+1), w)))
}

// wrap returns a whole message as lines of at most w cells.
func (v View) wrap(token theme.Token, m msg.Msg, w int) []string {
	if m.Zero() {
		return nil
	}
	return v.style(token, text.Wrap(v.P.Whole(m), w))
}

func (v View) style(token theme.Token, lines []string) []string {
	for i, line := range lines {
		lines[i] = v.T.S(token, line)
	}
	return lines
}

// measureLabels returns the width of a column for the messages ids, with a gap after it.
func (v View) measureLabels(ids ...string) int {
	width := 0
	for _, id := range ids {
		width = max(width, text.Width(v.P.T(id)))
	}
	return width + 2
}

// label returns lines beside the message id, which gets a column of the given width.
func (v View) label(id string, width int, lines []string) []string {
	return widget.Hang(v.T.S(theme.Dim, text.Left(v.P.T(id), width)), lines)
}

func clip(lines []string, h int) []string { return lines[:max(0, min(h, len(lines)))] }
