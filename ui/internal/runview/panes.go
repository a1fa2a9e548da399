package runview

import (
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
)

// quietAfter is how long a running step may print nothing before its pane says so.
const quietAfter = 10 * time.Second

// renderPanes returns n panes side by side, the focused one among them.
func (v View) renderPanes(n, w, h int) []string {
	if h < 3 {
		return v.renderZoomed(w, h)
	}
	first := max(0, min(v.Focus-n/2, len(v.Nodes)-n))
	panels := make([]widget.Panel, n)
	for i := range panels {
		panels[i] = v.buildPane(first+i, widget.ShareWidth(w, n, i)-widget.PanelFrame, h-2)
	}
	return widget.Row(v.Theme, w, h, panels...)
}

// renderZoomed returns the focused pane without side borders, which a selection with the mouse would copy.
func (v View) renderZoomed(w, h int) []string {
	pane := v.buildPane(v.Focus, w, h-1)
	title, note := v.Theme.Line(2)+" "+pane.Title+" ", " "+pane.Note
	edge := title + v.Theme.Line(w-text.Width(title)-text.Width(note)) + note
	return append([]string{text.Cut(edge, w)}, pane.Lines...)
}

// buildPane returns the pane of the i-th node with h lines of w cells inside.
func (v View) buildPane(i, w, h int) widget.Panel {
	node := v.Nodes[i]
	p, _ := v.measureProgress(node, v.Plan.Stages...)
	mark, token := p.style()
	name := theme.Strong
	if i == v.Focus {
		name = theme.Accent
	}
	title := v.Theme.S(token, v.Theme.Glyph(mark)) + " " + v.Theme.S(name, node.Name)
	if i == v.Focus && !v.Zoom { // The accent border is only a colour.
		title = v.Theme.S(theme.Accent, v.Theme.Glyph(theme.Cursor)) + " " + title
	}
	footer := v.renderFooter(i, w)
	footer = footer[:min(len(footer), (h+1)/3)]
	if i == v.Focus && v.Search != nil && h > 0 {
		footer = []string{v.Search(w)}
	}
	return widget.Panel{
		Title: title, Note: v.Theme.S(theme.Dim, v.describeProgress(node, p)), Focused: i == v.Focus, Zone: zone.Target{Kind: zone.Member, Index: i},
		Lines: append(node.Log.Pane(v.Raw).View(v.Theme, w, h-len(footer)), footer...),
	}
}

// describeProgress returns a word for how far node is with the whole run.
func (v View) describeProgress(node Node, p progress) string {
	switch {
	case p == running:
		return v.Printer.T("ui.execute.working", "d", v.formatDuration(v.Now.Sub(node.Since)))
	case p == failed:
		return v.Printer.T("ui.execute.nodefailed")
	case p == unknown:
		return v.Printer.T("common.unknown")
	case p == uninvolved:
		return v.Printer.T("ui.execute.looking")
	case p != pending:
		return v.Printer.T("ui.execute.nodedone")
	case v.Outcome != "":
		return v.Printer.T("ui.execute.nodeleft")
	}
	return v.Printer.T("ui.execute.waiting")
}

// renderFooter returns the lines below the output of the i-th node, the most important first.
func (v View) renderFooter(i, w int) []string {
	t, p, node := v.Theme, v.Printer, v.Nodes[i]
	var lines []string
	if percent, ok := readPercent(node.Note); ok {
		figure := text.Right(text.Int(percent)+"%", len(" 100%"))
		lines = append(lines, widget.Gauge(t, theme.Accent, percent, 100, w-len(figure))+figure)
	}
	if !node.Log.Pane(v.Raw).Following() {
		lines = append(lines, t.S(theme.Warn, p.T("ui.execute.notfollowing")))
	}
	if quiet := min(v.Now.Sub(node.Since), v.Now.Sub(node.LastOutput)); node.Step != "" && quiet >= quietAfter {
		lines = append(lines, t.S(theme.Warn, p.T("ui.run.quiet", "d", p.Duration(quiet))))
	}
	label, action := p.T("ui.run.hidden", "n", node.Log.Hidden()), "ui.run.key.raw"
	if v.Raw {
		label, action = p.T("ui.run.raw"), "ui.run.key.filtered"
	}
	if v.Raw || node.Log.Hidden() > 0 {
		hint := t.S(theme.Accent, keys.Label(keys.RawLog)) + " " + t.S(theme.Dim, p.T(action))
		if i != v.Focus || text.Width(label)+text.Width(hint)+2 > w {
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
func (v View) renderTabs(w int) string {
	named, short := make([]string, len(v.Nodes)), make([]string, len(v.Nodes))
	for i, node := range v.Nodes {
		p, _ := v.measureProgress(node, v.Plan.Stages...)
		short[i] = v.Theme.S(theme.Dim, strconv.Itoa(i+1)) + " " + v.renderGlyph(p.style())
		named[i] = short[i] + " " + node.Name
		if i == v.Focus {
			short[i] += " " + v.Theme.S(theme.Accent, node.Name)
			named[i] = short[i]
		}
	}
	if line := strings.Join(named, "   "); text.Width(line) <= w {
		return line
	}
	return text.Cut(strings.Join(short, "  "), w)
}
