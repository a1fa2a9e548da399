package snapshots

import (
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

const versionLayout = "01-02 15:04:05"

// versionZone is a row in the list of versions.
const versionZone zone.Kind = "version"

var eventStyles = map[snapshotview.Event]struct {
	token theme.Token
	label string
}{
	snapshotview.EventOriginal:    {theme.Plain, "ui.snapshots.event.original"},
	snapshotview.EventCreated:     {theme.Good, "ui.snapshots.event.created"},
	snapshotview.EventModified:    {theme.Warn, "ui.snapshots.event.modified"},
	snapshotview.EventTerminating: {theme.Bad, "ui.snapshots.event.terminating"},
	snapshotview.EventDeleted:     {theme.Bad, "ui.snapshots.event.deleted"},
}

// renderObject returns the YAML of the selected object, below its versions if it has some.
func (d *diffView) renderObject(w, h int) []string {
	const frameAndHeader, minYAML = 3, 4
	n := len(d.listVersions())
	height := min(n+frameAndHeader, max(frameAndHeader+1, h/2))
	switch {
	case n > 0 && h-height >= minYAML:
		return slices.Concat(d.renderVersions(w, height), d.renderYAML(w, h-height))
	case d.focus == versionsPane:
		return d.renderVersions(w, h)
	}
	return d.renderYAML(w, h)
}

func (d *diffView) renderVersions(w, h int) []string {
	const gap = 2
	timeWidth := text.Width(d.s.P.T("ui.snapshots.after", "time", versionLayout)) + gap
	t, versions, at := d.s.T, d.listVersions(), d.changes.versionAt
	heading := d.s.P.T("ui.snapshots.col.revision")
	revisionWidth := max(text.Width(heading), len(strconv.FormatInt(d.changes.history.Revision, 10))) + gap
	format := func(time, revision, event string) string {
		return text.Left(time, timeWidth) + text.Left(revision, revisionWidth) + event
	}
	panel := widget.Panel{
		Title: d.s.P.T("ui.snapshots.title.versions"), Focused: d.focus == versionsPane,
		Lines: []string{"  " + t.S(theme.Dim, format(d.s.P.T("ui.snapshots.col.time"), heading, d.s.P.T("ui.snapshots.col.event")))},
	}
	visible := max(1, h-3)
	top := findTop(at, len(versions), visible)
	for i := top; i < min(len(versions), top+visible); i++ {
		v, style := versions[i], eventStyles[versions[i].Event]
		row := format(d.paint.formatVersionTime(v), strconv.FormatInt(v.Revision, 10), t.S(style.token, d.s.P.T(style.label)))
		panel.Lines = append(panel.Lines, widget.ListRow(t, zone.Target{Kind: versionZone, Index: i}, i == at, row, w-widget.PanelFrame))
	}
	note := formatPosition(at, len(versions), visible)
	if len(versions) == snapshotview.MaxVersions {
		note += d.s.P.T("ui.snapshots.versions.newest", "max", snapshotview.MaxVersions)
	}
	if panel.Note = t.S(theme.Dim, strings.TrimSpace(note)); panel.Focused {
		d.page = visible
	}
	return panel.Render(t, w, h)
}
