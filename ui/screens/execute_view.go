package screens

import (
	"errors"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/runview"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// Coach implements Screen.
func (e *Execute) Coach() msg.Msg {
	switch {
	case e.reporting:
		return msg.M("ui.coach.proving")
	case e.stopped():
		return msg.M("ui.coach.stopped")
	case e.ended:
		return msg.M("ui.coach.toreport")
	case e.paused:
		return msg.M("ui.coach.paused")
	}
	return msg.M("ui.coach.running")
}

// Lines implements Screen.
func (e *Execute) Lines(w, h int) []string {
	view := e.buildView()
	view.Status, view.Table = e.head(w), e.table(w-widget.PanelFrame)
	if e.stopped() {
		view.Menu = e.choiceLines(w)
	}
	if e.search != nil {
		view.Search = func(w int) string {
			return e.s.T.S(theme.Accent, "/") + e.search.View(e.s.T.Glyph(theme.Caret), max(2, w-1))
		}
	}
	return view.Render(w, h)
}

// buildView returns the part of the view that does not depend on the terminal's size.
func (e *Execute) buildView() runview.View {
	view := runview.View{
		Theme: e.s.T, Printer: e.s.P, Now: e.s.Now(), Plan: e.plan, State: e.state, Outcome: e.result.Outcome,
		TimeLeft: e.timeLeft(), Focus: e.at, Zoom: e.zoom, Raw: e.raw,
	}
	switch {
	case e.startedAt.IsZero():
	case e.ended:
		view.Elapsed = e.state.Updated.Sub(e.startedAt)
	default:
		view.Elapsed = view.Now.Sub(e.startedAt)
	}
	for _, name := range e.nodes {
		node := runview.Node{Name: name, Log: e.panes[name].Log, LastOutput: e.panes[name].last}
		if !e.ended { // A watched run that was killed leaves its steps open.
			node.Step, node.Since, node.Note = e.active[name].step, e.active[name].since, e.notes[name]
		}
		view.Nodes = append(view.Nodes, node)
	}
	return view
}

// table is the state of etcd, as it is now or with its age.
func (e *Execute) table(w int) []string {
	if e.liveAt.IsZero() {
		return nil
	}
	rows := e.s.aged(live(e.live))
	out := e.s.memberTable(rows, -1, w)
	age := e.s.Now().Sub(e.liveAt)
	switch {
	case e.liveErr != nil:
		out = append(out, e.s.paint().Paragraph(theme.Warn, msg.M("ui.table.failed", "age", e.s.P.Ago(age), "error", e.liveErr.Error()), w, 1)...)
	case age > 3*statusEvery:
		out = append(out, e.s.paint().Paragraph(theme.Warn, msg.M("ui.table.old", "age", e.s.P.Ago(age)), w, 1)...)
	}
	return out
}

// head is the one sentence on what goes on, or how it ended.
func (e *Execute) head(w int) []string {
	s := e.s
	switch {
	case e.undoing:
		return s.paint().Paragraph(theme.Accent, msg.M("ui.report.planning"), w, 2)
	case e.resuming:
		return s.paint().Paragraph(theme.Accent, msg.M("ui.connect.resuming"), w, 2)
	case e.reporting:
		return s.paint().Paragraph(theme.Accent, msg.M("ui.execute.proving"), w, 2)
	case e.stopped():
		return e.failure(w)
	case e.summary != nil:
		view := s.buildReportView(*e.summary)
		return append(view.RenderResult(w), view.RenderPending(w)...)
	case e.ended:
		return s.paint().Paragraph(theme.Good, msg.M("ui.execute.done"), w, 2)
	case e.paused:
		return s.paint().Paragraph(theme.Warn, msg.M("ui.execute.paused", "next", e.next()), w, 2)
	}
	out := s.paint().Paragraph(theme.Bad, e.silence(), w, 2)
	out = append(out, s.paint().Paragraph(theme.Strong, e.doing(), w, 3)...)
	out = append(out, s.paint().Paragraph(theme.Plain, e.lacking(), w, 1)...)
	out = append(out, s.paint().Paragraph(theme.Dim, e.away(), w, 1)...)
	if e.s.Stopping {
		return append(out, s.paint().Paragraph(theme.Warn, e.stopping(), w, 2)...)
	}
	if e.pausing() {
		out = append(out, s.paint().Paragraph(theme.Warn, msg.M("ui.execute.pausing"), w, 1)...)
	}
	return out
}

// doing says which steps are under way, with the progress that they tell.
func (e *Execute) doing() msg.Msg {
	if node, ok := e.findBusyNode(); ok {
		a := e.active[node]
		step, _ := e.stepByID(a.step)
		title := step.Title
		if title.Zero() {
			title = msg.Raw(a.step)
		}
		if at := e.stage(); at >= 0 && len(e.active) > 1 { // the stage is what they have in common
			return msg.M("ui.execute.doing-others", "stage", e.plan.Stages[at].Title, "n", len(e.active), "node", node, "note", e.notes[node])
		}
		if strings.Contains(e.s.P.S(title), node) { // the title names the node
			return msg.M("ui.execute.doing-there", "title", title, "note", e.notes[node])
		}
		return msg.M("ui.execute.doing", "title", title, "node", node, "note", e.notes[node])
	}
	if i := e.stage(); i >= 0 {
		begun := slices.ContainsFunc(e.plan.Stages[i].Steps, func(step engine.Step) bool { return e.state.Step(step.ID).Status.Finished() })
		if begun {
			return msg.M("ui.execute.stage-on", "stage", e.plan.Stages[i].Title)
		}
		return msg.M("ui.run.checking", "stage", e.plan.Stages[i].Title)
	}
	return msg.M("ui.execute.starting", "title", e.plan.Title)
}

// findBusyNode returns the node whose step the status describes: from the focused one on, the first that says what it
// waits for, or else the first with a running step.
func (e *Execute) findBusyNode() (string, bool) {
	busy := slices.DeleteFunc(slices.Concat(e.nodes[e.at:], e.nodes[:e.at]), func(node string) bool { return e.active[node].step == "" })
	if len(busy) == 0 {
		return "", false
	}
	return busy[max(0, slices.IndexFunc(busy, func(node string) bool { return !e.notes[node].Zero() }))], true
}

// next is the stage that comes when a pause ends.
func (e *Execute) next() msg.Msg {
	for _, st := range e.plan.Stages {
		if !contains(e.state.StagesDone, st.ID) {
			return st.Title
		}
	}
	return msg.Msg{}
}

func contains(list []string, want string) bool {
	for _, s := range list {
		if s == want {
			return true
		}
	}
	return false
}

// failure says what failed, where, why, and what is known.
func (e *Execute) failure(w int) []string {
	s := e.s
	var step engine.Step
	if e.result.FailedStep != nil {
		step = *e.result.FailedStep
	}
	at := max(0, e.stage())
	stage := msg.Msg{}
	if at < len(e.plan.Stages) {
		stage = e.plan.Stages[at].Title
	}
	args := []any{"title", step.Title, "node", e.result.FailedNode, "at", at + 1, "of", len(e.plan.Stages), "stage", stage,
		"done", len(e.state.StagesDone)}
	id := "ui.stopped.failed"
	switch {
	case errors.Is(e.result.Err, engine.ErrTerminalClosed):
		id = "ui.stopped.closed"
	case e.result.Outcome == engine.OutcomeInterrupted:
		id = "ui.stopped.interrupted"
	case e.result.Outcome == engine.OutcomeRefused:
		id = "ui.stopped.refused"
	case step.ID == "":
		id = "ui.stopped.other"
	case e.result.Outcome == engine.OutcomeUnknown:
		id = "ui.stopped.unknown"
	}
	out := s.paint().Paragraph(theme.Bad, msg.M(id, args...), w, 3)
	out = append(out, s.paint().Paragraph(theme.Plain, e.known(), w, 2)...)
	if e.result.Err != nil && e.result.Outcome != engine.OutcomeInterrupted {
		out = append(out, s.paint().Paragraph(theme.Dim, engine.Explain(e.result.Err), w, 2)...)
	}
	if !step.IfItFails.Zero() {
		out = append(out, s.paint().Paragraph(theme.Plain, step.IfItFails, w, 2)...)
	}
	return out
}

// known counts what is done, and names what is not known.
func (e *Execute) known() msg.Msg {
	done, all := 0, 0
	for _, st := range e.plan.Stages {
		for _, step := range st.Steps {
			all++
			if e.state.Step(step.ID).Status.Finished() {
				done++
			}
		}
	}
	unknown := make([]string, 0, len(e.result.Unknown))
	for _, id := range e.result.Unknown {
		title := id
		if step, ok := e.stepByID(id); ok {
			title = e.s.P.S(step.Title) + " (" + step.Node + ")"
		}
		unknown = append(unknown, title)
	}
	switch {
	case len(unknown) > 0:
		return msg.M("ui.stopped.known-unknown", "done", done, "all", all, "unknown", unknown)
	case !e.result.Changed:
		return msg.M("ui.stopped.unchanged")
	}
	for _, ev := range e.events {
		if ev.Type == engine.StepFailed && ev.Changed {
			return msg.M("ui.stopped.known-maybe", "done", done, "all", all)
		}
	}
	return msg.M("ui.stopped.known", "done", done, "all", all)
}

func (e *Execute) choiceLines(w int) []string {
	var out []string
	choices := e.choices()
	wide := 0
	for _, c := range choices {
		wide = max(wide, text.Width(e.s.P.S(c.label)))
	}
	for i, c := range choices {
		token := theme.Plain
		if i == e.choice {
			token = theme.Accent
		}
		line := e.s.paint().Cursor(i == e.choice) + e.s.T.S(token, text.Left(e.s.P.S(c.label), wide)) + "  " + e.s.T.S(theme.Dim, e.s.P.S(c.note))
		out = append(out, text.Cut(line, w))
	}
	return out
}
