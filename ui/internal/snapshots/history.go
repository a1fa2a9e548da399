package snapshots

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// loadHistory shows what the WALs have after a snapshot, with an object selected unless that is zero.
func (d *diffView) loadHistory(f snapshotview.File, taken time.Time, selected kubeobject.Object) tea.Cmd {
	return d.jobs.startReplay(func(ctx context.Context, progress snapshotview.Progress) apply {
		history, err := d.source.ReadHistory(ctx, f, progress)
		return func() tea.Cmd {
			if err != nil {
				blocks := append(describeError(err), describeNotes(msg.M("ui.snapshots.history.wals"), theme.Dim, history.Notes)...)
				d.jobs.showResult(d.paint.newSheet(msg.M("ui.snapshots.failed.history"), blocks))
				return nil
			}
			d.closeHistory()
			tree := newChangeTree(history.Changes)
			tree.file, tree.taken, tree.comparedAt, tree.history, tree.parent = f, taken, d.s.Now(), &history, d.changes
			d.changes, d.focus = tree, changesPane
			d.resetPreview(kubeobject.Object{})
			if tree.selectObject(selected) {
				d.focus = versionsPane
			}
			return d.schedulePreview()
		}
	})
}

// closeHistory returns to where the history was opened from, if it is open.
func (d *diffView) closeHistory() {
	if d.changes == nil || d.changes.history == nil {
		return
	}
	d.resetPreview(kubeobject.Object{})
	d.changes.history.Values.Close()
	if d.changes, d.focus = d.changes.parent, changesPane; d.changes == nil {
		d.focus = listPane
	}
}

// listVersions returns those of the selected object, newest first. There are none outside a history.
func (d *diffView) listVersions() []snapshotview.Version {
	if d.changes == nil || d.changes.history == nil {
		return nil
	}
	return d.changes.history.Versions[d.preview.id]
}

// findVersion returns the selected version; zero if there is none.
func (d *diffView) findVersion() snapshotview.Version {
	if versions := d.listVersions(); d.changes != nil && d.changes.versionAt < len(versions) {
		return versions[d.changes.versionAt]
	}
	return snapshotview.Version{}
}

// findLastIntact returns the position of the newest version from before any deletion began.
func findLastIntact(versions []snapshotview.Version) int {
	return max(0, slices.IndexFunc(versions, func(v snapshotview.Version) bool {
		return v.Event != snapshotview.EventDeleted && v.Event != snapshotview.EventTerminating
	}))
}

func (d *diffView) selectVersion(at int) tea.Cmd {
	if at == d.changes.versionAt {
		return nil
	}
	d.changes.versionAt = at
	d.resetPreview(d.preview.id)
	return d.delayRead()
}

func (d *diffView) writeVersion() tea.Cmd {
	tree, id, version := d.changes, d.preview.id, d.findVersion()
	if version.Event == "" || version.Event == snapshotview.EventDeleted {
		d.s.Flash.Show(msg.M("ui.snapshots.history.select"))
		return nil
	}
	f, command := tree.file, d.commands.formatGet(tree.file, id, version.Until)
	return d.jobs.startReplay(func(ctx context.Context, progress snapshotview.Progress) apply {
		export, err := d.source.WriteVersion(ctx, f, id, version.Until, progress)
		return func() tea.Cmd {
			if err != nil {
				d.jobs.showError(msg.M("ui.snapshots.failed.write"), err, command)
				return nil
			}
			tree.exports = []snapshotview.Export{export}
			d.jobs.showResult(d.paint.newSheet(msg.M("ui.snapshots.title.undelete"), d.commands.describeExports(f, tree.exports)))
			return nil
		}
	})
}

var historyKey = keys.Binding{Action: keys.Versions, Help: "ui.snapshots.key.history", Foot: true}
