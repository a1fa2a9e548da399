package dashboard

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// maxSnapshotAge is the age above which the newest snapshot needs attention.
const maxSnapshotAge = 24 * time.Hour

// recentDeletion is how long the last deletion stays among the warnings.
const recentDeletion = 5 * time.Minute

// buildAttention returns the warnings and the passed checks for a panel of w by h cells.
func (v View) buildAttention(w, h int) widget.Panel {
	panel := widget.Panel{Title: v.P.T("ui.dash.attention"), Lines: v.ListAttention(w - widget.PanelFrame)}
	panel.Note = v.T.S(theme.Dim, v.P.T("ui.dash.attention.checked", "ago", v.P.Ago(v.Now.Sub(v.Facts.CollectedAt))))
	if rows := h - 2; len(panel.Lines) > rows && rows > 0 {
		more := v.T.S(theme.Dim, v.P.T("ui.more", "n", len(panel.Lines)-rows+1))
		panel.Lines[rows-1] = more + "  " + v.FormatKey(keys.More, "ui.dash.key.show-all")
	}
	return panel
}

// ListAttention returns all warnings, what is unknown, and then the checks that have passed, in lines of at most w cells.
func (v View) ListAttention(w int) []string {
	warnings, passed := slices.Clone(v.Warnings), v.listPassedChecks()
	if !v.Confirmed {
		warnings, passed = append([]msg.Msg{msg.M("ui.dash.changed")}, warnings...), nil
	}
	for _, n := range v.Facts.Nodes {
		if percent, slow := v.Monitor.SlowFsyncPercent(n.Node); slow {
			warnings = append(warnings, msg.M("ui.dash.slow-fsync", "node", n.Node, "percent", percent, "ms", monitor.SlowFsync.Milliseconds()))
		}
	}
	if at := slices.IndexFunc(v.Events, monitor.Event.IsDeletion); at >= 0 && v.Now.Sub(v.Events[at].At) < recentDeletion {
		e := v.Events[at]
		others := 0
		for _, other := range v.Events[at+1:] {
			if other.IsDeletion() && v.Now.Sub(other.At) < recentDeletion {
				others++
			}
		}
		warnings = append(warnings, msg.M("ui.dash.deleted", "object", e.Deleted.String(), "age", v.P.Age(v.Now.Sub(e.At)), "others", others, "key", keys.Label(keys.Undelete)))
	}
	if m, recent := v.describeNewestSnapshot(); recent {
		passed = append(passed, m)
	} else if !v.Verdict.Risks.Has(risk.OldBackup) {
		warnings = append(warnings, m)
	}
	var lines []string
	for _, m := range warnings {
		lines = append(lines, v.WrapMarked(theme.Caution, theme.Warn, theme.Plain, m, w)...)
	}
	if v.Confirmed {
		open, covered := v.renderRisks(w)
		lines, passed = append(lines, open...), append(passed, covered...)
	}
	if v.Verdict.Kubernetes.Deploys == etcdops.ClaimWorking {
		passed = append(passed, v.Impact)
	} else {
		lines = append(lines, v.WrapMarked(theme.Unknown, theme.Dim, theme.Plain, v.Impact, w)...)
	}
	var ticks []string
	for _, m := range passed {
		ticks = append(ticks, v.WrapMarked(theme.Done, theme.Good, theme.Plain, m, w)...)
	}
	return widget.JoinBlocks(lines, ticks)
}

// renderRisks returns what a disaster would lose. That counts as a passed check only with a WAL archive that runs.
func (v View) renderRisks(w int) (lines []string, passed []msg.Msg) {
	loss := v.Verdict.PotentialLoss
	isUnreached := slices.ContainsFunc(loss.Warnings, func(m msg.Msg) bool { return m.ID == "archive.unreached" })
	revision := findRevision(v.Facts)
	if slices.ContainsFunc(v.Events, func(e monitor.Event) bool { return e.IsDeletion() && e.At.After(v.Facts.CollectedAt) }) {
		revision++ // The watch reports a write before the next poll does.
	}
	for _, risk := range loss.ListRisksAt(revision, v.Now.Sub(v.Facts.CollectedAt), v.P.AgeAtMost) {
		// The labels of `status` are too terse here, where no heading says that the disaster has not happened.
		amount, _ := risk.Args["loss"].(msg.Msg)
		source, disks := strings.TrimPrefix(amount.ID, "archive.loss."), risk.ID == "archive.risk.disks"
		outcome := msg.M("ui.dash.loss."+source, "age", amount.Args["age"], "replay", !disks && !isUnreached, "disks", disks)
		text, mark := msg.M("ui.dash.risk", "disks", disks, "outcome", outcome), theme.Idle
		if source == string(etcdops.LossSourceUnknown) {
			mark = theme.Unknown
		}
		if loss.DisksLost.Source == etcdops.LossSourceArchive && len(loss.Warnings) == 0 {
			passed = append(passed, text)
		} else {
			lines = append(lines, v.WrapMarked(mark, theme.Dim, theme.Plain, text, w)...)
		}
	}
	return lines, passed
}

