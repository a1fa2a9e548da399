package snapshots

import (
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/timeline"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// The columns of the list.
const (
	colTaken = iota
	colAge
	colRevision
	colSize
	colStatus
	colVersus
	colWhere
	columns
)

type listRow [columns]string

const noValue = "–"

// countListLines returns the height that the list's panel needs.
func (l *listView) countListLines() int {
	const borders, headerAndLive = 2, 2
	return borders + headerAndLive + max(1, len(l.listShown())) + len(l.listNotices())
}

// listNotices returns the lines below the list.
func (l *listView) listNotices() (lines []string) {
	add := func(m string) { lines = append(lines, "  "+l.s.T.Status(theme.Caution, theme.Warn, m)) }
	if len(l.listing.Warnings) > 0 {
		add(l.s.P.T("ui.snapshots.incomplete"))
	}
	if l.s.Polls().HasSeenDeletion(l.listing.SearchedAt) && !l.listedAt.IsZero() {
		add(l.s.P.T("ui.snapshots.deleted-since", "key", keys.Label(keys.Again)))
	}
	if l.s.EvaluateStatus().State == monitor.QuorumLost && l.s.HasEtcdAccess() {
		add(l.s.P.T("ui.snapshots.see-fix"))
	}
	return lines
}

func (l *listView) render(w, h int, focused bool) []string {
	t := l.s.T
	panel := widget.Panel{Title: l.s.P.T("ui.tab.snapshots") + l.query.FormatQuery(l.s.Kit), Focused: focused}
	if l.listedAt.IsZero() {
		if l.jobs.job == nil {
			panel.Lines = []string{t.Status(theme.Unknown, theme.Dim, l.s.P.T("ui.snapshots.not-listed"))}
		}
		return panel.Render(t, w, h)
	}
	rows := []listRow{{}, l.formatLiveRow()}
	for i, id := range [columns]string{"ui.snapshots.col.taken", "ui.snapshots.col.age", "ui.snapshots.col.revision", "ui.snapshots.col.size", "ui.snapshots.col.status", "ui.snapshots.col.versus", "ui.snapshots.col.where"} {
		rows[0][i] = t.S(theme.Dim, l.s.P.T(id))
	}
	for _, snap := range l.listShown() {
		rows = append(rows, l.formatSnapshotRow(snap))
	}
	lines := alignRows(rows, w-widget.PanelFrame-2)
	panel.Lines = []string{"  " + lines[0], "  " + lines[1]}
	n, visible := len(l.listShown()), max(1, h-4-len(l.listNotices()))
	top := findTop(l.at, n, visible)
	for i := top; i < min(n, top+visible); i++ {
		panel.Lines = append(panel.Lines, widget.ListRow(t, zone.Target{Kind: zone.Row, Index: i}, i == l.at, lines[i+2], w-widget.PanelFrame))
	}
	if n == 0 && len(l.listing.Snapshots) > 0 {
		panel.Lines = append(panel.Lines, "  "+l.s.P.T("ui.snapshots.no-match"))
	} else if n == 0 {
		panel.Lines = append(panel.Lines, "  "+t.Status(theme.Caution, theme.Warn, l.s.P.T("ui.snapshots.none")))
	}
	panel.Lines = append(panel.Lines, l.listNotices()...)
	panel.Note = t.S(theme.Dim, formatPosition(l.at, n, visible)+l.s.P.T("ui.snapshots.searched", "ago", l.s.P.Ago(l.s.Now().Sub(l.listing.SearchedAt))))
	hasCounts := slices.ContainsFunc(l.listShown(), func(s snapshotview.Snapshot) bool { return s.Since != nil })
	if note := t.S(theme.Dim, l.s.P.T("ui.snapshots.uncounted.list")+" · ") + panel.Note; hasCounts && panel.FitsNote(note, w) {
		panel.Note = note
	}
	if panel.Focused {
		l.page = visible
	}
	return panel.Render(t, w, h)
}

// alignRows returns a table in w cells. Columns that the details repeat are dropped until WHERE has some space.
func alignRows(rows []listRow, w int) []string {
	const gap, minWhere = 2, 16
	var widths [columns]int
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], text.Width(cell)+gap)
		}
	}
	need := min(widths[colWhere]-gap, minWhere)
	for _, width := range widths[:colWhere] {
		need += width
	}
	for _, col := range []int{colRevision, colSize, colAge} {
		if need > w {
			need, widths[col] = need-widths[col], 0
		}
	}
	lines := make([]string, len(rows))
	for y, row := range rows {
		for i, cell := range row[:colWhere] {
			if widths[i] > 0 {
				lines[y] += text.Left(cell, widths[i])
			}
		}
		lines[y] += row[colWhere]
	}
	return lines
}

