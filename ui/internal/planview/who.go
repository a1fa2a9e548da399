package planview

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/snapshotview"
	"github.com/novatui/novatui/ui/theme"
)

// RenderLostChanges returns whose changes a restore discards, and what was searched to find out.
func (v View) RenderLostChanges(a snapshotview.Attribution, w int) []string {
	if len(a.Summary) == 0 {
		return nil
	}
	renderList := func(items []msg.Msg) []string {
		var notes []note
		for _, item := range items {
			notes = append(notes, note{theme.Bullet, theme.Dim, item})
		}
		return v.renderNotes(notes, w)
	}
	return slices.Concat(
		v.wrap(theme.Strong, a.Summary[0], w), renderList(a.Summary[1:]), []string{""},
		v.wrap(theme.Dim, msg.M("ui.snapshots.who.searched"), w), renderList(a.Searched), []string{""},
		v.wrap(theme.Plain, a.Next, w),
	)
}
