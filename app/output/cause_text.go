package output

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/app/output/causechain"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/remote"
)

// rootCause is a cause that no other explains, with what is shown below it.
type rootCause struct {
	etcdops.Cause
	// where names its nodes or members. It is empty for a pasted text, which does not say.
	where        string
	consequences []consequence
	// related are other roots that the same lines show, and unexplained the fatal lines that no cause accounts for.
	related     []etcdops.Cause
	unexplained []etcdops.Evidence
}

// consequence is a cause that follows from a root, on one node or on several.
type consequence struct {
	etcdops.Cause
	where string
	depth int
}

// newRootCause returns the root of a chain. name turns the nodes of a cause into its place.
func newRootCause(causes []etcdops.Cause, chain causechain.Chain, name func(nodes ...string) string) rootCause {
	root := rootCause{Cause: causes[chain.Root], where: name(causes[chain.Root].Node)}
	for _, link := range chain.Links {
		root.consequences = append(root.consequences, consequence{causes[link.Causes[0]], name(link.ListNodes(causes)...), link.Depth})
	}
	return root
}

// listOfflineRoots returns the roots among the causes that a text shows. The first cause is the answer, so it leads.
func listOfflineRoots(causes []etcdops.Cause) (roots []rootCause) {
	causes = slices.Clone(causes)
	causes[0].ExplainedBy = etcdops.CauseRef{}
	for _, chain := range causechain.List(causes) {
		roots = append(roots, newRootCause(causes, chain, func(...string) string { return "" }))
	}
	return roots
}

// causePrinter writes causes for people, for status, diagnose and explain alike. Its messages must be Marked.
type causePrinter struct {
	b     *strings.Builder
	pr    *msg.Printer
	width int
	// isOffline says that the lines are all that is known. None is left out then, and each consequence shows its own.
	isOffline bool
}

// maxEvidence is how many lines of a cause on a cluster the text shows; -o json has all.
const maxEvidence = 3

// writeCause writes a root in full, with a line for each consequence.
func (p causePrinter) writeCause(c rootCause) {
	p.writeHeading(c)
	p.writeWhy(c.Cause)
	p.writeEvidence(c.Cause)
	for _, follows := range c.consequences {
		p.writeConsequence(follows)
	}
	for _, other := range c.related {
		p.writeItems("  ", msg.M("files.related", "title", other.Title))
		p.writeFirstLine(other, "  ")
	}
	p.writeUnexplained(c.unexplained)
	p.writeFix(c.Fix)
	// The command of a trial makes a plan, which refuses a side effect until it has the phrase.
	if c.Trial != nil && len(c.Commands) > 0 && slices.ContainsFunc(c.Actions, func(a action.Action) bool { return len(a.SideEffects) > 0 }) {
		p.writeItems("  ", msg.M("cmd.diagnose.next-confirm"))
	}
}

func (p causePrinter) writeHeading(c rootCause) {
	head := p.pr.T("cmd.diagnose.cause", "where", c.where, "title", p.formatTitle(c.Cause), "id", c.ID, "confidence", p.formatConfidence(c.Cause))
	if c.ID == "unknown" && c.where == "" { // There is nothing to be sure of.
		head = p.formatTitle(c.Cause)
	}
	if head = remote.OneLine(head); p.isOffline { // A title may quote an error, and a file may name many members.
		head = Wrap(head, "", p.width)
	}
	p.b.WriteString("\n" + head + "\n")
}

func (p causePrinter) formatTitle(c etcdops.Cause) string { return cmp.Or(p.pr.S(c.Title), c.ID) }

func (p causePrinter) formatConfidence(c etcdops.Cause) string {
	if c.Symptom {
		return p.pr.T("diagnosis.confidence.symptom")
	}
	return p.pr.T("diagnosis.confidence." + string(c.Confidence))
}

// formatPlace names nodes or members. A cause on none of them is one of the cluster.
func formatPlace(pr *msg.Printer, nodes ...string) string {
	return cmp.Or(strings.Join(nodes, ", "), pr.T("cmd.diagnose.cluster"))
}

