package screens

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// otherKeys leads to a further etcd of the same machines, where there is one.
func (d *Diagnose) otherKeys() keys.Map {
	if len(d.s.Facts.OtherEtcd()) == 0 || d.s.Run.IsActive() {
		return nil
	}
	return keys.Map{{Action: keys.Other, Help: "ui.key.other", Foot: true}}
}

// otherLines says that there is one: whoever looks for it does not find it in the table.
func (d *Diagnose) otherLines(w int) []string {
	units := d.s.Facts.OtherEtcd()
	if len(units) == 0 || d.s.IsOffline() {
		return nil
	}
	return d.s.paint().Paragraph(theme.Dim, msg.M("ui.other.there", "units", units, "key", keys.Label(keys.Other)), w, 2)
}

// goOther leaves for it; of several the operator chooses one.
func (d *Diagnose) goOther() tea.Cmd {
	to := func(unit string) tea.Cmd { return func() tea.Msg { return Leave{Other: unit} } }
	units := d.s.Facts.OtherEtcd()
	if len(units) == 1 {
		return to(units[0])
	}
	items := make([]overlay.Item, 0, len(units))
	for _, unit := range slices.Clone(units) {
		items = append(items, overlay.Item{Label: msg.Raw(unit), Do: func() tea.Cmd { return to(unit) }})
	}
	d.s.Open(overlay.NewMenu(d.s.Kit, msg.M("ui.other.which"), msg.Msg{}, items))
	return nil
}
