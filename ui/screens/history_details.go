package screens

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// minSummaryHeight is how many lines the summary keeps before the commands are cut.
const minSummaryHeight = 5

// fact is a labelled value; label is a message ID.
type fact struct {
	label, value string
	token        theme.Token
}

// runDetails draws what is known of one run of a list.
type runDetails struct {
	widget.Painter
	now  time.Time
	list runhistory.History
	run  runhistory.Run
}

func (h *historyTab) buildDetails() runDetails {
	return runDetails{Painter: h.s.paint(), now: h.s.Now(), list: h.list, run: h.listShown()[h.findSelected()]}
}

// renderAll returns everything, in lines of at most w cells.
func (v runDetails) renderAll(w int) []string {
	var title []string
	if !v.run.Title.Zero() {
		title = v.WrapText(theme.Strong, v.P.S(v.run.Title), w)
	}
	return widget.JoinBlocks(title, widget.JoinBlocks(v.renderSections(w)...), slices.Concat(v.renderActions(w)...))
}

// buildPanel returns the details in h lines of w cells. The commands stay at the bottom, and what is cut is counted.
func (v runDetails) buildPanel(pending msg.Msg, w, h int) widget.Panel {
	r := v.run
	panel := widget.Panel{Title: v.P.S(r.Title), Note: v.T.S(theme.Dim, text.Clean(r.ID))}
	if r.Unreadable != nil {
		panel.Title, panel.Note = text.Clean(r.ID), ""
	}
	sections, actions := v.renderSections(w), v.renderActions(w)
	sections[0] = append(v.WrapMarked(theme.Busy, theme.Accent, theme.Accent, pending, w), sections[0]...)
	all := append(slices.Clip(sections), slices.Concat(actions...))
	panel.Lines = widget.JoinBlocks(all...)
	if len(panel.Lines) > h {
		panel.Lines = slices.Concat(all...)
	}
	if len(panel.Lines) <= h {
		return panel
	}
	total := len(panel.Lines)
	for len(actions) > 0 && len(slices.Concat(actions...)) > h-minSummaryHeight {
		actions = actions[:len(actions)-1]
	}
	summary, commands := slices.Concat(sections...), slices.Concat(actions...)
	summary = summary[:max(0, min(len(summary), h-len(commands)-1))]
	for len(summary) > 0 && strings.HasSuffix(ansi.Strip(summary[len(summary)-1]), `\`) { // Half a command does something else.
		summary = summary[:len(summary)-1]
	}
	more := v.P.T("ui.history.more", "n", total-len(summary)-len(commands), "key", keys.Label(keys.Evidence))
	panel.Lines = slices.Concat(summary, []string{v.T.S(theme.Dim, more)}, commands)
	return panel
}

// renderSections returns the details, the most important first.
func (v runDetails) renderSections(w int) [][]string {
	r := v.run
	headline, impact := v.renderHeadline(w), renderFacts(v.Painter, v.listImpact(), w)
	switch {
	case r.Report == nil || r.UndoneBy != "" || r.Overtaken:
	case r.Report.Summary.KubernetesFails():
		headline = append(headline, v.WrapMarked(theme.Caution, theme.Warn, theme.Warn, r.Report.Summary.Kubernetes, w)...)
	default:
		impact = append(impact, v.Wrap(theme.Plain, r.Report.Summary.Kubernetes, w)...)
	}
	return [][]string{append(headline, v.renderWarnings(w)...), impact, v.renderTodo(w), renderFacts(v.Painter, v.listRecords(), w)}
}

func (v runDetails) renderHeadline(w int) []string {
	r := v.run
	switch {
	case r.Unreadable != nil:
		id := "ui.history.unreadable"
		if r.Dir == "" {
			id = "ui.history.unreadable.on-nodes"
		}
		return append(v.WrapText(theme.Bad, v.P.T(id), w), v.WrapText(theme.Plain, text.Clean(r.Unreadable.Error()), w)...)
	case r.RolledBack:
		return v.WrapText(theme.Strong, v.P.T("ui.history.rolled-back", "run", r.UndoneBy), w)
	case r.UndoneBy != "":
		return v.WrapText(theme.Warn, v.P.T("ui.history.rolling-back", "run", r.UndoneBy), w)
	case r.Overtaken:
		return v.WrapText(theme.Strong, v.P.T("ui.history.overtaken"), w)
	case r.Report != nil:
		return append(v.Wrap(theme.Strong, r.Report.Summary.Headline, w), v.Wrap(theme.Plain, r.Report.Why, w)...)
	case r.Active || r.Resumable:
		sentences := runhistory.Describe(v.P, r.RunInfo, v.now)
		return append(v.WrapText(theme.Warn, sentences[0], w), v.WrapText(theme.Plain, strings.Join(sentences[1:], " "), w)...)
	}
	return nil
}

// renderWarnings returns what limits the actions on a run, and which of its files cannot be read.
func (v runDetails) renderWarnings(w int) []string {
	r := v.run
	var warnings []msg.Msg
	switch {
	case r.Active:
	case r.Mismatch != nil:
		warnings = append(warnings, msg.M("ui.history.mismatch", "why", explainMismatch(r.Mismatch)))
	case v.list.HasActive() && (r.Resumable || r.Undoable && r.UndoneBy == ""):
		warnings = append(warnings, msg.M("ui.history.locked"))
	case len(r.Nodes) > 0:
		warnings = append(warnings, msg.M("ui.history.on-nodes"))
	}
	if len(r.BadCopies) > 0 {
		warnings = append(warnings, msg.M("ui.history.bad-copies", "nodes", strings.Join(r.BadCopies, ", ")))
	}
	for _, err := range r.Problems {
		warnings = append(warnings, msg.M("ui.history.problem", "error", err.Error()))
	}
	var lines []string
	for _, warning := range warnings {
		lines = append(lines, v.WrapMarked(theme.Caution, theme.Warn, theme.Warn, warning, w)...)
	}
	return lines
}

// explainMismatch returns the translated reason inside an error, without the advice for the command line around it.
func explainMismatch(err error) msg.Msg {
	if reason, ok := errors.AsType[msg.Error](err); ok {
		return reason.Msg
	}
	return engine.Explain(err)
}

// listImpact returns what a run meant for the cluster's users.
func (v runDetails) listImpact() []fact {
	r := v.run
	if r.Unreadable != nil {
		return nil
	}
	facts := []fact{{"ui.history.fact.outage", v.formatOutage(r.Report), theme.Plain}}
	if r.Report != nil && !r.RolledBack {
		loss := r.Report.Loss
		sentences := planterms.ListLossSentences(loss)
		if loss.Kind == dataloss.None {
			sentences = []msg.Msg{loss.Label()}
		}
		for _, m := range sentences {
			facts = append(facts, fact{"ui.history.fact.lost", v.P.Whole(m), planterms.ColourLoss(loss)})
		}
	}
	return facts
}

// formatOutage returns for how long writes failed. It says "none" only where the report has checked the cluster and says so:
// early reports did not measure it.
func (v runDetails) formatOutage(r *report.Report) string {
	switch {
	case r == nil:
	case r.NoWrites == nil:
		if !r.LookedAt.IsZero() && slices.ContainsFunc(r.Summary.Happened, func(m msg.Msg) bool { return m.ID == "report.writes.kept" }) {
			return v.P.T("ui.history.outage.none")
		}
	case r.NoWrites.Lasts:
		return v.P.T("ui.history.outage.lasts")
	case !r.NoWrites.From.IsZero() && !r.NoWrites.To.IsZero():
		return v.P.T("ui.history.outage", "d", v.P.Duration(r.NoWrites.To.Sub(r.NoWrites.From).Round(time.Second))) // as in the report
	case !r.NoWrites.To.IsZero():
		return v.P.T("ui.history.outage.start-unknown")
	}
	return v.P.T("ui.history.unknown")
}

// renderTodo returns what the report left to do, unless a rollback or another repair has made that obsolete.
func (v runDetails) renderTodo(w int) []string {
	r := v.run
	if r.Report == nil || r.UndoneBy != "" || r.Overtaken {
		return nil
	}
	todos := slices.DeleteFunc(slices.Clone(r.Report.Summary.Todo), func(todo report.Todo) bool {
		return todo.Text.ID == "report.todo.resume" || todo.Text.ID == "rollback.todo" // The actions have them, while they apply.
	})
	if len(todos) == 0 {
		return nil
	}
	lines := v.WrapText(theme.Dim, v.P.T("ui.history.todo"), w)
	for _, todo := range todos {
		lines = append(lines, v.WrapMarked(theme.Bullet, theme.Plain, theme.Plain, todo.Text, w)...)
		lines = append(lines, widget.Hang("  ", v.RenderCommands(todo.Commands, w-2))...)
	}
	return lines
}

// listRecords returns when and by whom a run was made, and where its files are.
func (v runDetails) listRecords() []fact {
	r := v.run
	var facts []fact
	if r.Unreadable == nil {
		started := v.P.T("ui.history.started", "time", r.Started.In(v.now.Location()).Format("2006-01-02 15:04:05 MST"), "user", formatUser(v.P, r))
		steps := formatSteps(r)
		if !r.Active && len(r.Unknown) > 0 {
			steps = v.P.T("ui.history.steps.unknown", "steps", steps, "n", len(r.Unknown))
		}
		if r.Report != nil && r.Outcome != engine.OutcomeDone && !r.Stage.Zero() {
			steps = v.P.T("ui.history.steps.stopped", "steps", steps, "stage", r.Stage)
		}
		facts = append(facts, fact{"ui.history.fact.started", started, theme.Plain}, fact{"ui.history.fact.steps", steps, theme.Plain})
	}
	switch {
	case len(r.Nodes) > 0:
		facts = append(facts, fact{"ui.history.fact.files", v.P.T("ui.history.files.on-nodes", "nodes", strings.Join(r.Nodes, ", ")), theme.Plain})
	case r.Dir != "":
		facts = append(facts, fact{"ui.history.fact.files", text.Clean(r.Dir), theme.Command})
	}
	if r.Report != nil && r.UndoneBy == "" { // A rollback moves the data directories back.
		for _, file := range r.Report.Summary.Files {
			if file.Node != "" {
				facts = append(facts, fact{"ui.history.fact.files", text.Clean(nodepath.Join(file.Node, file.Path)), theme.Command})
			}
		}
	}
	return facts
}

// renderFacts returns facts in two columns. A label that repeats is shown once.
func renderFacts(p widget.Painter, facts []fact, w int) []string {
	width := p.MeasureLabels("ui.history.fact.outage", "ui.history.fact.lost", "ui.history.fact.started", "ui.history.fact.steps", "ui.history.fact.files")
	var lines []string
	previous := ""
	for _, f := range facts {
		label := p.P.T(f.label)
		if f.label == previous {
			label = ""
		}
		previous = f.label
		if f.value != "" {
			lines = append(lines, widget.Hang(p.T.S(theme.Dim, text.Left(label, width)), p.WrapText(f.token, f.value, w-width))...)
		}
	}
	return lines
}

// renderActions returns the lines of each action's command, with its key on the right where that fits.
func (v runDetails) renderActions(w int) [][]string {
	r := v.run
	actions := v.list.ListActions(r)
	commands, hints := make([][]string, len(actions)), make([]string, len(actions))
	commandWidth, hintWidth := 0, 0
	for i, action := range actions {
		command, binding := text.Clean(r.FormatCommand(action)), bindAction(action)
		commands[i] = widget.Hang(v.T.S(theme.Dim, "$ "), v.WrapText(theme.Command, text.Glued(command), w-2))
		hints[i] = v.FormatKey(binding.Action, binding.Help)
		commandWidth, hintWidth = max(commandWidth, text.Width(command)+2), max(hintWidth, text.Width(hints[i]))
	}
	if commandWidth+3+hintWidth <= w {
		for i := range commands {
			commands[i][0] = text.Left(commands[i][0], commandWidth+3) + hints[i]
		}
	}
	return commands
}