func (l *listView) formatLiveRow() listRow {
	t, live := l.s.T, l.listing.Live
	if status := l.s.EvaluateStatus(); status.Outdated { // A poll has seen more than the listing.
		live.Members = min(live.Members, status.Quorum.Voters-status.Unresponsive)
		live.Healthy = min(live.Healthy, status.Quorum.Healthy)
		if !status.Quorum.Holds {
			live.Healthy = 0
		}
	}
	age := l.paint.formatAge(l.s.Now().Sub(l.listing.SearchedAt)) // The revision and the differences are those of the search.
	row := listRow{l.s.P.T("ui.snapshots.live"), age, strconv.FormatInt(live.Revision, 10), l.s.P.Bytes(live.SizeBytes), "", noValue, l.s.P.T("ui.snapshots.members", "n", live.Members)}
	switch {
	case live.Members == 0:
		row[colRevision], row[colSize] = l.paint.formatUnknown(), l.paint.formatUnknown()
		row[colStatus] = t.Status(theme.Fail, theme.Bad, l.s.P.T("ui.snapshots.status.down"))
	case live.Empty:
		row[colStatus] = t.Status(theme.Fail, theme.Bad, l.s.P.T("copies.state.empty"))
	case live.Healthy == 0:
		row[colStatus] = t.Status(theme.Caution, theme.Warn, l.s.P.T("ui.snapshots.status.unhealthy"))
	default:
		row[colStatus] = t.Status(theme.OK, theme.Good, l.s.P.T("cmd.snapshot.status.serving"))
	}
	return row
}

func (l *listView) formatSnapshotRow(snap snapshotview.Snapshot) listRow {
	c, unknown := snap.Copy, l.paint.formatUnknown()
	row := listRow{unknown, unknown, unknown, l.s.P.Bytes(c.SizeBytes), l.formatStatus(snap), unknown, l.paint.formatWhere(snap)}
	if taken := c.DateTaking(); !taken.IsZero() {
		row[colTaken], row[colAge] = l.paint.formatTime(taken), l.paint.formatAge(l.s.Now().Sub(taken))
		if c.HasOldLeases() && taken.Equal(c.Kubernetes.AsOf) {
			row[colTaken], row[colAge] = l.paint.formatSpan(taken, c.Modified), "<"+row[colAge]
		}
	}
	if c.Condition == etcddb.Whole {
		row[colRevision] = strconv.FormatInt(c.Revision, 10)
	}
	switch {
	case snap.Foreign:
		row[colVersus] = l.s.T.S(theme.Warn, l.s.P.T("copies.differs.foreign"))
	case snap.Since != nil:
		row[colVersus] = l.paint.formatCounts(*snap.Since)
	}
	return row
}

// formatStatus returns the worst that is known of a snapshot. It is verified only if all of its copies are.
func (l *listView) formatStatus(snap snapshotview.Snapshot) string {
	t, c, valid, failed := l.s.T, snap.Copy, 0, false
	for _, f := range snap.Files {
		v, checked := l.verified[f]
		if failed = failed || checked && !v.Valid; v.Valid {
			valid++
		}
	}
	verified := valid == len(snap.Files)
	switch {
	case c.Empty:
		return t.Status(theme.Fail, theme.Bad, l.s.P.T("copies.state.empty"))
	case !verified && c.Condition != etcddb.Whole && c.Condition != etcddb.Unread:
		return t.Status(theme.Fail, theme.Bad, l.s.P.Or("cmd.snapshot.status."+string(c.Condition), string(c.Condition)))
	case failed:
		return t.Status(theme.Fail, theme.Bad, l.s.P.T("ui.snapshots.status.failed"))
	case c.Doubt.Reason != "":
		return t.Status(theme.Caution, theme.Warn, l.s.P.T("copies.doubt"))
	case verified:
		return t.Status(theme.Done, theme.Good, l.s.P.T("ui.snapshots.status.verified"))
	case c.Condition == etcddb.Whole:
		return t.Status(theme.Idle, theme.Plain, l.s.P.T("cmd.snapshot.status.whole"))
	}
	return t.Status(theme.Unknown, theme.Dim, l.s.P.T("ui.snapshots.unknown"))
}

