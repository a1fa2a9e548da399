package dashboard

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

// Space is the screen of what fills the database.
type Space struct {
	Renderer
	// Largest is the responding member with the largest database; zero where none responds.
	Largest       etcdops.NodeFacts
	GrowthPerHour int64
	GrowthKnown   bool

	Usage               etcdops.UsageFacts
	UsageAt             time.Time
	Measuring, Planning bool

	// Rankings have the rows that Query lets through. Focus is one of them, and Selected a row of that one.
	Rankings        []Ranking
	Query           string
	Focus, Selected int
}

// Render returns at most h lines of w cells: the totals, and below them four rankings.
func (s Space) Render(w, h int) []string {
	totals := s.buildTotals(w - widget.PanelFrame)
	lines := totals.Render(s.T, w, min(h, len(totals.Lines)+2))
	rest, u := h-len(lines), s.Usage
	if !u.Measured() {
		return lines
	}
	row := func(first, h int) []string {
		return widget.Row(s.T, w, h, s.buildRanking(first, widget.ShareWidth(w, 2, 0), h), s.buildRanking(first+1, widget.ShareWidth(w, 2, 1), h))
	}
	need := func(first int) int { return max(1, len(s.Rankings[first].Rows), len(s.Rankings[first+1].Rows)) + 2 }
	upper := min(need(0), max(rest-need(2), rest-rest/2))
	return slices.Concat(lines, row(0, upper), row(2, rest-upper))
}

// buildRanking returns the i-th ranking for a panel of w by h cells. Its largest row has a full bar.
func (s Space) buildRanking(i, w, h int) widget.Panel {
	rows, inner, cursor := s.Rankings[i].Rows, w-widget.PanelFrame, 0
	panel := widget.Panel{Title: s.P.T(s.Rankings[i].Title) + s.Query, Focused: i == s.Focus}
	if len(rows) == 0 {
		panel.Lines = []string{s.T.S(theme.Dim, s.P.T("ui.space.none"))}
		return panel
	}
	if panel.Focused {
		cursor = s.Selected
	}
	largest := slices.MaxFunc(rows, func(a, b RankedRow) int { return cmp.Compare(a.Bytes, b.Bytes) }).Bytes
	for y, line := range s.renderBars(convertRows(rows), largest, inner-2) {
		target := zone.Target{Kind: zone.Row, Name: s.Rankings[i].Title, Index: y}
		panel.Lines = append(panel.Lines, widget.ListRow(s.T, target, panel.Focused && y == cursor, line, inner))
	}
	panel.Lines = s.Window(panel.Lines, cursor, h-2)
	return panel
}

// RenderQuota returns a measured database in bars that are full at its quota: the whole, then its largest parts.
func (r Renderer) RenderQuota(u etcdops.UsageFacts, w int) []string {
	const maxParts = 6
	bars := append([]bar{{r.P.T("ui.space.size"), u.SizeBytes, theme.Bad}}, r.listKinds(u, maxParts)...)
	title := r.Wrap(theme.Strong, msg.M("ui.space.title-quota", "quota", r.P.Bytes(u.QuotaBytes)), w)
	return append(title, r.renderBars(bars, u.QuotaBytes, w)...)
}

func (s Space) buildTotals(w int) widget.Panel {
	panel := widget.Panel{Title: s.P.T("ui.space.title")}
	n, u := s.Largest, s.Usage
	if n.Node == "" {
		panel.Lines = s.WrapMarked(theme.Unknown, theme.Warn, theme.Plain, msg.M("ui.space.no-member"), w)
		return panel
	}
	size, quota := n.Endpoint.DBSize, n.Quota()
	bars := []bar{{s.P.T("ui.space.size"), size, warnIf(n.NearQuota())}}
	if u.Measured() {
		panel.Note = s.T.S(theme.Dim, s.P.T("ui.dash.usage.measured", "node", u.Node, "age", s.P.Age(s.Now.Sub(s.UsageAt))))
		bars = append(bars, bar{s.P.T("ui.space.live"), u.LiveBytes, theme.Accent},
			bar{s.P.T("ui.dash.usage.history"), u.HistoryBytes, theme.Warn}, bar{s.P.T("ui.dash.usage.unused"), u.FreeBytes, theme.Warn})
	}
	if quota > 0 {
		panel.Title = s.P.T("ui.space.title-quota", "quota", s.P.Bytes(quota))
	}
	panel.Lines = append(s.renderBars(bars, max(quota, size), w), s.formatGrowth(quota-size))
	switch {
	case s.Planning:
		panel.Lines = append(panel.Lines, s.T.Status(theme.Busy, theme.Accent, s.P.T("ui.space.planning")))
	case s.Measuring:
		panel.Lines = append(panel.Lines, s.T.Status(theme.Busy, theme.Accent, s.P.T("ui.dash.usage.measuring")))
	case u.Error != "":
		panel.Lines = append(panel.Lines, s.WrapMarked(theme.Caution, theme.Warn, theme.Plain, msg.M("ui.dash.usage.failed", "error", u.Error), w)...)
	}
	return panel
}

// formatGrowth returns how fast the database grows, and how long the given bytes last at that rate.
func (s Space) formatGrowth(left int64) string {
	const maxHours = 365 * 24
	switch {
	case !s.GrowthKnown:
		return s.T.S(theme.Dim, s.P.T("ui.space.growth.unknown"))
	case s.GrowthPerHour <= 0:
		return s.P.T("ui.space.growth.none")
	case left <= 0 || left/s.GrowthPerHour > maxHours:
		return s.P.T("ui.space.growth", "size", s.P.Bytes(s.GrowthPerHour))
	}
	until := time.Duration(float64(left) / float64(s.GrowthPerHour) * float64(time.Hour))
	return s.P.T("ui.space.growth.until", "size", s.P.Bytes(s.GrowthPerHour), "d", s.P.Age(until))
}
