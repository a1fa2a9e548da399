package screens

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/dashboard"
	"github.com/novatui/novatui/ui/internal/logtail"
	"github.com/novatui/novatui/ui/internal/timeline"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
)

const (
	// panelsFrom is the least width of two panels side by side, and minPanelHeight what the timeline must leave to them.
	panelsFrom     = 110
	minPanelHeight = 14
	// boxedFrom is the height from which the tables have borders.
	boxedFrom = 24
	// minCauseHeight is the least that the Fix panel leaves to the Cause panel above it.
	minCauseHeight = 4
	minFixHeight   = 5
	// minFixWidth holds the longest name of a fix beside its columns.
	minFixWidth = 69
	// wholeText is more lines than any message has.
	wholeText = 20
)

// Lines implements Screen.
func (d *Diagnose) Lines(w, h int) []string {
	switch {
	case !d.s.HaveFacts:
		return d.waiting(w, h)
	case d.s.drill.isBlind():
		return d.renderUndiagnosed(w, h)
	}
	lines := d.renderRepairOutcome(w)
	if d.showsDashboard() {
		return append(lines, d.renderDashboard(w, h-len(lines))...)
	}
	lines = append(lines, d.renderOverview(w, h-len(lines))...)
	return append(lines, d.renderCauseAndFix(w, h-len(lines))...)
}

// renderOverview returns the notices, the members, and as space allows the control plane and the timeline.
func (d *Diagnose) renderOverview(w, h int) []string {
	s := d.s
	lines := slices.Concat(d.renderHeadline(w), s.paint().Paragraph(theme.Warn, s.Verdict.Uninspected.Note, w, 3), d.otherLines(w),
		s.paint().Paragraph(theme.Warn, d.asOf(s.FactsAt, s.CollectErr), w, 1))
	if warnings := s.Verdict.StarVault.Warnings(); len(warnings) > 0 && !s.drill.isBlind() {
		// etcd comes first, so only a tall screen has the advice too. The report of the repair repeats it.
		if h < boxedFrom {
			warnings = []msg.Msg{s.Verdict.StarVault.States}
		}
		for _, warning := range warnings[:min(len(warnings), 2)] {
			lines = append(lines, s.paint().Paragraph(theme.Warn, warning, w, 2)...)
		}
	}
	if s.underway() {
		lines = append(s.underwayLines(w, 3), lines...)
	}
	frame := func(title string, focused bool, render func(w int) []string) []string {
		if h < boxedFrom {
			return render(w)
		}
		panel := widget.Panel{Title: s.P.T(title), Lines: render(w - widget.PanelFrame), Focused: focused}
		if len(panel.Lines) == 0 {
			return nil
		}
		if legend := s.P.Or(title+".legend", ""); legend != "" {
			panel.Note = s.T.S(theme.Dim, legend)
		}
		return panel.Render(s.T, w, len(panel.Lines)+2)
	}
	if d.query.IsActive() {
		lines = append(lines, s.P.T("ui.dash.members.title")+d.query.FormatQuery(s.Kit))
	}
	lines = append(lines, frame("ui.dash.members.title", d.onMembers || s.drill.isBlind(), d.renderMembers)...)
	if s.EvaluateStatus().Superseded { // The rest would still call healthy what has failed.
		return lines
	}
	// A broken layer beside etcd is the cause, so its table needs less to spare.
	spare := minPanelHeight
	if slices.ContainsFunc(etcdops.Layers(), func(l etcdops.Layer) bool { return l != etcdops.LayerEtcd && s.Verdict.Kubernetes.Fails(l) }) {
		spare = minCauseHeight + minFixHeight
	}
	if layers := frame("ui.incident.control-plane", false, s.buildEvidence().layerTable); h-len(lines)-len(layers) >= spare {
		lines = append(lines, layers...)
	}
	if past := frame("ui.incident.timeline", false, d.buildTimeline().Render); h-len(lines)-len(past) >= minPanelHeight && len(d.fix.listFixCommands()) == 0 {
		lines = append(lines, past...)
	}
	return lines
}

// renderCauseAndFix returns the two panels in h lines. Commands to paste need the full width, and no borders.
func (d *Diagnose) renderCauseAndFix(w, h int) []string {
	s, selected, causes := d.s, d.findSelected(), d.buildCauses()
	cause := widget.Panel{Title: s.P.T("ui.incident.cause"), Note: s.paint().FormatKey(keys.Evidence, "ui.key.details")}
	if w >= panelsFrom && len(d.fix.listFixCommands()) == 0 {
		left := min(w*9/20, w-minFixWidth)
		cause.Lines = causes.renderCauses(selected, left-widget.PanelFrame, h-2)
		fix := d.buildFixPanel(w-left, h)
		return widget.Beside(cause.Render(s.T, left, h), fix.Render(s.T, w-left, h))
	}
	top := min(minCauseHeight, max(0, h-minFixHeight))
	switch {
	case d.fix.pane != 0 && h < minPanelHeight: // An open list needs the space.
		top = 0
	case len(d.fix.listFixCommands()) == 0 && h >= minPanelHeight:
		top = min(h*2/5, len(causes.renderCauses(selected, w-widget.PanelFrame, h))+2)
	}
	fix := d.buildFixPanel(w, h-top)
	cause.Lines = causes.renderCauses(selected, w-widget.PanelFrame, h-len(fix.Lines)-4)
	if top = min(len(cause.Lines)+2, h-len(fix.Lines)-2); top < 3 {
		top = 0
	}
	return append(cause.Render(s.T, w, top), fix.Render(s.T, w, h-top)...)
}

