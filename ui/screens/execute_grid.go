package screens

import (
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

const (
	// gridFrame is how many lines of the grid are not steps: two borders and the names of the nodes.
	gridFrame = 3
	// detailWidth is the least width of a cell that holds a duration beside its mark.
	detailWidth = 10
)

// nodeProgress is how far a node is with some steps.
type nodeProgress int

const (
	nodeUninvolved nodeProgress = iota // None of the steps is the node's.
	nodePending
	nodeRunning
	nodeFinished
	nodeSkipped // All were done before the run came to them.
	nodeFailed
	nodeUnknown
)

// style returns the mark and the colour of p.
func (p nodeProgress) style() (theme.Mark, theme.Token) {
	switch p {
	case nodeRunning:
		return theme.Busy, theme.Accent
	case nodeFinished, nodeSkipped:
		return theme.Done, theme.Good
	case nodeFailed:
		return theme.Fail, theme.Bad
	case nodeUnknown:
		return theme.Unknown, theme.Warn
	default:
		return theme.Idle, theme.Dim
	}
}

// measureProgress returns how far a pane's node is with its steps of stages, and how long these have taken.
func (v runView) measureProgress(pane *pane, stages ...engine.Stage) (nodeProgress, time.Duration) {
	var took time.Duration
	active := v.run.findActivity(pane.node)
	var seen []nodeProgress
	for _, stage := range stages {
		for _, step := range stage.Steps {
			if step.Node != pane.node {
				continue
			}
			state := v.run.state.Step(step.ID)
			p := classifyStatus(state.Status)
			if step.ID == active.step {
				p, state.Ended = nodeRunning, v.now
				if state.Started.Before(active.since) { // not started yet, or in an earlier attempt
					state.Started = active.since
				}
			}
			if !state.Started.IsZero() && state.Ended.After(state.Started) {
				took += state.Ended.Sub(state.Started)
			}
			seen = append(seen, p)
		}
	}
	for _, p := range []nodeProgress{nodeRunning, nodeFailed, nodeUnknown, nodePending, nodeFinished, nodeSkipped} {
		if slices.Contains(seen, p) {
			return p, took
		}
	}
	return nodeUninvolved, 0
}

func classifyStatus(status engine.Status) nodeProgress {
	switch status {
	case engine.StatusDone:
		return nodeFinished
	case engine.StatusSkipped:
		return nodeSkipped
	case engine.StatusFailed:
		return nodeFailed
	case engine.StatusUnknown:
		return nodeUnknown
	default:
		return nodePending
	}
}

// styleStage returns the mark and the colour of the plan's i-th stage.
func (r *runProgress) styleStage(i int) (theme.Mark, theme.Token) {
	switch {
	case slices.Contains(r.state.StagesDone, r.plan.Stages[i].ID):
		return nodeFinished.style()
	case i != r.stage():
		return nodePending.style()
	case r.result.Outcome == engine.OutcomeUnknown:
		return nodeUnknown.style()
	case r.result.Outcome == engine.OutcomeInterrupted:
		return theme.Idle, theme.Warn
	case r.result.Outcome != "" && r.result.Outcome != engine.OutcomeDone:
		return nodeFailed.style()
	}
	return nodeRunning.style()
}

// renderGlyph returns a mark in one cell. In ASCII the theme's marks take four, which a narrow grid cannot spare, so
// this one is left to Theme.Fold.
func (v runView) renderGlyph(mark theme.Mark, token theme.Token) string {
	return v.T.S(token, new(theme.Theme).Glyph(mark))
}

// renderTitle returns the mark, the number and the title of the i-th stage.
func (v runView) renderTitle(i int) string {
	mark, token := v.run.styleStage(i)
	title := text.Right(strconv.Itoa(i+1), len(strconv.Itoa(len(v.run.plan.Stages)))) + " " + v.P.S(v.run.plan.Stages[i].Title)
	if mark != theme.Done {
		title = v.T.S(token, title)
	}
	return v.renderGlyph(mark, token) + " " + title
}

// measureTitles returns the width of the longest title.
func (v runView) measureTitles() int {
	widest := 0
	for i := range v.run.plan.Stages {
		widest = max(widest, text.Width(v.renderTitle(i)))
	}
	return widest
}

// renderGrid returns the panel of stages by nodes. Where not all stages fit it shows those around the current one, and
// where durations do not fit, one glyph a node.
func (v runView) renderGrid(w, h int) []string {
	inner, nodes, stages := w-widget.PanelFrame, len(v.panes), len(v.run.plan.Stages)
	titleWidth := min(v.measureTitles()+2, inner*3/5)
	cellWidth := (inner - titleWidth) / nodes
	if cellWidth < detailWidth {
		titleWidth, cellWidth = inner-2*nodes, 2
	}
	header := text.Spaces(titleWidth)
	for i, pane := range v.panes {
		name := strconv.Itoa(i + 1)
		if text.Width(pane.node) < cellWidth && cellWidth >= detailWidth {
			name = pane.node
		}
		header += " " + text.Left(name, cellWidth-1)
	}
	panel := widget.Panel{Title: v.P.T("ui.run.steps"), Lines: []string{v.T.S(theme.Dim, header)}}
	rows := min(stages, h-gridFrame)
	first := max(0, min(v.run.stage()-rows/2, stages-rows))
	if rows < stages {
		panel.Note = v.T.S(theme.Dim, v.P.T("ui.run.steps-shown", "from", first+1, "to", first+rows, "of", stages))
	}
	for i := first; i < first+rows; i++ {
		line := text.Left(v.renderTitle(i), titleWidth)
		for _, pane := range v.panes {
			line += " " + text.Left(v.renderCell(v.run.plan.Stages[i], pane, cellWidth >= detailWidth), cellWidth-1)
		}
		panel.Lines = append(panel.Lines, line)
	}
	return panel.Render(v.T, w, h)
}

// renderCell returns the mark of a pane's node in stage, or nothing if it has no step there. With detail, the duration follows,
// and for a running step what it waits for.
func (v runView) renderCell(stage engine.Stage, pane *pane, detail bool) string {
	p, took := v.measureProgress(pane, stage)
	if p == nodeUninvolved {
		return ""
	}
	glyph := v.renderGlyph(p.style())
	switch {
	case !detail:
		return glyph
	case p == nodeRunning:
		return glyph + " " + v.formatDuration(took) + "  " + v.P.S(v.run.findNote(pane.node))
	case p == nodeSkipped:
		return glyph + " " + v.T.S(theme.Dim, v.P.T("ui.run.skipped"))
	case p == nodeUnknown:
		return glyph + " " + v.P.T("common.unknown")
	case took == 0:
		return glyph
	}
	return glyph + " " + v.T.S(theme.Dim, v.formatDuration(took))
}

// formatDuration returns d with tenths below ten seconds. Unlike Printer.Short it keeps the seconds above a minute, so
// that a long step is seen to go on.
func (v runView) formatDuration(d time.Duration) string {
	if d < time.Minute {
		return v.P.Short(d)
	}
	return v.P.Duration(d)
}
