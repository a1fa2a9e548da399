package snapshots

import (
	"fmt"
	"slices"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/theme"
)

// From this size of the body on, all levels are shown at once.
const (
	splitWidth  = 100
	splitHeight = 22
)

func (p *screen) Lines(w, h int) []string {
	if w < 20 || h < 5 {
		return nil
	}
	return append(p.renderPanels(w, h-1), p.renderStatusLine(w))
}

func (p *screen) renderPanels(w, h int) []string {
	const minList, minDetails = 8, 6
	split := w >= splitWidth && h >= splitHeight
	switch {
	case p.diff.changes == nil && (h < 2*minDetails || p.list.listedAt.IsZero()):
		return p.list.render(w, h, p.diff.changes == nil)
	case p.diff.changes == nil:
		listHeight := min(p.list.countListLines(), h-minDetails)
		var reach []string
		if h >= min(listHeight, minList)+timelineHeight+minDetails {
			reach = p.list.renderTimeline(w)
			listHeight = min(listHeight, h-minDetails-len(reach))
		}
		return slices.Concat(p.list.render(w, listHeight, p.diff.changes == nil), reach, p.list.renderDetails(w, h-listHeight-len(reach)))
	case !split && p.diff.focus == versionsPane:
		return p.diff.renderObject(w, h)
	case !split && p.diff.focus == yamlPane:
		return p.diff.renderYAML(w, h)
	case !split:
		return p.diff.renderTree(w, h)
	}
	listHeight, treeWidth := min(p.list.countListLines(), h/3), w*2/5
	lines := p.list.render(w, listHeight, p.diff.changes == nil)
	yaml := p.diff.renderObject(w-treeWidth, h-listHeight)
	for i, line := range p.diff.renderTree(treeWidth, h-listHeight) {
		lines = append(lines, line+yaml[i])
	}
	return lines
}

// findTop returns the first of n rows to show, so that the one at the cursor is in the middle where possible.
func findTop(at, n, visible int) int { return max(0, min(at-visible/2, n-visible)) }

// formatPosition returns "3/40  " for a panel's note, and nothing where all rows are shown.
func formatPosition(at, n, visible int) string {
	if n <= visible {
		return ""
	}
	return fmt.Sprintf("%d/%d  ", at+1, n)
}

// renderStatusLine returns the running job, or the equivalent command. A command is never cut.
func (p *screen) renderStatusLine(w int) string {
	t := p.s.T
	if p.jobs.job != nil {
		return p.jobs.renderBusyLine(w)
	}
	if command := text.Clean(p.formatCommand()); text.Width(command)+2 <= w {
		return t.S(theme.Dim, "$ ") + t.S(theme.Command, command)
	}
	return text.Cut(t.S(theme.Dim, p.s.P.T("ui.snapshots.command-hidden")), w)
}
