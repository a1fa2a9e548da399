package snapshots

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/internal/launch"
	"github.com/novatui/novatui/ui/internal/rowquery"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/ui/theme"
)

// listView is the table of snapshots, with the details of the selected one.
type listView struct {
	s        *screens.Wizard
	source   snapshotview.Source
	jobs     *jobRunner
	paint    painter
	commands commands

	listing  snapshotview.Listing
	listedAt time.Time // zero without a listing
	// isOutdated means that a member has failed or returned since, so its data directory may have changed too.
	isOutdated bool
	at         int // in listShown
	page       int // rows in the last view
	query      *rowquery.Query[snapshotview.Snapshot]
	verified   map[snapshotview.File]snapshotview.Verification
}

func (l *listView) newQuery() *rowquery.Query[snapshotview.Snapshot] {
	return rowquery.New(
		func(s snapshotview.Snapshot) string {
			// A cell that changes by itself would move another snapshot under the cursor.
			return fmt.Sprintln(l.paint.formatTime(s.Copy.DateTaking()), s.Copy.Revision, l.paint.formatWhere(s), s.Copy.Path)
		},
		rowquery.By("ui.snapshots.col.revision", func(s snapshotview.Snapshot) int64 { return -s.Copy.Revision }),
		rowquery.By("ui.snapshots.col.size", func(s snapshotview.Snapshot) int64 { return -s.Copy.SizeBytes }),
		rowquery.By("ui.snapshots.col.where", l.paint.formatWhere))
}

func (l *listView) listShown() []snapshotview.Snapshot {
	return l.query.SelectRows(l.listing.Snapshots)
}

// keepSelection returns a function that moves the cursor back to the snapshot which is selected now, if that is still shown.
func (l *listView) keepSelection() func() {
	snap, selected := l.findSelected()
	return func() {
		if l.at = 0; selected {
			l.at = max(0, l.findRow(snap.Files[0]))
		}
	}
}

func (l *listView) findSelected() (snapshotview.Snapshot, bool) {
	if l.at >= len(l.listShown()) {
		return snapshotview.Snapshot{}, false
	}
	return l.listShown()[l.at], true
}

// findRow returns the position of a file in the list, or -1.
func (l *listView) findRow(f snapshotview.File) int {
	return slices.IndexFunc(l.listShown(), func(s snapshotview.Snapshot) bool { return slices.Contains(s.Files, f) })
}

// chooseFile returns the copy of a snapshot to read: the first that has not failed a verification.
func (l *listView) chooseFile(snap snapshotview.Snapshot) snapshotview.File {
	return snap.Files[max(0, slices.IndexFunc(snap.Files, func(f snapshotview.File) bool {
		v, checked := l.verified[f]
		return !checked || v.Valid
	}))]
}

func (l *listView) listKeys() keys.Map {
	bindings := keys.Map{{Action: keys.Backup, Help: "ui.snapshots.key.backup", Foot: true}}
	_, selected := l.findSelected()
	if selected {
		bindings = slices.Concat(keys.Map{{Action: keys.Enter, Help: "ui.snapshots.key.changes", Foot: true}, historyKey}, bindings, keys.Map{
			{Action: keys.Restore, Help: "ui.snapshots.key.restore", Foot: true}, {Action: keys.Verify, Help: "ui.snapshots.key.verify", Foot: true},
		})
		if l.s.Back.Launcher != nil {
			bindings = append(bindings, keys.Binding{Action: keys.Rehearse, Help: "ui.snapshots.key.rehearse", Foot: true})
		}
	}
	if l.s.Back.Files != nil {
		bindings = append(bindings, keys.Binding{Action: keys.File, Help: "ui.picker.offer", Foot: !selected})
	}
	if !l.s.HasEtcdAccess() {
		bindings = slices.DeleteFunc(bindings, func(b keys.Binding) bool {
			return b.Action == keys.Backup || b.Action == keys.Restore || b.Action == keys.File
		})
	}
	return slices.Concat(bindings, rowquery.Bindings, keys.Map{
		{Action: keys.Evidence, Help: "ui.key.details", Foot: selected}, {Action: keys.Again, Help: "ui.key.lookagain", Foot: true},
		{Action: keys.Copy, Help: "ui.snapshots.key.copy"}, {Action: keys.Back, Help: "ui.key.back", Foot: true},
	})
}

func (l *listView) press(a keys.Action) tea.Cmd {
	snap, selected := l.findSelected()
	switch reselect := l.keepSelection(); {
	case l.query.HandleAction(a):
		reselect()
	case a == keys.Back:
		l.s.Screens.Pop()
	case a == keys.Evidence:
		l.s.Open(l.paint.newSheet(msg.M("ui.snapshots.title.details"), slices.Concat(l.describeSelected(), l.describeSearch(), l.listCommands())))
	case a == keys.File:
		return l.s.PickFile()
	case a == keys.Again:
		return l.reload()
	case !selected:
	case a == keys.Verify:
		return l.verifySnapshot(snap)
	case a == keys.Rehearse && l.chooseFile(snap).Node != "":
		l.s.Open(l.paint.newSheet(msg.M("ui.snapshots.title.rehearse"), []block{
			{text: msg.M("ui.snapshots.rehearse-local"), command: l.source.FormatCommand("rehearse"), copied: true},
		}))
	case a == keys.Rehearse:
		return launch.Run(l.source.FormatCommand("rehearse", l.chooseFile(snap).Name()))
	case a == keys.Restore:
		return l.planRestore(l.chooseFile(snap))
	}
	return nil
}

