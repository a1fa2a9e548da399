package output

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/causechain"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/remote"
)

// maxEvidence is how many evidence lines of a cause the table output shows;
// -o json has all.
const maxEvidence = 3

// rootCause is a cause that no other explains. Its advice includes that of its consequences.
type rootCause struct {
	causeJSON
	consequences []consequence
}

type consequence struct {
	causeJSON
	nodes []string
	depth int
}

func (c Console) listRoots(d Diagnosis) (roots []rootCause) {
	causes := make([]etcdops.Cause, len(d.Causes))
	for i, cause := range d.Causes {
		causes[i] = etcdops.Cause{ID: cause.ID, Node: cause.Node, Title: msg.Raw(cause.Title), ExplainedBy: cause.ExplainedBy}
	}
	saidElsewhere := ""
	if mustFinishRunFirst(d) { // The text has the commands for that very run.
		saidElsewhere = c.AdvicePrinter().T("diagnosis.do.resume-run")
	}
	for _, chain := range causechain.List(causes) {
		root := rootCause{causeJSON: d.Causes[chain.Root]}
		if d.isSupersededStop(root.causeJSON) {
			continue
		}
		var do []string
		for _, link := range chain.Links {
			root.consequences = append(root.consequences, consequence{d.Causes[link.Causes[0]], link.ListNodes(causes), link.Depth})
			for _, i := range link.Causes {
				if causechain.ShowsAdvice(causes[i]) {
					do = append(do, d.Causes[i].Do...)
				}
				root.DoNot = slices.Concat(root.DoNot, d.Causes[i].DoNot)
			}
		}
		// The snapshot that a lost quorum asks for comes before any fix.
		root.Do = slices.DeleteFunc(append(do, root.Do...), func(item string) bool { return item == saidElsewhere })
		root.Commands = c.CompleteFixes(root.Commands, d.Origin.Flags())
		roots = append(roots, root)
	}
	return roots
}

// writeCauses writes each root in full, with a line for each consequence.
func (c Console) writeCauses(b *strings.Builder, d Diagnosis, pr *msg.Printer) {
	for _, root := range c.listRoots(d) {
		writeRoot(b, root.causeJSON, pr)
		for _, follows := range root.consequences {
			writeConsequence(b, follows.causeJSON, follows.nodes, follows.depth, pr)
		}
		root.writeAdvice(b, pr)
	}
}

func (c causeJSON) writeAdvice(b *strings.Builder, pr *msg.Printer) {
	writeItems(b, c.Do, "  + ")
	writeItems(b, c.DoNot, "  - ")
	b.WriteString(FormatCommands(c.Commands, pr))
}

func (c causeJSON) formatConfidence(pr *msg.Printer) string {
	if c.Symptom {
		return pr.T("diagnosis.confidence.symptom")
	}
	return pr.T("cmd.confidence." + c.Confidence)
}

func writeRoot(b *strings.Builder, c causeJSON, pr *msg.Printer) {
	head := pr.T("cmd.diagnose.cause", "where", cmp.Or(c.Node, pr.T("cmd.diagnose.cluster")), "title", cmp.Or(c.Title, c.ID), "id", c.ID, "confidence", c.formatConfidence(pr))
	fmt.Fprintf(b, "\n%s\n", remote.OneLine(head))
	if c.Why != "" {
		b.WriteString(Wrap(c.Why, "  ", Width) + "\n")
	}
	writeEvidence(b, c, pr)
}

func writeEvidence(b *strings.Builder, c causeJSON, pr *msg.Printer) {
	for i, e := range c.Evidence {
		if i == maxEvidence {
			fmt.Fprintf(b, "  | %s\n", pr.T("cmd.diagnose.more", "n", len(c.Evidence)-i))
			break
		}
		writeCauseEvidence(b, e, c.Node, "  ", pr)
	}
}

func writeConsequence(b *strings.Builder, c causeJSON, nodes []string, depth int, pr *msg.Printer) {
	indent, where := strings.Repeat("  ", depth+1), cmp.Or(strings.Join(nodes, ", "), pr.T("cmd.diagnose.cluster"))
	fmt.Fprintf(b, "%s-> %s\n", indent, remote.OneLine(pr.T("cmd.diagnose.consequence", "where", where, "title", cmp.Or(c.Title, c.ID), "id", c.ID)))
	// No rule knows these lines, so the title says nothing of them.
	if c.ID == "unknown" && len(c.Evidence) > 0 && c.Evidence[0].Source == "log" {
		writeCauseEvidence(b, c.Evidence[0], c.Node, indent+"   ", pr)
	}
}

// writeCauseEvidence quotes a line as it is and not wrapped: it must stay greppable.
func writeCauseEvidence(b *strings.Builder, e etcdops.Evidence, subject, indent string, pr *msg.Printer) {
	fmt.Fprintf(b, "%s| %s\n", indent, formatEvidence(e, subject, pr))
}

// formatEvidence returns a line of evidence behind its source. The line of another node's log names that node.
func formatEvidence(e etcdops.Evidence, subject string, pr *msg.Printer) string {
	source := string(e.Source)
	if e.Line > 0 {
		source += ":" + strconv.Itoa(e.Line)
	}
	if e.Line > 0 && e.Node != "" && e.Node != subject {
		source += " (" + e.Node + ")"
	}
	return remote.OneLine(source + ": " + text.Compact(pr.S(e.Describe())))
}

// writeItems writes each text once.
func writeItems(b *strings.Builder, items []string, mark string) {
	for i, item := range items {
		if !slices.Contains(items[:i], item) {
			b.WriteString(WrapItem(item, mark, Width) + "\n")
		}
	}
}
