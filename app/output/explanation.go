package output

import (
	"io"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/explain"
	"github.com/novatui/novatui/etcdops/logs/logplatform"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// explainSchema is the version of the JSON of `novatui explain -o json`.
const explainSchema = "novatui/explain/v1"

// Explanation is the JSON of `novatui explain`: the contract in docs/reference/scripting.md.
type Explanation struct {
	Schema  string      `json:"schema"`
	Remedy  string      `json:"remedy"`
	Verdict string      `json:"verdict"`
	Why     string      `json:"why"`
	Causes  []causeJSON `json:"causes"`

	Platform string            `json:"platform"`
	Speakers []explain.Speaker `json:"speakers"`

	Unexplained []etcdops.Evidence `json:"unexplained,omitempty"`
	Earlier     []earlierJSON      `json:"earlier,omitempty"`
}

type earlierJSON struct {
	causeJSON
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

// NewExplanation returns an answer with its texts in the printer's language.
func NewExplanation(x explain.Answer, pr *msg.Printer) Explanation {
	j := Explanation{
		Schema: explainSchema, Remedy: string(x.Remedy), Verdict: pr.S(x.Verdict), Why: pr.S(x.Why),
		Causes: encodeCauses(x.Causes, pr), Platform: x.Platform, Speakers: append([]explain.Speaker{}, x.Speakers...),
		Unexplained: x.Unexplained,
	}
	for _, e := range x.Earlier {
		j.Earlier = append(j.Earlier, earlierJSON{encodeCause(e.Cause, pr), encodeEpisode(e)})
	}
	return j
}

// WriteExplanation prints an explanation for people: the verdict, what it
// rests on, what to do and not to do, and what else was found.
func WriteExplanation(w io.Writer, x explain.Answer, pr *msg.Printer) error {
	var b strings.Builder
	p := causePrinter{b: &b, pr: pr.Marked(), width: Width, isOffline: true}
	p.writeItems("", x.Verdict, x.Why)
	b.WriteString(formatSpeakers(x, p.pr))
	heading := "\n" + p.pr.T("explain.behind") + "\n"
	for i, root := range listOfflineRoots(x.Causes) {
		switch {
		case root.ID == "healthy": // The first lines have said it all.
		case i == 0:
			root.unexplained = x.Unexplained
			p.writeCause(root)
		default: // What to do is said once, for the first.
			b.WriteString(heading)
			heading, root.Fix = "", etcdops.Fix{}
			p.writeCause(root)
		}
	}
	if len(x.Earlier) > 0 {
		p.writeParagraph(msg.M("explain.earlier"))
	}
	for _, e := range x.Earlier {
		p.writeItems("  * ", e.Describe())
		p.writeLines(e.Evidence, "", "    ")
	}
	return WriteText(w, "the explanation", msg.Unmarked(b.String()))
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