// renderUndiagnosed returns what a trainee sees before answering: the members, and the selected one's service and log.
func (d *Diagnose) renderUndiagnosed(w, h int) []string {
	lines := d.renderOverview(w, h)
	selected, rest := d.findSelected(), h-len(lines)
	panel := widget.Panel{Title: text.Clean(selected.node)}
	if _, isCovered := d.s.Overlays.Top(); !isCovered { // The story takes all keys.
		panel.Note = d.s.paint().FormatKey(keys.Evidence, "ui.key.details")
	}
	panel.Lines = d.buildCauses().fitCard(selected, w-widget.PanelFrame, rest-2, max(1, min(logtail.MaxLines, rest-4)))
	if seen := d.s.Facts.ObserveControlPlane(selected.node); len(seen) > 0 && d.s.drill.isAboutPlane() {
		panel.Lines = fitObservations(d.s.paint(), seen, w-widget.PanelFrame, rest-2)
	}
	return append(lines, panel.Render(d.s.T, w, rest)...)
}

// plainHeadlines say no more than the status band.
var plainHeadlines = []string{"diagnosis.head.down", "diagnosis.head.quorum-lost", "diagnosis.head.alarm"}

// renderHeadline returns the headline, or in its place that a poll has outdated it: it may say that writes work.
func (d *Diagnose) renderHeadline(w int) []string {
	s := d.s
	switch {
	case !s.drill.isBlind() && s.EvaluateStatus().Outdated:
		return s.paint().Paragraph(theme.Warn, msg.M("ui.dash.changed"), w, 2)
	case slices.Contains(plainHeadlines, s.Verdict.Headline.ID):
		return nil
	}
	return s.paint().Paragraph(d.tone(), s.Verdict.Headline, w, 3)
}

// renderMembers returns the members with what is known of their data: the first question is which one has it intact.
func (d *Diagnose) renderMembers(w int) []string {
	s, rows := d.s, d.rows()
	if s.drill.isBlind() || d.asTable {
		return renderMemberTable(s.paint(), rows, d.findCursor(rows), w)
	}
	title := func(id string) string { return s.P.T("ui.col." + id) }
	cols := []column{
		{title: title("node")}, {title: title("state")},
		{title: title("revision"), right: true, drop: 1}, {title: s.P.T("ui.incident.col.data")}, {title: s.P.T("ui.incident.col.error"), fills: true},
	}
	cells, causes := make([][]cell, len(rows)), d.buildCauses()
	for i, r := range rows {
		state := formatStateCell(s.paint(), r)
		revision := cell{"–", theme.Dim}
		if r.endpoint.Answers && r.age == 0 {
			revision = cell{text: text.Int(r.endpoint.Revision)}
		}
		if r.leader {
			state.text += " " + s.T.Glyph(theme.Leader)
		}
		name := cmp.Or(r.node, text.Clean(r.name)) // A member may be of no known node.
		cells[i] = []cell{{text: name}, state, revision, causes.describeData(r.node), {causes.findLastError(r), theme.Command}}
	}
	if !slices.ContainsFunc(cells, func(row []cell) bool { return row[4].text != "" }) {
		cols = cols[:4]
	}
	return renderTable(s.T, zone.Member, cols, cells, d.findCursor(rows), w)
}

// buildTimeline returns what the services and logs of the last diagnosis say about the past. It ends in the states of
// the member table, at the last poll that has confirmed them.
func (d *Diagnose) buildTimeline() timeline.View {
	diagnosed, end := d.s.Facts.CollectedAt, d.s.Facts.CollectedAt
	if status := d.s.EvaluateStatus(); !status.Outdated && status.At.After(d.s.FactsAt) {
		end = status.At
	}
	v := timeline.View{T: d.s.T, P: d.s.P, At: end.In(d.s.Now().Location()), WritesStopped: d.s.Verdict.NoWritesSince}
	v.Snapshot = dashboard.FindNewestSnapshot(d.s.Facts)
	for _, r := range d.s.listMembers() {
		if _, isKnown := d.s.Facts.NodeByName(r.node); !isKnown {
			continue
		}
		log, service := d.s.telling[r.node], r.service
		m := timeline.Member{Node: text.Clean(r.node), Processes: log.Processes, Errors: log.Errors, Healthy: r.state == nodeops.StateHealthy}
		m.Colour, m.Served = formatStateCell(d.s.paint(), r).token, d.s.served[r.node]
		if service.Seen() && service.SinceSeconds >= 0 {
			m.Down = service.Down() || service.FailsAgainAndAgain()
			m.Running = service.Up() && !m.Down
			m.Since = diagnosed.Add(-time.Duration(service.SinceSeconds) * time.Second)
		}
		v.Members = append(v.Members, m)
	}
	return v
}

// describeImpact returns what the users of Kubernetes notice, unless a poll has outdated the diagnosis.
func (s *Wizard) describeImpact() msg.Msg {
	if s.EvaluateStatus().Outdated {
		return msg.Msg{}
	}
	return workflows.Impact(s.Facts, s.Verdict)
}

// asOf says how old a table is, when it is.
func (d *Diagnose) asOf(at time.Time, err error) msg.Msg {
	age := d.s.readClusterClock().Sub(at)
	switch {
	case err != nil:
		return msg.M("ui.table.failed", "age", d.s.P.Ago(age), "error", err.Error())
	case age > 2*refreshEvery:
		return msg.M("ui.dash.diagnosed", "age", d.s.P.Ago(age))
	}
	return msg.Msg{}
}
