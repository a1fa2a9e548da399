package screens

import (
	"regexp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/logpane"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// pane is a node's output in two forms: raw, and filtered of info lines and expected noise, with JSON summarized. Each has a scrollback
// of its own, so that a flood of info lines cannot push the commands out of the filtered one.
type pane struct {
	node          string
	raw, filtered *logpane.Pane
	// hidden is how many lines the filtered scrollback lacks.
	hidden int
	// expectsPeerLoss is set in a run that stops or starts members.
	expectsPeerLoss bool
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

// routineLine matches what says nothing about a step's outcome: the sizes and digests that a script returns to the run,
// and a compaction that was already done. Any other retry of etcdctl has the cause that its last error lacks.
var routineLine = regexp.MustCompile(`^(?:size=\d+|\w+=[0-9a-f]{32,})$|retrying of unary invoker failed.*revision has been compacted|` +
	`^Error: etcdserver: mvcc: required revision has been compacted$`)

// peerLossLine matches the warnings that members log while one of them is stopped or has yet to join.
var peerLossLine = regexp.MustCompile(`\{"level":"warn".*"msg":"(?:(?:lost|closed) TCP streaming connection|peer became inactive|` +
	`failed to (?:reach the peer URL|get version|publish local member|find remote peer)|prober detected unhealthy status|` +
	`rejected stream from remote peer because it was removed|dropped internal Raft message|` +
	`waiting for ReadIndex response|timed out waiting for read index|apply request took too long.*key:\\"health\\")`)

// tlsError matches a reason for such a warning that no stop explains.
var tlsError = regexp.MustCompile(`x509: |tls: `)

// interruptsMembers reports whether a plan stops or starts etcd on some node.
func interruptsMembers(plan engine.Plan) bool {
	return slices.ContainsFunc(plan.Stages, func(stage engine.Stage) bool {
		return slices.ContainsFunc(stage.Steps, func(step engine.Step) bool {
			kind, _ := planning.About(step.ID)
			return kind == planning.StepStop || kind == planning.StepStart || kind == planning.StepRestart
		})
	})
}

// isNoise reports whether a line of output is to be expected in a run that goes well.
func (p *pane) isNoise(line string) bool {
	return infoLine.MatchString(line) || routineLine.MatchString(line) ||
		p.expectsPeerLoss && peerLossLine.MatchString(line) && !tlsError.MatchString(line)
}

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
		if (line.Kind == engine.LineOut || line.Kind == engine.LineErr) && p.isNoise(line.Text) {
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
