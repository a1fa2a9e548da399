package screens

import (
	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/workflows/engine"
)

// Keys implements Screen.
func (e *Execute) Keys() keys.Map {
	var m keys.Map
	if e.progress.ended {
		enter := "ui.key.choose"
		if e.progress.result.Outcome == engine.OutcomeDone {
			enter = "ui.key.toreport"
		}
		m = keys.Map{{Action: keys.Enter, Help: enter, Foot: true}, {Action: keys.Back, Help: "ui.key.todiagnose", Foot: true},
			{Action: keys.Evidence, Help: "ui.key.details", Foot: true}}
	} else {
		pause := "ui.key.pause"
		if e.progress.paused || e.pausing() {
			pause = "ui.key.continue"
		}
		m = keys.Map{{Action: keys.Pause, Help: pause, Foot: true}}
	}
	zoom := "ui.key.zoom"
	if e.zoom {
		zoom = "ui.key.unzoom"
	}
	m = append(m, keys.Binding{Action: keys.Zoom, Help: zoom, Foot: true}, keys.Binding{Action: keys.NextPane, Help: "ui.key.pane", Foot: true})
	if !e.progress.ended {
		m = append(m, keys.Binding{Action: keys.Evidence, Help: "ui.key.details", Foot: true},
			keys.Binding{Action: keys.Stop, Help: "ui.key.stop", Foot: true}, keys.Binding{Action: keys.Abort, Help: "ui.key.abort"})
	}
	raw := "ui.run.key.raw"
	if e.raw {
		raw = "ui.run.key.filtered"
	}
	return append(append(m, e.s.nodeKeys()...), keys.Binding{Action: keys.RawLog, Help: raw, Foot: true},
		keys.Binding{Action: keys.Follow, Help: "ui.key.follow"}, keys.Binding{Action: keys.Search, Help: "ui.key.search"},
		keys.Binding{Action: keys.NextHit, Help: "ui.key.nexthit"}, keys.Binding{Action: keys.PrevHit, Help: "ui.key.prevhit"},
		keys.Binding{Action: keys.SavePane, Help: "ui.key.savepane"}, keys.Binding{Action: keys.Copy, Help: "ui.key.copypane"},
		keys.Binding{Action: keys.Chat, Help: "ui.key.chat"},
		keys.Binding{Action: keys.Runbook, Help: "ui.key.runbook-stage"}, keys.Binding{Action: keys.Pick, Help: "ui.key.pickpane"},
		keys.Binding{Action: keys.Up, Quiet: true}, keys.Binding{Action: keys.Down, Quiet: true},
		keys.Binding{Action: keys.PageUp, Help: "ui.key.scroll"}, keys.Binding{Action: keys.PageDown, Quiet: true},
		keys.Binding{Action: keys.Home, Quiet: true}, keys.Binding{Action: keys.End, Quiet: true},
		keys.Binding{Action: keys.Left, Quiet: true}, keys.Binding{Action: keys.Right, Quiet: true},
		keys.Binding{Action: keys.PrevPane, Quiet: true}, keys.Binding{Action: keys.Back, Help: "ui.key.back"},
	)
}

// Press implements Screen.
func (e *Execute) Press(p keys.Press) tea.Cmd {
	pane := e.focusedPane()
	switch p.Action {
	case keys.NextPane:
		e.at = (e.at + 1) % len(e.nodes)
	case keys.PrevPane:
		e.at = (e.at + len(e.nodes) - 1) % len(e.nodes)
	case keys.Pick:
		if p.Digit <= len(e.nodes) {
			e.at = p.Digit - 1
		}
	case keys.Up, keys.Down:
		e.upDown(p.Action == keys.Down)
	case keys.PageUp:
		pane.Scroll(-pane.Page())
	case keys.PageDown:
		pane.Scroll(pane.Page())
	case keys.Home:
		pane.Home()
	case keys.End:
		pane.Follow(true)
	case keys.Left:
		pane.Sideways(-8)
	case keys.Right:
		pane.Sideways(8)
	case keys.Follow:
		pane.Follow(!pane.Following())
	case keys.Zoom:
		e.setZoom(!e.zoom)
	case keys.NextHit, keys.PrevHit:
		e.hit(p.Action == keys.NextHit)
	default:
		return e.pressMore(p.Action)
	}
	return nil
}

