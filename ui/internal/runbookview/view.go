package runbookview

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/dashboard"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

const (
	// besideFrom is the width from which the members stand beside the steps, and wideFrom that from which the steps
	// have their status in words.
	besideFrom = 76
	wideFrom   = 112
	borderRows = 2
	// minStepRows is how many steps are listed at least, if any are.
	minStepRows = 3
	// minOverviewHeight is the height below which the selected step stands alone.
	minOverviewHeight = 14
	// minMembersWidth holds a panel with the node, state and leader of each member.
	minMembersWidth = 39
	gaugeWidth      = 12
	// staleAfter is the age of a probe at which the band says so. Probes of stopped members wait for timeouts.
	staleAfter = 20 * time.Second
)

// RenderBand implements screens.ManualRepair.
func (r *screen) RenderBand(w int) string {
	k, seen := r.s.Kit, r.seen
	if len(seen.Warnings) > 0 {
		var names []string
		for _, warning := range seen.Warnings {
			names = append(names, k.P.S(nameWarning(warning)))
		}
		return k.T.S(theme.Alarm, text.Left(" "+k.T.Glyph(theme.Caution)+" "+strings.Join(names, " · "), w))
	}
	if !r.isOnTop() {
		return ""
	}
	status := new(monitor.Monitor).Evaluate(seen.Facts, seen.Verdict, seen.Facts.CollectedAt)
	return dashboard.Renderer{Painter: widget.Painter{Kit: k}, Now: r.s.Now()}.RenderBand(status, staleAfter, w)
}

func (r *screen) Lines(w, h int) []string {
	lines := []string{r.renderTitle(w)}
	if !r.zoomed && h >= minOverviewHeight {
		lines = append(lines, r.renderOverview(w, h-1-borderRows)...)
	}
	return append(lines, r.renderDetail(r.buildDetail(w), w, h-len(lines))...)
}

func (r *screen) renderTitle(w int) string {
	k, done, all := r.s.Kit, len(r.seen.ObservedAt), r.plan.Book.CountObservable()
	title := k.T.S(theme.Strong, k.P.S(r.plan.Title))
	switch {
	case r.rollingBack:
		title = widget.Badge(k.T, theme.Warn, k.P.T("ui.manual.badge.rollback")) + " " + title
	case r.isFinished():
		title = widget.Badge(k.T, theme.Good, k.P.T("ui.manual.badge.done")) + " " + title
	}
	progress := k.P.T("ui.manual.observed", "done", done, "all", all)
	if w >= wideFrom {
		progress = widget.Gauge(k.T, theme.Good, int64(done), int64(all), gaugeWidth) + " " + progress
	}
	return widget.Spread(title, progress, w)
}

// renderOverview returns the steps and the members in those of h rows that the tallest step leaves, so that the layout
// stays while the cursor moves.
func (r *screen) renderOverview(w, h int) []string {
	rows, tallest := r.listRows(), 0
	for _, row := range rows {
		tallest = max(tallest, len(r.buildStepDetail(row, w).join()))
	}
	if w < besideFrom {
		table := r.renderMembers(w)
		return append(r.renderSteps(w, max(minStepRows, h-tallest-len(table))), table...)
	}
	least := max(minStepRows, len(r.seen.Facts.Nodes)+1) + borderRows
	height := max(least, min(len(rows)+borderRows, max(h-tallest, h/4)))
	right := max(minMembersWidth, w*9/20)
	steps := widget.Panel{Title: r.s.P.T("ui.manual.steps"), Lines: r.renderSteps(w-right-widget.PanelFrame, height-borderRows), Focused: !r.onWarning}
	if len(steps.Lines) < len(rows) {
		steps.Note = r.s.T.S(theme.Dim, fmt.Sprintf("%d/%d", r.at+1, len(rows)))
	}
	table := widget.Panel{Title: r.s.P.T("ui.dash.members.title"), Lines: r.renderMembers(right - widget.PanelFrame)}
	lines := steps.Render(r.s.T, w-right, height)
	for i, line := range table.Render(r.s.T, right, height) {
		lines[i] += line
	}
	return lines
}