// describeSelected returns all that is known of the selected snapshot, its problems first.
func (l *listView) describeSelected() []block {
	snap, ok := l.findSelected()
	if !ok {
		return []block{{text: msg.M("ui.snapshots.fetch")}, {}}
	}
	c := snap.Copy
	var blocks []block
	add := func(token theme.Token, m msg.Msg) {
		if !m.Zero() {
			blocks = append(blocks, block{token: token, text: m})
		}
	}
	add(theme.Bad, c.Label())
	if c.Error != "" {
		add(theme.Bad, msg.Raw(c.Error))
	}
	add(theme.Warn, nodeops.SnapshotDoubt(c.Doubt).Message())
	for _, f := range snap.Files {
		if v, checked := l.verified[f]; checked && !v.Valid {
			blocks = append(blocks, describeVerification(v)...)
		} else {
			add(theme.Strong, msg.Raw(f.Name()))
		}
	}
	if c.Condition == etcddb.Whole {
		add(theme.Plain, msg.M("ui.snapshots.content", "revision", c.Revision, "keys", c.Keys, "size", nodeops.SizeText(c.SizeBytes),
			"dated", !c.Kubernetes.AsOf.IsZero(), "idle", c.HasOldLeases(), "time", c.Moment().In(l.s.Now().Location()).Format(time.DateTime+" MST")))
	}
	for _, k := range c.Sealed {
		add(theme.Warn, msg.M("copies.needs-key", "n", k.Objects, "key", k.Key, "provider", k.Provider))
	}
	if n := snap.Since; n != nil {
		add(theme.Plain, msg.M("ui.snapshots.since", "added", n.Added, "changed", n.Changed, "deleted", n.Removed))
	} else if !snap.Foreign {
		add(theme.Dim, msg.M("ui.snapshots.since-unknown"))
	}
	add(theme.Plain, l.describeReach(snap))
	return append(blocks, block{})
}

// describeSearch returns where snapshots were looked for, and where that failed.
func (l *listView) describeSearch() []block {
	var blocks []block
	for _, warning := range l.listing.Warnings {
		blocks = append(blocks, block{token: theme.Warn, text: warning})
	}
	if l.listing.Dir != "" {
		blocks = append(blocks, block{token: theme.Dim, text: msg.M("ui.snapshots.dir", "dir", l.listing.Dir)})
	}
	return blocks
}

func (l *listView) renderDetails(w, h int) []string {
	panel := widget.Panel{
		Title: l.s.P.T("ui.snapshots.title.details"),
		Lines: renderBlocks(l.s.Kit, append(l.describeSelected(), l.describeSearch()...), w-widget.PanelFrame),
	}
	if len(panel.Lines) > h-2 {
		panel.Note = l.s.T.S(theme.Accent, l.s.P.T("ui.snapshots.more"))
	}
	return panel.Render(l.s.T, w, h)
}

const timelineHeight = 4

// renderTimeline returns the panel with the intact snapshots and the WALs' reach, or nothing without such a snapshot.
func (l *listView) renderTimeline(w int) []string {
	reach := timeline.Reach{T: l.s.T, P: l.s.P, Now: l.s.Now()}
	selected, _ := l.findSelected()
	for _, snap := range l.listing.Snapshots {
		if taken := snap.Copy.Moment(); snap.Copy.Condition == etcddb.Whole && !snap.Foreign && !taken.IsZero() {
			point := timeline.Snapshot{Taken: taken, Continued: snap.Continued, Selected: slices.Equal(snap.Files, selected.Files)}
			if snap.Copy.HasOldLeases() {
				point.Written = snap.Copy.Modified
			}
			reach.Snapshots = append(reach.Snapshots, point)
		}
	}
	panel := widget.Panel{Title: l.s.P.T("ui.snapshots.title.timeline"), Lines: reach.Render(w - widget.PanelFrame)}
	switch start, found := reach.FindStart(); {
	case len(panel.Lines) == 0:
		return nil
	case found:
		panel.Note = l.s.T.S(theme.Good, l.s.P.T("ui.snapshots.timeline.since", "time", l.paint.formatTime(start)))
	case l.listing.WALsSeen:
		panel.Note = l.s.T.S(theme.Warn, l.s.P.T("ui.snapshots.timeline.none"))
	default:
		panel.Note = l.s.T.S(theme.Dim, l.s.P.T("ui.snapshots.timeline.unknown"))
	}
	return panel.Render(l.s.T, w, timelineHeight)
}

// describeReach says whether the WALs continue a snapshot, as far as that is known.
func (l *listView) describeReach(snap snapshotview.Snapshot) msg.Msg {
	switch {
	case snap.Continued:
		return msg.M("ui.snapshots.continued")
	case l.listing.WALsSeen && snap.Copy.Condition == etcddb.Whole && !snap.Foreign:
		return msg.M("ui.snapshots.not-continued")
	}
	return msg.Msg{}
}
