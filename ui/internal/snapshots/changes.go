package snapshots

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/ui/keys"
)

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

func (p *screen) loadChanges(f snapshotview.File, taken time.Time) tea.Cmd {
	return p.startJob(msg.M("ui.snapshots.busy.compare"), func(ctx context.Context) apply {
		changes, err := p.source.CompareSnapshot(ctx, f)
		return func() tea.Cmd {
			if err != nil {
				p.showError(msg.M("ui.snapshots.failed.compare"), err, p.formatDiffCommand(f))
				return nil
			}
			for i, snap := range p.listing.Snapshots {
				if slices.Contains(snap.Files, f) {
					p.listing.Snapshots[i].Since = &changes.Counts
				}
			}
			p.at = max(0, p.findRow(f))
			p.closeChanges()
			p.changes, p.focus = newChangeTree(changes), changesPane
			p.changes.file, p.changes.taken, p.changes.comparedAt = f, taken, p.s.Now()
			return nil
		}
	})
}

func (p *screen) closeChanges() {
	p.closeHistory()
	p.changes, p.focus = nil, listPane
	p.resetPreview(kubeobject.Object{})
}

// resetPreview forgets the object that was read, and with it any revealed values.
func (p *screen) resetPreview(id kubeobject.Object) {
	p.readJob.stop()
	p.readJob, p.preview = nil, preview{serial: p.preview.serial + 1, id: id}
}

// schedulePreview has the selected object read after previewDelay.
func (p *screen) schedulePreview() tea.Cmd {
	row, ok := p.changes.findSelected()
	if !ok || row.rowType != objectRow {
		p.resetPreview(kubeobject.Object{})
		return nil
	}
	change := row.changes[0]
	if change.Object == p.preview.id {
		return nil
	}
	p.resetPreview(change.Object)
	p.changes.versionAt = findLastIntact(p.listVersions())
	if p.preview.added = change.Type == snapshotview.Added && p.changes.history == nil; p.preview.added {
		return nil
	}
	return p.delayRead()
}

func (p *screen) delayRead() tea.Cmd {
	if p.findVersion().Event == snapshotview.EventDeleted {
		return nil
	}
	due := previewDue{p.preview.serial}
	return p.s.After(previewDelay, func(time.Time) tea.Msg { return due })
}

func (p *screen) readPreview(reveal bool) (cmd tea.Cmd) {
	f, id, history, version := p.changes.file, p.preview.id, p.changes.history, p.findVersion()
	p.resetPreview(id)
	read := func(ctx context.Context) (snapshotview.Manifest, error) {
		if history != nil {
			return history.Values.ReadVersion(ctx, id, version, reveal)
		}
		return p.source.ReadObject(ctx, f, id, reveal)
	}
	compare := p.prepareDiff(reveal)
	p.readJob, cmd = newJob(p.s, msg.Msg{}, func(ctx context.Context) apply {
		manifest, err := read(ctx)
		var diff objectDiff
		if err == nil && compare != nil {
			diff = compare(ctx, manifest)
		}
		return func() tea.Cmd {
			p.preview = preview{serial: p.preview.serial, id: id, manifest: manifest, err: err, revealed: reveal, diff: diff}
			return nil
		}
	})
	return cmd
}

func (p *screen) listChangeKeys() keys.Map {
	bindings := keys.Map{{Action: keys.Toggle, Help: "ui.snapshots.key.mark", Foot: true}, {Action: keys.Undelete, Help: "ui.events.key.undelete", Foot: true}}
	if p.changes.history != nil { // Each version is at another revision, so they are written one by one.
		if bindings = bindings[1:]; p.preview.id.Kind == namespaceKind {
			bindings[0].Help = "ui.snapshots.key.write.namespace"
		}
	} else {
		bindings = append(bindings, historyKey)
	}
	switch {
	case p.preview.revealed:
		bindings = append(bindings, keys.Binding{Action: keys.Reveal, Help: "ui.snapshots.key.hide", Foot: true})
	case p.preview.manifest.Secret:
		bindings = append(bindings, keys.Binding{Action: keys.Reveal, Help: "ui.snapshots.key.reveal", Foot: true})
	}
	if p.preview.whole {
		bindings = append(bindings, keys.Binding{Action: keys.RawLog, Help: "ui.run.key.filtered", Foot: true})
	} else if p.preview.diff.hunks != "" {
		bindings = append(bindings, keys.Binding{Action: keys.RawLog, Help: "ui.snapshots.key.raw", Foot: true})
	}
	if p.focus == changesPane {
		bindings = append(bindings, keys.Binding{Action: keys.Search, Help: "ui.key.filter", Foot: true}, keys.Binding{Action: keys.Enter, Help: "ui.key.expand", Foot: true})
	}
	if p.focus == versionsPane {
		bindings = append(bindings, keys.Binding{Action: keys.Enter, Help: "ui.key.expand", Foot: true})
	}
	bindings = append(bindings, keys.Binding{Action: keys.Back, Help: "ui.key.back", Foot: true})
	if p.preview.id != (kubeobject.Object{}) {
		bindings = append(bindings, keys.Binding{Action: keys.Who, Help: "ui.snapshots.key.who", Foot: true})
	}
	return append(bindings, keys.Map{
		{Action: keys.SavePane, Help: "ui.snapshots.key.write"}, {Action: keys.NextPane, Help: "ui.key.pane"}, {Action: keys.Evidence, Help: "ui.key.details"},
		{Action: keys.Again, Help: "ui.key.lookagain"}, {Action: keys.Copy, Help: "ui.snapshots.key.copy"},
	}...)
}

