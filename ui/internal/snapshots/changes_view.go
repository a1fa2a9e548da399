package snapshots

import (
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

var changeStyles = map[snapshotview.ChangeType]struct {
	sign  string
	token theme.Token
	label string
}{
	snapshotview.Deleted: {"-", theme.Bad, "copies.change.forward.removed"},
	snapshotview.Changed: {"~", theme.Warn, "copies.change.forward.changed"},
	snapshotview.Added:   {"+", theme.Good, "copies.change.forward.added"},
}

func (d *diffView) renderTree(w, h int) []string {
	t, tree, inner := d.s.T, d.changes, w-widget.PanelFrame
	panel := widget.Panel{Title: d.s.P.T("ui.snapshots.title.changes", "time", d.paint.formatTime(tree.taken)), Focused: d.focus == changesPane}
	summary := t.S(theme.Dim, d.s.P.T("ui.snapshots.compared", "ago", d.s.P.Ago(d.s.Now().Sub(tree.comparedAt))))
	if len(tree.marked) > 0 {
		summary = t.S(theme.Accent, d.s.P.T("ui.snapshots.marked", "n", len(tree.marked)))
	}
	left := d.paint.formatCounts(tree.Counts)
	if labelled := left + " " + t.S(theme.Dim, d.s.P.T("ui.snapshots.uncounted")); tree.history == nil && text.Width(labelled)+text.Width(summary) < inner {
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
		panel.Title = d.s.P.T("ui.snapshots.title.history", "time", d.paint.formatTime(tree.taken))
		if !tree.history.Complete {
			panel.Lines = append(panel.Lines, t.Status(theme.Caution, theme.Warn, d.s.P.T("ui.snapshots.history.incomplete")))
		}
	}
	for _, note := range d.describeMarks() {
		panel.Lines = append(panel.Lines, widget.Painter{Kit: d.s.Kit}.WrapText(theme.Warn, d.s.P.S(note), inner)...)
	}
	if tree.Omitted > 0 {
		panel.Lines = append(panel.Lines, t.Status(theme.Caution, theme.Warn, d.s.P.T("ui.snapshots.omitted", "n", tree.Omitted)))
	}
	switch {
	case len(tree.List) == 0:
		panel.Lines = append(panel.Lines, d.s.P.T("copies.diff.same"))
	case len(tree.rows) == 0:
		panel.Lines = append(panel.Lines, d.s.P.T("ui.snapshots.no-match"))
	}
	visible := max(1, h-2-len(panel.Lines))
	top := findTop(tree.at, len(tree.rows), visible)
	for i := top; i < min(len(tree.rows), top+visible); i++ {
		panel.Lines = append(panel.Lines, widget.ListRow(t, zone.Target{Kind: zone.Option, Index: i}, i == tree.at, d.renderTreeRow(tree.rows[i], i == tree.at, inner-2), inner))
	}
	panel.Note = t.S(theme.Dim, strings.TrimSpace(formatPosition(tree.at, len(tree.rows), visible)))
	if panel.Focused {
		d.page = visible
	}
	return panel.Render(t, w, h)
}

// describeMarks says how what w writes differs from the rows with a mark.
func (d *diffView) describeMarks() (notes []msg.Msg) {
	if d.changes.history != nil && d.preview.id.Kind == namespaceKind {
		return []msg.Msg{msg.M("ui.snapshots.history.namespace")}
	}
	if hidden := d.changes.countHidden(); hidden > 0 {
		notes = append(notes, msg.M("ui.snapshots.marked.hidden", "n", hidden))
	}
	for id := range d.changes.marked {
		if id.Kind == namespaceKind {
			return append(notes, msg.M("ui.snapshots.marked.namespace"))
		}
	}
	return notes
}

func (d *diffView) renderTreeRow(row treeRow, selected bool, w int) string {
	t := d.s.T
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
			name = d.s.P.T("ui.snapshots.cluster-scoped")
		}
	case objectRow:
		style := changeStyles[row.changes[0].Type]
		sign, name, right = t.S(style.token, style.sign), row.changes[0].Object.Name, t.S(style.token, d.s.P.T(style.label))
	case kindRow:
	}
	if row.rowType == namespaceRow || row.folded {
		right = d.paint.formatCounts(countChanges(row.changes))
	}
	mark := "  "
	switch marked, all := d.changes.countMarked(row); {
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

func (d *diffView) renderYAML(w, h int) []string {
	t, v, inner := d.s.T, &d.preview, w-widget.PanelFrame
	panel := widget.Panel{Title: text.Clean(v.id.String()), Focused: d.focus == yamlPane}
	version := d.findVersion()
	switch {
	case v.id == kubeobject.Object{} && d.changes.history != nil:
		panel.Title, panel.Lines = "YAML", renderBlocks(d.s.Kit, []block{{token: theme.Dim, text: msg.M("ui.snapshots.history.none")}}, inner)
	case version.Event == snapshotview.EventDeleted:
		panel.Lines = renderBlocks(d.s.Kit, []block{{token: theme.Dim, text: msg.M("ui.snapshots.history.deleted")}}, inner)
	case v.id == kubeobject.Object{}:
		panel.Title, panel.Lines = "YAML", renderBlocks(d.s.Kit, []block{{token: theme.Dim, text: msg.M("ui.snapshots.yaml.none")}}, inner)
	case v.added:
		panel.Lines = renderBlocks(d.s.Kit, []block{{token: theme.Dim, text: msg.M("ui.snapshots.yaml.added")}}, inner)
	case v.err != nil:
		panel.Lines = renderBlocks(d.s.Kit, describeError(v.err), inner)
	case v.manifest.YAML == "":
		panel.Lines = []string{t.Status(theme.Busy, theme.Accent, d.s.P.T("ui.snapshots.busy.read"))}
	default:
		if v.width != inner {
			v.width, v.lines = inner, v.renderLines(t, inner)
		}
		panel.Lines = widget.Painter{Kit: d.s.Kit}.Wrap(theme.Warn, v.diff.note, inner)
		rows := max(1, h-2-len(panel.Lines))
		v.top = max(0, min(v.top, len(v.lines)-rows))
		end := min(len(v.lines), v.top+rows)
		panel.Lines = append(panel.Lines, v.lines[v.top:end]...)
		asOf := d.s.P.T("ui.snapshots.as-of", "time", d.paint.formatTime(d.changes.taken))
		if v.showsDiff() {
			asOf = d.s.P.S(v.diff.sides)
		} else if version.Revision > 0 {
			asOf = d.s.P.T("ui.snapshots.at-revision", "revision", version.Revision)
		}
		panel.Note = t.S(theme.Dim, formatPosition(end-1, len(v.lines), rows)+asOf)
	}
	if panel.Focused {
		d.page = h - 2
	}
	return panel.Render(t, w, h)
}
