package snapshots

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/ui/internal/launch"
	"github.com/novatui/novatui/ui/internal/rowquery"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

func (p *screen) newQuery() *rowquery.Query[snapshotview.Snapshot] {
	return rowquery.New(
		func(s snapshotview.Snapshot) string {
			// A cell that changes by itself would move another snapshot under the cursor.
			return fmt.Sprintln(p.formatTime(s.Copy.DateTaking()), s.Copy.Revision, p.formatWhere(s), s.Copy.Path)
		},
		rowquery.By("ui.snapshots.col.revision", func(s snapshotview.Snapshot) int64 { return -s.Copy.Revision }),
		rowquery.By("ui.snapshots.col.size", func(s snapshotview.Snapshot) int64 { return -s.Copy.SizeBytes }),
		rowquery.By("ui.snapshots.col.where", p.formatWhere))
}

func (p *screen) listShown() []snapshotview.Snapshot { return p.query.SelectRows(p.listing.Snapshots) }

// keepSelection returns a function that moves the cursor back to the snapshot which is selected now, if that is still shown.
func (p *screen) keepSelection() func() {
	snap, selected := p.findSelected()
	return func() {
		if p.at = 0; selected {
			p.at = max(0, p.findRow(snap.Files[0]))
		}
	}
}

func (p *screen) findSelected() (snapshotview.Snapshot, bool) {
	if p.at >= len(p.listShown()) {
		return snapshotview.Snapshot{}, false
	}
	return p.listShown()[p.at], true
}

// findRow returns the position of a file in the list, or -1.
func (p *screen) findRow(f snapshotview.File) int {
	return slices.IndexFunc(p.listShown(), func(s snapshotview.Snapshot) bool { return slices.Contains(s.Files, f) })
}

// chooseFile returns the copy of a snapshot to read: the first that has not failed a verification.
func (p *screen) chooseFile(snap snapshotview.Snapshot) snapshotview.File {
	return snap.Files[max(0, slices.IndexFunc(snap.Files, func(f snapshotview.File) bool {
		v, checked := p.verified[f]
		return !checked || v.Valid
	}))]
}

func (p *screen) listSnapshotKeys() keys.Map {
	bindings := keys.Map{{Action: keys.Backup, Help: "ui.snapshots.key.backup", Foot: true}}
	_, selected := p.findSelected()
	if selected {
		bindings = slices.Concat(keys.Map{{Action: keys.Enter, Help: "ui.snapshots.key.changes", Foot: true}, historyKey}, bindings, keys.Map{
			{Action: keys.Restore, Help: "ui.snapshots.key.restore", Foot: true}, {Action: keys.Verify, Help: "ui.snapshots.key.verify", Foot: true},
		})
		if p.s.Back.Launcher != nil {
			bindings = append(bindings, keys.Binding{Action: keys.Rehearse, Help: "ui.snapshots.key.rehearse", Foot: true})
		}
	}
	if p.s.Back.Files != nil {
		bindings = append(bindings, keys.Binding{Action: keys.File, Help: "ui.picker.offer", Foot: !selected})
	}
	if !p.s.HasEtcdAccess() {
		bindings = slices.DeleteFunc(bindings, func(b keys.Binding) bool {
			return b.Action == keys.Backup || b.Action == keys.Restore || b.Action == keys.File
		})
	}
	return slices.Concat(bindings, rowquery.Bindings, keys.Map{
		{Action: keys.Evidence, Help: "ui.key.details", Foot: selected}, {Action: keys.Again, Help: "ui.key.lookagain", Foot: true},
		{Action: keys.Copy, Help: "ui.snapshots.key.copy"}, {Action: keys.Back, Help: "ui.key.back", Foot: true},
	})
}

func (p *screen) pressOnList(a keys.Action) tea.Cmd {
	snap, selected := p.findSelected()
	switch reselect := p.keepSelection(); {
	case p.query.HandleAction(a):
		reselect()
	case a == keys.Back:
		p.s.Pop()
	case a == keys.Evidence:
		p.s.Open(p.newSheet(msg.M("ui.snapshots.title.details"), slices.Concat(p.describeSelected(), p.describeSearch(), p.listCommands())))
	case a == keys.File:
		return p.s.PickFile()
	case a == keys.Again:
		return p.reloadList()
	case !selected:
	case a == keys.Enter:
		return p.loadChanges(p.chooseFile(snap), snap.Copy.Moment())
	case a == keys.Versions:
		return p.loadHistory(p.chooseFile(snap), snap.Copy.Moment(), kubeobject.Object{})
	case a == keys.Verify:
		return p.verifySnapshot(snap)
	case a == keys.Rehearse && p.chooseFile(snap).Node != "":
		p.s.Open(p.newSheet(msg.M("ui.snapshots.title.rehearse"), []block{
			{text: msg.M("ui.snapshots.rehearse-local"), command: p.source.FormatCommand("rehearse"), copied: true},
		}))
	case a == keys.Rehearse:
		return launch.Run(p.source.FormatCommand("rehearse", p.chooseFile(snap).Name()))
	case a == keys.Restore:
		return p.planRestore(p.chooseFile(snap))
	}
	return nil
}

