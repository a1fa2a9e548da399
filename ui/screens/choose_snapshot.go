package screens

import (
	"context"
	"slices"
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/loss"
)

// PickFile asks the root model for the file picker, which is in a package above this one.
type PickFile struct {
	From Screen
	// Rebuild asks for a full backup, also where only one node is blank.
	Rebuild bool
}

// PickFile opens the picker of a backup on this machine.
func (s *Wizard) PickFile() tea.Cmd { return s.pickFile(false) }

func (s *Wizard) pickFile(rebuild bool) tea.Cmd {
	m := PickFile{From: s.Screens.Top(), Rebuild: rebuild}
	return func() tea.Msg { return m }
}

// offersFiles reports whether there is a file picker. A drill has none: it may run on a trainer's machine.
func (s *Wizard) offersFiles() bool {
	return s.Back.Files != nil && s.Info.Drill == "" && s.HasEtcdAccess()
}

// listSnapshots searches for snapshots once a restore is selected: the search reads files on every node.
func (c *Choose) listSnapshots() tea.Cmd {
	if a, ok := c.current(); !ok || !a.needsSnapshot() || a.Verdict == workflows.Blocked || c.snapAsked {
		return nil
	}
	c.snapAsked = true
	return c.s.Do(func(ctx context.Context) tea.Msg {
		files, err := c.s.Back.Snapshots(ctx)
		return snapshotsListed{by: c, files: files, err: err}
	})
}

func (c *Choose) seekSnapshot(a fix) tea.Cmd {
	switch {
	case !c.snapDone:
		c.on, c.enterWhenListed = a.id(), true
		return c.listSnapshots()
	case len(c.snapshots) == 0 && c.s.offersFiles():
		return c.s.PickFile()
	case c.snapErr != nil:
		c.s.Flash.Show(errText(c.snapErr))
	default:
		c.s.Flash.Show(msg.M("ui.choose.nosnapshot"))
	}
	return nil
}

func (c *Choose) takeSnapshots(m snapshotsListed) tea.Cmd {
	if c.pane == 2 || c.snapMoved { // The rows must not move under the cursor.
		return nil
	}
	c.snapDone, c.snapErr, c.snapshots = true, m.err, m.files
	nodeops.SortSnapshots(c.snapshots)
	c.snapAt = loss.FindDefaultSource(c.snapshots, c.s.Verdict)
	waiting := c.enterWhenListed
	c.enterWhenListed = false
	if a, ok := c.current(); ok && waiting && a.needsSnapshot() {
		return c.enter(a)
	}
	return nil
}

func (c *Choose) isRecommendedSnapshot(f nodeops.Snapshot) bool {
	return nodepath.Join(f.Node, f.Path) == c.s.Verdict.Recommended.Snapshot
}

// findDefaultSnapshot returns the recommended snapshot, or else the first usable one that the diagnosis has seen.
func (c *Choose) findDefaultSnapshot() (nodeops.Snapshot, bool) {
	source := loss.FindRecommendedSnapshot(c.s.Facts, c.s.Verdict)
	return source, source.Path != ""
}

// findSnapshot returns the snapshot that a restore would use.
func (c *Choose) findSnapshot() (nodeops.Snapshot, bool) {
	if len(c.snapshots) > 0 {
		return c.snapshots[c.snapAt], true
	}
	return c.findDefaultSnapshot()
}

// findOfferSource returns the snapshot for which recoveries are listed. It is zero while a restore is only an
// alternative, and for a replay that is recommended or selected, whose row must stay while its snapshot is chosen.
func (c *Choose) findOfferSource() (source nodeops.Snapshot) {
	r := c.s.Verdict.Recommended
	if r.Procedure == nodeops.ProcedureRestore && r.Recovery != etcdops.RecoveryReplay && c.on.Recovery != etcdops.RecoveryReplay {
		source, _ = c.findSnapshot()
	}
	return source
}

// towardsSnapshots reports whether enter opens the list of snapshots. Only the recommended one, or one that the
// operator has selected, is planned without it.
func (c *Choose) towardsSnapshots(a fix) bool {
	return a.needsSnapshot() && c.pane == 0 && len(c.snapshots) > 0 && !c.snapMoved &&
		!c.isRecommendedSnapshot(c.snapshots[c.snapAt])
}

