package etcdops

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
)

// EvidenceSource says where evidence is from: a kind of text (log, peers, etcdctl, unit), a kind of fact (env, disk,
// certs, ports, status), or the program of the control plane that has logged it.
type EvidenceSource string

// The kinds of text, which rules can read.
const (
	FromLog     EvidenceSource = "log"     // of the member that is judged
	FromPeers   EvidenceSource = "peers"   // logs of other members
	FromEtcdctl EvidenceSource = "etcdctl" // what etcdctl and similar tools printed
	FromUnit    EvidenceSource = "unit"    // the state of the service, as its platform says it
)

// Evidence is one line that a cause rests on.
type Evidence struct {
	Source EvidenceSource `json:"source"`
	// Node is where the line was read on a cluster, and File where it was read offline.
	Node string `json:"node,omitempty"`
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"` // within the source, from 1
	Text string `json:"text"`           // already cleaned
	// LastLine and Count say where last and how often the same was said.
	LastLine int    `json:"last_line,omitempty"`
	Count    int    `json:"count,omitempty"`
	Speaker  string `json:"speaker,omitempty"` // the program that wrote the line
	Pod      string `json:"pod,omitempty"`     // whose log it is, where the input names it
	// Words is Text as a message, where it is novatui's own sentence and no quotation. It is not stored.
	Words *msg.Msg `json:"-"`
}

// Describe returns the text for a reader of any language.
func (e Evidence) Describe() msg.Msg {
	if e.Words != nil {
		return *e.Words
	}
	return msg.Raw(e.Text)
}

// IsAt reports whether both quote the same line, however they have cleaned it.
func (e Evidence) IsAt(o Evidence) bool {
	return e.Source == o.Source && e.Node == o.Node && e.File == o.File && e.Line == o.Line
}

// IsSame reports whether both quote the same line in the same words.
func (e Evidence) IsSame(o Evidence) bool { return e.IsAt(o) && e.Text == o.Text }

// Quote adds a line to the evidence of a cause, unless it has that line.
func (c *Cause) Quote(e Evidence) {
	if !slices.ContainsFunc(c.Evidence, e.IsAt) {
		c.Evidence = append(c.Evidence, e)
	}
}

// Cite adds a text from the node of a cause to its evidence.
func (c *Cause) Cite(source EvidenceSource, text string) *Cause {
	c.Evidence = append(c.Evidence, Evidence{Source: source, Node: c.Node, Text: text})
	return c
}

// CiteWords is Cite for evidence in our own words, which screens translate. Its text, which scripts read, is English.
func (c *Cause) CiteWords(source EvidenceSource, words msg.Msg) *Cause {
	c.Evidence = append(c.Evidence, Evidence{Source: source, Node: c.Node, Text: msg.New("en").S(words), Words: &words})
	return c
}

// CiteLog adds the last lines of a program's log, the newest first.
func (c *Cause) CiteLog(program string, log []controlplane.LogLine) *Cause {
	const most = 2
	for _, line := range slices.Backward(log[max(0, len(log)-most):]) {
		c.Cite(EvidenceSource(program), line.Text)
	}
	return c
}
