package screens

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// planView draws a plan for review and for confirmation. It holds no state: the same planView always gives the same lines.
type planView struct {
	planterms.View
	recommended bool
	// selected is an index into Plan.Stages, which the screen calls steps.
	selected int
	// open shows the selected step instead of the list on a narrow screen, and on all its nodes on a wide one.
	open bool
	// busy is what the screen waits for, if anything.
	busy  msg.Msg
	ahead ahead
	now   time.Time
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
	// staleAfter is the age from which the screen suggests planning again.
	staleAfter = 5 * time.Minute
)

// render returns the review screen as at most h lines of at most w cells.
func (v planView) render(w, h int) []string { return v.arrange(w, h, w >= wideFrom && h >= tallFrom) }

// renderUncut returns the screen if h lines hold all its steps and warnings, so that a confirmation below it need not
// repeat them.
func (v planView) renderUncut(w, h int) ([]string, bool) {
	notes := append(v.renderUrgent(w-widget.PanelFrame), v.renderRemarks(w-widget.PanelFrame)...)
	needed := len(v.RenderTitle(w)) + 1 + len(v.renderTiles(w, true)) + len(v.Plan.Stages) + 1 + borderRows + len(notes) + borderRows
	if w < wideFrom || h < needed {
		return nil, false
	}
	return v.arrange(w, h, true), true
}

func (v planView) arrange(w, h int, boxed bool) []string {
	lines := v.RenderTitle(w)
	if status := v.renderStatus(); status != "" || boxed {
		lines = append(lines, text.Cut(status, w))
	}
	if len(v.Plan.Stages) == 0 { // A refused plan does nothing, so it has no loss, downtime or rollback.
		lines = append(lines, v.renderTileLines(w, v.buildPreflightTile())...)
		notes := slices.Concat(v.RenderFindings(w))
		return clip(append(lines, v.shorten(notes, h-len(lines), w, "ui.plan.more-checks")...), h)
	}
	lines = append(lines, v.renderTiles(w, boxed)...)
	warnings := v.renderWarnings(w, h-len(lines), boxed)
	lines = append(lines, v.renderSteps(w, h-len(lines)-len(warnings))...)
	return clip(append(lines, warnings...), h)
}

// renderStatus returns what is going on while the plan is shown, or nothing.
func (v planView) renderStatus() string {
	switch {
	case !v.busy.Zero():
		return v.T.Status(theme.Busy, theme.Accent, v.P.S(v.busy))
	case v.ahead.under:
		return v.T.Status(theme.Busy, theme.Accent, v.P.T("ui.plan.staging"))
	case v.ahead.ready:
		return v.T.Status(theme.Done, theme.Good, v.P.T("ui.plan.staged"))
	}
	return ""
}

// renderWarnings returns the notes in as many of h rows as they may take. Blocks, losses and warnings push the steps
// down to minStepRows. Remarks, which the confirmation repeats, only get the rows that the steps leave.
func (v planView) renderWarnings(w, h int, boxed bool) []string {
	inner, border := w, 0
	if boxed {
		inner, border = w-widget.PanelFrame, borderRows
	}
	lines := v.renderUrgent(inner)
	urgent := len(lines)
	lines = append(lines, v.renderRemarks(inner)...)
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
	return widget.Panel{Title: v.P.T("ui.plan.notes"), Lines: lines}.Render(v.T, w, len(lines)+border)
}

// shorten returns at most h lines. If some are left out, the last one is the message id, which says how to open them.
func (v planView) shorten(lines []string, h, w int, id string) []string {
	if len(lines) <= h || h <= 0 {
		return clip(lines, h)
	}
	return append(lines[:h-1:h-1], v.T.S(theme.Accent, text.Cut(v.P.T(id, "n", len(lines)-h+1), w)))
}

func clip(lines []string, h int) []string { return lines[:max(0, min(h, len(lines)))] }

// renderUrgent returns blocks, the loss, and warnings, the gravest first.
func (v planView) renderUrgent(w int) []string {
	blocks, warnings := v.RenderFindings(w)
	if v.Plan.Undoes != "" && len(blocks) > 0 && !v.IsRefused() {
		blocks = append(blocks, v.Wrap(theme.Accent, msg.M("ui.plan.rollback.allowed"), w)...)
	}
	var more []msg.Msg
	if v.ahead.err != nil {
		more = append(more, msg.M("ui.plan.not-staged", "why", engine.Explain(v.ahead.err)))
	}
	if age := v.now.Sub(v.Plan.CreatedAt); age > staleAfter && !v.Plan.CreatedAt.IsZero() {
		more = append(more, msg.M("ui.review.old", "age", v.P.Duration(age)))
	}
	return slices.Concat(blocks, v.renderLossNotes(w), warnings, v.RenderNotes(theme.Caution, theme.Warn, more, w))
}

// renderLossNotes returns the sentences of the loss for the warnings panel.
func (v planView) renderLossNotes(w int) (lines []string) {
	loss := v.Plan.Loss
	for i, m := range planterms.ListLossSentences(loss) {
		switch {
		case v.OmitIfChecked(m).Zero():
		case !loss.Seen.IsZero() && m.ID == "loss.reason.none-seen": // It is good news, but no proof.
			lines = append(lines, v.RenderNote(theme.Bullet, theme.Plain, m, w)...)
		case i > 0 || loss.Kind == dataloss.None && loss.Reason.Zero():
			lines = append(lines, v.RenderNote(theme.Caution, theme.Warn, m, w)...)
		case loss.Kind != dataloss.None:
			lines = append(lines, v.RenderNote(theme.Caution, planterms.ColourLoss(loss), m, w)...)
		case v.Plan.Destroys(): // Elsewhere nobody wonders why nothing is lost.
			lines = append(lines, v.RenderNote(theme.Done, theme.Good, m, w)...)
		}
	}
	return lines
}

// renderDiffs returns what the plan does to files.
func (v planView) renderDiffs(w int) []string {
	var lines []string
	for _, d := range v.Plan.Diffs {
		lines = append(lines, v.RenderNote(theme.Bullet, theme.Plain, d.Title, w)...)
		for _, line := range d.ListShown() {
			token := theme.Bad
			if strings.HasPrefix(line, "+") {
				token = theme.Good
			}
			lines = append(lines, "  "+v.T.S(token, text.Cut(text.Clean(line), w-2)))
		}
	}
	return lines
}

// renderRemarks returns what the plan says beyond the tiles and the line of no return.
func (v planView) renderRemarks(w int) []string {
	lines := slices.Concat(v.renderDiffs(w), v.RenderNote(theme.Advice, theme.Accent, v.Plan.Afterwards, w))
	if v.Plan.NoReturnAt() == 0 {
		lines = slices.Concat(lines, v.RenderNote(theme.Caution, theme.Warn, v.OmitIfChecked(v.Plan.NoReturn), w), v.RenderNote(theme.Bullet, theme.Dim, v.Plan.WayBack, w))
	}
	if !v.KeepsOldData() {
		lines = append(lines, v.RenderNote(theme.Bullet, theme.Dim, v.DescribeKept(), w)...)
	}
	return lines
}
