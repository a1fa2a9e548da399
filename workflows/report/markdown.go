package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/internal/text/pernode"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/verify"
)

// Markdown is the report in one language.
func (r Report) Markdown(pr *msg.Printer) string {
	pr = pr.Marked()
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\n", md(pr.S(r.Title)))
	r.writeOpening(&b, pr)
	r.writeTodos(&b, pr, "## ")
	r.writeDetails(&b, pr, "## ", r.Summary.Cleanup)
	return b.String()
}

// writeOpening writes what has happened, the result, and the run's data.
func (r Report) writeOpening(b *strings.Builder, pr *msg.Printer) {
	for _, m := range r.Summary.Happened {
		fmt.Fprintf(b, "%s\n", md(pr.S(m)))
	}
	fmt.Fprintf(b, "\n**%s**\n\n", md(pr.S(r.Summary.Headline)))
	for _, m := range slices.DeleteFunc([]msg.Msg{r.Summary.Kubernetes, r.Summary.StarVault}, msg.Msg.Zero) {
		fmt.Fprintf(b, "%s\n\n", md(pr.S(m)))
	}
	item := func(id, value string) {
		if value != "" {
			fmt.Fprintf(b, "- %s: %s\n", pr.T("report.head."+id), md(value))
		}
	}
	item("cluster", r.Cluster+" ("+r.Environment+")")
	item("run", r.Run)
	item("started", msg.Stamp(r.Started))
	item("ended", msg.Stamp(r.Ended))
	item("looked", msg.Stamp(r.LookedAt))
	outcome := r.Outcome
	if outcome == "" {
		outcome = "running"
	}
	item("outcome", pr.T("cmd.outcome."+string(outcome)))
	item("error", r.failure(pr))
	for _, o := range r.Approval {
		item("override", o)
	}
}

// writeTodos and writeDetails take the marks that begin a heading.
func (r Report) writeTodos(b *strings.Builder, pr *msg.Printer, heading string) {
	fmt.Fprintf(b, "\n%s%s\n\n", heading, pr.T("report.section.todo"))
	if len(r.Summary.Todo) == 0 {
		fmt.Fprintf(b, "%s\n", pr.T("report.none.todo"))
	}
	for _, t := range r.Summary.Todo {
		writeTodo(b, t, pr)
	}
}

func (r Report) writeDetails(b *strings.Builder, pr *msg.Printer, heading string, cleanup []Cleanup) {
	section := func(id string) { fmt.Fprintf(b, "\n%s%s\n\n", heading, pr.T("report.section."+id)) }
	section("proofs")
	if len(r.Summary.Proofs) == 0 {
		fmt.Fprintf(b, "%s\n", pr.T("report.none.proofs"))
	}
	for _, p := range r.Summary.Proofs {
		writeProof(b, p, pr)
	}
	section("changes")
	if len(r.Summary.Changes) == 0 {
		fmt.Fprintf(b, "%s\n", pr.T("report.none.changes"))
	}
	for _, change := range r.Summary.ListChanges(pr.S) {
		fmt.Fprintf(b, "- %s\n", md(change))
	}
	section("lost")
	loss := r.Loss
	if loss.Kind == dataloss.None {
		fmt.Fprintf(b, "%s\n", strings.TrimSpace(pr.T("report.none.lost")+" "+md(pr.S(loss.Reason))))
		loss.Reason = msg.Msg{}
	}
	sentences, _ := pernode.Merge(loss.ListSentences())
	for _, m := range sentences {
		fmt.Fprintf(b, "- %s\n", md(pr.S(m)))
	}
	section("files")
	for _, f := range r.Summary.Files {
		fmt.Fprintf(b, "- %s: %s\n", md(pr.S(f.Title)), code(nodepath.Join(f.Node, f.Path)))
	}
	writeCleanup(b, cleanup, pr)
	if len(r.History) > 0 {
		section("history")
	}
	for _, turn := range r.History {
		fmt.Fprintf(b, "- %s: %s\n", msg.Stamp(turn.Time), md(strings.ReplaceAll(pr.S(turn.Text), "\n", " ")))
	}
	section("timeline")
	r.writeTimeline(b, pr)
}

// why is the step's error in the reader's language, as far as there are words for it.
func (s Step) why(pr *msg.Printer) string {
	if s.Why.Zero() {
		return s.Error
	}
	return pr.S(s.Why)
}

