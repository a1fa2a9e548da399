package snapshots

import (
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/timeline"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

const timelineHeight = 4

const versionLayout = "01-02 15:04:05"

// versionZone is a row in the list of versions.
const versionZone zone.Kind = "version"

// renderTimeline returns the panel with the intact snapshots and the WALs' reach, or nothing without such a snapshot.
func (p *screen) renderTimeline(w int) []string {
	reach := timeline.Reach{T: p.s.T, P: p.s.P, Now: p.s.Now()}
	selected, _ := p.findSelected()
	for _, snap := range p.listing.Snapshots {
		if taken := snap.Copy.Moment(); snap.Copy.Condition == etcddb.Whole && !snap.Foreign && !taken.IsZero() {
			point := timeline.Snapshot{Taken: taken, Continued: snap.Continued, Selected: slices.Equal(snap.Files, selected.Files)}
			if snap.Copy.HasOldLeases() {
				point.Written = snap.Copy.Modified
			}
			reach.Snapshots = append(reach.Snapshots, point)
		}
	}
	panel := widget.Panel{Title: p.s.P.T("ui.snapshots.title.timeline"), Lines: reach.Render(w - widget.PanelFrame)}
	switch start, found := reach.FindStart(); {
	case len(panel.Lines) == 0:
		return nil
	case found:
		panel.Note = p.s.T.S(theme.Good, p.s.P.T("ui.snapshots.timeline.since", "time", p.formatTime(start)))
	case p.listing.WALsSeen:
		panel.Note = p.s.T.S(theme.Warn, p.s.P.T("ui.snapshots.timeline.none"))
	default:
		panel.Note = p.s.T.S(theme.Dim, p.s.P.T("ui.snapshots.timeline.unknown"))
	}
	return panel.Render(p.s.T, w, timelineHeight)
}

// describeReach says whether the WALs continue a snapshot, as far as that is known.
func (p *screen) describeReach(snap snapshotview.Snapshot) msg.Msg {
	switch {
	case snap.Continued:
		return msg.M("ui.snapshots.continued")
	case p.listing.WALsSeen && snap.Copy.Condition == etcddb.Whole && !snap.Foreign:
		return msg.M("ui.snapshots.not-continued")
	}
	return msg.Msg{}
}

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
func (p *screen) renderObject(w, h int) []string {
	const frameAndHeader, minYAML = 3, 4
	n := len(p.listVersions())
	height := min(n+frameAndHeader, max(frameAndHeader+1, h/2))
	switch {
	case n > 0 && h-height >= minYAML:
		return slices.Concat(p.renderVersions(w, height), p.renderYAML(w, h-height))
	case p.focus == versionsPane:
		return p.renderVersions(w, h)
	}
	return p.renderYAML(w, h)
}

func (p *screen) renderVersions(w, h int) []string {
	const gap = 2
	timeWidth := text.Width(p.s.P.T("ui.snapshots.after", "time", versionLayout)) + gap
	t, versions, at := p.s.T, p.listVersions(), p.changes.versionAt
	heading := p.s.P.T("ui.snapshots.col.revision")
	revisionWidth := max(text.Width(heading), len(strconv.FormatInt(p.changes.history.Revision, 10))) + gap
	format := func(time, revision, event string) string {
		return text.Left(time, timeWidth) + text.Left(revision, revisionWidth) + event
	}
	panel := widget.Panel{
		Title: p.s.P.T("ui.snapshots.title.versions"), Focused: p.focus == versionsPane,
		Lines: []string{"  " + t.S(theme.Dim, format(p.s.P.T("ui.snapshots.col.time"), heading, p.s.P.T("ui.snapshots.col.event")))},
	}
	visible := max(1, h-3)
	top := findTop(at, len(versions), visible)
	for i := top; i < min(len(versions), top+visible); i++ {
		v, style := versions[i], eventStyles[versions[i].Event]
		row := format(p.formatVersionTime(v), strconv.FormatInt(v.Revision, 10), t.S(style.token, p.s.P.T(style.label)))
		panel.Lines = append(panel.Lines, widget.ListRow(t, zone.Target{Kind: versionZone, Index: i}, i == at, row, w-widget.PanelFrame))
	}
	note := formatPosition(at, len(versions), visible)
	if len(versions) == snapshotview.MaxVersions {
		note += p.s.P.T("ui.snapshots.versions.newest", "max", snapshotview.MaxVersions)
	}
	if panel.Note = t.S(theme.Dim, strings.TrimSpace(note)); panel.Focused {
		p.page = visible
	}
	return panel.Render(t, w, h)
}

func (p *screen) formatVersionTime(v snapshotview.Version) string {
	switch {
	case v.Event == snapshotview.EventOriginal:
		return noValue
	case v.Time.IsZero():
		return p.formatUnknown()
	}
	return p.s.P.T("ui.snapshots.after", "time", v.Time.In(p.s.Now().Location()).Format(versionLayout))
}
