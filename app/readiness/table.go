package readiness

import (
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/internal/text"
)

// Column is one of the table, on any screen.
type Column struct {
	// Title is the ID of its text.
	Title string
	Right bool
	// Drop is the order in which a narrow terminal loses columns, from 1. One with 0 stays.
	Drop int
	// Format returns a cluster's cell, which is empty where nothing is known.
	Format func(Summary, *text.Printer) string
}

// Columns are those of the table, from left to right. The last takes the width that is left.
var Columns = []Column{
	{Title: "readiness.col.cluster", Format: func(s Summary, _ *text.Printer) string { return s.Cluster }},
	{Title: "readiness.col.state", Format: func(s Summary, p *text.Printer) string { return p.T("readiness.state." + string(s.State)) }},
	{Title: "readiness.col.tolerates", Drop: 3, Format: formatTolerance},
	{Title: "readiness.col.backup", Drop: 5, Format: formatBackup},
	{Title: "readiness.col.loss", Format: formatLoss},
	{Title: "readiness.col.rehearsed", Drop: 4, Format: formatRehearsal},
	{Title: "readiness.col.quota", Right: true, Drop: 2, Format: formatQuota},
	{Title: "readiness.col.certs", Right: true, Drop: 1, Format: formatCerts},
	{Title: "readiness.col.risk", Format: formatNextRisk},
}

func formatTolerance(s Summary, p *text.Printer) string {
	if !s.Quorum.Holds {
		return ""
	}
	return p.T("readiness.failures", "n", s.Quorum.Spare())
}

func formatBackup(s Summary, p *text.Printer) string {
	switch {
	case !s.Loss.BackedUp.IsZero():
		return p.Age(s.At.Sub(s.Loss.BackedUp))
	case s.Risks.Has(risk.NoBackup):
		return p.T("readiness.none")
	}
	return ""
}

// formatLoss returns what the loss of all disks would cost.
func formatLoss(s Summary, p *text.Printer) string {
	switch loss := s.Loss.DisksLost; {
	case loss.Seconds != nil:
		return p.AgeAtMost(time.Duration(*loss.Seconds) * time.Second)
	case s.Risks.Has(risk.NoBackup):
		return p.T("readiness.all")
	case loss.Source == etcdops.LossSourceUnknown:
		return p.T("readiness.state.unknown")
	}
	return ""
}

func formatRehearsal(s Summary, p *text.Printer) string {
	switch r := s.Loss.Rehearsal; {
	case !s.Quorum.Holds:
		return ""
	case r.At.IsZero():
		return p.T("readiness.never")
	case !r.HasPassed():
		return p.T("readiness.failed")
	default:
		return p.T("readiness.rehearsed", "age", p.Age(s.At.Sub(r.At)), "took", p.AgeAtMost(r.Duration()))
	}
}

func formatQuota(s Summary, _ *text.Printer) string {
	if s.QuotaPercent == nil {
		return ""
	}
	return fmt.Sprint(*s.QuotaPercent, "%")
}

func formatCerts(s Summary, p *text.Printer) string {
	if s.CertsExpire.IsZero() {
		return ""
	}
	return p.Age(s.CertsExpire.Sub(s.At))
}

// formatNextRisk returns the first risk that needs doing, and how many more there are.
func formatNextRisk(s Summary, p *text.Printer) string {
	open := slices.DeleteFunc(slices.Clone(s.Risks), func(r risk.Risk) bool { return r.Severity() == risk.Notice })
	if len(open) == 0 {
		return ""
	}
	label := open[0].Describe(s.At, p.Age)
	if len(open) > 1 {
		label = msg.M("readiness.more", "label", label, "n", len(open)-1)
	}
	return p.S(label)
}