func (p *screen) pressOnChanges(a keys.Action) tea.Cmd {
	tree := p.changes
	switch a {
	case keys.Back:
		return p.goBack()
	case keys.NextPane:
		p.focus = p.findNextPane()
	case keys.Enter:
		p.openRow()
	case keys.Search:
		tree.typing = true
	case keys.Toggle:
		p.markRow()
	case keys.RawLog:
		p.preview.whole, p.preview.width, p.preview.top = !p.preview.whole, 0, 0
	case keys.Reveal:
		return p.readPreview(!p.preview.revealed)
	case keys.SavePane, keys.Undelete:
		return p.writeObjects()
	case keys.Who:
		return p.searchAuditLogs()
	case keys.Versions:
		return p.loadHistory(tree.file, tree.taken, p.preview.id)
	case keys.Again:
		if tree.history != nil {
			return p.loadHistory(tree.file, tree.taken, p.preview.id)
		}
		return p.loadChanges(tree.file, tree.taken)
	case keys.Evidence:
		p.s.Open(p.newSheet(msg.M("ui.snapshots.title.details"), p.describeChanges()))
	}
	return nil
}

func (p *screen) findNextPane() pane {
	switch {
	case p.focus == yamlPane || p.preview.id == kubeobject.Object{}:
		return changesPane
	case p.focus == changesPane && p.changes.history != nil:
		return versionsPane
	}
	return yamlPane
}

// goBack leaves one level: the YAML, the versions, the filter, the history, the changes.
func (p *screen) goBack() tea.Cmd {
	switch {
	case p.focus == yamlPane && p.changes.history != nil:
		p.focus = versionsPane
	case p.focus != changesPane:
		p.focus = changesPane
	case !p.changes.filter.Blank():
		p.changes.filter.Set("")
		p.changes.applyFilter()
		return p.schedulePreview()
	case p.changes.parent != nil:
		p.closeHistory()
		return p.schedulePreview()
	default:
		p.closeChanges()
	}
	return nil
}

// openRow folds or unfolds a group, or moves the focus to an object's versions or YAML.
func (p *screen) openRow() {
	switch row, ok := p.changes.findSelected(); {
	case !ok:
	case row.rowType == objectRow:
		p.focus = p.findNextPane()
	default:
		p.changes.toggled[row.group] = !p.changes.toggled[row.group]
		p.changes.buildRows()
	}
}

func (p *screen) markRow() {
	row, _ := p.changes.findSelected()
	if len(row.listObjects()) == 0 {
		p.s.Flash(msg.M("ui.snapshots.nothing-to-write"))
	}
	p.changes.toggleMark(row)
}

func (p *screen) writeObjects() tea.Cmd {
	tree, ids := p.changes, p.changes.listWanted()
	switch {
	case tree.history != nil:
		return p.writeVersion()
	case len(ids) == 0:
		p.s.Flash(msg.M("ui.snapshots.nothing-to-write"))
		return nil
	case countFiles(ids) > maxFiles:
		p.s.Flash(msg.M("ui.snapshots.too-many", "max", maxFiles))
		return nil
	}
	f, command := tree.file, p.formatGetCommand(tree.file, ids[0], 0)
	return p.startJob(msg.M("ui.snapshots.busy.write"), func(ctx context.Context) apply {
		exports, err := p.source.WriteObjects(ctx, f, ids)
		return func() tea.Cmd {
			if err != nil {
				p.showError(msg.M("ui.snapshots.failed.write"), err, command)
				return nil
			}
			tree.exports = exports
			clear(tree.marked)
			p.showResult(p.newSheet(msg.M("ui.snapshots.title.undelete"), p.describeExports(f, exports)))
			return nil
		}
	})
}

// formatGetCommand returns the command that prints an object. until is zero for the snapshot's own revision.
func (p *screen) formatGetCommand(f snapshotview.File, id kubeobject.Object, until int64) string {
	args := []string{"snapshot", "get", f.Name(), strings.ToLower(id.Kind), strings.TrimPrefix(id.Namespace+"/"+id.Name, "/")}
	if until > 0 {
		args = append(args, "--until", strconv.FormatInt(until, 10))
	}
	return p.source.FormatCommand(args...)
}

// Typing implements screens.Typist.
func (p *screen) Typing() bool { return p.query.Typing() || p.changes != nil && p.changes.typing }

// Type implements screens.Typist.
func (p *screen) Type(k tea.KeyPressMsg) tea.Cmd {
	if p.query.Typing() {
		defer p.keepSelection()()
		return p.query.Type(k)
	}
	tree := p.changes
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
	return p.schedulePreview()
}

// Paste implements screens.Typist.
func (p *screen) Paste(s string) {
	if p.query.Typing() {
		defer p.keepSelection()()
		p.query.Paste(s)
		return
	}
	p.changes.filter.Insert(s)
	p.changes.applyFilter()
	p.resetPreview(kubeobject.Object{})
}
