package dashboard

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
)

// MaxCards is how many members get a card each. More get a table.
const MaxCards = 4

const (
	minCardWidth = 34
	cardHeight   = 9
	// chartsHeight is the least height of the charts, and listsHeight that of the panels below them.
	chartsHeight = 8
	listsHeight  = 7
	// sideBySide is the width from which two panels share a row.
	sideBySide = 100
)

// View is the screen of a healthy cluster.
type View struct {
	Renderer
	// Facts have the newest polls in them.
	Facts    etcdops.Facts
	Verdict  etcdops.Verdict
	Monitor  *monitor.Monitor
	Selected int
	// Table renders the endpoint status, which with AsTable takes the place of the cards. Query is its filter and order.
	Table   func(w int) []string
	AsTable bool
	Query   string
	// Warnings are those of the diagnosis; zero messages are skipped.
	Warnings []msg.Msg
	// Confirmed means that the polls agree with the diagnosis. Only then are its passed checks and Impact shown.
	Confirmed bool
	Impact    msg.Msg
	Events    []monitor.Event

	Usage     etcdops.UsageFacts
	UsageAt   time.Time
	Measuring bool
	// HasTabs means that the Space and Events tabs can be opened.
	HasTabs bool
}

// Render returns h lines of w cells. The members come first, then what needs attention; charts and events get the rest.
func (v View) Render(w, h int) []string {
	lines := v.renderMembers(w, h)
	rest := h - len(lines)
	if w < sideBySide {
		if rest >= chartsHeight+listsHeight+2 {
			lines = append(lines, v.buildUsage(w, chartsHeight).Render(v.T, w, chartsHeight)...)
		}
		return append(lines, v.buildAttention(w, h-len(lines)).Render(v.T, w, h-len(lines))...)
	}
	left, right := widget.ShareWidth(w, 2, 0), widget.ShareWidth(w, 2, 1)
	lists := max(listsHeight, rest/3, len(v.ListAttention(left-widget.PanelFrame))+2)
	if table := v.buildTable("ui.dash.endpoints", v.Table, w); !v.AsTable && rest-len(table.Lines)-2 >= lists+2*chartsHeight {
		lines = append(lines, table.Render(v.T, w, len(table.Lines)+2)...)
		rest = h - len(lines)
	}
	if rest >= chartsHeight+listsHeight {
		height := max(chartsHeight, rest-lists)
		lines = append(lines, widget.Beside(v.buildWrites(left, height).Render(v.T, left, height), v.renderStorage(right, height))...)
		rest -= height
	}
	return append(lines, widget.Row(v.T, w, rest, v.buildAttention(left, rest), v.buildEvents(right, rest))...)
}

// renderStorage returns what fills the database, and in the lines that this leaves the chart of fsyncs.
func (v View) renderStorage(w, h int) []string {
	const minChartHeight = 6
	usage := v.buildUsage(w, h)
	rest := h - len(usage.Lines) - 2
	if rest < minChartHeight || v.Selected >= len(v.Facts.Nodes) {
		return usage.Render(v.T, w, h)
	}
	return append(usage.Render(v.T, w, h-rest), v.buildFsyncs(w, rest).Render(v.T, w, rest)...)
}

func (v View) buildTable(title string, render func(w int) []string, w int) widget.Panel {
	return widget.Panel{Title: v.P.T(title) + v.Query, Lines: render(w - widget.PanelFrame), Focused: true}
}

func (v View) renderMembers(w, h int) []string {
	nodes := v.Facts.Nodes
	if !v.AsTable && w >= minCardWidth*len(nodes) && h >= cardHeight+listsHeight {
		cards := make([]widget.Panel, len(nodes))
		for i := range nodes {
			cards[i] = v.buildCard(i, widget.ShareWidth(w, len(nodes), i)-widget.PanelFrame)
		}
		return widget.Row(v.T, w, cardHeight, cards...)
	}
	table := v.Table
	if !v.AsTable {
		table = v.listMembers
	}
	panel := v.buildTable("ui.dash.members.title", table, w)
	return panel.Render(v.T, w, min(h, len(panel.Lines)+2))
}

// alignLabels returns the texts of message ids, dimmed and padded to one width, and that width.
func (v View) alignLabels(ids ...string) ([]string, int) {
	width := v.MeasureLabels(ids...)
	labels := make([]string, len(ids))
	for i, id := range ids {
		labels[i] = v.T.S(theme.Dim, text.Left(v.P.T(id), width))
	}
	return labels, width
}
