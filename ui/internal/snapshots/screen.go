// Package snapshots is the wizard's Snapshots tab: the list of snapshots, what has changed since one, and undelete.
package snapshots

import (
	"os"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/launch"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/ui/theme"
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

// screen lays out the list and the diff, and gives each key to the one that has the focus.
type screen struct {
	s    *screens.Wizard
	jobs *jobRunner
	list *listView
	diff *diffView
}

// New returns the Snapshots screen. It needs Services.Browser.
func New(s *screens.Wizard) screens.Screen {
	p, source, paint := &screen{s: s}, s.Back.Browser, painter{s.Kit, s.Now}
	p.jobs = &jobRunner{s: s, paint: paint, isShown: p.isOnTop}
	p.list = &listView{
		s: s, source: source, jobs: p.jobs, paint: paint, commands: commands{source},
		verified: map[snapshotview.File]snapshotview.Verification{},
	}
	p.list.query = p.list.newQuery()
	p.diff = &diffView{s: s, source: source, jobs: p.jobs, paint: paint, commands: commands{source}, onCompared: p.list.recordCounts}
	return p
}

func (p *screen) isOnTop() bool { return p.s.Screens.Top() == screens.Screen(p) }

func (*screen) Step() screens.Step { return screens.StepChoose }
func (*screen) About() msg.Msg     { return msg.M("ui.snapshots.about") }
func (*screen) Coach() msg.Msg     { return msg.Msg{} }
func (*screen) Place() msg.Msg     { return msg.Msg{} }

// Init runs each time the tab is opened.
func (p *screen) Init() tea.Cmd {
	p.jobs.showPending()
	if p.jobs.job != nil || p.diff.changes != nil || p.s.Now().Sub(p.list.listedAt) < listLasts {
		return nil
	}
	return p.list.load(snapshotview.File{})
}

func (p *screen) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case screens.Tick:
		return p.followCluster()
	case screens.FactsCollected:
		if m.Err == nil {
			p.list.recordLive(snapshotview.DescribeLive(m.Facts))
		}
	case zone.Target:
		return p.click(m)
	case launch.Ended: // The command may have saved or copied a snapshot.
		p.list.listedAt = time.Time{}
		if p.isOnTop() {
			return p.Init()
		}
	case previewDue:
		if m.serial == p.diff.preview.serial {
			return p.diff.readPreview(false)
		}
	case jobDone:
		switch m.job {
		case p.jobs.job:
			p.jobs.job = nil
			return m.apply()
		case p.diff.readJob:
			p.diff.readJob = nil
			return m.apply()
		}
	}
	return nil
}

// followCluster drops or renews what the cluster has outdated.
func (p *screen) followCluster() tea.Cmd {
	if p.s.Run.IsActive() { // what was compared with the live data no longer holds
		p.diff.close()
		p.list.listing, p.list.listedAt, p.list.at = snapshotview.Listing{}, time.Time{}, 0
	}
	switch {
	case !p.isOnTop() || p.jobs.job != nil || p.diff.readJob != nil:
		return nil
	case p.list.isOutdated && p.diff.changes == nil:
		return p.list.reload()
	}
	return p.s.Refresh()
}

// IsWaiting implements screens.Waiter.
func (p *screen) IsWaiting() bool { return p.jobs.job != nil }

func (p *screen) Keys() keys.Map {
	switch {
	case p.jobs.job != nil:
		return keys.Map{{Action: keys.Back, Help: "ui.snapshots.key.cancel", Foot: true}}
	case p.diff.focus == listPane:
		return append(p.list.listKeys(), keys.Movement...)
	}
	return append(p.diff.listKeys(), keys.Movement...)
}

func (p *screen) Press(press keys.Press) tea.Cmd {
	if _, moves := keys.MoveCursor(press.Action, 0, 1, 1); moves {
		return p.move(press.Action)
	}
	switch {
	case press.Action == keys.Backup && (p.jobs.job == nil || p.jobs.job.lists):
		p.confirmBackup()
		return nil
	case p.jobs.job != nil:
		if press.Action == keys.Back {
			p.jobs.job.stop()
			p.jobs.job = nil
			p.s.Flash.Show(msg.M("ui.snapshots.cancelled"))
		}
		return nil
	case press.Action == keys.Copy:
		return overlay.Copied(p.formatCommand())
	case p.diff.focus == listPane:
		return p.pressOnList(press.Action)
	}
	return p.diff.press(press.Action)
}

func (p *screen) pressOnList(a keys.Action) tea.Cmd {
	switch snap, selected := p.list.findSelected(); {
	case selected && a == keys.Enter:
		return p.diff.loadChanges(p.list.chooseFile(snap), snap.Copy.Moment())
	case selected && a == keys.Versions:
		return p.diff.loadHistory(p.list.chooseFile(snap), snap.Copy.Moment(), kubeobject.Object{})
	}
	return p.list.press(a)
}

func (p *screen) move(a keys.Action) tea.Cmd {
	if l := p.list; p.diff.focus == listPane {
		l.at, _ = keys.MoveCursor(a, l.at, len(l.listShown()), l.page)
		return nil
	}
	return p.diff.move(a)
}

func (p *screen) click(t zone.Target) tea.Cmd {
	switch {
	case p.jobs.job != nil:
	case t.Kind != zone.Row:
		return p.diff.click(t)
	case t.Index < len(p.list.listShown()):
		p.diff.close()
		p.list.at = t.Index
	}
	return nil
}

// formatCommand returns the command that does what the focused pane shows.
func (p *screen) formatCommand() string {
	if p.diff.focus == listPane {
		return p.list.formatCommand()
	}
	return p.diff.formatCommand()
}

// Typing implements screens.Typist.
func (p *screen) Typing() bool {
	return p.list.query.Typing() || p.diff.changes != nil && p.diff.changes.typing
}

// Type implements screens.Typist.
func (p *screen) Type(k tea.KeyPressMsg) tea.Cmd {
	if !p.list.query.Typing() {
		return p.diff.typeFilter(k)
	}
	defer p.list.keepSelection()()
	return p.list.query.Type(k)
}

// Paste implements screens.Typist.
func (p *screen) Paste(s string) {
	if !p.list.query.Typing() {
		p.diff.pasteFilter(s)
		return
	}
	defer p.list.keepSelection()()
	p.list.query.Paste(s)
}

// confirmBackup shows where a backup would go before it is taken: the file has the cluster's Secrets, and the key works
// on every tab.
func (p *screen) confirmBackup() {
	dir := p.list.listing.Dir
	if dir == "" { // The search for snapshots may take long.
		dir, _ = os.Getwd() // If it fails, so does the backup, and says why.
	}
	p.s.Open(overlay.NewConfirm(p.s.Kit, msg.M("ui.backup.title"), func(w int) []string {
		paint := widget.Painter{Kit: p.s.Kit}
		return slices.Concat(paint.Wrap(theme.Plain, msg.M("ui.backup.destination"), w),
			widget.Indent(paint.WrapText(theme.Strong, text.Clean(dir), w-2), 2), paint.Wrap(theme.Dim, msg.M("ui.backup.elsewhere"), w),
			paint.Wrap(theme.Warn, msg.M("ui.backup.secrets"), w))
	}, nil, func([]string) tea.Cmd {
		p.jobs.job.stop() // A backup lists again afterwards.
		p.diff.close()
		return p.list.saveSnapshot()
	}))
}
