package ui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
)

// chooseMouseMode leaves the mouse to the terminal while there is a command to select and paste.
func (m *model) chooseMouseMode() tea.MouseMode {
	if m.mouseOff || m.zones.Has(zone.Command) {
		return tea.MouseModeNone
	}
	return tea.MouseModeCellMotion
}

// scroll moves like the arrow keys. A question ignores the wheel, which would move between its fields.
func (m *model) scroll(mouse tea.Mouse) tea.Cmd {
	top, _ := m.s.Overlays.Top()
	switch top.(type) {
	case *overlay.Confirm, *overlay.Prompt:
		return nil
	}
	up, down := tea.KeyUp, tea.KeyDown
	if top == nil && m.s.Screens.Top().Step() == screens.StepExecute && !m.s.Run.IsActive() { // There the arrows choose how to continue.
		up, down = tea.KeyPgUp, tea.KeyPgDown
	}
	switch mouse.Button {
	case tea.MouseWheelUp:
		return m.key(tea.KeyPressMsg{Code: up})
	case tea.MouseWheelDown:
		return m.key(tea.KeyPressMsg{Code: down})
	default:
		return nil
	}
}

// click selects a row, a tab or a key of the footer. It answers no question: nothing is changed by the mouse alone.
func (m *model) click(mouse tea.Mouse) tea.Cmd {
	target, found := m.zones.Find(mouse.X, mouse.Y)
	if _, covered := m.s.Overlays.Top(); !found || covered || m.s.Seat.Halted() || mouse.Button != tea.MouseLeft {
		return nil
	}
	if typist, ok := m.s.Screens.Top().(screens.Typist); ok && typist.Typing() && target.Kind == zone.Key {
		return nil
	}
	if target.Kind != zone.Key {
		return m.s.Screens.Top().Update(target)
	}
	action := keys.Action(target.Name)
	if m.s.Screens.Top().Step() == screens.StepExecute && (action == keys.Enter || action == keys.Pause) { // They can resume a run.
		return nil
	}
	return m.run(action)
}

// markKey makes a label do its action when it is clicked.
func markKey(action keys.Action, label string) string {
	return zone.Target{Kind: zone.Key, Name: string(action)}.Mark(label)
}
