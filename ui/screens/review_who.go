package screens

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
)

// changesFound is the result of the search for the changes that the plan with this hash discards.
type changesFound struct {
	hash  string
	found snapshotview.Attribution
	err   error
}

// listAuditKeys returns the key that searches the audit logs, if the plan restores a snapshot.
func (r *Review) listAuditKeys() keys.Map {
	if _, restores := workflows.LostSince(r.plan); !restores || r.s.Back.Browser == nil {
		return nil
	}
	return keys.Map{{Action: keys.Who, Help: "ui.snapshots.key.who", Foot: true}}
}

// searchAuditLogs runs only on a key, because it can read gigabytes on the nodes.
func (r *Review) searchAuditLogs() tea.Cmd {
	if r.searching || r.listAuditKeys() == nil {
		return nil
	}
	r.searching = true
	auditor, plan := r.s.Back.Browser, r.plan
	since, _ := workflows.LostSince(r.plan)
	return r.s.Do(func(ctx context.Context) tea.Msg {
		found, err := auditor.ListLostChanges(ctx, since, workflows.SnapshotWrittenAt(plan))
		return changesFound{plan.Hash, found, err}
	})
}

// showChanges opens the result, unless it would cover something: the cluster's name may be half typed.
func (r *Review) showChanges(m changesFound) {
	wanted := r.searching && m.hash == r.plan.Hash && !r.starting
	r.searching = false
	if _, covered := r.s.Overlays.Top(); !wanted || covered {
		return
	}
	if m.err != nil {
		r.s.Open(refusal(r.s, msg.M("ui.snapshots.failed.who"), m.err))
		return
	}
	r.s.Open(overlay.NewViewer(r.s.Kit, msg.M("ui.plan.who.title"), func(w int) []string { return r.buildView().renderLostChanges(m.found, w) }))
}

// renderLostChanges returns whose changes a restore discards, and what was searched to find out.
func (v planView) renderLostChanges(a snapshotview.Attribution, w int) []string {
	var lines []string
	for _, part := range [][]msg.Msg{a.Summary, a.Uncertain} {
		if len(part) > 0 {
			lines = slices.Concat(lines, v.Wrap(theme.Strong, part[0], w), v.RenderNotes(theme.Bullet, theme.Dim, part[1:], w), []string{""})
		}
	}
	return slices.Concat(
		lines,
		v.Wrap(theme.Dim, msg.M("ui.snapshots.who.searched"), w), v.RenderNotes(theme.Bullet, theme.Dim, a.Searched, w), []string{""},
		v.Wrap(theme.Plain, a.Next, w),
	)
}
