package screens

import (
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// quietAfter is how long a running step may print nothing before its pane says so.
const quietAfter = 10 * time.Second

// renderPanes returns n panes side by side, the focused one among them.
func (v runView) renderPanes(n, w, h int) []string {
	if h < 3 {
		return v.renderZoomed(w, h)
	}
	first := max(0, min(v.focus-n/2, len(v.panes)-n))
	panels := make([]widget.Panel, n)
	for i := range panels {
		panels[i] = v.buildPane(first+i, widget.ShareWidth(w, n, i)-widget.PanelFrame, h-2)
	}
	return widget.Row(v.T, w, h, panels...)
}

// renderZoomed returns the focused pane without side borders, which a selection with the mouse would copy.
func (v runView) renderZoomed(w, h int) []string {
	pane := v.buildPane(v.focus, w, h-1)
	title, note := v.T.Line(2)+" "+pane.Title+" ", " "+pane.Note
	edge := title + v.T.Line(w-text.Width(title)-text.Width(note)) + note
	return append([]string{text.Cut(edge, w)}, pane.Lines...)
}

// buildPane returns the pane of the i-th node with h lines of w cells inside.
func (v runView) buildPane(i, w, h int) widget.Panel {
	pane := v.panes[i]
	p, _ := v.measureProgress(pane, v.run.plan.Stages...)
	mark, token := p.style()
	name := theme.Strong
	if i == v.focus {
		name = theme.Accent
	}
	title := v.T.S(token, v.T.Glyph(mark)) + " " + v.T.S(name, pane.node)
	if i == v.focus && !v.zoom { // The accent border is only a colour.
		title = v.T.S(theme.Accent, v.T.Glyph(theme.Cursor)) + " " + title
	}
	footer := v.renderFooter(i, w)
	footer = footer[:min(len(footer), (h+1)/3)]
	if i == v.focus && v.search != nil && h > 0 {
		footer = []string{v.T.S(theme.Accent, "/") + v.search.View(v.T.Glyph(theme.Caret), max(2, w-1))}
	}
	return widget.Panel{
		Title: title, Note: v.T.S(theme.Dim, v.describeProgress(pane, p)), Focused: i == v.focus, Zone: zone.Target{Kind: zone.Member, Index: i},
		Lines: append(pane.scrollback(v.raw).View(v.T, w, h-len(footer)), footer...),
	}
}

// describeProgress returns a word for how far a pane's node is with the whole run.
func (v runView) describeProgress(pane *pane, p nodeProgress) string {
	switch {
	case p == nodeRunning:
		return v.P.T("ui.execute.working", "d", v.formatDuration(v.now.Sub(v.run.findActivity(pane.node).since)))
	case p == nodeFailed:
		return v.P.T("ui.execute.nodefailed")
	case p == nodeUnknown:
		return v.P.T("common.unknown")
	case p == nodeUninvolved:
		return v.P.T("ui.execute.looking")
	case p != nodePending:
		return v.P.T("ui.execute.nodedone")
	case v.run.result.Outcome != "":
		return v.P.T("ui.execute.nodeleft")
	}
	return v.P.T("ui.execute.waiting")
}

// renderFooter returns the lines below the output of the i-th node, the most important first.
func (v runView) renderFooter(i, w int) []string {
	t, p, pane := v.T, v.P, v.panes[i]
	var lines []string
	if percent, ok := readPercent(v.run.findNote(pane.node)); ok {
		figure := text.Right(text.Int(percent)+"%", len(" 100%"))
		lines = append(lines, widget.Gauge(t, theme.Accent, percent, 100, w-len(figure))+figure)
	}
	if !pane.scrollback(v.raw).Following() {
		lines = append(lines, t.S(theme.Warn, p.T("ui.execute.notfollowing")))
	}
	active := v.run.findActivity(pane.node)
	if quiet := min(v.now.Sub(active.since), v.now.Sub(pane.lastOutput)); active.step != "" && quiet >= quietAfter {
		lines = append(lines, t.S(theme.Warn, p.T("ui.run.quiet", "d", p.Duration(quiet))))
	}
	label, action := p.T("ui.run.hidden", "n", pane.hidden), "ui.run.key.raw"
	if v.raw {
		label, action = p.T("ui.run.raw"), "ui.run.key.filtered"
	}
	if v.raw || pane.hidden > 0 {
		hint := v.FormatKey(keys.RawLog, action)
		if i != v.focus || text.Width(label)+text.Width(hint)+2 > w {
			hint = ""
		}
		lines = append(lines, widget.Spread(t.S(theme.Dim, label), hint, w))
	}
	for y := range lines {
		lines[y] = text.Cut(lines[y], w)
	}
	return lines
}

// renderTabs returns each node's number, mark and name, for when not all panes fit. If that is too long, only the
// focused node is named.
func (v runView) renderTabs(w int) string {
	named, short := make([]string, len(v.panes)), make([]string, len(v.panes))
	for i, pane := range v.panes {
		p, _ := v.measureProgress(pane, v.run.plan.Stages...)
		short[i] = v.T.S(theme.Dim, strconv.Itoa(i+1)) + " " + v.renderGlyph(p.style())
		named[i] = short[i] + " " + pane.node
		if i == v.focus {
			short[i] += " " + v.T.S(theme.Accent, pane.node)
			named[i] = short[i]
		}
	}
	if line := strings.Join(named, "   "); text.Width(line) <= w {
		return line
	}
	return text.Cut(strings.Join(short, "  "), w)
}

// readPercent returns how far a transfer is by its note.
func readPercent(note msg.Msg) (int64, bool) {
	switch percent := note.Args["percent"].(type) {
	case int64:
		return percent, true
	case float64: // through JSON
		return int64(percent), true
	}
	return 0, false
}
