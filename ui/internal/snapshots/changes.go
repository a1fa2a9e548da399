package snapshots

import (
	"context"
	"strconv"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/screens"
)

// diffView is what has changed since a snapshot, by the live data or by the WALs, with the selected object.
type diffView struct {
	s        *screens.Wizard
	source   snapshotview.Source
	jobs     *jobRunner
	paint    painter
	commands commands
	// onCompared is told of each comparison with the live data.
	onCompared func(snapshotview.File, objects.Counts)

	changes *changeTree // nil while the view is closed
	focus   pane
	page    int // rows of the focused pane in the last view
	preview preview
	readJob *job // of the preview
}

// preview is the YAML of the selected object.
type preview struct {
	// serial counts the selections, so that the timer of an earlier one is ignored.
	serial int
	id     kubeobject.Object // zero on a group
	added  bool

	manifest snapshotview.Manifest
	err      error
	revealed bool
	// diff is how the object has changed. whole shows the manifest in its place.
	diff  objectDiff
	whole bool
	// lines is the manifest wrapped to width.
	lines      []string
	width, top int
}

type previewDue struct{ serial int }

// previewDelay keeps a held arrow key from reading the snapshot for every row that it passes.
const previewDelay = 200 * time.Millisecond

// maxFiles bounds one write: each namespace and cluster-scoped object gets a file and a command.
const maxFiles = 100

func (d *diffView) loadChanges(f snapshotview.File, taken time.Time) tea.Cmd {
	return d.jobs.start(msg.M("ui.snapshots.busy.compare"), func(ctx context.Context) apply {
		changes, err := d.source.CompareSnapshot(ctx, f)
		return func() tea.Cmd {
			if err != nil {
				d.jobs.showError(msg.M("ui.snapshots.failed.compare"), err, d.commands.formatDiff(f))
				return nil
			}
			d.onCompared(f, changes.Counts)
			d.close()
			d.changes, d.focus = newChangeTree(changes), changesPane
			d.changes.file, d.changes.taken, d.changes.comparedAt = f, taken, d.s.Now()
			return nil
		}
	})
}

func (d *diffView) close() {
	d.closeHistory()
	d.changes, d.focus = nil, listPane
	d.resetPreview(kubeobject.Object{})
}

// resetPreview forgets the object that was read, and with it any revealed values.
func (d *diffView) resetPreview(id kubeobject.Object) {
	d.readJob.stop()
	d.readJob, d.preview = nil, preview{serial: d.preview.serial + 1, id: id}
}

// schedulePreview has the selected object read after previewDelay.
func (d *diffView) schedulePreview() tea.Cmd {
	row, ok := d.changes.findSelected()
	if !ok || row.rowType != objectRow {
		d.resetPreview(kubeobject.Object{})
		return nil
	}
	change := row.changes[0]
	if change.Object == d.preview.id {
		return nil
	}
	d.resetPreview(change.Object)
	d.changes.versionAt = findLastIntact(d.listVersions())
	if d.preview.added = change.Type == snapshotview.Added && d.changes.history == nil; d.preview.added {
		return nil
	}
	return d.delayRead()
}

func (d *diffView) delayRead() tea.Cmd {
	if d.findVersion().Event == snapshotview.EventDeleted {
		return nil
	}
	due := previewDue{d.preview.serial}
	return d.s.After(previewDelay, func(time.Time) tea.Msg { return due })
}

func (d *diffView) readPreview(reveal bool) (cmd tea.Cmd) {
	f, id, history, version := d.changes.file, d.preview.id, d.changes.history, d.findVersion()
	d.resetPreview(id)
	read := func(ctx context.Context) (snapshotview.Manifest, error) {
		if history != nil {
			return history.Values.ReadVersion(ctx, id, version, reveal)
		}
		return d.source.ReadObject(ctx, f, id, reveal)
	}
	compare := d.prepareDiff(reveal)
	d.readJob, cmd = newJob(d.s, msg.Msg{}, func(ctx context.Context) apply {
		manifest, err := read(ctx)
		var diff objectDiff
		if err == nil && compare != nil {
			diff = compare(ctx, manifest)
		}
		return func() tea.Cmd {
			d.preview = preview{serial: d.preview.serial, id: id, manifest: manifest, err: err, revealed: reveal, diff: diff}
			return nil
		}
	})
	return cmd
}

