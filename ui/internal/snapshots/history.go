package snapshots

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// replayProgress is written by a job's work, and read by the view.
type replayProgress struct{ percent atomic.Int64 }

func (r *replayProgress) update(done, total uint64) {
	r.percent.Store(max(1, int64(100*float64(done)/float64(max(1, total)))))
}

// startReplay is startJob for work that replays the WALs.
func (p *screen) startReplay(work func(context.Context, snapshotview.Progress) apply) tea.Cmd {
	progress := new(replayProgress)
	cmd := p.startJob(msg.M("ui.snapshots.busy.download"), func(ctx context.Context) apply { return work(ctx, progress.update) })
	p.job.progress = progress
	return cmd
}

// loadHistory shows what the WALs have after a snapshot, with an object selected unless that is zero.
func (p *screen) loadHistory(f snapshotview.File, taken time.Time, selected kubeobject.Object) tea.Cmd {
	return p.startReplay(func(ctx context.Context, progress snapshotview.Progress) apply {
		history, err := p.source.ReadHistory(ctx, f, progress)
		return func() tea.Cmd {
			if err != nil {
				blocks := append(describeError(err), describeNotes(msg.M("ui.snapshots.history.wals"), theme.Dim, history.Notes)...)
				p.showResult(p.newSheet(msg.M("ui.snapshots.failed.history"), blocks))
				return nil
			}
			p.closeHistory()
			tree := newChangeTree(history.Changes)
			tree.file, tree.taken, tree.comparedAt, tree.history, tree.parent = f, taken, p.s.Now(), &history, p.changes
			p.changes, p.focus = tree, changesPane
			p.resetPreview(kubeobject.Object{})
			if tree.selectObject(selected) {
				p.focus = versionsPane
			}
			return p.schedulePreview()
		}
	})
}

// closeHistory returns to where the history was opened from, if it is open.
func (p *screen) closeHistory() {
	if p.changes == nil || p.changes.history == nil {
		return
	}
	p.resetPreview(kubeobject.Object{})
	p.changes.history.Values.Close()
	if p.changes, p.focus = p.changes.parent, changesPane; p.changes == nil {
		p.focus = listPane
	}
}

// listVersions returns those of the selected object, newest first. There are none outside a history.
func (p *screen) listVersions() []snapshotview.Version {
	if p.changes == nil || p.changes.history == nil {
		return nil
	}
	return p.changes.history.Versions[p.preview.id]
}

// findVersion returns the selected version; zero if there is none.
func (p *screen) findVersion() snapshotview.Version {
	if versions := p.listVersions(); p.changes != nil && p.changes.versionAt < len(versions) {
		return versions[p.changes.versionAt]
	}
	return snapshotview.Version{}
}

// findLastIntact returns the position of the newest version from before any deletion began.
func findLastIntact(versions []snapshotview.Version) int {
	return max(0, slices.IndexFunc(versions, func(v snapshotview.Version) bool {
		return v.Event != snapshotview.EventDeleted && v.Event != snapshotview.EventTerminating
	}))
}

func (p *screen) selectVersion(at int) tea.Cmd {
	if at == p.changes.versionAt {
		return nil
	}
	p.changes.versionAt = at
	p.resetPreview(p.preview.id)
	return p.delayRead()
}

func (p *screen) writeVersion() tea.Cmd {
	tree, id, version := p.changes, p.preview.id, p.findVersion()
	if version.Event == "" || version.Event == snapshotview.EventDeleted {
		p.s.Flash(msg.M("ui.snapshots.history.select"))
		return nil
	}
	f, command := tree.file, p.formatGetCommand(tree.file, id, version.Until)
	return p.startReplay(func(ctx context.Context, progress snapshotview.Progress) apply {
		export, err := p.source.WriteVersion(ctx, f, id, version.Until, progress)
		return func() tea.Cmd {
			if err != nil {
				p.showError(msg.M("ui.snapshots.failed.write"), err, command)
				return nil
			}
			tree.exports = []snapshotview.Export{export}
			p.showResult(p.newSheet(msg.M("ui.snapshots.title.undelete"), p.describeExports(f, tree.exports)))
			return nil
		}
	})
}

var historyKey = keys.Binding{Action: keys.Versions, Help: "ui.snapshots.key.history", Foot: true}