// failure is what ended a run that did not end well: the step that failed, in the
// reader's language, with its own error; else the error of the run.
func (r Report) failure(pr *msg.Printer) string {
	for _, s := range r.Timeline {
		if s.Error != "" && !s.Status.Finished() {
			return pr.S(s.Title) + ": " + s.why(pr)
		}
	}
	if r.Why.Zero() { // written before reports had it
		return r.Error
	}
	return pr.S(r.Why)
}

func writeProof(b *strings.Builder, p verify.Proof, pr *msg.Printer) {
	claim := md(pr.S(p.Title))
	if !p.Detail.Zero() {
		claim += ": " + md(pr.S(p.Detail))
	}
	fmt.Fprintf(b, "- **%s** %s\n", md(pr.T("report.result."+string(p.Result))), claim)
	for _, line := range p.Evidence {
		fmt.Fprintf(b, "  - %s\n", code(msg.Unmarked(pr.S(line))))
	}
}

// writeCleanup writes one block, in which a comment names the node of the lines below it.
func writeCleanup(b *strings.Builder, cleanup []Cleanup, pr *msg.Printer) {
	if len(cleanup) == 0 {
		return
	}
	var lines []string
	node := ""
	for _, c := range slices.SortedStableFunc(slices.Values(cleanup), func(a, b Cleanup) int { return strings.Compare(a.Node, b.Node) }) {
		if c.Node != node {
			lines, node = append(lines, "# "+c.Node), c.Node
		}
		lines = append(lines, c.Line)
	}
	fmt.Fprintf(b, "\n%s\n\n", md(pr.T("report.cleanup")))
	writeCommands(b, lines...)
}

// writeTodo writes an item of the list, with each command in a code block.
func writeTodo(b *strings.Builder, t Todo, pr *msg.Printer) {
	lead := "- "
	for _, block := range msg.Split(strings.ReplaceAll(pr.S(t.Text), "\n", " ")) {
		switch {
		case block.Command && lead == "- ":
			fmt.Fprintf(b, "- %s\n", pr.T("advice.run"))
			fallthrough
		case block.Command:
			writeCommands(b, block.Text)
		default:
			fmt.Fprintf(b, "%s%s\n", lead, md(block.Text))
		}
		lead = "  "
	}
	for _, group := range etcdops.GroupCommands(t.Commands) {
		fmt.Fprintf(b, "\n  %s\n", md(pr.S(group.Label)))
		writeCommands(b, group.Lines...)
	}
}

// writeCommands writes a code block within an item of a list. Its fence is longer than any in the commands.
func writeCommands(b *strings.Builder, lines ...string) {
	fence := "```"
	for strings.Contains(strings.Join(lines, " "), fence) {
		fence += "`"
	}
	fmt.Fprintf(b, "  %s\n", fence)
	for _, line := range lines {
		fmt.Fprintf(b, "  %s\n", strings.ReplaceAll(remote.Clean(line), "\n", " "))
	}
	fmt.Fprintf(b, "  %s\n", fence)
}

func (r Report) writeTimeline(b *strings.Builder, pr *msg.Printer) {
	fmt.Fprintf(b, "| %s | %s | %s | %s | %s |\n|---|---|---|---|---|\n", pr.T("report.col.time"),
		pr.T("report.col.node"), pr.T("report.col.step"), pr.T("report.col.status"), pr.T("report.col.took"))
	for _, s := range r.Timeline {
		at, took := "", ""
		if !s.Start.IsZero() {
			at = s.Start.Local().Format(time.TimeOnly)
		}
		if !s.Start.IsZero() && s.End.After(s.Start) {
			took = pr.S(duration(max(s.End.Sub(s.Start), time.Second)))
		}
		fmt.Fprintf(b, "| %s | %s | %s | %s | %s |\n", at, cell(s.Node), cell(pr.S(s.Title)), cell(pr.T("report.status."+string(s.Status))), took)
	}
	// Behind the table: a cell cannot hold a command with a pipe as it is typed.
	before := "\n"
	for _, s := range r.Timeline {
		if s.Error != "" && s.Status != engine.StatusDone {
			fmt.Fprintf(b, "%s- %s: %s: %s\n", before, md(s.Node), md(pr.S(s.Title)), md(s.why(pr)))
			before = ""
		}
	}
}
