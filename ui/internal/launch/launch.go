// Package launch lets the wizard hand its terminal to another novatui command, for what has no screen of its own.
package launch

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/drills"
	"github.com/novatui/novatui/ui/backend"
)

// Source is a backend that can run novatui's commands.
type Source interface {
	// ListCommands returns the names of the commands. It does not block.
	ListCommands() []string
	// PrepareCommand prepares a shell-quoted line that begins with "novatui", for this cluster and in a language.
	PrepareCommand(ctx context.Context, line, lang string) (backend.Shell, error)
	// ListDrills returns the scenarios, the easiest first, and the results, the oldest first.
	ListDrills() ([]drills.Scenario, []drills.Result, error)
}

// Request is the message that asks the root model to run a command line.
type Request string

// Ended is the message that the wizard has its terminal back. Err is set if the command could not be started.
type Ended struct{ Err error }

// Run returns the command that requests a line.
func Run(line string) tea.Cmd { return func() tea.Msg { return Request(line) } }
