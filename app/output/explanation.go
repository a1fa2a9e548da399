package output

import (
	"io"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/explain"
	"github.com/novatui/novatui/etcdops/logs/logplatform"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/remote"
)

// explainSchema is the version of the JSON of `novatui explain -o json`.
const explainSchema = "novatui/explain/v1"

// Explanation is the JSON of `novatui explain`: the contract in docs/reference/scripting.md.
type Explanation struct {
	Schema  string             `json:"schema"`
	Remedy  string             `json:"remedy"`
	Verdict string             `json:"verdict"`
	Why     string             `json:"why"`
	Causes  []explainCauseJSON `json:"causes"`

	Platform string            `json:"platform"`
	Speakers []explain.Speaker `json:"speakers"`

	Unexplained []etcdops.Evidence `json:"unexplained,omitempty"`
	Earlier     []earlierJSON      `json:"earlier,omitempty"`
}

type earlierJSON struct {
	explainCauseJSON
	episodeJSON
}

type episodeJSON struct {
	Seconds     float64          `json:"duration_seconds,omitempty"`
	Occurrences int              `json:"occurrences,omitempty"`
	End         etcdops.Evidence `json:"ended_by,omitzero"`
}

func encodeEpisode(e explain.Episode) episodeJSON {
	return episodeJSON{Seconds: e.Duration.Seconds(), Occurrences: e.Occurrences, End: e.End}
}

type explainCauseJSON struct {
	ID         string             `json:"id"`
	Title      string             `json:"title"`
	Confidence string             `json:"confidence"`
	Evidence   []etcdops.Evidence `json:"evidence"`
	Why        string             `json:"why"`
	Do         []string           `json:"do"`
	DoNot      []string           `json:"do_not"`

	Symptom     bool                 `json:"symptom,omitempty"`
	ExplainedBy etcdops.CauseRef     `json:"explained_by,omitzero"`
	Commands    []etcdops.FixCommand `json:"commands,omitempty"`
	CommandsOn  string               `json:"commands_on,omitempty"`
}

// NewExplanation returns an answer with its texts in the printer's language.
func NewExplanation(x explain.Answer, pr *msg.Printer) Explanation {
	j := Explanation{
		Schema: explainSchema, Remedy: string(x.Remedy), Verdict: pr.S(x.Verdict), Why: pr.S(x.Why),
		Causes: []explainCauseJSON{}, Platform: x.Platform, Speakers: append([]explain.Speaker{}, x.Speakers...),
		Unexplained: x.Unexplained,
	}
	for _, c := range x.Causes {
		j.Causes = append(j.Causes, encodeExplainedCause(c, pr))
	}
	for _, e := range x.Earlier {
		j.Earlier = append(j.Earlier, earlierJSON{encodeExplainedCause(e.Cause, pr), encodeEpisode(e)})
	}
	return j
}

func encodeExplainedCause(c etcdops.Cause, pr *msg.Printer) explainCauseJSON {
	return explainCauseJSON{
		ID: c.ID, Title: pr.S(c.Title), Confidence: string(c.Confidence), Evidence: append([]etcdops.Evidence{}, c.Evidence...),
		Why: pr.S(c.Why), Do: translateAll(pr, c.Do), DoNot: translateAll(pr, c.DoNot),
		Symptom: c.Symptom, ExplainedBy: c.ExplainedBy, Commands: c.Commands, CommandsOn: pr.S(c.CommandsOn),
	}
}

// WriteExplanation prints an explanation for people: the verdict, what it
// rests on, what to do and not to do, and what else was found.
func WriteExplanation(w io.Writer, x explain.Answer, pr *msg.Printer) error {
	var b strings.Builder
	pr = pr.Marked()
	b.WriteString(Wrap(pr.S(x.Verdict), "", Width) + "\n")
	b.WriteString(Wrap(pr.S(x.Why), "", Width) + "\n")
	b.WriteString(formatSpeakers(x, pr))
	heading := "\n" + pr.T("explain.behind") + "\n"
	for i, c := range x.Causes {
		switch {
		case c.ID == "healthy": // The first lines have said it all.
		case i == 0: // what to do is said once, for the first
			b.WriteString(formatExplainedCause(x, c, pr) + formatUnexplained(x, pr) + formatExplainAdvice(c, pr))
		case c.ExplainedBy.ID == "":
			b.WriteString(heading + formatExplainedCause(x, c, pr))
			heading = ""
		}
	}
	if len(x.Earlier) > 0 {
		b.WriteString("\n" + pr.T("explain.earlier") + "\n")
	}
	for _, e := range x.Earlier {
		b.WriteString(WrapItem(pr.S(e.Describe()), "  * ", Width) + "\n" + formatQuotedLines(e.Evidence, "    ", pr))
	}
	return WriteText(w, "the explanation", msg.Unmarked(b.String()))
}

