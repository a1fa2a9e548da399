package historyview

import (
	"errors"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/internal/view/runhistory"
	"github.com/novatui/novatui/report"
	"github.com/novatui/novatui/ui/internal/planview"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// minSummaryHeight is how many lines the summary keeps before the commands are cut.
const minSummaryHeight = 5

// fact is a labelled value; label is a message ID.
type fact struct {
	label, value string
	token        theme.Token
}

// RenderDetails returns everything that is known of the selected run, in lines of at most w cells.
func (v View) RenderDetails(w int) []string {
	r := v.History.Runs[v.Selected]
	sections := slices.Concat([][]string{v.wrap(theme.Strong, v.P.S(r.Title), w)}, v.renderSections(r, w))
	return joinSections(append(sections, slices.Concat(v.renderActions(r, w)...)), true)
}

// buildDetails returns the details in h lines of w cells. The commands stay at the bottom, and what is cut is counted.
func (v View) buildDetails(w, h int) widget.Panel {
	r := v.History.Runs[v.Selected]
	panel := widget.Panel{Title: v.P.S(r.Title), Note: v.T.S(theme.Dim, text.Clean(r.ID))}
	if r.Unreadable != nil {
		panel.Title, panel.Note = text.Clean(r.ID), ""
	}
	sections, actions := v.renderSections(r, w), v.renderActions(r, w)
	if !v.Pending.Zero() {
		sections[0] = append(v.wrapMarked(theme.Busy, theme.Accent, v.P.S(v.Pending), w), sections[0]...)
	}
	for _, spaced := range []bool{true, false} {
		if panel.Lines = joinSections(append(slices.Clip(sections), slices.Concat(actions...)), spaced); len(panel.Lines) <= h {
			return panel
		}
	}
	total := len(panel.Lines)
	for len(actions) > 0 && len(slices.Concat(actions...)) > h-minSummaryHeight {
		actions = actions[:len(actions)-1]
	}
	summary, commands := joinSections(sections, false), slices.Concat(actions...)
	summary = summary[:max(0, min(len(summary), h-len(commands)-1))]
	for len(summary) > 0 && strings.HasSuffix(ansi.Strip(summary[len(summary)-1]), `\`) { // Half a command does something else.
		summary = summary[:len(summary)-1]
	}
	more := v.P.T("ui.history.more", "n", total-len(summary)-len(commands), "key", keys.Label(keys.Evidence))
	panel.Lines = slices.Concat(summary, []string{v.T.S(theme.Dim, more)}, commands)
	return panel
}

func joinSections(sections [][]string, spaced bool) []string {
	var lines []string
	for _, section := range sections {
		if spaced && len(lines) > 0 && len(section) > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, section...)
	}
	return lines
}

// renderSections returns the details, the most important first.
func (v View) renderSections(r runhistory.Run, w int) [][]string {
	headline, impact := v.renderHeadline(r, w), v.renderFacts(v.listImpact(r), w)
	switch {
	case r.Report == nil || r.UndoneBy != "" || r.Overtaken:
	case r.Report.Summary.KubernetesFails():
		headline = append(headline, v.wrapMarked(theme.Caution, theme.Warn, v.P.Whole(r.Report.Summary.Kubernetes), w)...)
	default:
		impact = append(impact, v.wrap(theme.Plain, v.P.Whole(r.Report.Summary.Kubernetes), w)...)
	}
	return [][]string{append(headline, v.renderWarnings(r, w)...), impact, v.renderTodo(r, w), v.renderFacts(v.listRecords(r), w)}
}

func (v View) renderHeadline(r runhistory.Run, w int) []string {
	switch {
	case r.Unreadable != nil:
		id := "ui.history.unreadable"
		if r.Dir == "" {
			id = "ui.history.unreadable.on-nodes"
		}
		return append(v.wrap(theme.Bad, v.P.T(id), w), v.wrap(theme.Plain, text.Clean(r.Unreadable.Error()), w)...)
	case r.RolledBack:
		return v.wrap(theme.Strong, v.P.T("ui.history.rolled-back", "run", r.UndoneBy), w)
	case r.UndoneBy != "":
		return v.wrap(theme.Warn, v.P.T("ui.history.rolling-back", "run", r.UndoneBy), w)
	case r.Overtaken:
		return v.wrap(theme.Strong, v.P.T("ui.history.overtaken"), w)
	case r.Report != nil:
		return append(v.wrap(theme.Strong, v.P.Whole(r.Report.Summary.Headline), w), v.wrap(theme.Plain, v.P.Whole(r.Report.Why), w)...)
	case r.Active || r.Resumable:
		sentences := v.TellRun(v.P, r.RunInfo, v.Now)
		return append(v.wrap(theme.Warn, sentences[0], w), v.wrap(theme.Plain, strings.Join(sentences[1:], " "), w)...)
	}
	return nil
}

// renderWarnings returns what limits the actions on a run, and which of its files cannot be read.
func (v View) renderWarnings(r runhistory.Run, w int) []string {
	var warnings []msg.Msg
	switch {
	case r.Active:
	case r.Mismatch != nil:
		warnings = append(warnings, msg.M("ui.history.mismatch", "why", explainMismatch(r.Mismatch)))
	case v.History.HasActive() && (r.Resumable || r.Undoable && r.UndoneBy == ""):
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
		lines = append(lines, v.wrapMarked(theme.Caution, theme.Warn, v.P.Whole(warning), w)...)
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
func (v View) listImpact(r runhistory.Run) []fact {
	if r.Unreadable != nil {
		return nil
	}
	facts := []fact{{"ui.history.fact.outage", v.formatOutage(r.Report), theme.Plain}}
	if r.Report != nil && !r.RolledBack {
		loss := r.Report.Loss
		sentences := planview.ListLossSentences(loss)
		if loss.Kind == dataloss.None {
			sentences = []msg.Msg{loss.Label()}
		}
		for _, m := range sentences {
			facts = append(facts, fact{"ui.history.fact.lost", v.P.Whole(m), planview.ColourLoss(loss)})
		}
	}
	return facts
}

// formatOutage returns for how long writes failed. It says "none" only where the report has checked the cluster and says so:
// early reports did not measure it.
func (v View) formatOutage(r *report.Report) string {
	switch {
	case r == nil:
	case r.NoWrites == nil:
		if !r.LookedAt.IsZero() && slices.ContainsFunc(r.Summary.Happened, func(m msg.Msg) bool { return m.ID == "report.writes.kept" }) {
			return v.P.T("ui.history.outage.none")
		}
	case r.NoWrites.Lasts:
		return v.P.T("ui.history.outage.lasts")
	case !r.NoWrites.From.IsZero() && !r.NoWrites.To.IsZero():
		return v.P.T("ui.history.outage", "d", v.P.Duration(r.NoWrites.To.Sub(r.NoWrites.From)))
	case !r.NoWrites.To.IsZero():
		return v.P.T("ui.history.outage.start-unknown")
	}
	return v.P.T("ui.history.unknown")
}

// renderTodo returns what the report left to do, unless a rollback or another repair has made that obsolete.
func (v View) renderTodo(r runhistory.Run, w int) []string {
	if r.Report == nil || r.UndoneBy != "" || r.Overtaken {
		return nil
	}
	todos := slices.DeleteFunc(slices.Clone(r.Report.Summary.Todo), func(todo report.Todo) bool {
		return todo.Text.ID == "report.todo.resume" || todo.Text.ID == "rollback.todo" // The actions have them, while they apply.
	})
	if len(todos) == 0 {
		return nil
	}
	lines := v.wrap(theme.Dim, v.P.T("ui.history.todo"), w)
	for _, todo := range todos {
		lines = append(lines, v.wrapMarked(theme.Bullet, theme.Plain, v.P.Whole(todo.Text), w)...)
		lines = append(lines, hang("  ", v.RenderCommands(todo.Commands, w-2))...)
	}
	return lines
}

// listRecords returns when and by whom a run was made, and where its files are.
func (v View) listRecords(r runhistory.Run) []fact {
	var facts []fact
	if r.Unreadable == nil {
		started := v.P.T("ui.history.started", "time", r.Started.In(v.Now.Location()).Format("2006-01-02 15:04:05 MST"), "user", v.formatUser(r))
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
func (v View) renderFacts(facts []fact, w int) []string {
	width := 0
	for _, id := range []string{"ui.history.fact.outage", "ui.history.fact.lost", "ui.history.fact.started", "ui.history.fact.steps", "ui.history.fact.files"} {
		width = max(width, text.Width(v.P.T(id))+2)
	}
	var lines []string
	previous := ""
	for _, f := range facts {
		label := v.P.T(f.label)
		if f.label == previous {
			label = ""
		}
		previous = f.label
		lines = append(lines, hang(v.T.S(theme.Dim, text.Left(label, width)), v.wrap(f.token, f.value, w-width))...)
	}
	return lines
}

// renderActions returns the lines of each action's command, with its key on the right where that fits.
func (v View) renderActions(r runhistory.Run, w int) [][]string {
	actions := v.History.ListActions(r)
	commands, hints := make([][]string, len(actions)), make([]string, len(actions))
	commandWidth, hintWidth := 0, 0
	for i, action := range actions {
		command, binding := text.Clean(r.FormatCommand(action)), Bind(action)
		commands[i] = hang(v.T.S(theme.Dim, "$ "), v.wrap(theme.Command, text.Glued(command), w-2))
		hints[i] = v.T.S(theme.Accent, keys.Label(binding.Action)) + " " + v.T.S(theme.Dim, v.P.T(binding.Help))
		commandWidth, hintWidth = max(commandWidth, text.Width(command)+2), max(hintWidth, text.Width(hints[i]))
	}
	if commandWidth+3+hintWidth <= w {
		for i := range commands {
			commands[i][0] = text.Left(commands[i][0], commandWidth+3) + hints[i]
		}
	}
	return commands
}
