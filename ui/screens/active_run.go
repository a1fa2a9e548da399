package screens

import (
	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/ui/overlay"
)

// ActiveRun is the run that goes on, as every screen and the frame see it.
type ActiveRun struct {
	run backend.Run // nil without one
	// Preparing: the nodes write beside their data what a plan needs that is still being read.
	Preparing bool
	// Starting: a run was confirmed or resumed, and the backend has yet to say that it has begun.
	Starting bool
	Paused   bool // it waits for the operator
	// Stopping: it was told to end, and has not yet.
	Stopping bool
	// sheets are the overlays that ask something of it.
	sheets []overlay.Overlay
}

// IsActive reports whether a run goes on: the wizard changes things.
func (a *ActiveRun) IsActive() bool { return a.run != nil }

func (a *ActiveRun) begin(run backend.Run) { a.run, a.Stopping = run, false }

// end forgets the run, and closes its sheets.
func (a *ActiveRun) end(overlays *overlay.Stack) {
	for _, o := range a.sheets {
		overlays.Close(o)
	}
	a.run, a.Paused, a.Stopping, a.sheets = nil, false, false, nil
}

// Attach marks an overlay as one that asks what shall become of the run, and returns it.
// It goes away when the run ends: its answers would mean nothing then, and it
// would cover the result.
func (a *ActiveRun) Attach(o overlay.Overlay) overlay.Overlay {
	a.sheets = append(a.sheets, o)
	return o
}

// Hold lets no further stage of the run begin while the operator decides what shall become of it: it must not pass the
// point of no return behind the question. What it gives lets the run go on.
func (a *ActiveRun) Hold() func() tea.Cmd {
	run := a.run
	if run == nil || a.Paused || a.Stopping || run.Pausing() {
		return func() tea.Cmd { return nil }
	}
	run.Pause()
	return func() tea.Cmd {
		run.Continue()
		return nil
	}
}

// Stop ends the run at the next boundary.
func (a *ActiveRun) Stop() {
	if a.run == nil {
		return
	}
	a.Stopping = true
	a.run.Stop()
}
