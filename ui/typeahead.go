package ui

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/screens"
)

// maxDeferred bounds the keys that are kept, as from a key that is held down.
const maxDeferred = 32

// typeAhead holds the keys that were pressed while a screen waited for its content.
type typeAhead struct {
	screen  screens.Screen
	presses []tea.KeyPressMsg
	// inFilter means that they end in the text of a filter, which any key may belong to.
	inFilter bool
}

// deferKey keeps a key that means nothing until the screen's wait is over, and reports whether it took the key.
func (m *model) deferKey(k tea.KeyPressMsg) bool {
	top := m.s.Screens.Top()
	if waiter, ok := top.(screens.Waiter); !ok || !waiter.IsWaiting() || k.Keystroke() == "ctrl+c" {
		m.deferred = typeAhead{}
		return false
	}
	if k.Keystroke() == "esc" && len(m.deferred.presses) > 0 {
		m.deferred = typeAhead{}
		return true
	}
	if _, bound := slices.Concat(top.Keys(), m.everywhere()).Find(k); bound && !m.deferred.inFilter {
		return false
	}
	_, opensFilter := keys.Map{{Action: keys.Search}}.Find(k)
	m.deferred.inFilter = opensFilter || m.deferred.inFilter && !slices.Contains([]string{"enter", "up", "down"}, k.Keystroke())
	if m.deferred.screen = top; len(m.deferred.presses) < maxDeferred {
		m.deferred.presses = append(m.deferred.presses, k)
	}
	names := make([]string, len(m.deferred.presses))
	for i, press := range m.deferred.presses {
		names[i] = press.String()
	}
	m.s.Flash.Show(msg.M("ui.deferred", "keys", widget.FormatKeys(names, m.w/2)))
	return true
}

// pressDeferred presses the kept keys once the wait is over. They never reach another screen or an overlay, so that
// nothing is confirmed or dismissed unread.
func (m *model) pressDeferred() tea.Cmd {
	kept := m.deferred
	if waiter, ok := kept.screen.(screens.Waiter); !ok || waiter.IsWaiting() && m.s.Screens.Top() == kept.screen {
		return nil
	}
	m.deferred, m.frame = typeAhead{}, ""
	m.s.Flash.Show(msg.Msg{})
	var cmds []tea.Cmd
	for _, k := range kept.presses {
		if _, covered := m.s.Overlays.Top(); covered || m.s.Screens.Top() != kept.screen {
			break
		}
		cmds = append(cmds, m.routeKey(k))
	}
	return tea.Batch(cmds...)
}
