package screens

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/ui/internal/dashboard"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/report"
	"github.com/novatui/novatui/workflows/verify"
)

// reportView draws the result of a run: its outcome, what is left to do, and the sections of its report.
type reportView struct {
	widget.Painter
	report report.Summary
	// selected counts the to-dos that canStart accepts.
	selected int
}

const (
	// checksBesideFrom is the width from which the checks stand beside the changes.
	checksBesideFrom = 140
	// maxPending is how many to-dos the Run screen names.
	maxPending = 3
)

// describeResult returns the colour of a run's result, and the ID of its label. A rollback is not meant to repair the
// cluster, so it is judged apart from that.
func describeResult(r report.Summary) (theme.Token, string) {
	if result, _ := r.SplitRollback(); !result.Zero() {
		return theme.Good, "ui.outcome.rolled-back"
	}
	return describeCluster(r)
}

// describeCluster is describeResult for the cluster that a run leaves behind. An outage has the band's colour and label,
// however well the run itself went.
func describeCluster(r report.Summary) (theme.Token, string) {
	switch state := monitor.ConvertStates(r.ClusterState, r.KubernetesState); {
	case !r.Proved:
		return theme.Bad, "ui.outcome.not-verified"
	case state.IsOutage():
		return dashboard.DescribeState(state)
	case len(r.StillDown) > 0 || r.KubernetesFails() || r.LoginsFail:
		return theme.Warn, "ui.outcome.incomplete"
	}
	return theme.Good, "ui.outcome.verified"
}

// renderResult returns the outcome, what Kubernetes does now, and the data loss.
func (v reportView) renderResult(w int) []string {
	r := v.report
	lines := v.renderHeadline(w)
	lines = append(lines, v.Wrap(theme.Plain, r.Kubernetes, w)...)
	lines = append(lines, v.Wrap(theme.Plain, r.StarVault, w)...)
	if r.Loss.Kind == dataloss.None {
		if !r.Proved {
			return lines
		}
		lines = append(lines, v.Wrap(theme.Good, msg.M("loss.result.none", "reason", r.Loss.Reason), w)...)
		r.Loss.Reason = msg.Msg{}
	}
	if r.Loss.Seen.None && r.Proved { // The plan's label comes first, and the caveat after it.
		lines = append(lines, v.Wrap(planterms.ColourLoss(r.Loss), msg.M("loss.result.none-seen", "reason", r.Loss.Reason), w)...)
		if r.Loss.Reason = (msg.Msg{}); v.defersLossDetails() {
			return lines
		}
	}
	if r.Proved && r.Loss.Kind == dataloss.AtMost && !r.Loss.Seen.None {
		lines = append(lines, v.Wrap(planterms.ColourLoss(r.Loss), r.Loss.DescribeBriefly(), w)...)
	}
	if v.defersLossDetails() {
		return append(lines, v.Wrap(planterms.ColourLoss(r.Loss), r.Loss.Summary, w)...)
	}
	return append(lines, v.renderLoss(r.Loss, w)...)
}

// renderHeadline returns the outcome beside its badge. After a rollback, the cluster's state has a line of its own.
func (v reportView) renderHeadline(w int) []string {
	colour, label := describeResult(v.report)
	result, cluster := v.report.SplitRollback()
	if result.Zero() {
		return v.renderBeside(colour, label, v.report.Headline, w)
	}
	lines := v.renderBeside(colour, label, result, w)
	if colour, label = describeCluster(v.report); colour == theme.Good || cluster.Zero() {
		return append(lines, v.Wrap(theme.Plain, cluster, w)...)
	}
	return append(lines, v.renderBeside(colour, label, cluster, w)...)
}

// defersLossDetails reports whether all but the first sentence of the loss stands below the to-dos, which are more urgent.
func (v reportView) defersLossDetails() bool {
	return len(v.report.Todo) > 0 && v.report.Loss.Kind != dataloss.None && !v.report.Loss.Summary.Zero()
}

func (v reportView) renderLoss(loss dataloss.Statement, w int) (lines []string) {
	for _, m := range planterms.ListLossSentences(loss) {
		lines = append(lines, v.Wrap(planterms.ColourLoss(loss), m, w)...)
	}
	return lines
}

// renderPending returns the beginning of each to-do. Their commands are in the report.
func (v reportView) renderPending(w int) []string {
	todo := v.report.Todo
	if len(todo) == 0 {
		return nil
	}
	lines := v.renderBeside(theme.Warn, "ui.outcome.pending", msg.M("ui.outcome.pending-count", "count", len(todo)), w)
	for _, t := range todo[:min(len(todo), maxPending)] {
		wrapped := v.Wrap(theme.Plain, t.Text, w-len("[ ] ")-2) // Half a command must not be shown, and each has its own line.
		if len(wrapped) > 1 {
			wrapped = []string{text.More(strings.TrimSuffix(wrapped[0], ":"), w)}
		}
		lines = append(lines, widget.Hang("[ ] ", wrapped)...)
	}
	return lines
}

// renderBeside returns a message beside a badge.
func (v reportView) renderBeside(token theme.Token, label string, m msg.Msg, w int) []string {
	badge := widget.Badge(v.T, token, v.P.T(label)) + "  "
	return widget.Hang(badge, v.Wrap(token, m, w-text.Width(badge)))
}

