package screens

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/workflows/engine"
)

// Watch shows a run that another process has under way. It is Execute without what only
// that process can do, and it can be left at any time: the run goes on.
type Watch struct {
	*Execute
	here bool // on this machine, where it can be asked to stop
}

// watching says that a run of another process is followed, or why not.
type watching struct {
	by   *runActions
	run  backend.Run
	plan engine.Plan
	here bool
	err  error
}

// NewWatch makes the screen of a run of another process.
func NewWatch(s *Wizard, plan engine.Plan, run backend.Run, here bool) *Watch {
	return &Watch{Execute: NewExecute(s, plan, run), here: here}
}

// Init implements Screen. This wizard changes nothing, and may be left.
func (w *Watch) Init() tea.Cmd {
	cmd := w.Execute.Init()
	w.s.Run.run = nil
	return cmd
}

// Update implements Screen.
func (w *Watch) Update(m tea.Msg) tea.Cmd {
	if _, tick := m.(Tick); tick && !w.progress.ended && w.s.Screens.Top() == Screen(w) && w.s.Now().Sub(w.liveAt) >= statusEvery {
		return w.status()
	}
	return w.Execute.Update(m)
}

// foreign reports what only the process that runs it can do.
func (w *Watch) foreign(a keys.Action) bool {
	return !w.progress.ended && (a == keys.Pause || a == keys.Abort || a == keys.Stop && !w.here)
}

// Keys implements Screen.
func (w *Watch) Keys() keys.Map {
	return slices.DeleteFunc(w.Execute.Keys(), func(b keys.Binding) bool { return w.foreign(b.Action) })
}

// Press implements Screen.
func (w *Watch) Press(p keys.Press) tea.Cmd {
	switch {
	case w.foreign(p.Action):
		return nil
	case p.Action == keys.Back && !w.progress.ended && !w.zoom && w.focusedPane().Query() == "":
		w.s.Screens.Pop()
		return nil
	}
	return w.Execute.Press(p)
}
