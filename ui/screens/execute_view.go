package screens

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// Coach implements Screen.
func (e *Execute) Coach() msg.Msg {
	switch {
	case e.reporting:
		return msg.M("ui.coach.proving")
	case e.progress.stopped():
		return msg.M("ui.coach.stopped")
	case e.progress.ended:
		return msg.M("ui.coach.toreport")
	case e.progress.paused:
		return msg.M("ui.coach.paused")
	}
	return msg.M("ui.coach.running")
}

// Lines implements Screen.
func (e *Execute) Lines(w, h int) []string {
	view := runView{
		Painter: e.s.paint(), now: e.s.Now(), run: &e.progress, status: e.head(w), table: e.table(w - widget.PanelFrame),
		panes: e.panes, focus: e.at, zoom: e.zoom, raw: e.raw, search: e.search, colour: e.chooseColour(),
	}
	if e.progress.stopped() {
		view.menu = e.choiceLines(w)
	}
	return view.render(w, h)
}

// chooseColour returns the colour of the progress bar. A full bar turns green only with the result.
func (e *Execute) chooseColour() theme.Token {
	switch {
	case e.summary != nil:
		colour, _ := describeResult(*e.summary)
		return colour
	case e.progress.stopped():
		return theme.Warn
	}
	return theme.Accent
}

// table is the state of etcd, as it is now or with its age.
func (e *Execute) table(w int) []string {
	if e.liveAt.IsZero() {
		return nil
	}
	rows := e.s.seen.fillAged(live(e.live), e.s.Now())
	out := renderMemberTable(e.s.paint(), rows, -1, w)
	age := e.s.Now().Sub(e.liveAt)
	switch {
	case e.liveErr != nil:
		out = append(out, e.s.paint().Paragraph(theme.Warn, msg.M("ui.table.failed", "age", e.s.P.Ago(age), "error", e.liveErr.Error()), w, 1)...)
	case age > 3*statusEvery:
		out = append(out, e.s.paint().Paragraph(theme.Warn, msg.M("ui.table.old", "age", e.s.P.Ago(age)), w, 1)...)
	}
	return out
}

// describeReporting says why the result is not there yet.
func (e *Execute) describeReporting() msg.Msg {
	return msg.M("ui.execute.proving", "waits", e.verdict.Kubernetes.State != etcdops.KubernetesAbsent)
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
		return s.paint().Paragraph(theme.Accent, e.describeReporting(), w, 2)
	case e.progress.stopped():
		return append(e.renderState(w), e.progress.renderFailure(s.paint(), w)...)
	case e.summary != nil:
		view := reportView{Painter: s.paint(), report: *e.summary}
		return slices.Concat(view.renderResult(w), view.Wrap(theme.Dim, e.summary.ExplainRevision(), w), view.renderPending(w))
	case e.progress.ended:
		return s.paint().Paragraph(theme.Good, msg.M("ui.execute.done"), w, 2)
	case e.progress.paused:
		return s.paint().Paragraph(theme.Warn, msg.M("ui.execute.paused", "next", e.progress.next()), w, 2)
	}
	out := s.paint().Paragraph(theme.Bad, e.silence(), w, 2)
	out = append(out, s.paint().Paragraph(theme.Strong, e.doing(), w, 3)...)
	out = append(out, s.paint().Paragraph(theme.Plain, e.lacking(), w, 1)...)
	out = append(out, s.paint().Paragraph(theme.Dim, e.away(), w, 1)...)
	if e.s.Run.Stopping {
		return append(out, s.paint().Paragraph(theme.Warn, e.progress.stopping(), w, 2)...)
	}
	if e.pausing() {
		out = append(out, s.paint().Paragraph(theme.Warn, msg.M("ui.execute.pausing"), w, 1)...)
	}
	return out
}

// doing says which steps are under way, with the progress that they tell.
func (e *Execute) doing() msg.Msg {
	if node, ok := e.findBusyNode(); ok {
		a := e.progress.active[node]
		step, _ := e.progress.stepByID(a.step)
		title := step.Title
		if title.Zero() {
			title = msg.Raw(a.step)
		}
		if at := e.progress.stage(); at >= 0 && len(e.progress.active) > 1 { // the stage is what they have in common
			return msg.M("ui.execute.doing-others", "stage", e.progress.plan.Stages[at].Title, "n", len(e.progress.active), "node", node, "note", e.progress.notes[node])
		}
		if strings.Contains(e.s.P.S(title), node) { // the title names the node
			return msg.M("ui.execute.doing-there", "title", title, "note", e.progress.notes[node])
		}
		return msg.M("ui.execute.doing", "title", title, "node", node, "note", e.progress.notes[node])
	}
	if i := e.progress.stage(); i >= 0 {
		begun := slices.ContainsFunc(e.progress.plan.Stages[i].Steps, func(step engine.Step) bool { return e.progress.state.Step(step.ID).Status.Finished() })
		if begun {
			return msg.M("ui.execute.stage-on", "stage", e.progress.plan.Stages[i].Title)
		}
		return msg.M("ui.run.checking", "stage", e.progress.plan.Stages[i].Title)
	}
	return msg.M("ui.execute.starting", "title", e.progress.plan.Title)
}

// findBusyNode returns the node whose step the status describes: from the focused one on, the first that says what it
// waits for, or else the first with a running step.
func (e *Execute) findBusyNode() (string, bool) {
	busy := slices.DeleteFunc(slices.Concat(e.nodes[e.at:], e.nodes[:e.at]), func(node string) bool { return e.progress.active[node].step == "" })
	if len(busy) == 0 {
		return "", false
	}
	return busy[max(0, slices.IndexFunc(busy, func(node string) bool { return !e.progress.notes[node].Zero() }))], true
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
