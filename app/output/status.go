package output

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/workflows"
)

// statusHeight leaves a terminal of 24 rows one for the prompt.
const statusHeight = 23

// detail is how much the status says of a cause that the recommended command deals with.
type detail int

// Each level adds to the one before it.
const (
	withWarnings detail = iota
	withEvidence
	withReason
)

// WriteStatus prints the state, the cause and the command to run, and then as much of the evidence as fits one screen.
// It never leaves out a warning, or the advice for a cause that the command does not deal with.
func (c Console) WriteStatus(d Diagnosis) error {
	// A bundle's reader cannot run the fix, and the others are short as they are.
	if c.Wide || d.Bundle != nil || d.undiagnosed || d.Recommended.Procedure == string(nodeops.ProcedureRebuild) {
		return c.WriteDiagnosis(d)
	}
	pr := c.Printer.Marked()
	command := c.chooseCommand(d)
	head := c.formatAnswer(d, command, pr) + c.formatMembers(d, pr)
	causes := c.listCauses(d, command)
	_, second, _ := strings.Cut(d.Headline, "\n")
	var status string
	for level := withReason; level >= withWarnings; level-- {
		if status = head + c.formatCauses(causes, level, second) + formatNotes(d, pr); strings.Count(status, "\n") <= statusHeight {
			break
		}
	}
	return WriteText(c.Stdout, "the status", msg.Unmarked(status))
}

// WriteNextStep prints what a repair leaves to the operator: the status without its tables and notes.
func (c Console) WriteNextStep(d Diagnosis) error {
	if d.undiagnosed || d.Recommended.Procedure == string(nodeops.ProcedureRebuild) {
		return c.WriteDiagnosis(d)
	}
	pr := c.Printer.Marked()
	if !d.Holder.needsTakeOver() {
		d.next.Procedure = "" // The command would be repair once more.
	}
	command := c.chooseCommand(d)
	var problems strings.Builder
	writeProblems(&problems, Diagnosis{Nodes: d.Nodes})
	text := c.formatAnswer(d, command, pr) + problems.String() + c.formatCauses(c.listCauses(d, command), withEvidence, "")
	return WriteText(c.Stdout, "the next step", msg.Unmarked(text))
}

// listCauses returns the root causes that a status shows beside its command.
func (c Console) listCauses(d Diagnosis, command string) []sharedCause {
	causes := mergeRoots(c.listRoots(d), c.Printer, func(node string) bool {
		isFixed := node == "" || slices.Contains(d.Recommended.Nodes, node) || workflows.ScopeOf(nodeops.Procedure(d.Recommended.Procedure)) == workflows.AllNodes
		return command != "" && isFixed
	})
	return slices.DeleteFunc(causes, func(c sharedCause) bool { return d.isLeftToRun(c.Cause) })
}

// isHeldByRun reports whether the state may be the work of a run, and so is no ground for another fix.
func isHeldByRun(d Diagnosis) bool {
	return mustFinishRunFirst(d) || d.Holder != nil && !d.Holder.Stale
}

// isLeftToRun reports whether the advice for a cause may forbid what an unfinished run is about to do. After a failure,
// the operator has to see the causes outside the data, which a resume would meet again.
func (d Diagnosis) isLeftToRun(c etcdops.Cause) bool {
	hasFailed := mustFinishRunFirst(d) && d.Unfinished[0].HasFailed()
	return isHeldByRun(d) && !(hasFailed && isObstacle(c))
}

// isObstacle reports whether a cause is certain, lies outside the data, and is no run's own work.
func isObstacle(c etcdops.Cause) bool {
	return c.Outside && c.IsRoot() && c.Confidence == etcdops.Certain && c.ID != "stopped-by-supervisor"
}

// chooseCommand returns the command that carries out the recommendation; empty if there is none.
func (c Console) chooseCommand(d Diagnosis) string {
	r := d.Recommended
	switch {
	case isHeldByRun(d):
		return ""
	case d.next.IsRunnable() && d.Holder.needsTakeOver():
		return strings.TrimSpace("novatui repair --take-over " + d.Origin.Flags())
	case d.next.IsRunnable():
		return strings.TrimSpace("novatui repair " + d.Origin.Flags())
	case r.Procedure == string(nodeops.ProcedureFixCause) || !isPlannable(nodeops.Procedure(r.Procedure)):
		return ""
	}
	c.Attended = c.Attended && d.findProcedure(r.Procedure).Runbook == "" // A runbook is only printed.
	return c.completeCommand(planCommand(r, d), "")
}

