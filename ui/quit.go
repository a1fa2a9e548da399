package ui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/overlay"
)

// askQuit quits at once, unless that ends a drill or a class. An active run is only left between two steps.
func (m *model) askQuit() tea.Cmd {
	now := func() tea.Cmd {
		m.leaving = true
		return tea.Quit
	}
	about, later, running := msg.Msg{}, msg.M("ui.quit.stop-note"), msg.M("ui.quit.running-text")
	switch {
	case m.class != nil:
		about = m.class.Leaving()
	case m.s.Manual != nil:
		about = m.s.Manual.WarnOfLeaving()
	case m.s.Graded():
	case m.s.Seat != nil:
		about = msg.M("host.quit.seat")
		later, running = about, msg.M("host.quit.running")
	case m.s.Info.Drill != "":
		about = msg.M("ui.quit.drill")
		later, running = about, msg.M("ui.quit.running-drill")
	case m.s.Run.Starting:
		about = msg.M("ui.quit.starting")
	}
	switch {
	case !m.s.Run.IsActive() && about.Zero() && !m.s.Run.Starting:
		return now()
	case !m.s.Run.IsActive():
		m.s.Open(overlay.NewMenu(m.s.Kit, msg.M("ui.quit.title"), about, []overlay.Item{
			{Label: msg.M("ui.quit.yes"), Do: now}, {Label: msg.M("ui.quit.no")},
		}).Again(now))
		return nil
	}
	goOn := m.s.Run.Hold()
	stopAndQuit := func() tea.Cmd {
		m.leaveAtEnd = true
		m.s.Run.Stop()
		return m.leave()
	}
	m.s.Open(m.s.Run.Attach(overlay.NewMenu(m.s.Kit, msg.M("ui.quit.running"), running, []overlay.Item{
		{Label: msg.M("ui.quit.stay"), Do: goOn},
		{Label: msg.M("ui.quit.stop"), Note: later, Do: stopAndQuit},
	}).Again(stopAndQuit).Else(goOn).Lead(m.s.RenderRunState)))
	return nil
}
