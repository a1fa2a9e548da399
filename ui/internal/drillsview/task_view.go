package drillsview

import (
	"slices"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/ui/theme"
)

// maxTextWidth keeps paragraphs readable on a wide terminal.
const maxTextWidth = 100

// Lines shows the story above the current panel, if both fit.
func (p *taskScreen) Lines(w, h int) []string {
	inner := w - widget.PanelFrame
	words := p.In(p.s.P.Lang())
	panel := widget.Panel{Title: text.Clean(words.Title), Focused: true}
	switch p.phase {
	case investigating:
		panel.Lines = slices.Concat(renderText(p.s, theme.Strong, msg.Raw(text.Clean(words.Goal)), inner), []string{""}, renderText(p.s, theme.Plain, p.findText("tools"), inner))
	case choosingCause, choosingFix:
		panel.Title, panel.Lines = p.s.P.S(p.findText("question")), p.renderAnswers(inner, h-2)
		if p.phase == choosingFix {
			panel.Title = p.s.P.T("drill.commit.procedure")
		}
	case fixing:
		panel.Lines = p.renderProgress(inner)
	}
	story := widget.Panel{Title: p.s.P.T("drill.story.title"), Lines: widget.Story(words.Story, inner)}
	var above []string
	if height := len(story.Lines) + 2; height+len(panel.Lines)+2 <= h {
		above = story.Render(p.s.T, w, height)
	}
	return append(above, panel.Render(p.s.T, w, h-len(above))...)
}

// findText returns one of the task's own texts.
func (p *taskScreen) findText(name string) msg.Msg {
	return msg.M("task." + string(p.Task) + "." + name)
}

func (p *taskScreen) renderAnswers(w, h int) (lines []string) {
	for i, answer := range p.listAnswers() {
		lines = append(lines, widget.ListRow(p.s.T, zone.Target{Kind: zone.Row, Index: i}, i == p.at, p.s.P.S(p.Task.Describe(answer)), w))
	}
	return lines[max(0, min(p.at, p.at-h+1)):]
}

// renderProgress returns the state of the lab, and how the quiz went. A guided drill has the solution instead.
func (p *taskScreen) renderProgress(w int) []string {
	a := p.Attempt
	lines := p.renderStatus(theme.Fail, theme.Bad, p.state, w)
	if p.checking {
		lines = p.renderStatus(theme.Busy, theme.Accent, msg.M("task.checking"), w)
	} else if a.Proved {
		lines = p.renderStatus(theme.Done, theme.Good, p.state, w)
	}
	if a.Restarted {
		lines = append(lines, p.renderStatus(theme.Caution, theme.Warn, msg.M("task.restarted"), w)...)
	}
	if a.Lost > 0 {
		lines = append(lines, p.renderStatus(theme.Fail, theme.Bad, msg.M("task.lost", "n", a.Lost), w)...)
	}
	lines = append(lines, "")
	switch {
	case !p.Guided:
		return slices.Concat(lines, p.renderComparison(a.Cause, p.Causes, w), p.renderComparison(a.Procedure, p.Repairs, w))
	case a.Proved:
		return append(lines, renderText(p.s, theme.Plain, msg.Raw(text.Clean(p.In(p.s.P.Lang()).Debrief)), w)...)
	}
	return append(lines, renderText(p.s, theme.Plain, p.findText("hint3"), w)...)
}

func (p *taskScreen) renderComparison(given string, right []string, w int) []string {
	args := []any{"said", p.Task.Describe(given), "best", p.Task.Describe(right[0])}
	switch {
	case slices.Contains(right, given):
		return p.renderStatus(theme.Done, theme.Good, msg.M("drill.compare.right", args...), w)
	case given == "":
		return p.renderStatus(theme.Unknown, theme.Warn, msg.M("drill.compare.unsure", args...), w)
	}
	return p.renderStatus(theme.Fail, theme.Bad, msg.M("drill.compare.wrong", args...), w)
}

func (p *taskScreen) renderStatus(mark theme.Mark, token theme.Token, m msg.Msg, w int) []string {
	lead := widget.Painter{Kit: p.s.Kit}.FormatMark(mark, token)
	return widget.Hang(lead, renderText(p.s, token, m, w-text.Width(lead)))
}

func (p *taskScreen) renderHints(w int) (lines []string) {
	for n := 1; n <= p.Attempt.Hints; n++ {
		lines = append(append(lines, renderText(p.s, theme.Plain, p.findText("hint"+strconv.Itoa(n)), w)...), "")
	}
	return lines
}

// renderText wraps a message, with each command to paste on a line of its own.
func renderText(s *screens.Wizard, token theme.Token, m msg.Msg, w int) (lines []string) {
	for _, block := range msg.Split(msg.New(s.P.Lang()).Marked().S(m)) {
		style := token
		if block.Command {
			style = theme.Command
		}
		lines = append(lines, widget.Painter{Kit: s.Kit}.WrapText(style, block.Text, min(w, maxTextWidth))...)
	}
	return lines
}
