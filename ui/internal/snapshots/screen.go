// Package snapshots is the wizard's Snapshots tab: the list of snapshots, what has changed since one, and undelete.
package snapshots

import (
	"context"
	"strconv"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/launch"
	"github.com/novatui/novatui/ui/internal/rowquery"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
)

// pane is the level that has the focus. A small terminal shows that one alone.
type pane int

const (
	listPane pane = iota
	changesPane
	versionsPane
	yamlPane
)

// listLasts is how old a list may be when the tab is opened again.
const listLasts = time.Minute

type screen struct {
	s      *screens.Wizard
	source snapshotview.Source

	focus pane
	page  int // rows of the focused pane in the last view

	listing  snapshotview.Listing
	listedAt time.Time // zero without a listing
	// isOutdated means that a member has failed or returned since, so its data directory may have changed too.
	isOutdated bool
	at         int // in listShown
	query      *rowquery.Query[snapshotview.Snapshot]
	verified   map[snapshotview.File]snapshotview.Verification

	changes *changeTree // nil on the list
	preview preview

	// job is what the operator waits for, and readJob reads the preview.
	job, readJob *job
	// pending are results that came while another tab was shown.
	pending []overlay.Overlay
}

// New returns the Snapshots screen. It needs Services.Browser.
func New(s *screens.Wizard) screens.Screen {
	p := &screen{
		s: s, source: s.Back.Browser,
		verified: map[snapshotview.File]snapshotview.Verification{},
	}
	p.query = p.newQuery()
	return p
}

func (*screen) Step() screens.Step { return screens.StepChoose }
func (*screen) About() msg.Msg     { return msg.M("ui.snapshots.about") }
func (*screen) Coach() msg.Msg     { return msg.Msg{} }
func (*screen) Place() msg.Msg     { return msg.Msg{} }

func (p *screen) isOnTop() bool { return p.s.Top() == screens.Screen(p) }

// Init runs each time the tab is opened.
func (p *screen) Init() tea.Cmd {
	for _, o := range p.pending {
		p.s.Open(o)
	}
	p.pending = nil
	if p.job != nil || p.changes != nil || p.s.Now().Sub(p.listedAt) < listLasts {
		return nil
	}
	return p.loadList(snapshotview.File{})
}

// job is slow work that can be cancelled.
type job struct {
	label   msg.Msg
	started time.Time
	cancel  context.CancelFunc
	lists   bool // the snapshots
	// progress is nil unless the job replays WALs.
	progress *replayProgress
}

// apply takes the result of a job into the screen. It runs in Update, unlike the work that returns it.
type apply func() tea.Cmd

type jobDone struct {
	job   *job
	apply apply
}

func newJob(s *screens.Wizard, label msg.Msg, work func(context.Context) apply) (j *job, cmd tea.Cmd) {
	j = &job{label: label, started: s.Now()}
	cmd, j.cancel = s.DoCancellable(func(ctx context.Context) tea.Msg { return jobDone{j, work(ctx)} })
	return j, cmd
}

// startJob runs work with a busy line. Until it ends or is cancelled, no key starts another.
func (p *screen) startJob(label msg.Msg, work func(context.Context) apply) (cmd tea.Cmd) {
	p.job, cmd = newJob(p.s, label, work)
	return cmd
}

func (j *job) stop() {
	if j != nil {
		j.cancel()
	}
}

func (p *screen) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case screens.Tick:
		return p.followCluster()
	case screens.FactsCollected:
		if m.Err == nil {
			p.recordLive(snapshotview.DescribeLive(m.Facts))
		}
	case zone.Target:
		return p.click(m)
	case launch.Ended: // The command may have saved or copied a snapshot.
		p.listedAt = time.Time{}
		if p.isOnTop() {
			return p.Init()
		}
	case previewDue:
		if m.serial == p.preview.serial {
			return p.readPreview(false)
		}
	case jobDone:
		switch m.job {
		case p.job:
			p.job = nil
			return m.apply()
		case p.readJob:
			p.readJob = nil
			return m.apply()
		}
	}
	return nil
}

