package output

import (
	"io"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/explain"
	"github.com/novatui/novatui/internal/kube/kuberules"
	"github.com/novatui/novatui/internal/kube/speaker"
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
}

type explainCauseJSON struct {
	ID         string             `json:"id"`
	Title      string             `json:"title"`
	Confidence string             `json:"confidence"`
	Evidence   []explain.Evidence `json:"evidence"`
	Why        string             `json:"why"`
	Do         []string           `json:"do"`
	DoNot      []string           `json:"do_not"`

	Symptom    bool                 `json:"symptom,omitempty"`
	Commands   []etcdops.FixCommand `json:"commands,omitempty"`
	CommandsOn string               `json:"commands_on,omitempty"`
}

// NewExplanation returns an answer with its texts in the printer's language.
func NewExplanation(x explain.Answer, pr *msg.Printer) Explanation {
	j := Explanation{
		Schema: explainSchema, Remedy: string(x.Remedy), Verdict: pr.S(x.Verdict), Why: pr.S(x.Why),
		Causes: []explainCauseJSON{}, Platform: x.Platform, Speakers: append([]explain.Speaker{}, x.Speakers...),
	}
	for _, c := range x.Causes {
		cj := explainCauseJSON{
			ID: c.ID, Title: pr.S(c.Title), Confidence: string(c.Confidence), Evidence: c.Evidence,
			Why: pr.S(c.Why), Do: translateAll(pr, c.Do), DoNot: translateAll(pr, c.DoNot),
			Symptom: c.Symptom, Commands: c.Commands, CommandsOn: pr.S(c.CommandsOn),
		}
		if cj.Evidence == nil {
			cj.Evidence = []explain.Evidence{}
		}
		j.Causes = append(j.Causes, cj)
	}
	return j
}

// WriteExplanation prints an explanation for people: the verdict, what it
// rests on, what to do and not to do, and what else was found.
func WriteExplanation(w io.Writer, x explain.Answer, pr *msg.Printer) error {
	var b strings.Builder
	pr = pr.Marked()
	b.WriteString(Wrap(pr.S(x.Verdict), "", Width) + "\n")
	b.WriteString(Wrap(pr.S(x.Why), "", Width) + "\n")
	b.WriteString(formatSpeakers(x, pr))
	for i, c := range x.Causes {
		if i == 1 {
			b.WriteString("\n" + pr.T("explain.behind") + "\n")
		}
		head := pr.T("explain.cause", "title", pr.S(c.Title), "sure", pr.T("cmd.confidence."+string(c.Confidence)), "id", c.ID)
		if c.ID == "unknown" { // there is nothing to be sure of
			head = pr.S(c.Title)
		}
		b.WriteString("\n" + remote.OneLine(head) + "\n")
		b.WriteString(Wrap(pr.S(c.Why), "  ", Width) + "\n")
		for _, e := range c.Evidence {
			if text := evidenceText(e, pr); text != "" {
				b.WriteString("  | " + text + "\n")
			}
		}
		if i > 0 {
			continue // what to do is said once, for the first
		}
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
	}
	return WriteText(w, "the explanation", msg.Unmarked(b.String()))
}

// formatSpeakers returns the lines that name the programs in a paste and its platform, as far as they are known.
func formatSpeakers(x explain.Answer, pr *msg.Printer) string {
	var names []string
	for _, s := range x.Speakers {
		if s.Name != string(speaker.Unknown) {
			names = append(names, s.Name)
		}
	}
	text := ""
	if len(names) > 0 {
		text = Wrap(pr.T("explain.speakers", "list", names), "", Width) + "\n"
	}
	if x.Platform != string(kuberules.Unknown) {
		text += pr.T("explain.platform", "name", x.Platform) + "\n"
	}
	return text
}

// evidenceText quotes a line, with its file and number so that it can be found.
func evidenceText(e explain.Evidence, pr *msg.Printer) string {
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
	text := where + ": " + remote.OneLine(e.Text)
	if e.Count > 1 {
		text += " " + pr.T("explain.again", "n", e.Count, "line", e.LastLine)
	}
	return text
}
