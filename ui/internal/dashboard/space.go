package dashboard

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

// Space is the screen of what fills the database.
type Space struct {
	Renderer
	// Largest is the responding member with the largest database; zero where none responds.
	Largest       nodeops.NodeFacts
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

// Render returns at most h lines of w cells: the totals, and below them the rankings in up to two rows.
func (s Space) Render(w, h int) []string {
	totals := s.buildTotals(w - widget.PanelFrame)
	lines := totals.Render(s.T, w, min(h, len(totals.Lines)+2))
	rest, u := h-len(lines), s.Usage
	if !u.Measured() {
		return lines
	}
	// row returns the rankings from first on, two at most.
	row := func(first, h int) []string {
		panels := make([]widget.Panel, min(2, len(s.Rankings)-first))
		for i := range panels {
			panels[i] = s.buildRanking(first+i, widget.ShareWidth(w, len(panels), i), h)
		}
		return widget.Row(s.T, w, h, panels...)
	}
	if len(s.Rankings) <= 2 {
		return append(lines, row(0, rest)...)
	}
	need := func(rankings []Ranking) int {
		return max(1, len(rankings[0].Rows), len(rankings[len(rankings)-1].Rows)) + 2
	}
	upper := min(need(s.Rankings[:2]), max(rest-need(s.Rankings[2:]), rest-rest/2))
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
	panel.Lines = s.renderBars([]bar{{s.P.T("ui.space.size"), size, warnIf(n.NearQuota())}}, max(quota, size), w)
	if u.Measured() {
		panel.Note = s.T.S(theme.Dim, s.P.T("ui.dash.usage.measured", "node", u.Node, "age", s.P.Age(s.Now.Sub(s.UsageAt))))
		panel.Lines = append(panel.Lines, s.renderParts(w)...)
	}
	if quota > 0 {
		panel.Title = s.P.T("ui.space.title-quota", "quota", s.P.Bytes(quota))
	}
	panel.Lines = append(panel.Lines, s.formatGrowth(quota-size))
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

// renderParts returns one bar that the parts of the database fill together, and its legend. Beside the quota each part
// would be a single cell. The parts differ in shape too, for a terminal without colours.
func (s Space) renderParts(w int) []string {
	u := s.Usage
	parts := []bar{
		{s.P.T("ui.space.live"), u.LiveBytes, theme.Accent}, {s.P.T("ui.dash.usage.history"), u.HistoryBytes, theme.Warn},
		{s.P.T("ui.dash.usage.unused"), u.FreeBytes, theme.Dim},
	}
	total := max(1, u.LiveBytes+u.HistoryBytes+u.FreeBytes)
	lines, sum := []string{"", ""}, int64(0)
	for i, glyph := range []string{"█", "▄", "▁"} {
		part := parts[i]
		sum += part.bytes
		end := min(w, int(math.Round(float64(sum)/float64(total)*float64(w))))
		lines[0] += s.T.S(part.token, strings.Repeat(glyph, max(0, end-text.Width(lines[0]))))
		entry := s.T.S(part.token, glyph) + " " + part.label + " " + s.P.Bytes(part.bytes)
		if last := len(lines) - 1; text.Width(lines[last]+entry) <= w {
			lines[last] += entry + "   "
		} else {
			lines = append(lines, entry+"   ")
		}
	}
	return lines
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