// formatAnswer returns the first lines: the state, the cause, and what to do.
func (c Console) formatAnswer(d Diagnosis, command string, pr *msg.Printer) string {
	var b strings.Builder
	r := d.Recommended
	if isHeldByRun(d) {
		state, _, _ := strings.Cut(d.Headline, "\n")
		writeRuns(&b, d, pr)
		answer := Wrap(state, "", Width) + "\n" + strings.TrimRight(b.String(), "\n") + "\n"
		if mustFinishRunFirst(d) {
			advice := "cmd.status.run-first"
			if d.Unfinished[0].HasFailed() && slices.ContainsFunc(d.causes, isObstacle) {
				advice = "runs.obstacles-first"
			}
			answer += Wrap(pr.T(advice), "", Width) + "\n" + d.formatRunCommands(pr)
		}
		return answer
	}
	b.WriteString(Wrap(d.Headline, "", Width) + "\n")
	switch {
	case command != "":
		if len(r.Nodes) > 1 && workflows.ScopeOf(nodeops.Procedure(r.Procedure)) == workflows.AllNodes {
			r.Nodes = nil
		}
		b.WriteString(Wrap(formatRecommended(r, pr), "", Width) + "\n" + commandIndent + command + "\n")
		b.WriteString(Wrap(pr.T("cmd.status.asks")+" "+d.fixLoss, "", Width) + "\n")
	case !d.next.Works || r.Procedure != string(nodeops.ProcedureNone):
		b.WriteString(Wrap(r.Why, "", Width) + "\n")
		if r.Procedure == string(nodeops.ProcedureRestore) {
			b.WriteString(Wrap(pr.T("advice.next.find-snapshot", "flags", d.Origin.Flags()), "", Width) + "\n")
		}
	}
	c.writeIfGone(&b, d, pr)
	if len(d.Unfinished) > 0 || d.Holder != nil {
		b.WriteString("\n")
		writeRuns(&b, d, pr)
	}
	return strings.TrimRight(b.String(), "\n") + "\n"
}

// formatMembers returns what the state means for users, the members' table, and the layers of a broken control plane.
func (c Console) formatMembers(d Diagnosis, pr *msg.Printer) string {
	var b strings.Builder
	writeImpact(&b, d, pr)
	writeOthers(&b, d, pr)
	tables := []Table{c.buildMembersTable(d.Members)}
	if d.Kubernetes.IsBroken() && len(d.Kubernetes.ShownLayers()) > 0 {
		tables = append(tables, c.buildLayersTable(d.Kubernetes))
	}
	for _, t := range tables {
		t.isQuiet = !d.next.Works
		b.WriteString("\n" + c.formatTable(t))
	}
	// A cause or a node's error says more than the reason for a member's state.
	d.Members = slices.DeleteFunc(slices.Clone(d.Members), func(m memberJSON) bool {
		return len(d.Causes) > 0 || slices.ContainsFunc(d.Nodes, func(n nodeJSON) bool { return n.Name == m.Node && n.Error != "" })
	})
	writeProblems(&b, d)
	return b.String()
}

// formatNotes returns what needs attention beside the cause, and where the rest is.
func formatNotes(d Diagnosis, pr *msg.Printer) string {
	var b strings.Builder
	b.WriteString(formatChanges(d.Kubernetes, etcdops.KubernetesNode.ListEdits, pr))
	writeStarVault(&b, d.StarVault)
	writePotentialLoss(&b, d)
	writeThreats(&b, d, pr)
	if !d.next.Works {
		b.WriteString("\n" + Wrap(pr.T("cmd.status.more"), "", Width) + "\n")
	}
	return b.String()
}

// sharedCause is a root cause, with all the nodes that have it.
type sharedCause struct {
	etcdops.Cause
	nodes []string
	// isByHand means that it is left to the operator, who needs all of its advice.
	isByHand bool
}

// mergeRoots returns equal causes once, with the evidence of the first node.
func mergeRoots(roots []rootCause, pr *msg.Printer, isDealtWith func(node string) bool) []sharedCause {
	var merged []sharedCause
	for _, c := range roots {
		at := slices.IndexFunc(merged, func(m sharedCause) bool {
			return m.ID == c.ID && pr.S(m.Title) == pr.S(c.Title) && m.Confidence == c.Confidence
		})
		if at < 0 {
			merged = append(merged, sharedCause{c.Cause, []string{c.Node}, !isDealtWith(c.Node)})
			continue
		}
		m := &merged[at]
		m.nodes = lists.AppendNew(m.nodes, c.Node)
		if pr.S(m.Why) != pr.S(c.Why) { // It would be true of one node only.
			m.Why = msg.Msg{}
		}
		m.Do, m.DoNot, m.Commands = slices.Concat(m.Do, c.Do), slices.Concat(m.DoNot, c.DoNot), slices.Concat(m.Commands, c.Commands)
	}
	return merged
}

// formatCauses leaves out a first cause that would only repeat second, the line below the headline.
func (c Console) formatCauses(causes []sharedCause, level detail, second string) string {
	var b strings.Builder
	for i, cause := range causes {
		var details strings.Builder
		p := c.newCausePrinter(&details)
		cause.writeDetails(p, level)
		isNamed := second != "" && (len(cause.nodes) == 1 || !slices.ContainsFunc(cause.nodes, func(node string) bool { return !strings.Contains(second, node) }))
		if i == 0 && details.Len() == 0 && isNamed {
			continue
		}
		if b.Len() == 0 || level == withReason || cause.isByHand {
			b.WriteString("\n")
		}
		head := p.pr.T("cmd.status.cause", "where", formatPlace(p.pr, cause.nodes...), "title", p.formatTitle(cause.Cause), "confidence", p.formatConfidence(cause.Cause))
		b.WriteString(Wrap(head, "", Width) + "\n" + details.String())
	}
	return b.String()
}

// writeDetails writes the lines below a cause's heading.
func (c sharedCause) writeDetails(p causePrinter, level detail) {
	if level == withReason || c.isByHand {
		p.writeWhy(c.Cause)
	}
	if c.isByHand {
		p.writeEvidence(c.Cause)
		p.writeFix(c.Fix)
		return
	}
	if level >= withEvidence && len(c.Evidence) > 0 {
		p.b.WriteString(text.Cut("  | "+p.formatLine(c.Evidence[0], c.Node), Width) + "\n")
	}
	p.writeItems("  - ", c.DoNot...)
}