// renderMembers returns the member table. A diagnosis cannot tell which of two clusters is the wrong one, but the
// runbook can.
func (r *screen) renderMembers(w int) []string {
	probe := r.seen.Probe
	probe.Verdict.Members = slices.Clone(probe.Verdict.Members)
	for i, m := range probe.Verdict.Members {
		if slices.ContainsFunc(r.seen.Warnings, func(w runbook.Warning) bool { return w.Kind == runbook.SecondCluster && w.Node == m.Node }) {
			probe.Verdict.Members[i].State = nodeops.StateWrongCluster
		}
	}
	return r.s.RenderMembers(probe, w)
}

// renderSteps returns at most h rows around the selected one.
func (r *screen) renderSteps(w, h int) []string {
	const cursorWidth, wordsFrom = 2, 56
	k, rows := r.s.Kit, r.listRows()
	lines := formatRows(k, rows)
	for i, row := range rows {
		s, label := r.findStatus(i, row), ""
		if s.label != "" && w >= wordsFrom {
			label = k.T.S(s.token, k.P.T(s.label))
		}
		line := widget.Spread(k.T.S(s.token, k.T.Glyph(s.mark))+" "+lines[i], label, w-cursorWidth)
		lines[i] = widget.ListRow(k.T, zone.Target{Kind: zone.Row, Index: i}, i == r.at && !r.onWarning, line, w)
	}
	top := max(0, min(r.at-h/2, len(lines)-h))
	return lines[top:min(len(lines), top+h)]
}

// renderDetail returns the detail in h lines between two rules. It has no side borders and no padding, which a selection
// with the mouse would copy. Commands stand in full or not at all.
func (r *screen) renderDetail(d detail, w, h int) []string {
	k, task := r.s.Kit, r.findTask()
	panel := widget.Panel{Title: k.P.S(task.title), Focused: r.onWarning}
	if r.onWarning {
		panel.Title = k.P.T("ui.manual.warning")
	} else if s := r.findStatus(r.at, r.listRows()[r.at]); s.label != "" {
		panel.Note = k.T.Status(s.mark, s.token, k.P.T(s.label))
	}
	rules, rows := panel.Render(k.T, w, borderRows), h-borderRows
	if rows < 1 || rules == nil {
		return nil
	}
	lines := d.join()
	if len(lines) > rows {
		lines = slices.Concat(d.before, d.commands, d.after)
	}
	if len(d.commands) > 0 && (len(lines) > rows || d.tooWide) {
		hint := msg.M("ui.manual.too-long", "n", len(d.commands), "zoom", !r.zoomed && !d.tooWide)
		d.commands = indent(wrap(k, theme.Accent, hint, w-indentWidth))
		if lines = d.join(); len(lines) > rows {
			lines = slices.Concat(d.before, d.commands, d.after)
		}
	}
	if len(lines) > rows {
		lines = append(lines[:rows-1], k.T.S(theme.Accent, "  "+k.P.T("ui.manual.more", "n", len(lines)-rows+1)))
	}
	if len(task.commands) > 0 { // The terminal gets the mouse.
		rules[1] = zone.Target{Kind: zone.Command}.Mark(rules[1])
	}
	return slices.Concat(rules[:1], lines, make([]string, rows-len(lines)), rules[1:])
}

// maxTextWidth is the widest that a sentence of a runbook gets.
const maxTextWidth = 110

// wrap returns a message in lines of at most w cells.
func wrap(k overlay.Kit, token theme.Token, m msg.Msg, w int) []string {
	return widget.Painter{Kit: k}.Wrap(token, m, min(w, maxTextWidth))
}

// wrapMarked is wrap behind a mark. Only a warning is coloured throughout.
func wrapMarked(k overlay.Kit, mark theme.Mark, token theme.Token, m msg.Msg, w int) []string {
	p, body := widget.Painter{Kit: k}, theme.Plain
	if token == theme.Warn {
		body = token
	}
	return p.WrapMarked(mark, token, body, m, min(w, maxTextWidth+text.Width(p.FormatMark(mark, token))))
}