// setZoom also switches the filter: the zoomed pane is for reading the whole log.
func (e *Execute) setZoom(on bool) { e.zoom, e.raw = on, on }

// upDown scrolls the pane, or moves between the choices once the run has
// stopped.
func (e *Execute) upDown(down bool) {
	step := -1
	if down {
		step = 1
	}
	if e.progress.stopped() && !e.zoom {
		n := len(e.choices())
		e.choice = (e.choice + step + n) % n
		return
	}
	e.focusedPane().Scroll(step)
}

func (e *Execute) hit(newer bool) {
	direction := -1
	if newer {
		direction = 1
	}
	pane := e.focusedPane()
	if pane.Query() != "" && !pane.NextHit(direction) {
		e.s.Flash.Show(msg.M("ui.execute.nohit", "query", pane.Query()))
	}
}

func (e *Execute) pressMore(a keys.Action) tea.Cmd {
	switch a {
	case keys.Pause:
		e.pause()
	case keys.Stop:
		e.s.Open(e.s.Run.Attach(e.askStop()))
	case keys.Abort:
		e.s.Open(e.s.Run.Attach(e.askAbort()))
	case keys.RawLog:
		e.raw = !e.raw
	case keys.Search:
		e.search = &overlay.Editor{}
	case keys.SavePane:
		return e.savePane()
	case keys.Copy:
		return overlay.Copied(e.panes[e.at].scrollback(true).Text())
	case keys.Log, keys.Shell, keys.Tables:
		return e.s.lookAt(a, e.nodes[e.at])
	case keys.Chat:
		return e.s.tell(e.incident())
	case keys.Evidence:
		e.s.Open(overlay.NewViewer(e.s.Kit, msg.M("ui.execute.steps"), e.stepDetails))
	case keys.Runbook:
		if i := max(0, e.progress.stage()); i < len(e.progress.plan.Stages) {
			e.s.Open(explainStage(e.s.paint(), e.progress.plan.Stages[i]))
		}
	case keys.Back:
		return e.back()
	case keys.Enter:
		return e.enter()
	}
	return nil
}

func (e *Execute) back() tea.Cmd {
	switch {
	case e.zoom:
		e.setZoom(false)
	case e.focusedPane().Query() != "":
		e.focusedPane().Search("")
	case e.progress.paused:
		e.s.Flash.Show(msg.M("ui.execute.stays-paused"))
	case !e.progress.ended:
		e.s.Flash.Show(msg.M("ui.execute.stays"))
	default:
		return e.lookAgain()
	}
	return nil
}

// lookAgain goes back to the diagnosis with a fresh look.
func (e *Execute) lookAgain() tea.Cmd {
	if e.reporting { // The result would reach no screen.
		e.s.Flash.Show(e.describeReporting())
		return nil
	}
	e.s.Screens.BackTo(StepDiagnose)
	return e.s.LookAgain()
}

func (e *Execute) enter() tea.Cmd {
	if !e.progress.ended {
		return nil
	}
	if e.summary != nil {
		return e.s.Screens.Push(NewReport(e.s, *e.summary, e.run.ID()))
	}
	if e.progress.result.Outcome == engine.OutcomeDone {
		e.wantsReport = true
		return e.report()
	}
	return e.choices()[e.choice].do()
}

func (e *Execute) pause() {
	if e.progress.ended {
		return
	}
	if e.progress.paused || e.run.Pausing() {
		e.run.Continue()
		return
	}
	e.run.Pause()
}

