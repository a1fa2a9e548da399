package screens

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// nodePicker is the overlay in which the operator selects the Node objects to delete. None is selected at first.
type nodePicker struct {
	overlay.Kit
	names    []string
	selected map[string]bool
	cursor   int
	confirm  func(names []string) tea.Cmd
}

// newNodePicker returns a picker among names, which must not be empty. confirm gets at least one of them.
func newNodePicker(k overlay.Kit, names []string, confirm func(names []string) tea.Cmd) *nodePicker {
	return &nodePicker{Kit: k, names: names, selected: map[string]bool{}, confirm: confirm}
}

func (p *nodePicker) listSelected() []string {
	return slices.DeleteFunc(slices.Clone(p.names), func(name string) bool { return !p.selected[name] })
}

// Title implements overlay.Overlay.
func (p *nodePicker) Title() msg.Msg { return msg.M("postrestore.picker.title") }

// Keys implements overlay.Overlay.
func (p *nodePicker) Keys() keys.Map {
	bindings := keys.Map{{Action: keys.Toggle, Help: "ui.key.toggle", Foot: true}}
	if len(p.listSelected()) > 0 {
		bindings = append(bindings, keys.Binding{Action: keys.Enter, Help: "ui.key.toreview", Foot: true})
	}
	return append(bindings,
		keys.Binding{Action: keys.Down, Help: "ui.key.next", Foot: len(p.names) > 1}, keys.Binding{Action: keys.Back, Help: "ui.key.back", Foot: true},
		keys.Binding{Action: keys.Up, Quiet: true}, keys.Binding{Action: keys.Quit, Quiet: true})
}

// Press implements overlay.Overlay.
func (p *nodePicker) Press(k tea.KeyPressMsg) (bool, tea.Cmd) {
	press, _ := p.Keys().Find(k)
	switch press.Action {
	case keys.Up:
		p.cursor = max(p.cursor-1, 0)
	case keys.Down:
		p.cursor = min(p.cursor+1, len(p.names)-1)
	case keys.Toggle:
		p.selected[p.names[p.cursor]] = !p.selected[p.names[p.cursor]]
	case keys.Enter:
		return true, p.confirm(p.listSelected())
	case keys.Back, keys.Quit:
		return true, nil
	}
	return false, nil
}

// Paste implements overlay.Overlay.
func (p *nodePicker) Paste(string) {}

// Lines implements overlay.Overlay. A long list scrolls with the cursor.
func (p *nodePicker) Lines(w, h int) []string {
	lines := append(text.Wrap(p.P.T("postrestore.picker.text", "selected", len(p.listSelected()), "all", len(p.names)), w), "")
	lines = lines[:min(len(lines), max(h-1, 0))]
	rows := min(h-len(lines), len(p.names))
	first := max(p.cursor-rows+1, 0)
	for i := first; i < first+rows; i++ {
		lead, box, token := "  ", "[ ] ", theme.Plain
		if i == p.cursor {
			lead, token = p.T.Glyph(theme.Cursor)+" ", theme.Accent
		}
		if p.selected[p.names[i]] {
			box = "[x] "
		}
		lines = append(lines, p.T.S(token, text.Cut(lead+box+text.Clean(p.names[i]), w)))
	}
	return lines
}
