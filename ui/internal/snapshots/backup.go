package snapshots

import (
	"os"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// confirmBackup shows where a backup would go before it is taken: the file has the cluster's Secrets, and the key works
// on every tab.
func (p *screen) confirmBackup() {
	dir := p.listing.Dir
	if dir == "" { // The search for snapshots may take long.
		dir, _ = os.Getwd() // If it fails, so does the backup, and says why.
	}
	p.s.Open(overlay.NewConfirm(p.s.Kit, msg.M("ui.backup.title"), func(w int) []string {
		paint := widget.Painter{Kit: p.s.Kit}
		return slices.Concat(paint.Wrap(theme.Plain, msg.M("ui.backup.destination"), w),
			widget.Indent(paint.WrapText(theme.Strong, text.Clean(dir), w-2), 2), paint.Wrap(theme.Dim, msg.M("ui.backup.elsewhere"), w),
			paint.Wrap(theme.Warn, msg.M("ui.backup.secrets"), w))
	}, nil, func([]string) tea.Cmd {
		p.job.stop() // A backup lists again afterwards.
		p.closeChanges()
		return p.saveSnapshot()
	}))
}