// FindNewestSnapshot returns the time of the newest usable snapshot that was seen, or zero. A data directory is none.
func FindNewestSnapshot(f etcdops.Facts) time.Time {
	_, taken := findNewestSnapshot(f.Snapshots())
	return taken
}

func findNewestSnapshot(snapshots []nodeops.Snapshot) (newest nodeops.Snapshot, taken time.Time) {
	for _, s := range snapshots {
		if s.Usable() && s.Trusted() && !s.Foreign && (s.Kind == "" || s.Kind == etcddb.Snapshot) && dateTaking(s).After(taken) {
			newest, taken = s, dateTaking(s)
		}
	}
	return newest, taken
}

// dateTaking returns when a snapshot was saved, where that is known. Its last Lease is older by some seconds.
func dateTaking(s nodeops.Snapshot) time.Time {
	return etcddb.Copy{Path: s.Path, Member: s.Member, Modified: s.Modified, Kubernetes: etcddb.Kubernetes{AsOf: s.Time()}}.DateTaking()
}

// findRevision returns the highest revision of a healthy member, or 0.
func findRevision(f etcdops.Facts) (revision int64) {
	for _, n := range f.Nodes {
		if n.Endpoint.Healthy {
			revision = max(revision, n.Endpoint.Revision)
		}
	}
	return revision
}

// describeNewestSnapshot says where the snapshot is, because backups elsewhere are not seen.
func (v View) describeNewestSnapshot() (m msg.Msg, recent bool) {
	newest, taken := findNewestSnapshot(v.Verdict.PotentialLoss.ListSnapshots(v.Facts))
	age, local := v.Now.Sub(taken), newest.Node == etcdops.LocalNode
	file := etcddb.Copy{Modified: newest.Modified, Kubernetes: etcddb.Kubernetes{AsOf: newest.AsOf}}
	switch {
	case taken.IsZero():
		return msg.M("ui.dash.snapshot.none"), false
	case age > maxSnapshotAge:
		return msg.M("ui.dash.snapshot.old", "age", v.P.Age(age), "local", local), false
	}
	return msg.M("ui.dash.snapshot.recent", "age", v.P.Age(age), "local", local, "bound", file.HasOldLeases() && taken.Equal(newest.AsOf)), true
}

// listPassedChecks returns what was observed on every node and is fine.
func (v View) listPassedChecks() []msg.Msg {
	nodes := v.Facts.Nodes
	onAll := func(ok func(nodeops.NodeFacts) bool) bool {
		return len(nodes) > 0 && !slices.ContainsFunc(nodes, func(n nodeops.NodeFacts) bool { return !ok(n) })
	}
	var passed []msg.Msg
	if len(nodes) > 1 && onAll(func(n nodeops.NodeFacts) bool {
		return n.Endpoint.Hash != "" && n.Endpoint.Hash == nodes[0].Endpoint.Hash
	}) {
		passed = append(passed, msg.M("ui.dash.check.hashes", "age", v.P.Age(v.Now.Sub(v.Facts.CollectedAt))))
	}
	if !v.Verdict.Risks.Has(risk.Certificate) && onAll(func(n nodeops.NodeFacts) bool { return findExpiry(n).Sub(v.Now) >= etcdops.CertSoon }) {
		first := slices.MinFunc(nodes, func(a, b nodeops.NodeFacts) int { return findExpiry(a).Compare(findExpiry(b)) })
		passed = append(passed, msg.M("ui.dash.check.certs", "d", v.P.Age(findExpiry(first).Sub(v.Now))))
	}
	inSync := func(n nodeops.NodeFacts) bool {
		_, off := v.Facts.ClockOff(n.Node)
		return n.Reachable && n.Host.SkewErrorMillis >= 0 && !off
	}
	if len(nodes) > 1 && onAll(inSync) {
		passed = append(passed, msg.M("ui.dash.check.clocks"))
	}
	if vault := v.Verdict.StarVault; !vault.States.Zero() && len(vault.Warnings()) == 0 {
		passed = append(passed, vault.States)
	}
	return passed
}
