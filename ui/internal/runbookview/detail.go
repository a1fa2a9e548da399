package runbookview

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

const indentWidth = 2

// detail is the selected step, the result or the warnings.
type detail struct {
	before, commands, after []string
	// tooWide means that commands has lines that are wider than the screen.
	tooWide bool
}

func (d detail) join() []string { return widget.JoinBlocks(d.before, d.commands, d.after) }

func indent(lines []string) []string { return widget.Hang(text.Spaces(indentWidth), lines) }

func (r *screen) buildDetail(w int) detail {
	switch selected := r.listRows()[r.at]; {
	case r.onWarning:
		return detail{before: indent(r.renderWarnings(w - indentWidth))}
	case selected.kind == resultRow:
		return detail{before: indent(r.renderResult(w - indentWidth))}
	default:
		return r.buildStepDetail(selected, w)
	}
}

func (r *screen) buildStepDetail(step row, w int) detail {
	w -= indentWidth
	commands, fit := fitCommands(step.Commands, w)
	return detail{
		before: indent(r.renderPreface(step, w)), commands: indent(commands), tooWide: !fit,
		after: indent(renderVerify(r.s.Kit, step.Step, w)),
	}
}

// renderPreface returns what to read before the commands of a step: its title, why not to run them now, and its note.
func (r *screen) renderPreface(step row, w int) []string {
	k := r.s.Kit
	var caution msg.Msg
	at, observed := r.seen.ObservedAt[step.ID]
	switch skipped, ahead := r.findSkipped(); {
	case step.kind == stepRow && observed:
		done := wrapMarked(k, theme.Done, theme.Good, msg.M("ui.manual.already", "time", r.formatTime(at)), w)
		return append(wrap(k, theme.Strong, step.Title, w), done...)
	case r.rollingBack:
		caution = msg.M("ui.manual.rollback-unobserved", "replaces", r.plan.Book.Goal.Replaces)
	case len(r.seen.Warnings) > 0:
		caution = msg.M("ui.manual.warning-first")
	case ahead:
		caution = msg.M("ui.manual.ahead", "step", skipped.number)
	case step.kind == stepRow && step.Effect.Kind != "" && r.at < r.findCurrent():
		caution = msg.M("ui.manual.behind")
	}
	return slices.Concat(wrap(k, theme.Strong, step.Title, w), wrapMarked(k, theme.Caution, theme.Warn, caution, w), wrap(k, theme.Plain, step.Note, w))
}

func (r *screen) formatTime(t time.Time) string {
	return t.In(r.s.Now().Location()).Format(time.TimeOnly)
}

func describeExpected(step runbook.Step) msg.Msg {
	return msg.M("ui.manual.expected", "state", step.Verify)
}

func renderVerify(k overlay.Kit, step runbook.Step, w int) []string {
	if step.Verify.Zero() {
		return nil
	}
	return wrap(k, theme.Dim, describeExpected(step), w)
}

// quotedText matches what a shell takes literally, if that ends on the same line.
var quotedText = regexp.MustCompile(`\\.|'[^']*'|"(?:\\.|[^"\\])*"`)

// fitCommands returns the lines of commands, and reports whether they fit w cells. A line that is too long is continued
// between its words. Where that might change its meaning, all are returned as they are.
func fitCommands(commands []string, w int) ([]string, bool) {
	lines := listCommandLines(commands)
	var fitted []string
	for _, line := range lines {
		bare := quotedText.ReplaceAllString(line, "")
		switch {
		case strings.ContainsAny(bare, `'"`) || strings.Contains(bare, "<<"): // The next line is text, and cannot be indented.
			return lines, false
		case text.Width(line) <= w:
			fitted = append(fitted, line)
			continue
		case strings.Contains(bare, "#"):
			return lines, false
		}
		parts := text.Wrap(text.Glued(widget.BreakLongPaths(strings.TrimSpace(line), w-2*indentWidth)), w-indentWidth)
		isCut := func(part string) bool { return strings.Contains(part, text.Ellipsis) }
		if slices.ContainsFunc(parts, isCut) || len(parts) > 1 && !strings.HasSuffix(parts[0], ` \`) { // A word is too long.
			return lines, false
		}
		fitted = append(fitted, indent(parts)...)
	}
	return fitted, true
}

func nameWarning(w runbook.Warning) msg.Msg {
	return msg.M("ui.manual.warning."+string(w.Kind), "node", w.Node)
}

func renderWarning(k overlay.Kit, warning runbook.Warning, w int) []string {
	head := k.T.S(theme.Alarm, " "+k.T.Glyph(theme.Caution)+" "+k.P.S(nameWarning(warning))+" ")
	return append([]string{head}, wrap(k, theme.Strong, warning.Text, w)...)
}

func (r *screen) renderWarnings(w int) []string {
	var lines []string
	for _, warning := range r.seen.Warnings {
		lines = widget.JoinBlocks(lines, renderWarning(r.s.Kit, warning, w))
	}
	return lines
}

// renderResult returns what was not verified, and what was and when, the last step first. A state that several steps
// lead to stands once, with their nodes.
func (r *screen) renderResult(w int) []string {
	k := r.s.Kit
	var states []string
	last := map[string]time.Time{}
	nodes, unverified := map[string][]string{}, []string(nil)
	for _, step := range slices.Backward(listRows(r.plan.Book.Steps, "")) {
		if step.Effect.Kind == "" {
			continue
		}
		if r.seen.Progress[step.ID] != runbook.Observed {
			unverified = slices.Insert(unverified, 0, step.number)
			continue
		}
		state := k.P.S(step.Title)
		if !step.Verify.Zero() {
			state = k.P.S(step.Verify)
		}
		if !slices.Contains(states, state) {
			states, last[state] = append(states, state), r.seen.ObservedAt[step.ID]
		}
		if node := step.Effect.Node; node != "" && !strings.Contains(state, node) {
			nodes[state] = slices.Insert(nodes[state], 0, node)
		}
	}
	var lines []string
	if r.isLastObserved() && r.seen.Verdict.State != etcdops.ClusterHealthy {
		lines = wrapMarked(k, theme.Caution, theme.Warn, msg.M("ui.manual.result.now", "headline", r.seen.Verdict.Headline), w)
	}
	if len(unverified) > 0 {
		lines = append(lines, wrapMarked(k, theme.Unknown, theme.Warn, msg.M("ui.manual.result.unverified", "steps", unverified), w)...)
	}
	if n := len(r.plan.Book.FollowUp); n > 0 {
		lines = append(lines, wrapMarked(k, theme.Advice, theme.Accent, msg.M("ui.manual.result.follow-up", "n", n), w)...)
	}
	for _, state := range states {
		lead := k.T.S(theme.Good, k.T.Glyph(theme.Done)) + " " + k.T.S(theme.Dim, r.formatTime(last[state])) + " "
		if len(nodes[state]) > 0 {
			state = strings.Join(nodes[state], ", ") + ": " + state
		}
		lines = append(lines, widget.Hang(lead, wrap(k, theme.Plain, msg.Raw(state), w-text.Width(lead)))...)
	}
	return lines
}
