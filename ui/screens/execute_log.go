package screens

import (
	"regexp"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/logpane"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/workflows/engine"
)

// pane is a node's output in two forms: raw, and filtered of info lines and with JSON summarized. Each has a scrollback
// of its own, so that a flood of info lines cannot push the commands out of the filtered one.
type pane struct {
	node          string
	raw, filtered *logpane.Pane
	// hidden is how many lines the filtered scrollback lacks.
	hidden int
	// cursor is the pane's place in the feed. lastOutput is zero until the node has sent a byte.
	cursor     uint64
	lastOutput time.Time
}

// newPane returns an empty pane that prints messages with translate.
func newPane(node string, translate func(msg.Msg) string) *pane {
	return &pane{node: node, raw: logpane.New(translate), filtered: logpane.New(translate)}
}

// scrollback returns the raw or the filtered scrollback.
func (p *pane) scrollback(raw bool) *logpane.Pane {
	if raw {
		return p.raw
	}
	return p.filtered
}

// infoLine matches a log line of level info or debug: zap's JSON and console formats, and capnslog and raft of etcd 3.4.
// The prefix of journalctl or of a container runtime may stand before it.
var infoLine = regexp.MustCompile(`^(?:\d{4}-\S+ (?:\S+ [^\s:]+:|std(?:out|err) [FP]) )?` +
	`(?:\{"level":"(?:info|debug)"|\d{4}-\S+\s+(?:info|debug)\s|\d{4}-\S+ \S+ [ID] \| |raft\d{4}/\S+ \S+ INFO: )`)

// milestones are the info lines that stay, as short labels. A pattern's group is the raft term.
var milestones = []struct {
	pattern *regexp.Regexp
	id      string
}{
	{regexp.MustCompile(`became leader at term (\d+)`), "ui.run.milestone.leader"},
	{regexp.MustCompile(`elected leader \w+ at term (\d+)`), "ui.run.milestone.elected"},
	{regexp.MustCompile(`lost leader \w+ at term (\d+)`), "ui.run.milestone.lost"},
	{regexp.MustCompile(`received and saved database snapshot()`), "ui.run.milestone.snapshot"},
	{regexp.MustCompile(`ready to serve client requests()`), "ui.run.milestone.serving"},
}

// add puts lines at the end.
func (p *pane) add(lines []engine.OutputLine) {
	p.raw.Append(lines)
	var kept []engine.OutputLine
	for _, line := range lines {
		if (line.Kind == engine.LineOut || line.Kind == engine.LineErr) && infoLine.MatchString(line.Text) {
			line.Kind, line.Msg = engine.LineOut, findMilestone(line.Text)
			if line.Msg.Zero() {
				p.hidden++
				continue
			}
		} else if summary, found := text.SummarizeJSON(line.Text); found && line.Kind != engine.LineCommand {
			line.Text = summary
			p.hidden++
		}
		kept = append(kept, line)
	}
	p.filtered.Append(kept)
}

// findMilestone returns the label of an info line, or a zero Msg if it is no milestone.
func findMilestone(line string) msg.Msg {
	for _, m := range milestones {
		if found := m.pattern.FindStringSubmatch(line); found != nil {
			return msg.M(m.id, "term", found[1])
		}
	}
	return msg.Msg{}
}
