package snapshots

import (
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

// From this size of the body on, all levels are shown at once.
const (
	splitWidth  = 100
	splitHeight = 22
)

var changeStyles = map[snapshotview.ChangeType]struct {
	sign  string
	token theme.Token
	label string
}{
	snapshotview.Deleted: {"-", theme.Bad, "copies.change.forward.removed"},
	snapshotview.Changed: {"~", theme.Warn, "copies.change.forward.changed"},
	snapshotview.Added:   {"+", theme.Good, "copies.change.forward.added"},
}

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
	case p.changes == nil && (h < 2*minDetails || p.listedAt.IsZero()):
		return p.renderList(w, h)
	case p.changes == nil:
		listHeight := min(p.countListLines(), h-minDetails)
		var reach []string
		if h >= min(listHeight, minList)+timelineHeight+minDetails {
			reach = p.renderTimeline(w)
			listHeight = min(listHeight, h-minDetails-len(reach))
		}
		return slices.Concat(p.renderList(w, listHeight), reach, p.renderDetails(w, h-listHeight-len(reach)))
	case !split && p.focus == versionsPane:
		return p.renderObject(w, h)
	case !split && p.focus == yamlPane:
		return p.renderYAML(w, h)
	case !split:
		return p.renderTree(w, h)
	}
	listHeight, treeWidth := min(p.countListLines(), h/3), w*2/5
	lines := p.renderList(w, listHeight)
	yaml := p.renderObject(w-treeWidth, h-listHeight)
	for i, line := range p.renderTree(treeWidth, h-listHeight) {
		lines = append(lines, line+yaml[i])
	}
	return lines
}