func (d *diffView) listKeys() keys.Map {
	bindings := keys.Map{{Action: keys.Toggle, Help: "ui.snapshots.key.mark", Foot: true}, {Action: keys.Undelete, Help: "ui.events.key.undelete", Foot: true}}
	if d.changes.history != nil { // Each version is at another revision, so they are written one by one.
		if bindings = bindings[1:]; d.preview.id.Kind == namespaceKind {
			bindings[0].Help = "ui.snapshots.key.write.namespace"
		}
	} else {
		bindings = append(bindings, historyKey)
	}
	switch {
	case d.preview.revealed:
		bindings = append(bindings, keys.Binding{Action: keys.Reveal, Help: "ui.snapshots.key.hide", Foot: true})
	case d.preview.manifest.Secret:
		bindings = append(bindings, keys.Binding{Action: keys.Reveal, Help: "ui.snapshots.key.reveal", Foot: true})
	}
	if d.preview.whole {
		bindings = append(bindings, keys.Binding{Action: keys.RawLog, Help: "ui.run.key.filtered", Foot: true})
	} else if d.preview.diff.hunks != "" {
		bindings = append(bindings, keys.Binding{Action: keys.RawLog, Help: "ui.snapshots.key.raw", Foot: true})
	}
	if d.focus == changesPane {
		bindings = append(bindings, keys.Binding{Action: keys.Search, Help: "ui.key.filter", Foot: true}, keys.Binding{Action: keys.Enter, Help: "ui.key.expand", Foot: true})
	}
	if d.focus == versionsPane {
		bindings = append(bindings, keys.Binding{Action: keys.Enter, Help: "ui.key.expand", Foot: true})
	}
	bindings = append(bindings, keys.Binding{Action: keys.Back, Help: "ui.key.back", Foot: true})
	if d.preview.id != (kubeobject.Object{}) {
		bindings = append(bindings, keys.Binding{Action: keys.Who, Help: "ui.snapshots.key.who", Foot: true})
	}
	return append(bindings, keys.Map{
		{Action: keys.SavePane, Help: "ui.snapshots.key.write"}, {Action: keys.NextPane, Help: "ui.key.pane"}, {Action: keys.Evidence, Help: "ui.key.details"},
		{Action: keys.Again, Help: "ui.key.lookagain"}, {Action: keys.Copy, Help: "ui.snapshots.key.copy"},
	}...)
}

func (d *diffView) press(a keys.Action) tea.Cmd {
	tree := d.changes
	switch a {
	case keys.Back:
		return d.goBack()
	case keys.NextPane:
		d.focus = d.findNextPane()
	case keys.Enter:
		d.openRow()
	case keys.Search:
		tree.typing = true
	case keys.Toggle:
		d.markRow()
	case keys.RawLog:
		d.preview.whole, d.preview.width, d.preview.top = !d.preview.whole, 0, 0
	case keys.Reveal:
		return d.readPreview(!d.preview.revealed)
	case keys.SavePane, keys.Undelete:
		return d.writeObjects()
	case keys.Who:
		return d.searchAuditLogs()
	case keys.Versions:
		return d.loadHistory(tree.file, tree.taken, d.preview.id)
	case keys.Again:
		if tree.history != nil {
			return d.loadHistory(tree.file, tree.taken, d.preview.id)
		}
		return d.loadChanges(tree.file, tree.taken)
	case keys.Evidence:
		d.s.Open(d.paint.newSheet(msg.M("ui.snapshots.title.details"), d.describeChanges()))
	}
	return nil
}

func (d *diffView) findNextPane() pane {
	switch {
	case d.focus == yamlPane || d.preview.id == kubeobject.Object{}:
		return changesPane
	case d.focus == changesPane && d.changes.history != nil:
		return versionsPane
	}
	return yamlPane
}

// goBack leaves one level: the YAML, the versions, the filter, the history, the changes.
func (d *diffView) goBack() tea.Cmd {
	switch {
	case d.focus == yamlPane && d.changes.history != nil:
		d.focus = versionsPane
	case d.focus != changesPane:
		d.focus = changesPane
	case !d.changes.filter.Blank():
		d.changes.filter.Set("")
		d.changes.applyFilter()
		return d.schedulePreview()
	case d.changes.parent != nil:
		d.closeHistory()
		return d.schedulePreview()
	default:
		d.close()
	}
	return nil
}

