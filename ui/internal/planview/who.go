package planview

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/view/snapshotview"
	"github.com/novatui/novatui/ui/theme"
)

// RenderLostChanges returns whose changes a restore discards, and what was searched to find out.
func (v View) RenderLostChanges(a snapshotview.Attribution, w int) []string {
	renderList := func(items []msg.Msg) []string {
		var notes []note
		for _, item := range items {
			notes = append(notes, note{theme.Bullet, theme.Dim, item})
		}
		return v.renderNotes(notes, w)
	}
	var lines []string
	for _, part := range [][]msg.Msg{a.Summary, a.Uncertain} {
		if len(part) > 0 {
			lines = slices.Concat(lines, v.wrap(theme.Strong, part[0], w), renderList(part[1:]), []string{""})
		}
	}
	return slices.Concat(
		lines,
		v.wrap(theme.Dim, msg.M("ui.snapshots.who.searched"), w), renderList(a.Searched), []string{""},
		v.wrap(theme.Plain, a.Next, w),
	)
}