// renderStatusLine returns the running job, or the equivalent command. A command is never cut.
func (p *screen) renderStatusLine(w int) string {
	t := p.s.T
	if p.job != nil {
		label, gauge := p.s.P.S(p.job.label), ""
		if p.job.progress != nil && p.job.progress.percent.Load() > 0 {
			percent := p.job.progress.percent.Load()
			label, gauge = p.s.P.T("ui.snapshots.busy.replay"), fmt.Sprintf("  %s %d%%", widget.Gauge(t, theme.Accent, percent, 100, 20), percent)
		}
		return text.Cut(t.Status(theme.Busy, theme.Accent, label+" "+p.s.P.Duration(p.s.Now().Sub(p.job.started)))+gauge, w)
	}
	if command := text.Clean(p.formatCommand()); text.Width(command)+2 <= w {
		return t.S(theme.Dim, "$ ") + t.S(theme.Command, command)
	}
	return text.Cut(t.S(theme.Dim, p.s.P.T("ui.snapshots.command-hidden")), w)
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

func (p *screen) renderTree(w, h int) []string {
	t, tree, inner := p.s.T, p.changes, w-widget.PanelFrame
	panel := widget.Panel{Title: p.s.P.T("ui.snapshots.title.changes", "time", p.formatTime(tree.taken)), Focused: p.focus == changesPane}
	summary := t.S(theme.Dim, p.s.P.T("ui.snapshots.compared", "ago", p.s.P.Ago(p.s.Now().Sub(tree.comparedAt))))
	if len(tree.marked) > 0 {
		summary = t.S(theme.Accent, p.s.P.T("ui.snapshots.marked", "n", len(tree.marked)))
	}
	left := p.formatCounts(tree.Counts)
	if labelled := left + " " + t.S(theme.Dim, p.s.P.T("ui.snapshots.uncounted")); tree.history == nil && text.Width(labelled)+text.Width(summary) < inner {
		left = labelled
	}
	switch {
	case tree.typing:
		left = t.S(theme.Accent, "/ ") + tree.filter.View(t.Glyph(theme.Caret), max(1, inner-text.Width(summary)-3))
	case !tree.filter.Blank():
		left = t.S(theme.Accent, "/ ") + text.Clean(tree.filter.Value())
	}
	panel.Lines = []string{widget.Spread(left, summary, inner)}
	if tree.history != nil {
		panel.Title = p.s.P.T("ui.snapshots.title.history", "time", p.formatTime(tree.taken))
		if !tree.history.Complete {
			panel.Lines = append(panel.Lines, t.Status(theme.Caution, theme.Warn, p.s.P.T("ui.snapshots.history.incomplete")))
		}
	}
	for _, note := range p.describeMarks() {
		panel.Lines = append(panel.Lines, widget.Painter{Kit: p.s.Kit}.WrapText(theme.Warn, p.s.P.S(note), inner)...)
	}
	if tree.Omitted > 0 {
		panel.Lines = append(panel.Lines, t.Status(theme.Caution, theme.Warn, p.s.P.T("ui.snapshots.omitted", "n", tree.Omitted)))
	}
	switch {
	case len(tree.List) == 0:
		panel.Lines = append(panel.Lines, p.s.P.T("copies.diff.same"))
	case len(tree.rows) == 0:
		panel.Lines = append(panel.Lines, p.s.P.T("ui.snapshots.no-match"))
	}
	visible := max(1, h-2-len(panel.Lines))
	top := findTop(tree.at, len(tree.rows), visible)
	for i := top; i < min(len(tree.rows), top+visible); i++ {
		panel.Lines = append(panel.Lines, widget.ListRow(t, zone.Target{Kind: zone.Option, Index: i}, i == tree.at, p.renderTreeRow(tree.rows[i], i == tree.at, inner-2), inner))
	}
	panel.Note = t.S(theme.Dim, strings.TrimSpace(formatPosition(tree.at, len(tree.rows), visible)))
	if panel.Focused {
		p.page = visible
	}
	return panel.Render(t, w, h)
}

// describeMarks says how what w writes differs from the rows with a mark.
func (p *screen) describeMarks() (notes []msg.Msg) {
	if p.changes.history != nil && p.preview.id.Kind == namespaceKind {
		return []msg.Msg{msg.M("ui.snapshots.history.namespace")}
	}
	if hidden := p.changes.countHidden(); hidden > 0 {
		notes = append(notes, msg.M("ui.snapshots.marked.hidden", "n", hidden))
	}
	for id := range p.changes.marked {
		if id.Kind == namespaceKind {
			return append(notes, msg.M("ui.snapshots.marked.namespace"))
		}
	}
	return notes
}

func (p *screen) renderTreeRow(row treeRow, selected bool, w int) string {
	t := p.s.T
	sign, name, token, right := t.Glyph(theme.Open), row.kind, theme.Plain, ""
	if row.folded {
		sign = t.Glyph(theme.Closed)
	}
	if t.ASCII { // + and - mean added and deleted here
		sign = map[bool]string{true: ">", false: "v"}[row.folded]
	}
	switch row.rowType {
	case namespaceRow:
		if name, token = row.namespace, theme.Strong; name == "" {
			name = p.s.P.T("ui.snapshots.cluster-scoped")
		}
	case objectRow:
		style := changeStyles[row.changes[0].Type]
		sign, name, right = t.S(style.token, style.sign), row.changes[0].Object.Name, t.S(style.token, p.s.P.T(style.label))
	case kindRow:
	}
	if row.rowType == namespaceRow || row.folded {
		right = p.formatCounts(countChanges(row.changes))
	}
	mark := "  "
	switch marked, all := p.changes.countMarked(row); {
	case marked == 0:
	case marked == all:
		mark = t.S(theme.Accent, "● ")
	default:
		mark = t.S(theme.Accent, "◌ ")
	}
	if selected {
		token = theme.Accent
	}
	return widget.Spread(mark+text.Spaces(2*int(row.rowType))+sign+" "+t.S(token, text.Clean(name)), right, w)
}

func countChanges(changes []snapshotview.Change) objects.Counts {
	n := map[snapshotview.ChangeType]int{}
	for _, c := range changes {
		n[c.Type]++
	}
	return objects.Counts{Removed: n[snapshotview.Deleted], Changed: n[snapshotview.Changed], Added: n[snapshotview.Added]}
}

func (p *screen) renderYAML(w, h int) []string {
	t, v, inner := p.s.T, &p.preview, w-widget.PanelFrame
	panel := widget.Panel{Title: text.Clean(v.id.String()), Focused: p.focus == yamlPane}
	version := p.findVersion()
	switch {
	case v.id == kubeobject.Object{} && p.changes.history != nil:
		panel.Title, panel.Lines = "YAML", renderBlocks(p.s.Kit, []block{{token: theme.Dim, text: msg.M("ui.snapshots.history.none")}}, inner)
	case version.Event == snapshotview.EventDeleted:
		panel.Lines = renderBlocks(p.s.Kit, []block{{token: theme.Dim, text: msg.M("ui.snapshots.history.deleted")}}, inner)
	case v.id == kubeobject.Object{}:
		panel.Title, panel.Lines = "YAML", renderBlocks(p.s.Kit, []block{{token: theme.Dim, text: msg.M("ui.snapshots.yaml.none")}}, inner)
	case v.added:
		panel.Lines = renderBlocks(p.s.Kit, []block{{token: theme.Dim, text: msg.M("ui.snapshots.yaml.added")}}, inner)
	case v.err != nil:
		panel.Lines = renderBlocks(p.s.Kit, describeError(v.err), inner)
	case v.manifest.YAML == "":
		panel.Lines = []string{t.Status(theme.Busy, theme.Accent, p.s.P.T("ui.snapshots.busy.read"))}
	default:
		if v.width != inner {
			v.width, v.lines = inner, v.renderLines(t, inner)
		}
		panel.Lines = widget.Painter{Kit: p.s.Kit}.Wrap(theme.Warn, v.diff.note, inner)
		rows := max(1, h-2-len(panel.Lines))
		v.top = max(0, min(v.top, len(v.lines)-rows))
		end := min(len(v.lines), v.top+rows)
		panel.Lines = append(panel.Lines, v.lines[v.top:end]...)
		asOf := p.s.P.T("ui.snapshots.as-of", "time", p.formatTime(p.changes.taken))
		if v.showsDiff() {
			asOf = p.s.P.S(v.diff.sides)
		} else if version.Revision > 0 {
			asOf = p.s.P.T("ui.snapshots.at-revision", "revision", version.Revision)
		}
		panel.Note = t.S(theme.Dim, formatPosition(end-1, len(v.lines), rows)+asOf)
	}
	if panel.Focused {
		p.page = h - 2
	}
	return panel.Render(t, w, h)
}
