package screens

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// lossCheck is the replay or the rescue that runs while the fixes are read, to find out what it loses.
type lossCheck struct {
	// situation is what it was started for. Its result holds for no other.
	situation string
	cancel    context.CancelFunc
	// loss is zero while it runs.
	loss dataloss.Statement
}

type lossChecked struct {
	check *lossCheck
	loss  dataloss.Statement
}

// buildRequest returns the request for a fix with the operator's choices.
func (c *Choose) buildRequest(a fix) backend.PlanRequest {
	req := backend.PlanRequest{Procedure: a.Procedure, Nodes: c.nodes(a), Gone: a.Gone, Recovery: a.Recovery, SourceOnly: a.isSourceOnly}
	if a.needsSnapshot() {
		snapshot, _ := c.findSnapshot()
		req.Snapshot, req.SnapshotNode = snapshot.Path, snapshot.Node
	} else if a.Procedure == nodeops.ProcedureRebuild {
		req.Snapshot, req.SnapshotNode = c.s.Facts.FullBackup, etcdops.LocalNode
	}
	return req
}

// checkLoss starts the recovery that the list offers, once for each situation, and ends that of an earlier one.
func (c *Choose) checkLoss() (cmd tea.Cmd) {
	s, list := c.s, c.options()
	if s.Back.CheckLoss == nil || s.Screens.Top() != c.owner || c.planning != 0 || c.pane != 0 || s.CollectErr != nil {
		return nil
	}
	var req backend.PlanRequest
	situation := ""
	_, unfinished := s.halfDone()
	if at := slices.IndexFunc(list, fix.isChecked); at >= 0 && !unfinished && s.Manual == nil {
		if req = c.buildRequest(list[at]); req.Snapshot != "" || req.Recovery == etcdops.RecoveryRescue {
			situation = req.IdentifySituation(s.Facts)
		}
	}
	if s.check != nil && s.check.situation != situation {
		s.dropLossCheck()
	}
	if s.check != nil || situation == "" {
		return nil
	}
	check := &lossCheck{situation: situation}
	req.Progress = s.recovery.restart()
	cmd, check.cancel = s.DoCancellable(func(ctx context.Context) tea.Msg {
		loss, err := s.Back.CheckLoss(ctx, req)
		if err != nil {
			loss = dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.Unknown}, Reason: msg.M("loss.check.failed", "why", engine.Explain(err))}
		}
		return lossChecked{check, loss}
	})
	s.check = check
	return cmd
}

func (s *Wizard) dropLossCheck() {
	if s.check != nil {
		s.check.cancel()
		s.check = nil
	}
}

// yieldCheck ends a running check that the plan of a fix cannot use, and would wait for.
func (c *Choose) yieldCheck(a fix) {
	if c.findCheck(a) != nil {
		return
	}
	c.s.recovery.restart()
	if check := c.s.check; check != nil && check.loss.Kind == "" {
		c.s.dropLossCheck()
	}
}

// findCheck returns the check of a fix as it would be planned now, or nil.
func (c *Choose) findCheck(a fix) *lossCheck {
	if check := c.s.check; check != nil && a.Recovery != "" && check.situation == c.buildRequest(a).IdentifySituation(c.s.Facts) {
		return check
	}
	return nil
}

// renderLoss returns what a fix would lose with the operator's choices.
// Sources of the same minute are told apart by their revisions.
func (c *Choose) renderLoss(a fix) cell {
	s, now, loss := c.s, c.s.readClusterClock(), c.assessLoss(a)
	if loss.Kind == "" && c.findCheck(a) != nil {
		return cell{s.P.T("loss.label.checking"), theme.Accent}
	}
	label := a.formatLoss(s.P, loss, now)
	isMistakable := func(b fix) bool {
		if b.isAdvice() || b.Verdict == workflows.Blocked || b.id() == a.id() {
			return false
		}
		other := c.assessLoss(b)
		return other.Seen.Revision > 0 && other.Seen.Revision != loss.Seen.Revision && b.formatLoss(s.P, other, now).text == label.text
	}
	if loss.IsLabelABound() && !loss.After.IsZero() && loss.Seen.Revision > 0 && slices.ContainsFunc(c.options(), isMistakable) {
		label.text = s.P.T("ui.incident.loss.revision", "loss", label.text, "revision", loss.Seen.Revision)
	}
	return label
}

// assessLoss returns what a fix would lose with the operator's choices; zero while its check runs.
func (c *Choose) assessLoss(a fix) dataloss.Statement {
	s, loss := c.s, a.Loss
	_, otherNodes := c.picked[a.Procedure]
	switch check := c.findCheck(a); {
	case check != nil:
		loss = check.loss
	case otherNodes || a.Procedure == nodeops.ProcedureRestore || a.Procedure == nodeops.ProcedureRebuild:
		snapshot, _ := c.findSnapshot()
		loss = workflows.AssessLoss(s.Facts, s.Verdict, planning.Request{Procedure: a.Procedure, Nodes: c.nodes(a), Gone: a.Gone}, snapshot, a.Recovery)
	}
	return loss
}

// estimate returns how long a fix takes with the operator's choices. A recovery restores more than its snapshot.
func (c *Choose) estimate(a fix) time.Duration {
	var source nodeops.Snapshot
	if a.needsSnapshot() && a.Recovery == "" {
		source, _ = c.findSnapshot()
	}
	return workflows.EstimateFrom(a.Procedure, c.s.Facts, len(c.nodes(a)), source)
}

// renderCheck returns the result of a fix's check in sentences; nothing before it has ended.
func (c *Choose) renderCheck(a fix, w int) (lines []string) {
	if check := c.findCheck(a); check != nil {
		for _, m := range []msg.Msg{check.loss.Summary, check.loss.Reason} {
			if !m.Zero() {
				lines = append(lines, c.s.paint().Paragraph(theme.Strong, m, w, wholeText)...)
			}
		}
	}
	return lines
}

// recoveryProgress is how far a recovery is. The backend updates it while the screen is drawn.
type recoveryProgress struct{ done, total atomic.Uint64 }

// update implements backend.PlanRequest.Progress.
func (p *recoveryProgress) update(done, total uint64) {
	p.total.Store(total)
	p.done.Store(done)
}

// restart returns update for a recovery that begins.
func (p *recoveryProgress) restart() func(done, total uint64) {
	p.update(0, 0)
	return p.update
}

// render returns the note of a panel that waits for a plan. p is nil for a plan without a recovery.
func (p *recoveryProgress) render(t *theme.Theme, printer *text.Printer) string {
	const barWidth = 12
	if p == nil {
		return t.Status(theme.Busy, theme.Accent, printer.T("ui.incident.planning"))
	}
	done, total := p.done.Load(), p.total.Load()
	switch {
	case total == 0:
		return t.Status(theme.Busy, theme.Accent, printer.T("recovery.downloading"))
	case done >= total:
		return t.Status(theme.Busy, theme.Accent, printer.T("ui.incident.planning"))
	}
	percent := int64(float64(done) / float64(total) * 100)
	return widget.Gauge(t, theme.Accent, percent, 100, barWidth) + " " + t.S(theme.Accent, printer.T("recovery.percent", "percent", percent))
}
