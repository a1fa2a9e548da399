package snapshots

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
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
func (p *screen) countListLines() int {
	const borders, headerAndLive = 2, 2
	return borders + headerAndLive + max(1, len(p.listShown())) + len(p.listNotices())
}

// listNotices returns the lines below the list.
func (p *screen) listNotices() (lines []string) {
	add := func(m string) { lines = append(lines, "  "+p.s.T.Status(theme.Caution, theme.Warn, m)) }
	if len(p.listing.Warnings) > 0 {
		add(p.s.P.T("ui.snapshots.incomplete"))
	}
	if p.s.HasSeenDeletion(p.listing.SearchedAt) && !p.listedAt.IsZero() {
		add(p.s.P.T("ui.snapshots.deleted-since", "key", keys.Label(keys.Again)))
	}
	if p.s.EvaluateStatus().State == monitor.QuorumLost && p.s.HasEtcdAccess() {
		add(p.s.P.T("ui.snapshots.see-fix"))
	}
	return lines
}

func (p *screen) renderList(w, h int) []string {
	t := p.s.T
	panel := widget.Panel{Title: p.s.P.T("ui.tab.snapshots") + p.query.FormatQuery(p.s.Kit), Focused: p.focus == listPane}
	if p.listedAt.IsZero() {
		if p.job == nil {
			panel.Lines = []string{t.Status(theme.Unknown, theme.Dim, p.s.P.T("ui.snapshots.not-listed"))}
		}
		return panel.Render(t, w, h)
	}
	rows := []listRow{{}, p.formatLiveRow()}
	for i, id := range [columns]string{"ui.snapshots.col.taken", "ui.snapshots.col.age", "ui.snapshots.col.revision", "ui.snapshots.col.size", "ui.snapshots.col.status", "ui.snapshots.col.versus", "ui.snapshots.col.where"} {
		rows[0][i] = t.S(theme.Dim, p.s.P.T(id))
	}
	for _, snap := range p.listShown() {
		rows = append(rows, p.formatSnapshotRow(snap))
	}
	lines := alignRows(rows, w-widget.PanelFrame-2)
	panel.Lines = []string{"  " + lines[0], "  " + lines[1]}
	n, visible := len(p.listShown()), max(1, h-4-len(p.listNotices()))
	top := findTop(p.at, n, visible)
	for i := top; i < min(n, top+visible); i++ {
		panel.Lines = append(panel.Lines, widget.ListRow(t, zone.Target{Kind: zone.Row, Index: i}, i == p.at, lines[i+2], w-widget.PanelFrame))
	}
	if n == 0 && len(p.listing.Snapshots) > 0 {
		panel.Lines = append(panel.Lines, "  "+p.s.P.T("ui.snapshots.no-match"))
	} else if n == 0 {
		panel.Lines = append(panel.Lines, "  "+t.Status(theme.Caution, theme.Warn, p.s.P.T("ui.snapshots.none")))
	}
	panel.Lines = append(panel.Lines, p.listNotices()...)
	panel.Note = t.S(theme.Dim, formatPosition(p.at, n, visible)+p.s.P.T("ui.snapshots.searched", "ago", p.s.P.Ago(p.s.Now().Sub(p.listing.SearchedAt))))
	hasCounts := slices.ContainsFunc(p.listShown(), func(s snapshotview.Snapshot) bool { return s.Since != nil })
	if note := t.S(theme.Dim, p.s.P.T("ui.snapshots.uncounted.list")+" · ") + panel.Note; hasCounts && panel.FitsNote(note, w) {
		panel.Note = note
	}
	if panel.Focused {
		p.page = visible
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

func (p *screen) formatLiveRow() listRow {
	t, live := p.s.T, p.listing.Live
	if status := p.s.EvaluateStatus(); status.Outdated { // A poll has seen more than the listing.
		live.Members = min(live.Members, status.Quorum.Voters-status.Unresponsive)
		live.Healthy = min(live.Healthy, status.Quorum.Healthy)
		if !status.Quorum.Holds {
			live.Healthy = 0
		}
	}
	age := p.formatAge(p.s.Now().Sub(p.listing.SearchedAt)) // The revision and the differences are those of the search.
	row := listRow{p.s.P.T("ui.snapshots.live"), age, strconv.FormatInt(live.Revision, 10), p.s.P.Bytes(live.SizeBytes), "", noValue, p.s.P.T("ui.snapshots.members", "n", live.Members)}
	switch {
	case live.Members == 0:
		row[colRevision], row[colSize] = p.formatUnknown(), p.formatUnknown()
		row[colStatus] = t.Status(theme.Fail, theme.Bad, p.s.P.T("ui.snapshots.status.down"))
	case live.Empty:
		row[colStatus] = t.Status(theme.Fail, theme.Bad, p.s.P.T("copies.state.empty"))
	case live.Healthy == 0:
		row[colStatus] = t.Status(theme.Caution, theme.Warn, p.s.P.T("ui.snapshots.status.unhealthy"))
	default:
		row[colStatus] = t.Status(theme.OK, theme.Good, p.s.P.T("cmd.snapshot.status.serving"))
	}
	return row
}

func (p *screen) formatUnknown() string { return p.s.T.S(theme.Dim, p.s.P.T("ui.snapshots.unknown")) }

// formatSpan returns the times between which a snapshot was taken. A file from another day is probably a copy.
func (p *screen) formatSpan(earliest, latest time.Time) string {
	day, clock, _ := strings.Cut(p.formatTime(latest), " ")
	switch from := p.formatTime(earliest); {
	case from == p.formatTime(latest):
		return from
	case strings.HasPrefix(from, day+" "):
		return from + "–" + clock
	default:
		return p.s.P.T("ui.snapshots.taken-after", "time", from)
	}
}

func (p *screen) formatSnapshotRow(snap snapshotview.Snapshot) listRow {
	c, unknown := snap.Copy, p.formatUnknown()
	row := listRow{unknown, unknown, unknown, p.s.P.Bytes(c.SizeBytes), p.formatStatus(snap), unknown, p.formatWhere(snap)}
	if taken := c.DateTaking(); !taken.IsZero() {
		row[colTaken], row[colAge] = p.formatTime(taken), p.formatAge(p.s.Now().Sub(taken))
		if c.HasOldLeases() && taken.Equal(c.Kubernetes.AsOf) {
			row[colTaken], row[colAge] = p.formatSpan(taken, c.Modified), "<"+row[colAge]
		}
	}
	if c.Condition == etcddb.Whole {
		row[colRevision] = strconv.FormatInt(c.Revision, 10)
	}
	switch {
	case snap.Foreign:
		row[colVersus] = p.s.T.S(theme.Warn, p.s.P.T("copies.differs.foreign"))
	case snap.Since != nil:
		row[colVersus] = p.formatCounts(*snap.Since)
	}
	return row
}

func (p *screen) formatTime(t time.Time) string {
	return t.In(p.s.Now().Location()).Format("01-02 15:04")
}

// formatAge returns an age in one unit. A time well ahead of this machine's clock has none.
func (p *screen) formatAge(age time.Duration) string {
	if age < -time.Minute {
		return p.formatUnknown()
	}
	return p.s.P.Age(age)
}

func (p *screen) formatCounts(c objects.Counts) string {
	var parts []string
	for _, part := range []struct {
		change snapshotview.ChangeType
		n      int
	}{{snapshotview.Added, c.Added}, {snapshotview.Changed, c.Changed}, {snapshotview.Deleted, c.Removed}} {
		style := changeStyles[part.change]
		if part.n == 0 {
			style.token = theme.Dim
		}
		parts = append(parts, p.s.T.S(style.token, fmt.Sprint(style.sign, part.n)))
	}
	return strings.Join(parts, " ")
}

// formatStatus returns the worst that is known of a snapshot. It is verified only if all of its copies are.
func (p *screen) formatStatus(snap snapshotview.Snapshot) string {
	t, c, valid, failed := p.s.T, snap.Copy, 0, false
	for _, f := range snap.Files {
		v, checked := p.verified[f]
		if failed = failed || checked && !v.Valid; v.Valid {
			valid++
		}
	}
	verified := valid == len(snap.Files)
	switch {
	case c.Empty:
		return t.Status(theme.Fail, theme.Bad, p.s.P.T("copies.state.empty"))
	case !verified && c.Condition != etcddb.Whole && c.Condition != etcddb.Unread:
		return t.Status(theme.Fail, theme.Bad, p.s.P.Or("cmd.snapshot.status."+string(c.Condition), string(c.Condition)))
	case failed:
		return t.Status(theme.Fail, theme.Bad, p.s.P.T("ui.snapshots.status.failed"))
	case c.Doubt.Reason != "":
		return t.Status(theme.Caution, theme.Warn, p.s.P.T("copies.doubt"))
	case verified:
		return t.Status(theme.Done, theme.Good, p.s.P.T("ui.snapshots.status.verified"))
	case c.Condition == etcddb.Whole:
		return t.Status(theme.Idle, theme.Plain, p.s.P.T("cmd.snapshot.status.whole"))
	}
	return t.Status(theme.Unknown, theme.Dim, p.s.P.T("ui.snapshots.unknown"))
}

func (p *screen) formatWhere(snap snapshotview.Snapshot) string {
	if snap.Copy.Node == "" {
		return p.s.P.T("ui.snapshots.local")
	}
	var nodes []string
	for _, f := range snap.Files {
		nodes = append(nodes, f.Node)
	}
	slices.Sort(nodes)
	name := path.Base(snap.Copy.Path)
	if snap.Copy.Kind == etcddb.Aside { // A node may have several, which differ only in their names.
		name = p.s.P.T("ui.snapshots.renamed-dir", "name", path.Base(strings.TrimSuffix(snap.Copy.Path, "/member/snap/db")))
	} else if snap.Copy.Kind != etcddb.Snapshot {
		name = p.s.P.T("ui.snapshots.data-dir")
	}
	return text.Clean(strings.Join(nodes, ", ")) + " " + p.s.T.S(theme.Dim, text.Clean(name))
}

// describeSelected returns all that is known of the selected snapshot, its problems first.
func (p *screen) describeSelected() []block {
	snap, ok := p.findSelected()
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
		if v, checked := p.verified[f]; checked && !v.Valid {
			blocks = append(blocks, describeVerification(v)...)
		} else {
			add(theme.Strong, msg.Raw(f.Name()))
		}
	}
	if c.Condition == etcddb.Whole {
		add(theme.Plain, msg.M("ui.snapshots.content", "revision", c.Revision, "keys", c.Keys, "size", nodeops.SizeText(c.SizeBytes),
			"dated", !c.Kubernetes.AsOf.IsZero(), "idle", c.HasOldLeases(), "time", c.Moment().In(p.s.Now().Location()).Format(time.DateTime+" MST")))
	}
	for _, k := range c.Sealed {
		add(theme.Warn, msg.M("copies.needs-key", "n", k.Objects, "key", k.Key, "provider", k.Provider))
	}
	if n := snap.Since; n != nil {
		add(theme.Plain, msg.M("ui.snapshots.since", "added", n.Added, "changed", n.Changed, "deleted", n.Removed))
	} else if !snap.Foreign {
		add(theme.Dim, msg.M("ui.snapshots.since-unknown"))
	}
	add(theme.Plain, p.describeReach(snap))
	return append(blocks, block{})
}

// describeSearch returns where snapshots were looked for, and where that failed.
func (p *screen) describeSearch() []block {
	var blocks []block
	for _, warning := range p.listing.Warnings {
		blocks = append(blocks, block{token: theme.Warn, text: warning})
	}
	if p.listing.Dir != "" {
		blocks = append(blocks, block{token: theme.Dim, text: msg.M("ui.snapshots.dir", "dir", p.listing.Dir)})
	}
	return blocks
}

func (p *screen) renderDetails(w, h int) []string {
	panel := widget.Panel{
		Title: p.s.P.T("ui.snapshots.title.details"),
		Lines: renderBlocks(p.s.Kit, append(p.describeSelected(), p.describeSearch()...), w-widget.PanelFrame),
	}
	if len(panel.Lines) > h-2 {
		panel.Note = p.s.T.S(theme.Accent, p.s.P.T("ui.snapshots.more"))
	}
	return panel.Render(p.s.T, w, h)
}
