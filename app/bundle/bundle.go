// Package bundle stores what a diagnosis was made from, so that another machine, or a later version, can make it again
// without the cluster. A bundle has no secrets, and is untrusted when it is read.
package bundle

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// Schema is the version of the file.
const Schema = "novatui/bundle/v1"

// Bundle is the input of one diagnosis.
type Bundle struct {
	Schema string `json:"schema"`
	// Version is that of the novatui that saved it, and Summary what that version concluded.
	Version    string  `json:"version"`
	Anonymized bool    `json:"anonymized"`
	Summary    Summary `json:"summary,omitzero"`

	Facts    etcdops.Facts `json:"facts"`
	Local    Local         `json:"local,omitzero"`
	Planning Planning      `json:"planning,omitzero"`
	// Holder has the cluster's lease, and Runs are in progress or unfinished.
	Holder *engine.LockedError `json:"holder,omitempty"`
	Runs   []engine.RunInfo    `json:"runs,omitempty"`
}

// Local is what the operator's machine adds to a diagnosis. It comes from files that are not in the bundle, so it is
// not judged again.
type Local struct {
	PotentialLoss etcdops.PotentialLoss `json:"potential_loss,omitzero"`
	Snapshots     []etcddb.Copy         `json:"snapshots,omitempty"`
	JobWarnings   []msg.Msg             `json:"job_warnings,omitempty"`
	// Failed is the recommended procedure if it has just failed, and Instead what was advised in its place.
	Failed  nodeops.Procedure      `json:"failed,omitempty"`
	Instead etcdops.Recommendation `json:"instead,omitzero"`
}

func (l Local) listRisks(now time.Time) (risks risk.List) {
	for _, warning := range l.JobWarnings {
		risks = append(risks, risk.New(risk.BackupJob, warning))
	}
	return append(risks, l.PotentialLoss.Assess(now)...)
}

// Advise completes a verdict, and assesses the procedures.
func (l Local) Advise(f etcdops.Facts, v etcdops.Verdict) (etcdops.Verdict, []workflows.Assessed) {
	v.PotentialLoss, v.Risks = l.PotentialLoss, risk.Merge(v.Risks, l.listRisks(f.CollectedAt))
	v.PotentialLoss.Saved = l.Snapshots
	v, assessed := workflows.Advise(f, v, nil)
	if l.Failed != "" && v.Recommended.Procedure == l.Failed {
		v.Recommended = l.Instead
		if l.Failed == nodeops.ProcedureFixCause { // It is left to a person.
			assessed = slices.DeleteFunc(assessed, func(a workflows.Assessed) bool { return a.Procedure == l.Failed })
		}
	}
	return v, assessed
}

// Planning is what a plan reads from the nodes beyond the facts.
type Planning struct {
	Copies etcdops.CopiesFacts `json:"copies,omitzero"`
	// Snapshots were inspected for a restore.
	Snapshots []nodeops.Snapshot `json:"snapshots,omitempty"`
	// Agents says of each node whether the agent can run there.
	Agents map[string]nodeops.OwnTool `json:"agents,omitempty"`
}

// Summary is a verdict without its wording.
type Summary struct {
	State     etcdops.ClusterState `json:"state"`
	Causes    []CauseRef           `json:"causes,omitempty"`
	Procedure nodeops.Procedure    `json:"procedure"`
}

// CauseRef is an etcdops.CauseRef whose ID is no plain string: those are all redacted and anonymized.
type CauseRef struct {
	ID   CauseID `json:"id"`
	Node string  `json:"node,omitempty"`
}

// CauseID is the ID of an etcdops.Cause.
type CauseID string

// Summarize returns the summary of a verdict.
func Summarize(v etcdops.Verdict) Summary {
	s := Summary{State: v.State, Procedure: v.Recommended.Procedure}
	for _, c := range v.Causes {
		s.Causes = append(s.Causes, CauseRef{CauseID(c.ID), c.Node})
	}
	return s
}

// String returns the same text for the same conclusions, in whatever order the causes were found.
func (s Summary) String() string {
	var causes []string
	for _, c := range s.Causes {
		causes = append(causes, strings.TrimSuffix(string(c.ID)+"@"+c.Node, "@"))
	}
	slices.Sort(causes)
	return fmt.Sprintf("state=%s causes=%s fix=%s", s.State, strings.Join(causes, ","), s.Procedure)
}

// Diagnose judges the facts with the rules of this version.
func (b *Bundle) Diagnose() (etcdops.Verdict, []workflows.Assessed) {
	return b.Local.Advise(b.Facts, diagnosis.Diagnose(b.Facts))
}

// DescribeDifference returns what was concluded on the cluster, or zero if v agrees with it.
func (b *Bundle) DescribeDifference(v etcdops.Verdict) msg.Msg {
	if b.Summary.State == "" || b.Summary.String() == Summarize(v).String() {
		return msg.Msg{}
	}
	return msg.M("cmd.bundle.differs", "version", b.Version, "then", b.Summary.String(), "now", Summarize(v).String())
}

// CountLogLines returns how many log lines the bundle has.
func (b *Bundle) CountLogLines() (n int) {
	visitAll(b, func(*nodeops.LogLine) { n++ })
	visitAll(b, func(*controlplane.LogLine) { n++ })
	visitAll(b, func(node *nodeops.NodeFacts) { n += len(node.OOM) + len(node.DiskErrors) })
	return n
}