// recordLive takes the live data from a new diagnosis.
func (p *screen) recordLive(live snapshotview.Live) {
	before := p.listing.Live
	p.isOutdated = p.isOutdated || !p.listedAt.IsZero() && (live.Members != before.Members || live.Healthy != before.Healthy)
	p.listing.Live = live
}

// reloadList searches again, and keeps the selection.
func (p *screen) reloadList() tea.Cmd {
	if snap, selected := p.findSelected(); selected {
		return p.loadList(snap.Files[0])
	}
	return p.loadList(snapshotview.File{})
}

// loadList searches for snapshots, and selects the given one if it is found.
func (p *screen) loadList(selected snapshotview.File) tea.Cmd {
	cmd := p.startJob(msg.M("ui.snapshots.busy.list"), func(ctx context.Context) apply {
		listing, err := p.source.ListSnapshots(ctx)
		return func() tea.Cmd {
			if err != nil {
				p.showError(msg.M("ui.snapshots.failed.list"), err, p.source.FormatCommand("snapshot", "list"))
				return nil
			}
			p.listing, p.listedAt = listing, p.s.Now()
			p.at = max(0, p.findRow(selected))
			return nil
		}
	})
	p.job.lists, p.isOutdated = true, false
	return cmd
}

func (p *screen) saveSnapshot() tea.Cmd {
	command := p.source.FormatCommand("snapshot", "save")
	return p.startJob(msg.M("ui.snapshots.busy.save"), func(ctx context.Context) apply {
		saved, err := p.source.SaveSnapshot(ctx)
		return func() tea.Cmd {
			if err != nil {
				p.showError(msg.M("ui.snapshots.failed.save"), err, command)
				return nil
			}
			p.verified[saved.File] = saved
			blocks := append(describeVerification(saved), block{token: theme.Warn, text: msg.M("ui.snapshots.holds-secrets")})
			p.showResult(p.newSheet(msg.M("ui.snapshots.title.saved"), append(blocks, describeCommands(command)...)))
			return tea.Batch(p.loadList(saved.File), p.s.Collect()) // The diagnosis says which writes are at risk.
		}
	})
}

// verifySnapshot checks every copy of a snapshot, because its row speaks for all of them.
func (p *screen) verifySnapshot(snap snapshotview.Snapshot) tea.Cmd {
	args := []string{"snapshot", "verify"}
	for _, f := range snap.Files {
		args = append(args, f.Name())
	}
	return p.startJob(msg.M("ui.snapshots.busy.verify"), func(ctx context.Context) apply {
		results, errs := make([]snapshotview.Verification, len(snap.Files)), make([]error, len(snap.Files))
		for i, f := range snap.Files {
			results[i], errs[i] = p.source.VerifySnapshot(ctx, f)
		}
		return func() tea.Cmd {
			var blocks []block
			for i, f := range snap.Files {
				if errs[i] != nil {
					results[i] = snapshotview.Verification{File: f, Notes: []msg.Msg{msg.M("ui.snapshots.not-verified", "file", f.Name(), "why", explainError(errs[i]))}}
				}
				p.verified[f] = results[i]
				blocks = append(blocks, describeVerification(results[i])...)
			}
			p.showResult(p.newSheet(msg.M("ui.snapshots.title.verified"), append(blocks, describeCommands(p.source.FormatCommand(args...))...)))
			return nil
		}
	})
}

// planRestore opens the review of a restore.
func (p *screen) planRestore(f snapshotview.File) tea.Cmd {
	request := backend.PlanRequest{Procedure: nodeops.ProcedureRestore, Snapshot: f.Path, SnapshotNode: cmp.Or(f.Node, etcdops.LocalNode)}
	return p.startJob(msg.M("ui.snapshots.busy.plan"), func(ctx context.Context) apply {
		plan, err := p.s.Back.Plan(ctx, request)
		return func() tea.Cmd {
			switch {
			case err != nil:
				p.showError(msg.M("ui.snapshots.failed.plan"), err, p.formatRestoreCommand(f))
			case p.isOnTop():
				return p.s.ShowPlan(plan, request)
			}
			return nil
		}
	})
}

func (p *screen) formatRestoreCommand(f snapshotview.File) string {
	return p.source.FormatCommand("plan", "restore", "--snapshot", nodepath.Join(cmp.Or(f.Node, etcdops.LocalNode), f.Path))
}

// listCommands returns the commands that do what the keys of the list do.
func (p *screen) listCommands() []block {
	commands := []string{p.formatCommand(), p.source.FormatCommand("snapshot", "save")}
	if snap, ok := p.findSelected(); ok {
		f := p.chooseFile(snap)
		commands = append(commands, p.source.FormatCommand("snapshot", "verify", f.Name()), p.formatDiffCommand(f), p.formatRestoreCommand(f))
	}
	return describeCommands(commands...)
}
