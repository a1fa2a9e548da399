package dashboard

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// buildWrites returns the chart of revisions per second for a panel of w by h cells.
func (v View) buildWrites(w, h int) widget.Panel {
	values, now := v.Monitor.WriteRate(), v.P.T("ui.dash.now")
	if served, ok := v.Facts.Served(); ok {
		now = v.P.T("ui.dash.revision", "revision", strconv.FormatInt(served.Revision, 10))
	}
	panel := widget.Panel{Title: v.P.T("ui.dash.writes.title"), Note: unknown, Lines: v.renderChart(theme.Accent, values, now, w, h)}
	if len(values) > 0 && !math.IsNaN(values[len(values)-1]) {
		panel.Note = v.P.T("ui.dash.per-second", "v", int(math.Ceil(values[len(values)-1])))
	}
	return panel
}

// buildFsyncs returns the chart of the selected member's fsync durations.
func (v View) buildFsyncs(w, h int) widget.Panel {
	node := v.Facts.Nodes[v.Selected].Node
	millis := slices.Clone(v.Monitor.FsyncLatency(node))
	for i := range millis {
		millis[i] *= 1000
	}
	_, slow := v.Monitor.SlowFsyncPercent(node)
	return widget.Panel{Title: v.P.T("ui.dash.fsync.title", "node", node), Lines: v.renderChart(warnIf(slow), millis, v.P.T("ui.dash.now"), w, h)}
}

// renderChart returns a series with its axes, for a panel of w by h cells.
func (v View) renderChart(token theme.Token, values []float64, now string, w, h int) []string {
	const axisWidth = 6
	columns := w - widget.PanelFrame - axisWidth
	top := roundUp(findPeak(values, columns))
	lines := widget.Chart(v.T, token, values, top, columns, h-3)
	for y, line := range lines {
		tick := ""
		switch y {
		case 0:
			tick = strconv.Itoa(int(top))
		case len(lines) - 1:
			tick = "0"
		}
		lines[y] = v.T.S(theme.Dim, text.Right(tick, axisWidth-1)) + " " + line
	}
	span := "-" + v.P.Age(time.Duration(columns)*monitor.Step)
	return append(lines, text.Spaces(axisWidth)+v.T.S(theme.Dim, widget.Spread(span, now, columns)))
}

// roundUp returns the next of 10, 20, 50, 100 and so on.
func roundUp(value float64) float64 {
	for power := 10.0; ; power *= 10 {
		for _, factor := range []float64{1, 2, 5} {
			if value <= factor*power {
				return factor * power
			}
		}
	}
}

type bar struct {
	label string
	bytes int64
	token theme.Token
}

// buildUsage returns what fills the database: by kind once that was measured, and until then as etcd's status has it.
func (v View) buildUsage(w, h int) widget.Panel {
	w -= widget.PanelFrame
	panel := widget.Panel{Title: v.P.T("ui.dash.usage.title")}
	if v.Selected >= len(v.Facts.Nodes) {
		return panel
	}
	n := v.Facts.Nodes[v.Selected]
	size, quota := n.Endpoint.DBSize, n.Quota()
	bars := []bar{{v.P.T("ui.dash.usage.in-use"), size - n.Endpoint.FreeInside(), theme.Accent}, {v.P.T("ui.dash.usage.free"), n.Endpoint.FreeInside(), theme.Warn}}
	var footer []string
	switch u := v.Usage; {
	case v.Measuring:
		footer = append(footer, v.T.Status(theme.Busy, theme.Accent, v.P.T("ui.dash.usage.measuring")))
	case u.Error != "":
		footer = append(footer, v.WrapMarked(theme.Caution, theme.Warn, theme.Plain, msg.M("ui.dash.usage.failed", "error", u.Error), w)...)
	case u.Measured():
		size, quota, bars = u.SizeBytes, 0, v.listKinds(u, h-3) // Beside the quota, all kinds would look alike.
		footer = []string{v.T.S(theme.Dim, v.P.T("ui.dash.usage.measured", "node", u.Node, "age", v.P.Age(v.Now.Sub(v.UsageAt))))}
	case v.HasTabs:
		footer = append(footer, v.FormatKey(keys.SpaceTab, "ui.dash.key.usage"))
	}
	if size == 0 {
		return panel
	}
	if panel.Note = v.P.Bytes(size); quota > 0 {
		panel.Note = v.P.T("ui.dash.usage.of", "size", panel.Note, "quota", v.P.Bytes(quota))
	}
	panel.Lines = append(v.renderBars(bars, max(quota, size), w), footer...)
	return panel
}

// renderBars returns a line of w cells for each bar, whose gauge is full at limit.
func (v Renderer) renderBars(bars []bar, limit int64, w int) []string {
	labelWidth := 0
	for _, b := range bars {
		labelWidth = max(labelWidth, min(w*3/5, text.Width(b.label)))
	}
	lines := make([]string, len(bars))
	for i, b := range bars {
		lines[i] = text.Left(b.label, labelWidth) + "  " +
			v.withValue(w-labelWidth-2, theme.Plain, v.P.Bytes(b.bytes), func(w int) string { return widget.Gauge(v.T, b.token, b.bytes, limit, w) })
	}
	return lines
}

// listKinds returns at most n bars that add up to the size of the database.
func (v Renderer) listKinds(u etcdops.UsageFacts, n int) []bar {
	bars := convertRows(ListRankings(u)[0].Rows)[:max(0, min(len(u.Kinds), n-3))]
	other := u.LiveBytes
	for _, kind := range bars {
		other -= kind.bytes
	}
	return append(bars, bar{v.P.T("ui.dash.usage.other"), max(0, other), theme.Accent},
		bar{v.P.T("ui.dash.usage.history"), u.HistoryBytes, theme.Warn}, bar{v.P.T("ui.dash.usage.unused"), u.FreeBytes, theme.Warn})
}
