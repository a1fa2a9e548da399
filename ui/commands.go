package ui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/launch"
	"github.com/novatui/novatui/ui/overlay"
)

type commandReady struct{ backend.Shell }

// openPalette opens the list of actions. On the tabs it also takes a command line.
func (m *model) openPalette() {
	palette := overlay.NewPalette(m.s.Kit, append(m.s.Screens.Top().Keys(), m.everywhere()...).ListShown(), m.run)
	if source, ok := m.findLauncher(); ok {
		palette.Commands, palette.RunCommand = source.ListCommands(), launch.Run
	}
	m.s.Open(palette)
}

// findLauncher returns the backend if it may run commands now: never in a drill, whose trainee has no shell, nor beside a run.
func (m *model) findLauncher() (backend.Launcher, bool) {
	_, onTab := m.findActiveTab()
	return m.s.Back.Launcher, m.s.Back.Launcher != nil && onTab && !m.s.Run.IsActive() && !m.s.Run.Starting
}

// handleLaunch hands the terminal to a command, and refreshes the diagnosis afterwards.
func (m *model) handleLaunch(message tea.Msg) tea.Cmd {
	switch message := message.(type) {
	case launch.Request:
		source, ok := m.findLauncher()
		if !ok {
			return nil
		}
		lang := m.s.P.Lang()
		return m.s.Do(func(ctx context.Context) tea.Msg {
			command, err := source.PrepareCommand(ctx, string(message), lang)
			if err != nil {
				return launch.Ended{Err: err}
			}
			return commandReady{command}
		})
	case commandReady:
		m.s.Deletions.Close() // The command may stop etcd.
		return tea.Exec(message.Shell, func(err error) tea.Msg { return launch.Ended{Err: err} })
	case launch.Ended:
		if message.Err != nil {
			m.s.Flash.Show(msg.M("ui.error.plain", "error", message.Err.Error()))
		}
		return m.s.RefreshAfterCommand()
	}
	return nil
}
