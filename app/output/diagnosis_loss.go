package output

import (
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text"
)

type potentialLossJSON struct {
	DatabasesLost etcdops.LossEstimate `json:"databases_lost"`
	DisksLost     etcdops.LossEstimate `json:"disks_lost"`
	Warnings      []string             `json:"warnings"`
	Rehearsal     etcdops.Rehearsal    `json:"rehearsal,omitzero"`

	risks []string
}

func encodePotentialLoss(loss etcdops.PotentialLoss, pr *msg.Printer) *potentialLossJSON {
	formatAge := text.New(pr.Lang()).AgeAtMost
	risks := loss.ListRisks(0, formatAge)
	if len(risks) == 0 {
		return nil
	}
	if r := loss.Rehearsal; r.HasPassed() {
		risks = append(risks, msg.M("readiness.last-rehearsal", "took", formatAge(r.Duration()), "time", msg.Stamp(r.At)))
	}
	return &potentialLossJSON{
		DatabasesLost: loss.DatabasesLost, DisksLost: loss.DisksLost, Warnings: translateAll(pr, loss.Warnings), Rehearsal: loss.Rehearsal,
		risks: translateAll(pr, risks),
	}
}

// writePotentialLoss leaves out a broken cluster, which has more urgent things to read.
func writePotentialLoss(b *strings.Builder, d Diagnosis) {
	if d.PotentialLoss == nil || d.State != string(etcdops.ClusterHealthy) {
		return
	}
	b.WriteString("\n" + Wrap(strings.Join(d.PotentialLoss.risks, "\n"), "", Width) + "\n")
	if advice, found := lists.Find(d.Risks, func(r Risk) bool { return r.ID == risk.NoBackup }); found {
		b.WriteString(WrapItem(advice.Text, "  ! ", Width) + "\n")
	}
}

// lossJSON is a statement in the reader's language.
type lossJSON struct {
	dataloss.Bounds
	Summary string `json:"summary,omitempty"`
	Reason  string `json:"reason,omitempty"`
	Settle  string `json:"settle,omitempty"`
}

func encodeLoss(s dataloss.Statement, pr *msg.Printer) lossJSON {
	return lossJSON{Bounds: s.Bounds, Summary: pr.S(s.Summary), Reason: pr.S(s.Reason), Settle: pr.S(s.Settle)}
}
