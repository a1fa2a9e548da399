package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// Part is one run of an incident.
type Part struct {
	Report
	// Before is what it was planned from.
	Before planning.Stored
	// Operators have started, approved or resumed it.
	Operators []string
}

// Incident is the runs that have dealt with one fault, the first first. It has at least one.
type Incident []Part

const (
	// incidentGap is how long a cluster may stay broken between two runs of one incident.
	incidentGap = 12 * time.Hour
	// loopGap is the pause between two runs of one repair, which diagnoses again while the components start.
	loopGap = 2 * time.Minute
)

func (p Part) isRollback() bool { return p.Procedure == string(nodeops.ProcedureRollback) }

// hasMended reports whether the cluster was seen to work after the run.
func (p Part) hasMended() bool {
	return p.Summary.Proved && len(p.Summary.StillDown) == 0 && !p.Summary.KubernetesFails()
}

// Continues reports whether a run belongs to the same incident as the one before it.
func (p Part) Continues(earlier Part) bool {
	s, gap := earlier.Summary, p.Started.Sub(cmp.Or(earlier.Ended, earlier.Started))
	isFollowUp := slices.Contains([]nodeops.Procedure{nodeops.ProcedureRollback, nodeops.ProcedurePostRestore}, nodeops.Procedure(p.Procedure))
	mayHideNext := earlier.Procedure == string(nodeops.ProcedureFixCause) || s.KubernetesState == etcdops.KubernetesUnknown
	return gap < incidentGap && (!earlier.hasMended() || isFollowUp) || gap < loopGap && mayHideNext
}

// Markdown returns a summary for a post-mortem, and below it the report of each run.
func (in Incident) Markdown(pr *msg.Printer) string {
	pr = pr.Marked()
	first, last := in[0], in[len(in)-1]
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\n", md(pr.T("postmortem.title", "cluster", first.Cluster, "date", first.Started.Local().Format(time.DateOnly))))
	for _, m := range slices.DeleteFunc([]msg.Msg{last.Summary.Headline, last.Summary.Kubernetes, last.Summary.StarVault}, msg.Msg.Zero) {
		fmt.Fprintf(&b, "**%s**\n\n", md(pr.S(m)))
	}
	item := func(id string, values ...msg.Msg) {
		var texts []string
		for _, m := range values {
			texts = lists.AppendNew(texts, md(strings.ReplaceAll(pr.S(m), "\n", " ")))
		}
		if len(texts) > 0 {
			fmt.Fprintf(&b, "- **%s:** %s\n", pr.T("postmortem."+id), strings.Join(texts, " "))
		}
	}
	item("first-sign", in.describeFirstSign())
	item("cause", in.listCauses()...)
	item("change", in.listChanges()...)
	item("writes", in.listOutages()...)
	item("lost", in.listLosses()...)
	in.writeRuns(&b, pr)
	last.writeTodos(&b, pr, "## ")
	var cleanup []Cleanup
	for _, p := range in {
		if last.hasMended() && !last.isRollback() || p.Run == last.Run && p.Summary.Proved { // Until then, what an earlier run has kept is a way back.
			cleanup = lists.AppendNew(cleanup, p.Summary.Cleanup...)
		}
	}
	writeCleanup(&b, cleanup, pr)
	for i, p := range in {
		fmt.Fprintf(&b, "\n---\n\n## %s\n\n", md(pr.T("postmortem.run", "number", i+1, "title", p.Title)))
		p.writeOpening(&b, pr)
		p.writeDetails(&b, pr, "### ", nil)
	}
	return b.String()
}

// describeFirstSign returns the earliest time at which the fault is known to have been there.
func (in Incident) describeFirstSign() msg.Msg {
	first := in[0]
	if since := first.Before.Verdict.NoWritesSince; !since.IsZero() {
		return msg.M("postmortem.sign.no-writes", "time", msg.Stamp(since))
	}
	return msg.M("postmortem.sign.seen", "time", msg.Stamp(cmp.Or(first.Before.Facts.CollectedAt, first.Started)), "headline", first.Before.Verdict.Headline)
}

