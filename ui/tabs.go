package ui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/drillsview"
	"github.com/novatui/novatui/ui/internal/snapshots"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/ui/theme"
)

// tab is a screen that a digit opens on top of the diagnosis.
type tab struct {
	action keys.Action
	label  string
	// offered reports whether the backend can do what the screen needs.
	offered func(backend.Services) bool
	// open is nil for the diagnosis itself.
	open func(*screens.Wizard) screens.Screen
}

var tabs = []tab{
	{keys.ClusterTab, "ui.tab.cluster", func(backend.Services) bool { return true }, nil},
	{keys.SnapshotsTab, "ui.tab.snapshots", func(f backend.Services) bool { return f.Browser != nil }, snapshots.New},
	{keys.SpaceTab, "ui.tab.space", func(f backend.Services) bool { return f.Monitor != nil }, screens.NewSpace},
	{keys.HistoryTab, "ui.tab.history", func(f backend.Services) bool { return f.History != nil }, screens.NewHistory},
	{keys.DrillsTab, "ui.tab.drills", func(f backend.Services) bool { return f.Launcher != nil }, drillsview.New},
	{keys.EventsTab, "ui.dash.events", func(f backend.Services) bool { return f.Monitor != nil }, screens.NewEvents},
}

// shortcuts are actions of a tab that every other tab offers too.
var shortcuts = []struct {
	keys.Binding
	tab keys.Action
}{
	{keys.Binding{Action: keys.Backup, Help: "ui.snapshots.key.backup"}, keys.SnapshotsTab},
	{keys.Binding{Action: keys.Defrag, Help: "ui.space.key.defrag"}, keys.SpaceTab},
	{keys.Binding{Action: keys.Undelete, Help: "ui.events.key.undelete"}, keys.EventsTab},
}

// listShortcuts returns the shortcuts to the other tabs that can be opened now.
func (m *model) listShortcuts() keys.Map {
	active, _ := m.findActiveTab()
	var bindings keys.Map
	for _, s := range shortcuts {
		if s.Action == keys.Defrag && !m.s.CanChange() || !m.s.Facts.Diagnosed() {
			continue
		}
		if s.tab != active && slices.ContainsFunc(m.listTabKeys(), func(b keys.Binding) bool { return b.Action == s.tab }) {
			s.Foot = active == keys.ClusterTab && m.s.IsHealthy()
			bindings = append(bindings, s.Binding)
		}
	}
	return bindings
}

// findActiveTab returns the key of the tab on top. There is none in a drill, and further along the path of a repair.
func (m *model) findActiveTab() (keys.Action, bool) {
	if m.s.Info.Drill != "" {
		return "", false
	}
	for action, screen := range m.openTabs {
		if screen == m.s.Screens.Top() {
			return action, true
		}
	}
	_, onDiagnosis := m.s.Screens.Top().(*screens.Diagnose)
	return keys.ClusterTab, onDiagnosis
}

// listTabKeys returns the keys of the tabs that can be opened now.
func (m *model) listTabKeys() keys.Map {
	if _, ok := m.findActiveTab(); !ok {
		return nil
	}
	var bindings keys.Map
	for _, t := range tabs {
		if t.offered(m.s.Back) {
			bindings = append(bindings, keys.Binding{Action: t.action, Help: t.label})
		}
	}
	return bindings
}

// switchTab shows a tab. Its screen is kept, so that work which it has started still reports to it.
func (m *model) switchTab(action keys.Action) tea.Cmd {
	if m.s.Run.Starting { // The run's screen comes next.
		return nil
	}
	for _, s := range shortcuts {
		if s.Action == action {
			opened := m.switchTab(s.tab)
			if events, ok := m.s.Screens.Top().(interface{ OfferDeletions() }); ok { // The operator chooses what to recover.
				events.OfferDeletions()
				return opened
			}
			pressed := m.s.Screens.Top().Press(keys.Press{Action: action})
			return tea.Batch(opened, pressed)
		}
	}
	active, ok := m.findActiveTab()
	at := slices.IndexFunc(tabs, func(t tab) bool { return t.action == action })
	if !ok || at < 0 || action == active {
		return nil
	}
	if active != keys.ClusterTab {
		m.s.Screens.Pop()
	}
	if tabs[at].open == nil {
		return nil
	}
	if m.openTabs[action] == nil {
		m.openTabs[action] = tabs[at].open(m.s)
	}
	return m.s.Screens.Push(m.openTabs[action])
}

// leaveViewer closes a text that is being read if the key is that of a tab, and reports whether it was.
func (m *model) leaveViewer(k tea.KeyPressMsg) (tea.Cmd, bool) {
	top, _ := m.s.Overlays.Top()
	press, isTab := m.listTabKeys().Find(k)
	if viewer, ok := top.(*overlay.Viewer); !ok || !isTab || viewer.IsSearching() {
		return nil, false
	}
	closed := m.s.Overlays.Press(tea.KeyPressMsg{Code: tea.KeyEscape}, m.s.Now()) // One that has only just opened ignores it.
	if _, covered := m.s.Overlays.Top(); covered {
		return closed, true
	}
	return m.switchTab(press.Action), true
}

// renderTabs returns all tabs with their labels, and the active one alone.
func (m *model) renderTabs() (all, active string) {
	action, _ := m.findActiveTab()
	for _, b := range m.listTabKeys() {
		digit, label := keys.Label(b.Action), m.s.P.T(b.Help)
		if b.Action == action {
			active = widget.Badge(m.s.T, theme.Accent, digit+" "+label)
			all += active
		} else {
			all += markKey(b.Action, " "+m.s.T.S(theme.Accent, digit)+" "+m.s.T.S(theme.Dim, label)+" ")
		}
	}
	return all, active
}

// renderLowerRule returns the rule above the footer. It carries the tabs where the header has no space for them.
func (m *model) renderLowerRule(header string, w int) string {
	all, _ := m.renderTabs()
	if strings.Contains(header, all) {
		return m.s.T.Line(w)
	}
	return text.Cut(all+m.s.T.Line(w-text.Width(all)), w)
}