// formatExplainedCause returns a root with its evidence, and the chain of what follows from it.
func formatExplainedCause(x explain.Answer, c etcdops.Cause, pr *msg.Printer) string {
	head := pr.T("explain.cause", "title", pr.S(c.Title), "sure", pr.T("cmd.confidence."+string(c.Confidence)), "id", c.ID)
	switch {
	case c.ID == "unknown": // there is nothing to be sure of
		head = pr.S(c.Title)
	case c.Symptom:
		head = pr.T("explain.cause", "title", pr.S(c.Title), "sure", pr.T("explain.symptom"), "id", c.ID)
	}
	return "\n" + remote.OneLine(head) + "\n" + Wrap(pr.S(c.Why), "  ", Width) + "\n" +
		formatQuotedLines(c.Evidence, "  ", pr) + formatExplainedChain(x.Causes, c.ID, "  ", pr)
}

// formatExplainedChain returns the causes that follow from one, each with one line of evidence. A cause is always
// listed after the one that explains it.
func formatExplainedChain(causes []etcdops.Cause, parent, indent string, pr *msg.Printer) string {
	var b strings.Builder
	for i, c := range causes {
		if c.ExplainedBy.ID == parent {
			b.WriteString(indent + remote.OneLine(pr.T("explain.leads-to", "title", c.Title, "id", c.ID)) + "\n")
			b.WriteString(formatQuotedLines(c.Evidence[:min(1, len(c.Evidence))], indent+"  ", pr))
			b.WriteString(formatExplainedChain(causes[i+1:], c.ID, indent+"  ", pr))
		}
	}
	return b.String()
}

func formatUnexplained(x explain.Answer, pr *msg.Printer) string {
	if len(x.Unexplained) == 0 {
		return ""
	}
	return "  " + pr.T("explain.unexplained") + "\n" + formatQuotedLines(x.Unexplained, "  ", pr)
}

func formatQuotedLines(evidence []etcdops.Evidence, indent string, pr *msg.Printer) string {
	var b strings.Builder
	for _, e := range evidence {
		if text := evidenceText(e, pr); text != "" {
			b.WriteString(indent + "| " + text + "\n")
		}
	}
	return b.String()
}

func formatExplainAdvice(c etcdops.Cause, pr *msg.Printer) string {
	var b strings.Builder
	for _, do := range c.Do {
		b.WriteString(WrapItem(pr.S(do), "  + ", Width) + "\n")
	}
	for _, not := range c.DoNot {
		b.WriteString(WrapItem(pr.S(not), "  - ", Width) + "\n")
	}
	if len(c.Commands) > 0 {
		b.WriteString("\n" + remote.OneLine(pr.S(c.CommandsOn)) + "\n")
	}
	for _, command := range c.Commands {
		b.WriteString(commandIndent + remote.OneLine(command.Line) + "\n")
	}
	return b.String()
}

// formatSpeakers returns the lines that name the programs in a paste and its platform, as far as they are known.
func formatSpeakers(x explain.Answer, pr *msg.Printer) string {
	var names []string
	for _, s := range x.Speakers {
		if s.Name != string(logsource.Unknown) {
			names = append(names, s.Name)
		}
	}
	text := ""
	if len(names) > 0 {
		text = Wrap(pr.T("explain.speakers", "list", names), "", Width) + "\n"
	}
	if x.Platform != string(logplatform.Unknown) {
		text += pr.T("explain.platform", "name", x.Platform) + "\n"
	}
	return text
}

// evidenceText quotes a line, with its file and number so that it can be found.
func evidenceText(e etcdops.Evidence, pr *msg.Printer) string {
	if e.Text == "" {
		return ""
	}
	where := e.File
	if where == "" {
		where = string(e.Source)
	}
	if e.Line > 0 {
		where += ":" + strconv.Itoa(e.Line)
	}
	if e.Pod != "" && !strings.Contains(where, e.Pod) {
		where += " (" + e.Pod + ")"
	}
	text := where + ": " + remote.OneLine(e.Text)
	if e.Count > 1 {
		text += " " + pr.T("explain.again", "n", e.Count, "line", e.LastLine)
	}
	return text
}