// lacks is how many changes of the newest data a copy does not have; nothing where nobody knows.
func lacks(f nodeops.Snapshot) cell {
	switch {
	case f.Lacks.Changes > 0:
		return cell{strconv.FormatInt(f.Lacks.Changes, 10), theme.Warn}
	case f.Condition == etcddb.Whole && f.Kind == etcddb.Data:
		return cell{text: "0"}
	}
	return cell{"–", theme.Dim}
}

// folderOf is the path of a copy, or of the data directory that it is in: all databases have one name.
func folderOf(f nodeops.Snapshot) string { return strings.TrimSuffix(f.Path, "/member/snap/db") }

// snapshotLines lists what a restore can start from, the newest first, and last those
// that somebody else could have written.
func (c *Choose) snapshotLines(w, h int) []string {
	switch {
	case c.snapErr != nil:
		return c.s.paint().Paragraph(theme.Bad, errText(c.snapErr), w, 2)
	case !c.snapDone:
		return []string{c.s.T.Status(theme.Busy, theme.Accent, text.Cut(c.s.P.T("ui.choose.snapshots-looking"), w-3))}
	case len(c.snapshots) == 0 && c.s.offersFiles():
		return c.s.paint().Paragraph(theme.Warn, msg.M("ui.picker.none", "key", c.s.Key(keys.File)), w, 2)
	case len(c.snapshots) == 0:
		return c.s.paint().Paragraph(theme.Warn, msg.M("ui.choose.nosnapshot"), w, 2)
	}
	cols := []column{
		{title: c.s.P.T("ui.col.age"), right: true},
		{title: c.s.P.T("ui.col.node")},
		{title: c.s.P.T("ui.col.size"), right: true, drop: 2},
		{title: c.s.P.T("ui.col.nova"), drop: 3},
		{title: c.s.P.T("ui.col.k8s"), drop: 4},
		{title: c.s.P.T("ui.col.taken"), drop: 5},
	}
	// How much newer data there are is known where the copies were compared.
	compared := slices.ContainsFunc(c.snapshots, func(f nodeops.Snapshot) bool { return f.Lacks.Changes > 0 })
	if compared {
		cols = append(cols, column{title: c.s.P.T("ui.col.lacks"), right: true})
	}
	cols = append(cols, column{title: c.s.P.T("ui.col.path"), path: true})
	doubts := slices.ContainsFunc(c.snapshots, func(f nodeops.Snapshot) bool { return !f.Trusted() || f.Foreign })
	if doubts {
		cols = append(cols, column{title: c.s.P.T("ui.col.doubt")})
	}
	rows := make([][]cell, len(c.snapshots))
	for i, f := range c.snapshots {
		dash := func(t string) cell {
			if t == "" {
				return cell{"–", theme.Dim}
			}
			return cell{text: text.Clean(t)}
		}
		at := f.Time()
		rows[i] = []cell{
			{text: c.s.P.Age(c.s.readClusterClock().Sub(at))}, {text: f.Node}, {text: c.s.P.Bytes(f.SizeBytes)},
			dash(f.NovaVersion), dash(f.KubernetesVersion), {text: at.UTC().Format("2006-01-02 15:04 MST")},
		}
		if compared {
			rows[i] = append(rows[i], lacks(f))
		}
		rows[i] = append(rows[i], cell{text.Clean(folderOf(f)), theme.Dim})
		switch {
		case f.Foreign:
			rows[i] = append(rows[i], cell{c.s.P.T("copies.differs.foreign"), theme.Warn})
		case !f.Trusted():
			rows[i] = append(rows[i], cell{c.s.P.T("ui.choose.doubtful"), theme.Warn})
		case doubts:
			rows[i] = append(rows[i], cell{})
		}
	}
	chosen := -1
	if c.pane == 2 {
		chosen = c.snapAt
	}
	lines := renderTable(c.s.T, zone.Option, cols, rows, chosen, w)
	var why []string
	if f := c.snapshots[c.snapAt]; !f.Trusted() {
		why = c.s.paint().Paragraph(theme.Warn, msg.M("ui.choose.doubt", "why", f.Doubt.Message()), w, 3)
	}
	return slices.Concat(lines[:1], c.s.paint().Window(lines[1:], c.snapAt, max(1, h-1-len(why))), why)
}
