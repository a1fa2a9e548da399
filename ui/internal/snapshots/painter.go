package snapshots

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// painter formats what the views have in common.
type painter struct {
	kit overlay.Kit
	now func() time.Time
}

func (p painter) formatVersionTime(v snapshotview.Version) string {
	switch {
	case v.Event == snapshotview.EventOriginal:
		return noValue
	case v.Time.IsZero():
		return p.formatUnknown()
	}
	return p.kit.P.T("ui.snapshots.after", "time", v.Time.In(p.now().Location()).Format(versionLayout))
}

func (p painter) formatUnknown() string {
	return p.kit.T.S(theme.Dim, p.kit.P.T("ui.snapshots.unknown"))
}

// formatSpan returns the times between which a snapshot was taken. A file from another day is probably a copy.
func (p painter) formatSpan(earliest, latest time.Time) string {
	day, clock, _ := strings.Cut(p.formatTime(latest), " ")
	switch from := p.formatTime(earliest); {
	case from == p.formatTime(latest):
		return from
	case strings.HasPrefix(from, day+" "):
		return from + "–" + clock
	default:
		return p.kit.P.T("ui.snapshots.taken-after", "time", from)
	}
}

func (p painter) formatTime(t time.Time) string {
	return t.In(p.now().Location()).Format("01-02 15:04")
}

// formatAge returns an age in one unit. A time well ahead of this machine's clock has none.
func (p painter) formatAge(age time.Duration) string {
	if age < -time.Minute {
		return p.formatUnknown()
	}
	return p.kit.P.Age(age)
}

func (p painter) formatCounts(c objects.Counts) string {
	var parts []string
	for _, part := range []struct {
		change snapshotview.ChangeType
		n      int
	}{{snapshotview.Added, c.Added}, {snapshotview.Changed, c.Changed}, {snapshotview.Deleted, c.Removed}} {
		style := changeStyles[part.change]
		if part.n == 0 {
			style.token = theme.Dim
		}
		parts = append(parts, p.kit.T.S(style.token, fmt.Sprint(style.sign, part.n)))
	}
	return strings.Join(parts, " ")
}

func (p painter) formatWhere(snap snapshotview.Snapshot) string {
	if snap.Copy.Node == "" {
		return p.kit.P.T("ui.snapshots.local")
	}
	var nodes []string
	for _, f := range snap.Files {
		nodes = append(nodes, f.Node)
	}
	slices.Sort(nodes)
	name := path.Base(snap.Copy.Path)
	if snap.Copy.Kind == etcddb.Aside { // A node may have several, which differ only in their names.
		name = p.kit.P.T("ui.snapshots.renamed-dir", "name", path.Base(strings.TrimSuffix(snap.Copy.Path, "/member/snap/db")))
	} else if snap.Copy.Kind != etcddb.Snapshot {
		name = p.kit.P.T("ui.snapshots.data-dir")
	}
	return text.Clean(strings.Join(nodes, ", ")) + " " + p.kit.T.S(theme.Dim, text.Clean(name))
}

// newSheet returns a viewer of blocks. It has no border, so that its commands can be selected and pasted.
func (p painter) newSheet(title msg.Msg, blocks []block) overlay.Overlay {
	viewer := overlay.NewViewer(p.kit, title, func(w int) []string { return renderBlocks(p.kit, blocks, w) })
	viewer.Wide = true
	var commands []string
	for _, b := range blocks {
		if b.copied {
			commands = append(commands, text.Clean(b.command))
		}
	}
	if len(commands) > 0 {
		viewer.Plain = func() string { return strings.Join(commands, "\n") }
	}
	return viewer
}