// openRow folds or unfolds a group, or moves the focus to an object's versions or YAML.
func (d *diffView) openRow() {
	switch row, ok := d.changes.findSelected(); {
	case !ok:
	case row.rowType == objectRow:
		d.focus = d.findNextPane()
	default:
		d.changes.toggled[row.group] = !d.changes.toggled[row.group]
		d.changes.buildRows()
	}
}

func (d *diffView) markRow() {
	row, _ := d.changes.findSelected()
	if len(row.listObjects()) == 0 {
		d.s.Flash.Show(msg.M("ui.snapshots.nothing-to-write"))
	}
	d.changes.toggleMark(row)
}

func (d *diffView) writeObjects() tea.Cmd {
	tree, ids := d.changes, d.changes.listWanted()
	switch {
	case tree.history != nil:
		return d.writeVersion()
	case len(ids) == 0:
		d.s.Flash.Show(msg.M("ui.snapshots.nothing-to-write"))
		return nil
	case countFiles(ids) > maxFiles:
		d.s.Flash.Show(msg.M("ui.snapshots.too-many", "max", maxFiles))
		return nil
	}
	f, command := tree.file, d.commands.formatGet(tree.file, ids[0], 0)
	return d.jobs.start(msg.M("ui.snapshots.busy.write"), func(ctx context.Context) apply {
		exports, err := d.source.WriteObjects(ctx, f, ids)
		return func() tea.Cmd {
			if err != nil {
				d.jobs.showError(msg.M("ui.snapshots.failed.write"), err, command)
				return nil
			}
			tree.exports = exports
			clear(tree.marked)
			d.jobs.showResult(d.paint.newSheet(msg.M("ui.snapshots.title.undelete"), d.commands.describeExports(f, exports)))
			return nil
		}
	})
}

// typeFilter edits the filter of the tree.
func (d *diffView) typeFilter(k tea.KeyPressMsg) tea.Cmd {
	tree := d.changes
	switch k.Keystroke() {
	case "enter":
		tree.typing = false
		return nil
	case "esc", "ctrl+c":
		tree.typing = false
		tree.filter.Set("")
	default:
		tree.filter.Press(k)
	}
	tree.applyFilter()
	return d.schedulePreview()
}

func (d *diffView) pasteFilter(s string) {
	d.changes.filter.Insert(s)
	d.changes.applyFilter()
	d.resetPreview(kubeobject.Object{})
}

func (d *diffView) move(a keys.Action) tea.Cmd {
	switch d.focus {
	case listPane:
	case changesPane:
		d.changes.at, _ = keys.MoveCursor(a, d.changes.at, len(d.changes.rows), d.page)
		return d.schedulePreview()
	case versionsPane:
		at, _ := keys.MoveCursor(a, d.changes.versionAt, len(d.listVersions()), d.page)
		return d.selectVersion(at)
	case yamlPane:
		d.preview.top, _ = keys.MoveCursor(a, d.preview.top, len(d.preview.lines), d.page)
	}
	return nil
}

func (d *diffView) click(t zone.Target) tea.Cmd {
	switch {
	case t.Kind == zone.Option && d.changes != nil && t.Index < len(d.changes.rows):
		d.focus, d.changes.at = changesPane, t.Index
		return d.schedulePreview()
	case t.Kind == versionZone && t.Index < len(d.listVersions()):
		d.focus = versionsPane
		return d.selectVersion(t.Index)
	}
	return nil
}

// formatCommand returns the command that does what the focused pane shows.
func (d *diffView) formatCommand() string {
	if d.focus == yamlPane || d.focus == versionsPane {
		return d.commands.formatGet(d.changes.file, d.preview.id, d.findVersion().Until)
	}
	return d.formatTreeCommand()
}

// formatTreeCommand returns the command that lists the changes.
func (d *diffView) formatTreeCommand() string {
	f, history := d.changes.file, d.changes.history
	if history == nil {
		return d.commands.formatDiff(f)
	}
	return d.source.FormatCommand("snapshot", "diff", f.Name(), f.Name(), "--until", strconv.FormatInt(history.Revision, 10))
}