// recordLive takes the live data from a new diagnosis.
func (l *listView) recordLive(live snapshotview.Live) {
	before := l.listing.Live
	l.isOutdated = l.isOutdated || !l.listedAt.IsZero() && (live.Members != before.Members || live.Healthy != before.Healthy)
	l.listing.Live = live
}

// reload searches again, and keeps the selection.
func (l *listView) reload() tea.Cmd {
	if snap, selected := l.findSelected(); selected {
		return l.load(snap.Files[0])
	}
	return l.load(snapshotview.File{})
}

// load searches for snapshots, and selects the given one if it is found.
func (l *listView) load(selected snapshotview.File) tea.Cmd {
	cmd := l.jobs.start(msg.M("ui.snapshots.busy.list"), func(ctx context.Context) apply {
		listing, err := l.source.ListSnapshots(ctx)
		return func() tea.Cmd {
			if err != nil {
				l.jobs.showError(msg.M("ui.snapshots.failed.list"), err, l.source.FormatCommand("snapshot", "list"))
				return nil
			}
			l.listing, l.listedAt = listing, l.s.Now()
			l.at = max(0, l.findRow(selected))
			return nil
		}
	})
	l.jobs.job.lists, l.isOutdated = true, false
	return cmd
}

func (l *listView) saveSnapshot() tea.Cmd {
	command := l.source.FormatCommand("snapshot", "save")
	return l.jobs.start(msg.M("ui.snapshots.busy.save"), func(ctx context.Context) apply {
		saved, err := l.source.SaveSnapshot(ctx)
		return func() tea.Cmd {
			if err != nil {
				l.jobs.showError(msg.M("ui.snapshots.failed.save"), err, command)
				return nil
			}
			l.verified[saved.File] = saved
			blocks := append(describeVerification(saved), block{token: theme.Warn, text: msg.M("ui.snapshots.holds-secrets")})
			l.jobs.showResult(l.paint.newSheet(msg.M("ui.snapshots.title.saved"), append(blocks, describeCommands(command)...)))
			return tea.Batch(l.load(saved.File), l.s.Collect()) // The diagnosis says which writes are at risk.
		}
	})
}

// verifySnapshot checks every copy of a snapshot, because its row speaks for all of them.
func (l *listView) verifySnapshot(snap snapshotview.Snapshot) tea.Cmd {
	args := []string{"snapshot", "verify"}
	for _, f := range snap.Files {
		args = append(args, f.Name())
	}
	return l.jobs.start(msg.M("ui.snapshots.busy.verify"), func(ctx context.Context) apply {
		results, errs := make([]snapshotview.Verification, len(snap.Files)), make([]error, len(snap.Files))
		for i, f := range snap.Files {
			results[i], errs[i] = l.source.VerifySnapshot(ctx, f)
		}
		return func() tea.Cmd {
			var blocks []block
			for i, f := range snap.Files {
				if errs[i] != nil {
					results[i] = snapshotview.Verification{File: f, Notes: []msg.Msg{msg.M("ui.snapshots.not-verified", "file", f.Name(), "why", explainError(errs[i]))}}
				}
				l.verified[f] = results[i]
				blocks = append(blocks, describeVerification(results[i])...)
			}
			l.jobs.showResult(l.paint.newSheet(msg.M("ui.snapshots.title.verified"), append(blocks, describeCommands(l.source.FormatCommand(args...))...)))
			return nil
		}
	})
}

// planRestore opens the review of a restore.
func (l *listView) planRestore(f snapshotview.File) tea.Cmd {
	request := backend.PlanRequest{Procedure: nodeops.ProcedureRestore, Snapshot: f.Path, SnapshotNode: cmp.Or(f.Node, etcdops.LocalNode)}
	return l.jobs.start(msg.M("ui.snapshots.busy.plan"), func(ctx context.Context) apply {
		plan, err := l.s.Back.Plan(ctx, request)
		return func() tea.Cmd {
			switch {
			case err != nil:
				l.jobs.showError(msg.M("ui.snapshots.failed.plan"), err, l.commands.formatRestore(f))
			case l.jobs.isShown():
				return l.s.ShowPlan(plan, request)
			}
			return nil
		}
	})
}

// listCommands returns the commands that do what the keys of the list do.
func (l *listView) listCommands() []block {
	commands := []string{l.formatCommand(), l.source.FormatCommand("snapshot", "save")}
	if snap, ok := l.findSelected(); ok {
		f := l.chooseFile(snap)
		commands = append(commands, l.source.FormatCommand("snapshot", "verify", f.Name()), l.commands.formatDiff(f), l.commands.formatRestore(f))
	}
	return describeCommands(commands...)
}

// recordCounts notes how a snapshot differs from the live data, and selects it.
func (l *listView) recordCounts(f snapshotview.File, counts objects.Counts) {
	for i, snap := range l.listing.Snapshots {
		if slices.Contains(snap.Files, f) {
			l.listing.Snapshots[i].Since = &counts
		}
	}
	l.at = max(0, l.findRow(f))
}

// formatCommand returns the command that lists the snapshots, or the selected one of this machine.
func (l *listView) formatCommand() string {
	if snap, ok := l.findSelected(); ok && snap.Copy.Node == "" {
		return l.source.FormatCommand("snapshot", "list", snap.Files[0].Path)
	}
	return l.source.FormatCommand("snapshot", "list")
}
