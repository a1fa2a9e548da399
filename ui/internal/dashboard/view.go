package dashboard

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/view/monitor"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/text"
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
	// Table, if set, renders the members in place of their cards.
	Table func(w int) []string
	// Warnings are those of the diagnosis; zero messages are skipped.
	Warnings []msg.Msg
	// Confirmed means that the polls agree with the diagnosis. Only then are its passed checks and Impact shown.
	Confirmed bool
	Impact    msg.Msg
	LogEvents []LogEvent

	Usage                 etcdops.UsageFacts
	UsageAt               time.Time
	CanMeasure, Measuring bool
}

// Render returns h lines of w cells. The members come first, then what needs attention; charts and events get the rest.
func (v View) Render(w, h int) []string {
	lines := v.renderMembers(w, h)
	rest := h - len(lines)
	if w < sideBySide {
		if rest >= chartsHeight+listsHeight+2 || (v.Measuring || v.Usage.Node != "") && rest >= chartsHeight+4 {
			lines = append(lines, v.buildUsage(w, chartsHeight).Render(v.T, w, chartsHeight)...)
		}
		return append(lines, v.buildAttention(w, h-len(lines)).Render(v.T, w, h-len(lines))...)
	}
	left, right := widget.ShareWidth(w, 2, 0), widget.ShareWidth(w, 2, 1)
	if rest >= chartsHeight+listsHeight {
		height := max(chartsHeight, rest*2/5)
		lines = append(lines, widget.Row(v.T, w, height, v.buildWrites(left, height), v.buildUsage(right, height))...)
		rest -= height
	}
	return append(lines, widget.Row(v.T, w, rest, v.buildAttention(left, rest), v.buildEvents(right))...)
}

func (v View) renderMembers(w, h int) []string {
	nodes := v.Facts.Nodes
	if v.Table == nil && w >= minCardWidth*len(nodes) && h >= cardHeight+listsHeight {
		cards := make([]widget.Panel, len(nodes))
		for i := range nodes {
			cards[i] = v.buildCard(i, widget.ShareWidth(w, len(nodes), i)-widget.PanelFrame)
		}
		return widget.Row(v.T, w, cardHeight, cards...)
	}
	table := v.Table
	if table == nil {
		table = v.listMembers
	}
	panel := widget.Panel{Title: v.P.T("ui.dash.members.title"), Lines: table(w - widget.PanelFrame), Focused: true}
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
