package fixlist

import (
	"sync/atomic"

	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
)

// Progress is how far a recovery is. The backend updates it while the screen is drawn.
type Progress struct{ done, total atomic.Uint64 }

// Update implements backend.PlanRequest.Progress.
func (p *Progress) Update(done, total uint64) {
	p.total.Store(total)
	p.done.Store(done)
}

// Restart returns Update for a recovery that begins.
func (p *Progress) Restart() func(done, total uint64) {
	p.Update(0, 0)
	return p.Update
}

// Render returns the note of a panel that waits for a plan. p is nil for a plan without a recovery.
func (p *Progress) Render(t *theme.Theme, printer *text.Printer) string {
	const barWidth = 12
	if p == nil {
		return t.Status(theme.Busy, theme.Accent, printer.T("ui.incident.planning"))
	}
	done, total := p.done.Load(), p.total.Load()
	switch {
	case total == 0:
		return t.Status(theme.Busy, theme.Accent, printer.T("recovery.downloading"))
	case done >= total:
		return t.Status(theme.Busy, theme.Accent, printer.T("ui.incident.planning"))
	}
	percent := int64(float64(done) / float64(total) * 100)
	return widget.Gauge(t, theme.Accent, percent, 100, barWidth) + " " + t.S(theme.Accent, printer.T("recovery.percent", "percent", percent))
}