// followCluster drops or renews what the cluster has outdated.
func (p *screen) followCluster() tea.Cmd {
	if p.s.Running { // what was compared with the live data no longer holds
		p.closeChanges()
		p.listing, p.listedAt, p.at = snapshotview.Listing{}, time.Time{}, 0
	}
	switch {
	case !p.isOnTop() || p.job != nil || p.readJob != nil:
		return nil
	case p.isOutdated && p.changes == nil:
		return p.reloadList()
	}
	return p.s.Refresh()
}

func (p *screen) click(t zone.Target) tea.Cmd {
	switch {
	case p.job != nil:
	case t.Kind == zone.Row && t.Index < len(p.listShown()):
		p.closeChanges()
		p.at = t.Index
	case t.Kind == zone.Option && p.changes != nil && t.Index < len(p.changes.rows):
		p.focus, p.changes.at = changesPane, t.Index
		return p.schedulePreview()
	case t.Kind == versionZone && t.Index < len(p.listVersions()):
		p.focus = versionsPane
		return p.selectVersion(t.Index)
	}
	return nil
}

// showResult opens the result of a job, or keeps it until the tab is shown again.
func (p *screen) showResult(o overlay.Overlay) {
	if p.isOnTop() {
		p.s.Overlays.OpenByItself(o, p.s.Now())
		return
	}
	p.pending = append(p.pending, o)
	p.s.Flash(msg.M("ui.snapshots.result-waits", "title", o.Title()))
}

// IsWaiting implements screens.Waiter.
func (p *screen) IsWaiting() bool { return p.job != nil }

func (p *screen) Keys() keys.Map {
	switch {
	case p.job != nil:
		return keys.Map{{Action: keys.Back, Help: "ui.snapshots.key.cancel", Foot: true}}
	case p.focus == listPane:
		return append(p.listSnapshotKeys(), keys.Movement...)
	}
	return append(p.listChangeKeys(), keys.Movement...)
}

func (p *screen) Press(press keys.Press) tea.Cmd {
	if _, moves := keys.MoveCursor(press.Action, 0, 1, p.page); moves {
		return p.move(press.Action)
	}
	switch {
	case press.Action == keys.Backup && (p.job == nil || p.job.lists):
		p.confirmBackup()
		return nil
	case p.job != nil:
		if press.Action == keys.Back {
			p.job.stop()
			p.job = nil
			p.s.Flash(msg.M("ui.snapshots.cancelled"))
		}
		return nil
	case press.Action == keys.Copy:
		return overlay.Copied(p.formatCommand())
	case p.focus == listPane:
		return p.pressOnList(press.Action)
	}
	return p.pressOnChanges(press.Action)
}

func (p *screen) move(a keys.Action) tea.Cmd {
	switch p.focus {
	case listPane:
		p.at, _ = keys.MoveCursor(a, p.at, len(p.listShown()), p.page)
	case changesPane:
		p.changes.at, _ = keys.MoveCursor(a, p.changes.at, len(p.changes.rows), p.page)
		return p.schedulePreview()
	case versionsPane:
		at, _ := keys.MoveCursor(a, p.changes.versionAt, len(p.listVersions()), p.page)
		return p.selectVersion(at)
	case yamlPane:
		p.preview.top, _ = keys.MoveCursor(a, p.preview.top, len(p.preview.lines), p.page)
	}
	return nil
}

// formatCommand returns the command that does what the focused pane shows.
func (p *screen) formatCommand() string {
	if p.changes == nil {
		if snap, ok := p.findSelected(); ok && snap.Copy.Node == "" {
			return p.source.FormatCommand("snapshot", "list", snap.Files[0].Path)
		}
		return p.source.FormatCommand("snapshot", "list")
	}
	if p.focus == yamlPane || p.focus == versionsPane {
		return p.formatGetCommand(p.changes.file, p.preview.id, p.findVersion().Until)
	}
	return p.formatTreeCommand()
}

// formatTreeCommand returns the command that lists the changes.
func (p *screen) formatTreeCommand() string {
	f, history := p.changes.file, p.changes.history
	if history == nil {
		return p.formatDiffCommand(f)
	}
	return p.source.FormatCommand("snapshot", "diff", f.Name(), f.Name(), "--until", strconv.FormatInt(history.Revision, 10))
}

func (p *screen) formatDiffCommand(f snapshotview.File) string {
	return p.source.FormatCommand("snapshot", "diff", f.Name(), "live")
}
