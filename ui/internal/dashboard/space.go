package dashboard

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/objects"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/text"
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
}

// Render returns at most h lines of w cells: the totals, and below them four rankings.
func (s Space) Render(w, h int) []string {
	totals := s.buildTotals(w - widget.PanelFrame)
	lines := totals.Render(s.T, w, min(h, len(totals.Lines)+2))
	rest, u := h-len(lines), s.Usage
	if !u.Measured() {
		return lines
	}
	largest := make([]bar, len(u.Largest))
	for i, object := range u.Largest {
		largest[i] = bar{text.Clean(object.String()), object.Bytes, theme.Accent}
	}
	rank := func(title string, bars []bar, column int) widget.Panel {
		if len(bars) == 0 {
			return widget.Panel{Title: s.P.T(title), Lines: []string{s.T.S(theme.Dim, s.P.T("ui.space.none"))}}
		}
		return widget.Panel{Title: s.P.T(title), Lines: s.renderBars(bars, u.LiveBytes, widget.ShareWidth(w, 2, column)-widget.PanelFrame)}
	}
	upper := rest - rest/2
	lines = append(lines, widget.Row(s.T, w, upper, rank("ui.space.kinds", convertShares(u.Kinds), 0), rank("ui.space.namespaces", convertShares(u.Namespaces), 1))...)
	return append(lines, widget.Row(s.T, w, rest-upper, rank("ui.space.writers", convertShares(u.Writers), 0), rank("ui.space.largest", largest, 1))...)
}

// convertShares returns a bar for the live data of each share, the largest first.
func convertShares(shares []objects.Share) []bar {
	bars := make([]bar, len(shares))
	for i, share := range shares {
		bars[i] = bar{text.Clean(share.Name), share.Bytes, theme.Accent}
	}
	slices.SortStableFunc(bars, func(a, b bar) int { return cmp.Compare(b.bytes, a.bytes) })
	return bars
}

func (s Space) buildTotals(w int) widget.Panel {
	panel := widget.Panel{Title: s.P.T("ui.space.title"), Focused: true}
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