func (p causePrinter) writeWhy(c etcdops.Cause) { p.writeItems("  ", c.Why) }

func (p causePrinter) writeEvidence(c etcdops.Cause) {
	if more := len(c.Evidence) - maxEvidence; more > 0 && !p.isOffline {
		p.writeLines(c.Evidence[:maxEvidence], c.Node, "  ")
		p.b.WriteString("  | " + p.pr.T("cmd.diagnose.more", "n", more) + "\n")
		return
	}
	p.writeLines(c.Evidence, c.Node, "  ")
}

func (p causePrinter) writeConsequence(c consequence) {
	indent := strings.Repeat("  ", c.depth+1)
	p.b.WriteString(indent + "-> " + remote.OneLine(p.pr.T("cmd.diagnose.consequence", "where", c.where, "title", p.formatTitle(c.Cause), "id", c.ID)) + "\n")
	// No rule knows the lines of an unknown cause, so its title says nothing of them.
	if p.isOffline || c.ID == "unknown" && len(c.Evidence) > 0 && c.Evidence[0].Source == etcdops.FromLog {
		p.writeFirstLine(c.Cause, indent+"   ")
	}
}

func (p causePrinter) writeUnexplained(lines []etcdops.Evidence) {
	if len(lines) > 0 {
		p.writeItems("  ", msg.M("explain.unexplained"))
		p.writeLines(lines, "", "  ")
	}
}

func (p causePrinter) writeFirstLine(c etcdops.Cause, indent string) {
	p.writeLines(c.Evidence[:min(1, len(c.Evidence))], c.Node, indent)
}

// writeLines quotes lines and does not wrap them: they must stay greppable.
func (p causePrinter) writeLines(lines []etcdops.Evidence, subject, indent string) {
	for _, e := range lines {
		if e.Text != "" || e.Words != nil {
			p.b.WriteString(indent + "| " + p.formatLine(e, subject) + "\n")
		}
	}
}

// formatLine returns a line of evidence behind the place where it can be found. The line of another node's log than
// that of subject names that node.
func (p causePrinter) formatLine(e etcdops.Evidence, subject string) string {
	where := cmp.Or(e.File, string(e.Source))
	if e.Line > 0 {
		where += ":" + strconv.Itoa(e.Line)
	}
	if e.Line > 0 && e.Node != "" && e.Node != subject {
		where += " (" + e.Node + ")"
	}
	if e.Pod != "" && !strings.Contains(where, e.Pod) {
		where += " (" + e.Pod + ")"
	}
	line := p.pr.S(e.Describe())
	if !p.isOffline { // The reader of a file has the line, and must recognize it.
		line = text.Compact(line)
	}
	if e.Count > 1 {
		line += " " + p.pr.T("explain.again", "n", e.Count, "line", e.LastLine)
	}
	return remote.OneLine(where + ": " + line)
}

func (p causePrinter) writeFix(f etcdops.Fix) {
	p.writeItems("  + ", f.Do...)
	p.writeItems("  - ", f.DoNot...)
	groups := etcdops.GroupCommands(f.Commands)
	if len(groups) == 1 && !f.CommandsOn.Zero() {
		groups[0].Label = f.CommandsOn
	}
	p.b.WriteString(formatCommandGroups(groups, p.pr))
}

// writeItems writes each text once, behind a mark.
func (p causePrinter) writeItems(mark string, items ...msg.Msg) {
	texts := translateAll(p.pr, items)
	for i, item := range texts {
		if item != "" && !slices.Contains(texts[:i], item) {
			p.b.WriteString(WrapItem(item, mark, p.width) + "\n")
		}
	}
}

// writeParagraph writes a text after a blank line.
func (p causePrinter) writeParagraph(paragraph msg.Msg) {
	p.b.WriteString("\n")
	p.writeItems("", paragraph)
}