// renderSections returns the rest of the report, the most urgent first. Sections with paths and commands have no side
// borders, so that they can be copied.
func (v reportView) renderSections(w int) []string {
	inner := w - widget.PanelFrame
	render := func(id string, open bool, lines []string) []string {
		if len(lines) == 0 {
			return nil
		}
		return widget.Panel{Title: v.P.T(id), Lines: lines, Open: open}.Render(v.T, w, len(lines)+2)
	}
	var story, lost []string
	if details := v.report.Loss; v.defersLossDetails() {
		if details.Seen.None && v.report.Proved {
			details.Reason = msg.Msg{}
		} else {
			details.Summary = msg.Msg{}
		}
		lost = v.renderLoss(details, inner)
	}
	for _, m := range v.report.Happened {
		story = append(story, v.Wrap(theme.Plain, m, inner)...)
	}
	middle := slices.Concat(render("ui.report.section.proofs", false, v.listChecks(inner)), render("ui.report.section.changes", false, v.listChanges(inner)))
	if w >= checksBesideFrom && len(v.report.Proofs) > 0 && len(v.report.Changes) > 0 {
		half := w/2 - widget.PanelFrame
		checks, changes := v.listChecks(half), v.listChanges(half)
		middle = widget.Row(v.T, w, max(len(checks), len(changes))+2,
			widget.Panel{Title: v.P.T("ui.report.section.proofs"), Lines: checks}, widget.Panel{Title: v.P.T("ui.report.section.changes"), Lines: changes})
	}
	return slices.Concat(
		render("ui.report.section.todo", true, v.listTodo(inner)), render("ui.plan.loss", true, lost),
		render("ui.report.section.incident", false, story), middle,
		render("ui.report.section.files", true, v.listFiles(inner)), render("ui.report.section.cleanup", true, v.listCleanup(inner)))
}

func styleResult(result verify.ProofResult) (theme.Mark, theme.Token) {
	switch result {
	case verify.Proved:
		return theme.Done, theme.Good
	case verify.Disproved:
		return theme.Fail, theme.Bad
	case verify.Unproved:
	}
	return theme.Unknown, theme.Warn
}

func (v reportView) listChecks(w int) []string {
	var lines []string
	for _, p := range v.report.Proofs {
		mark, token := styleResult(p.Result)
		line := v.T.S(token, v.T.Glyph(mark)) + " " + v.P.S(p.Title)
		if p.Result != verify.Proved {
			line += "  " + v.T.S(token, v.P.T("ui.proof."+string(p.Result)))
		}
		lines = append(lines, text.Cut(line+v.T.S(theme.Dim, "  "+v.P.S(p.Detail)), w))
	}
	return lines
}

// renderEvidence returns every check in full, with its evidence.
func (v reportView) renderEvidence(w int) []string {
	var lines []string
	for _, p := range v.report.Proofs {
		mark, token := styleResult(p.Result)
		lines = append(lines, text.Cut(v.T.Status(mark, token, v.P.T("ui.proof."+string(p.Result)))+"  "+v.T.S(theme.Strong, v.P.S(p.Title)), w))
		lines = append(lines, widget.Indent(v.Wrap(theme.Plain, p.Detail, w-4), 4)...)
		for _, e := range p.Evidence {
			lines = append(lines, widget.Indent(v.Wrap(theme.Command, e, max(20, w-6)), 6)...)
		}
	}
	return lines
}

func (v reportView) listChanges(w int) []string {
	var lines []string
	for _, change := range v.report.ListChanges(v.P.S) {
		lines = append(lines, widget.Hang(v.FormatMark(theme.Bullet, theme.Dim), text.Wrap(change, max(10, w-2)))...)
	}
	return lines
}

func (v reportView) listTodo(w int) []string {
	var lines []string
	startable := 0
	for _, t := range v.report.Todo {
		lead, token := "  [ ] ", theme.Plain
		if canStart(t) {
			if startable == v.selected {
				lead, token = v.T.S(theme.Accent, v.T.Glyph(theme.Cursor))+" [ ] ", theme.Accent
			}
			startable++
		}
		lines = append(lines, widget.Hang(lead, v.Wrap(token, t.Text, max(10, w-6)))...)
		lines = append(lines, widget.Indent(v.RenderCommands(t.Commands, w-6), 6)...)
	}
	return lines
}

func (v reportView) listFiles(w int) []string {
	var lines []string
	for i, f := range v.report.Files {
		if title := v.P.S(f.Title); i == 0 || title != v.P.S(v.report.Files[i-1].Title) {
			lines = append(lines, title)
		}
		path := nodepath.Join(f.Node, f.Path)
		lines = append(lines, widget.Hang("  ", v.Wrap(theme.Command, msg.Raw(path), max(10, w-2)))...)
	}
	return lines
}

// listCleanup returns each node's name with its commands below it.
func (v reportView) listCleanup(w int) []string {
	var lines []string
	for i, c := range v.report.Cleanup {
		if i == 0 || c.Node != v.report.Cleanup[i-1].Node {
			lines = append(lines, v.T.S(theme.Accent, text.Clean(c.Node)))
		}
		lines = append(lines, v.RenderCommand(text.Clean(c.Line), w)...)
	}
	return lines
}