func (e *Execute) askStop() overlay.Overlay {
	stay := msg.M("ui.stop.no")
	if e.progress.paused {
		stay = msg.M("ui.stop.no-paused")
	}
	goOn := e.s.Run.Hold()
	return overlay.NewMenu(e.s.Kit, msg.M("ui.stop.title"), msg.M("ui.stop.text"), []overlay.Item{
		{Label: stay, Do: goOn},
		{Label: msg.M("ui.stop.yes"), Note: msg.M("ui.stop.note"), Do: func() tea.Cmd {
			e.s.Run.Stop()
			return nil
		}},
	}).Else(goOn).Lead(e.renderState)
}

// askAbort asks twice: an abort leaves outcomes unknown.
func (e *Execute) askAbort() overlay.Overlay {
	goOn := e.s.Run.Hold()
	again := overlay.NewMenu(e.s.Kit, msg.M("ui.abort.title2"), msg.M("ui.abort.text2"), []overlay.Item{
		{Label: msg.M("ui.abort.no"), Do: goOn},
		{Label: msg.M("ui.abort.yes2"), Do: func() tea.Cmd {
			e.run.Abort()
			e.s.Flash.Show(msg.M("ui.abort.aborting"))
			return nil
		}},
	}).Else(goOn).Lead(e.renderState)
	return overlay.NewMenu(e.s.Kit, msg.M("ui.abort.title"), msg.M("ui.abort.text"), []overlay.Item{
		{Label: msg.M("ui.abort.no"), Do: goOn},
		{Label: msg.M("ui.abort.stop"), Note: msg.M("ui.stop.note"), Do: func() tea.Cmd {
			e.s.Run.Stop()
			return nil
		}},
		{Label: msg.M("ui.abort.yes"), Note: msg.M("ui.abort.note"), Do: func() tea.Cmd {
			e.s.Open(e.s.Run.Attach(again))
			return nil
		}},
	}).Else(goOn).Lead(e.renderState)
}

// Typing implements Typist: the search in a pane.
func (e *Execute) Typing() bool { return e.search != nil }

// Type implements Typist.
func (e *Execute) Type(k tea.KeyPressMsg) tea.Cmd {
	switch k.Keystroke() {
	case "esc", "ctrl+c":
		e.search = nil
	case "enter":
		query := e.search.Value()
		e.search = nil
		e.searchPane(query)
	default:
		e.search.Press(k)
	}
	return nil
}

// searchPane searches the focused pane, and switches to the raw log if only a hidden line matches.
func (e *Execute) searchPane(query string) {
	if e.focusedPane().Search(query) {
		return
	}
	if !e.raw && e.panes[e.at].scrollback(true).Search(query) {
		e.focusedPane().Search("")
		e.raw = true
		return
	}
	e.s.Flash.Show(msg.M("ui.execute.nohit", "query", query))
}

// Paste implements Typist.
func (e *Execute) Paste(s string) {
	if e.search != nil {
		e.search.Insert(s)
	}
}

// choice is something that can be done after a run stopped.
type choice struct {
	label, note msg.Msg
	do          func() tea.Cmd
}

// choices are what can be done now, the safest first.
func (e *Execute) choices() []choice {
	later := func() tea.Cmd {
		e.s.Flash.Show(msg.M("ui.stopped.later-note", "run", e.run.ID()))
		return nil
	}
	list := []choice{{msg.M("ui.stopped.look"), msg.M("ui.stopped.look-note"), e.lookAgain}}
	if !e.progress.wasRefused() {
		list = append(list, choice{msg.M("ui.stopped.retry"), msg.M("ui.stopped.retry-note"), e.resume})
	}
	if e.progress.canRollBack() {
		list = append(list, choice{msg.M("rollback.choice"), msg.M("rollback.choice-note"), e.rollBack})
	}
	list = append(list,
		choice{msg.M("ui.stopped.details"), msg.M("ui.stopped.details-note"), func() tea.Cmd { return e.pressMore(keys.Evidence) }},
		choice{msg.M("ui.stopped.report"), msg.M("ui.stopped.report-note"), e.report},
	)
	if !e.progress.wasRefused() && e.s.Info.Drill == "" {
		list = append(list, choice{msg.M("ui.stopped.later", "run", e.run.ID()), msg.M("ui.stopped.later-note", "run", e.run.ID()), later})
	}
	return list
}