// listCauses returns what the runs have found, but not what one of them has left for the next.
func (in Incident) listCauses() (causes []msg.Msg) {
	for i, p := range in {
		if i > 0 && (in[i-1].Outcome != engine.OutcomeDone || p.isRollback()) {
			continue
		}
		for _, c := range p.Before.Verdict.Causes {
			if c.IsRoot() && c.Confidence != etcdops.Possible && c.ID != "healthy" {
				causes = append(causes, msg.M("postmortem.cause.on", "node", c.Node, "title", c.Title))
			}
		}
	}
	return causes
}

// listChanges returns the edits on the broken nodes from before the first run. Later ones are novatui's own.
func (in Incident) listChanges() (changes []msg.Msg) {
	for _, p := range in {
		for _, n := range p.Before.Facts.ControlPlane.Nodes {
			isBroken := slices.ContainsFunc(p.Before.Verdict.Causes, func(c etcdops.Cause) bool { return c.Node == n.Name })
			edits := slices.DeleteFunc(slices.Clone(n.Changes), func(f change.File) bool {
				return !isBroken || !f.Source.HasServed() || !f.Changed.Before(in[0].Started)
			})
			changes = append(changes, etcdops.KubernetesNode{Node: n.Name, Changes: edits}.ListEdits()...)
		}
	}
	return changes
}

// listOutages returns the times without writes. One that a run has not ended goes on in the next.
func (in Incident) listOutages() (texts []msg.Msg) {
	var open *workflows.Outage
	for _, p := range in {
		switch o := p.NoWrites; {
		case o == nil && open == nil:
			continue
		case o == nil: // It has ended between the runs, and nobody has seen when.
			open.To, open.Lasts = time.Time{}, false
		case open == nil:
			open = new(*o)
		default:
			open.To, open.Lasts = o.To, o.Lasts
		}
		if !open.Lasts && (!open.To.IsZero() || p.NoWrites == nil) {
			texts, open = append(texts, outage(open)), nil
		}
	}
	if open != nil || len(texts) == 0 {
		texts = append(texts, outage(open))
	}
	return texts
}

func (in Incident) listLosses() (losses []msg.Msg) {
	for i, p := range in {
		if p.Loss.Kind != dataloss.None {
			isUndone := slices.ContainsFunc(in, func(later Part) bool {
				return later.Outcome == engine.OutcomeDone && later.Before.Undone != nil && later.Before.Undone.Run == p.Run
			})
			losses = append(losses, msg.M("postmortem.lost.by", "number", i+1, "loss", p.Loss.Label(), "undone", isUndone))
		}
	}
	if len(losses) == 0 {
		return []msg.Msg{msg.M("report.none.lost")}
	}
	return losses
}

func (in Incident) writeRuns(b *strings.Builder, pr *msg.Printer) {
	fmt.Fprintf(b, "\n| # | %s | %s | %s | %s | %s |\n|---|---|---|---|---|---|\n", pr.T("report.head.started"), pr.T("report.head.run"),
		pr.T("postmortem.operator"), pr.T("report.head.outcome"), pr.T("report.col.took"))
	for i, p := range in {
		result, took := pr.T("cmd.outcome."+string(cmp.Or(p.Outcome, "running"))), ""
		if p.Ended.After(p.Started) {
			took = pr.S(duration(p.Ended.Sub(p.Started)))
		}
		if len(p.History) > 0 {
			result = pr.T("postmortem.with-history", "outcome", result)
		}
		fmt.Fprintf(b, "| %d | %s | %s | %s | %s | %s |\n", i+1, msg.Stamp(p.Started), cell(pr.S(p.Title)), cell(strings.Join(p.Operators, ", ")), cell(result), took)
	}
}
