package screens

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/internal/dashboard"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/workflows"
)

// showsDashboard reports whether the last diagnosis has nothing to repair, decide or explain.
func (d *Diagnose) showsDashboard() bool {
	s, v := d.s, d.s.Verdict
	k := v.Kubernetes.State
	return s.HaveFacts && !s.drill.isBlind() && len(s.Unfinished) == 0 && s.Manual == nil && v.State == etcdops.ClusterHealthy && len(v.Causes) == 0 &&
		v.Recommended.Procedure == nodeops.ProcedureNone && !v.Recommended.Unsafe &&
		k != etcdops.KubernetesDown && k != etcdops.KubernetesDegraded &&
		!slices.ContainsFunc(judged(s.Facts, v), func(m member) bool { return m.state != nodeops.StateHealthy })
}

// dashboardKeys are the keys that only the dashboard has.
func (d *Diagnose) dashboardKeys() keys.Map {
	if !d.showsDashboard() {
		return nil
	}
	return keys.Map{{Action: keys.More, Help: "ui.dash.key.attention"}}
}

// buildDashboard returns the dashboard with the newest polls.
func (d *Diagnose) buildDashboard() dashboard.View {
	s, p, status, selected := d.s, d.s.Polls(), d.s.EvaluateStatus(), d.findSelected()
	v := dashboard.View{
		Renderer: dashboard.Renderer{Painter: s.paint(), Now: s.readClusterClock()},
		Facts:    status.Facts, Verdict: s.Verdict, Monitor: &p.Monitor, Events: s.Polls().listEvents(),
		Selected: max(0, slices.IndexFunc(status.Facts.Nodes, func(n nodeops.NodeFacts) bool { return n.Node == selected.node })),
		Usage:    p.usage, UsageAt: p.usageAt, HasTabs: s.Back.Monitor != nil && s.Info.Drill == "", Measuring: p.inFlight[pollKey{kind: pollUsage}],
		Warnings: slices.Concat(s.Verdict.StarVault.Warnings(), []msg.Msg{s.Verdict.Second}, s.Verdict.Risks.ListWarnings(), []msg.Msg{s.Verdict.Uninspected.Note}),
	}
	if v.Usage.Node == "" {
		v.Usage, v.UsageAt = s.Facts.Usage, s.FactsAt
	}
	if s.CollectErr != nil {
		v.Warnings = append(v.Warnings, d.asOf(s.FactsAt, s.CollectErr))
	}
	v.Warnings = append(v.Warnings, s.tasks.describe()...)
	if units := s.Facts.OtherEtcd(); len(units) > 0 {
		v.Warnings = append(v.Warnings, msg.M("ui.other.there", "units", units, "key", keys.Label(keys.Other)))
	}
	// A poll that contradicts the diagnosis withdraws all that it has called fine.
	if status.State == monitor.Healthy && !status.Outdated {
		v.Confirmed, v.Impact = true, workflows.Impact(s.Facts, s.Verdict)
	}
	return v
}

func (d *Diagnose) renderDashboard(w, h int) []string {
	v := d.buildDashboard()
	rows := d.rows()
	v.AsTable, v.Query = d.asTable || d.query.IsActive() || len(v.Facts.Nodes) > dashboard.MaxCards, d.query.FormatQuery(d.s.Kit)
	v.Table = func(w int) []string { return renderMemberTable(d.s.paint(), rows, d.findCursor(rows), w) }
	return v.Render(w, h)
}

func (d *Diagnose) openAttention() {
	d.s.Open(overlay.NewViewer(d.s.Kit, msg.M("ui.dash.attention"), func(w int) []string { return d.buildDashboard().ListAttention(w) }))
}
