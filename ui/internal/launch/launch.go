// Package launch lets the wizard hand its terminal to another novatui command, for what has no screen of its own.
package launch

import tea "charm.land/bubbletea/v2"

// Request is the message that asks the root model to run a command line.
type Request string

// Ended is the message that the wizard has its terminal back. Err is set if the command could not be started.
type Ended struct{ Err error }

// Run returns the command that requests a line.
func Run(line string) tea.Cmd { return func() tea.Msg { return Request(line) } }
