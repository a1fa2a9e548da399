package screens

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/app/output/causechain"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/logtail"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

// evidenceView draws what a diagnosis rests on.
type evidenceView struct {
	widget.Painter
	facts   etcdops.Facts
	verdict etcdops.Verdict
	// blind hides what would tell a trainee the answer.
	blind    bool
	probeAge time.Duration
}

func (s *Wizard) buildEvidence() evidenceView {
	return evidenceView{Painter: s.paint(), facts: s.Facts, verdict: s.Verdict, blind: s.drill.isBlind(), probeAge: s.measureProbeAge()}
}

// measureProbeAge returns how long ago the nodes were probed.
func (s *Wizard) measureProbeAge() time.Duration { return max(0, s.Now().Sub(s.Facts.CollectedAt)) }

// renderMember returns everything that a member's state rests on, what decides first.
func (v evidenceView) renderMember(r member, w int) []string {
	var out []string
	section := func(id string, lines []string) {
		if len(lines) > 0 {
			out = widget.JoinBlocks(out, append([]string{v.Say(theme.Accent, id)}, lines...))
		}
	}
	n, _ := v.facts.NodeByName(r.node)
	section("ui.evidence.state", v.stateEvidence(r, w))
	section("ui.evidence.causes", v.causeEvidence(r.node, w))
	section("plane.title", v.layerTable(w))
	if v.blind {
		section("plane.title", widget.Indent(renderObservations(v.Painter, v.facts.ObserveControlPlane(r.node), w-2, logtail.MaxLines, wholeText), 2))
	}
	section("ui.evidence.endpoint", v.endpointEvidence(r.endpoint, w))
	section("ui.evidence.unit", v.unitEvidence(n, w))
	section("ui.evidence.files", v.fileEvidence(n, w))
	section("ui.evidence.certs", v.certEvidence(n, w))
	section("ui.evidence.log", v.journal(n, w))
	return out
}

func (v evidenceView) stateEvidence(r member, w int) []string {
	out := []string{text.Cut("  "+formatMemberState(v.Painter, v.facts, r.state, r.node), w)}
	if r.state == nodeops.StateHealthy && len(r.endpoint.Alarms) > 0 {
		state := formatStateCell(v.Painter, r)
		out[0] = text.Cut("  "+v.T.S(state.token, state.text), w)
	}
	if m, ok := v.verdict.MemberOn(r.node); ok {
		out = append(out, widget.Indent(v.Paragraph(theme.Plain, m.Why, w-2, 6), 2)...)
		newer := slices.ContainsFunc(v.verdict.Causes, func(c etcdops.Cause) bool { return c.Node == r.node && c.ID == "data-parted" })
		if m.SoundKnown && (m.Sound || !newer) {
			id := "ui.evidence.unsound"
			if m.Sound {
				id = "ui.evidence.sound"
			}
			out = append(out, widget.Indent(v.Paragraph(theme.Plain, msg.M(id), w-2, 2), 2)...)
		}
	}
	if n, ok := v.facts.NodeByName(r.node); ok && n.Error != "" {
		out = append(out, widget.Indent(v.Paragraph(theme.Dim, errText(errors.New(n.Error)), w-2, 6), 2)...)
	}
	return out
}

func (v evidenceView) causeEvidence(node string, w int) []string {
	var out []string
	for _, c := range v.verdict.Causes {
		if c.Node != node && c.Node != "" {
			continue
		}
		out = append(out, "  "+formatCauseTitle(v.Painter, c, w-2))
		if at := slices.IndexFunc(v.verdict.Causes, func(o etcdops.Cause) bool { return o.Ref() == c.ExplainedBy }); at >= 0 {
			follows := msg.M("diagnosis.follows-from", "title", v.verdict.Causes[at].Title, "node", c.ExplainedBy.Node)
			out = append(out, widget.Indent(v.Paragraph(theme.Dim, follows, w-4, 2), 4)...)
		}
		if !causechain.ShowsAdvice(c) {
			c.Do, c.Commands = nil, nil
		}
		out = append(out, widget.Indent(v.Paragraph(theme.Plain, c.Why, w-4, 6), 4)...)
		out = append(out, v.restsOn(c, w)...)
		out = append(out, v.advices("ui.evidence.do", theme.Good, c.Do, w)...)
		out = append(out, v.advices("ui.evidence.donot", theme.Bad, c.DoNot, w)...)
		out = append(out, widget.Indent(v.RenderCommands(c.Commands, w-4), 4)...)
	}
	return out
}

// around is how many lines of a log are shown before and behind one that a
// cause rests on.
const around = 2

// restsOn shows what a cause rests on: lines of a log where they stand, with
// those around them, and everything else as it is.
func (v evidenceView) restsOn(c etcdops.Cause, w int) []string {
	var out []string
	shown := map[string]bool{}
	for _, e := range c.Evidence {
		n, _ := v.facts.NodeByName(e.Node)
		if logged(n, e) < 0 {
			out = append(out, v.longEvidence(e, w)...)
			continue
		}
		if !shown[e.Node] {
			shown[e.Node] = true
			out = append(out, v.excerpt(n, c, w)...)
		}
	}
	return out
}

// logged is where in a node's journal a line of evidence stands; -1: not there.
func logged(n nodeops.NodeFacts, e etcdops.Evidence) int {
	if e.Source != "log" || e.Line < 1 {
		return -1
	}
	return slices.IndexFunc(n.Journal, func(l nodeops.LogLine) bool { return l.N == e.Line })
}

// excerpt is the part of a node's journal that a cause rests on, every line
// with its number.
func (v evidenceView) excerpt(n nodeops.NodeFacts, c etcdops.Cause, w int) []string {
	cited, near := map[int]bool{}, map[int]bool{}
	for _, e := range c.Evidence {
		if at := logged(n, e); e.Node == n.Node && at >= 0 {
			cited[at] = true
			for i := max(0, at-around); i <= min(len(n.Journal)-1, at+around); i++ {
				near[i] = true
			}
		}
	}
	out := []string{"    " + v.T.S(theme.Dim, text.Cut(v.P.T("ui.evidence.lines", "node", n.Node, "all", len(n.Journal)), w-4))}
	last := -1
	for _, at := range slices.Sorted(maps.Keys(near)) {
		if last >= 0 && at > last+1 {
			out = append(out, "      "+v.T.S(theme.Dim, "…"))
		}
		last = at
		out = append(out, widget.Indent(v.numbered(n.Journal[at], cited[at], true, w-4), 4)...)
	}
	return out
}

// numbered is a line of a journal with its number, marked where a cause rests
// on it. A compact one has what an engineer reads, without stack traces; where
// no cause rests on it, it is cut to one row.
func (v evidenceView) numbered(l nodeops.LogLine, cited, compact bool, w int) []string {
	mark, token := " ", theme.Command
	switch {
	case cited:
		mark, token = ">", theme.Bad
	case compact:
		token = theme.Dim
	case logtail.IsTrouble(l.Text):
		token = theme.Bad
	}
	stamp := text.Spaces(8)
	if !l.Time.IsZero() {
		stamp = l.Time.Format("15:04:05")
	}
	lead := mark + text.Right(strconv.Itoa(l.N), 4) + "  " + stamp + "  "
	room := max(20, w-text.Width(lead))
	words := text.Clean(l.Text)
	if compact {
		words = text.Clean(text.Compact(l.Text))
	}
	lines := text.Wrap(words, room)
	if compact && !cited {
		lines = []string{text.Cut(words, room)}
	}
	return widget.Hang(v.T.S(theme.Dim, lead), v.Style(token, lines))
}

// longEvidence shows a line in full, wrapped.
func (v evidenceView) longEvidence(e etcdops.Evidence, w int) []string {
	where := string(e.Source)
	if e.Line > 0 {
		where += ":" + strconv.Itoa(e.Line)
	}
	if e.Node != "" {
		where = e.Node + " " + where
	}
	out := []string{"    " + v.T.S(theme.Dim, text.Cut(text.Clean(where), w-4))}
	return append(out, widget.Indent(v.WrapText(theme.Command, v.P.S(e.Describe()), w-6), 6)...)
}

// groundsOf is what stands below guards and a recommendation: the causes on
// some nodes, or on all where none are named, with what they rest on.
func (v evidenceView) groundsOf(nodes []string, w int) []string {
	var out []string
	seen := map[string]bool{"": true}
	for _, c := range v.verdict.Causes {
		if seen[c.Node] || len(nodes) > 0 && !slices.Contains(nodes, c.Node) {
			continue
		}
		seen[c.Node] = true
		out = append(out, v.T.S(theme.Accent, text.Cut(text.Clean(nameMember(v.facts, c.Node)+" · "+c.Node), w)))
		out = append(out, v.causeEvidence(c.Node, w)...)
	}
	if len(out) == 0 {
		out = v.causeEvidence("", w)
	}
	return out
}

// withGrounds adds to lines about guards what the causes rest on.
func (v evidenceView) withGrounds(lines, nodes []string, w int) []string {
	grounds := v.groundsOf(nodes, w)
	if len(grounds) == 0 {
		return lines
	}
	return append(append(lines, "", v.T.S(theme.Accent, v.P.T("ui.evidence.causes"))), grounds...)
}

func (v evidenceView) advices(id string, token theme.Token, list []msg.Msg, w int) []string {
	var out []string
	for _, m := range list {
		lead := v.P.T(id) + " "
		out = append(out, widget.Hang("    "+v.T.S(token, lead), text.Wrap(v.P.Whole(m), min(w, widget.Readable)-4-text.Width(lead)))...)
	}
	return out
}

// pairs renders label and value, one a line, values in full.
func (v evidenceView) pairs(w int, list ...string) []string {
	var out []string
	for i := 0; i+1 < len(list); i += 2 {
		if list[i+1] == "" {
			continue
		}
		label := list[i]
		if v.P.Has("ui.fact." + label) {
			label = v.P.T("ui.fact." + label)
		}
		out = append(out, widget.Hang("  "+v.T.S(theme.Dim, text.Left(label, 22))+"  ", text.Wrap(text.Clean(list[i+1]), max(10, w-26)))...)
	}
	return out
}

func (v evidenceView) endpointEvidence(e nodeops.EndpointFacts, w int) []string {
	if !e.Asked && !e.Answers {
		return nil
	}
	number := func(known bool, n int64) string {
		if !known {
			return ""
		}
		return text.Int(n)
	}
	return v.pairs(w,
		"url", e.ClientURL,
		"error", e.Error,
		"health-error", e.HealthError,
		"member-id", e.MemberID, "cluster-id", e.ClusterID, "leader-id", e.LeaderID,
		"version", e.Version,
		"term", number(e.Answers, int64(e.RaftTerm)),
		"index", number(e.Answers, int64(e.RaftIndex)),
		"applied", number(e.Answers, int64(e.Applied)),
		"revision", number(e.Answers, e.Revision),
		"hash", e.Hash,
		"alarms", strings.Join(e.Alarms, ", "),
		"errors", strings.Join(e.Errors, ", "),
	)
}

func (v evidenceView) unitEvidence(n nodeops.NodeFacts, w int) []string {
	if n.Service.Name == "" {
		return nil
	}
	out := v.pairs(w, "unit", n.Service.Name, "state", serviceLine(v.Painter, n.Service, v.probeAge), "unit-file", n.Service.Enabled, "user", n.Service.User)
	for _, p := range n.Running {
		out = append(out, v.pairs(w, "process", strconv.Itoa(p.PID)+"  "+strings.Join(p.Argv, " "))...)
	}
	for _, p := range n.Ports {
		state := v.P.T("ui.port.closed")
		if p.Listening {
			state = v.P.T("ui.port.open", "process", p.Process, "pid", p.PID)
		}
		out = append(out, v.pairs(w, "port", strconv.Itoa(p.Port)+" "+p.Use+"  "+state)...)
	}
	return out
}

func (v evidenceView) fileEvidence(n nodeops.NodeFacts, w int) []string {
	if !n.Reachable {
		return nil
	}
	out := v.pairs(w, "env-file", n.Env.Path, "", v.P.S(n.Env.Where()), "error", n.Env.Error)
	for _, name := range slices.Sorted(maps.Keys(n.Env.Values)) {
		if strings.HasPrefix(name, "ETCD_") {
			out = append(out, text.Cut("    "+v.T.S(theme.Command, text.Clean(name+"="+n.Env.Values[name])), w))
		}
	}
	for _, d := range []struct {
		label string
		dir   nodeops.DirFacts
	}{{"data-dir", n.Data}, {"wal-dir", n.WAL}} {
		if d.dir.Path != "" {
			out = append(out, v.pairs(w, d.label, d.dir.Path, "", v.dirLine(d.dir), "error", d.dir.Error)...)
		}
	}
	return append(out, v.pairs(w, "asides", strings.Join(n.Asides, ", "))...)
}

func (v evidenceView) dirLine(d nodeops.DirFacts) string {
	if !d.Exists {
		return v.P.T("ui.dir.absent")
	}
	parts := []string{d.Owner + ":" + d.Group + " " + d.Mode, v.P.T("ui.dir.size", "size", v.P.Bytes(d.SizeBytes), "free", v.P.Bytes(d.FreeBytes))}
	if d.Empty {
		parts = append(parts, v.P.T("ui.dir.empty"))
	}
	if d.MountPoint {
		parts = append(parts, v.P.T("ui.dir.mount"))
	}
	return strings.Join(parts, " · ")
}

func (v evidenceView) certEvidence(n nodeops.NodeFacts, w int) []string {
	var out []string
	for _, c := range n.Certs {
		line := v.P.T("ui.cert.valid", "until", c.NotAfter.UTC().Format(time.DateOnly))
		if c.Error != "" {
			line = c.Error
		}
		out = append(out, v.pairs(w, c.Use, c.Path, "", line, "subject", c.Subject, "sans", strings.Join(c.SANs, ", "))...)
	}
	return out
}

// journal is all that was read of the unit's log; what causes rest on is marked.
func (v evidenceView) journal(n nodeops.NodeFacts, w int) []string {
	cited := map[int]bool{}
	for _, c := range v.verdict.Causes {
		for _, e := range c.Evidence {
			if at := logged(n, e); e.Node == n.Node && at >= 0 {
				cited[at] = true
			}
		}
	}
	out := make([]string, 0, len(n.Journal))
	for at, l := range n.Journal {
		out = append(out, widget.Indent(v.numbered(l, cited[at], false, w-2), 2)...)
	}
	return out
}

var claimTokens = map[etcdops.Claim]theme.Token{
	etcdops.ClaimWorking: theme.Good, etcdops.ClaimFailing: theme.Bad, etcdops.ClaimUnknown: theme.Warn, "": theme.Dim,
}

// layerTable shows the layers of the control plane, a row for each node; nothing where there is none. A narrow screen
// drops layers that fail nowhere.
func (v evidenceView) layerTable(w int) []string {
	k := v.verdict.Kubernetes
	layers := k.ShownLayers()
	if len(layers) == 0 || v.blind {
		return nil
	}
	cols := []column{{title: v.P.T("cmd.col.node")}}
	for i, l := range layers {
		c := column{title: v.P.T("plane.layer." + string(l))}
		if !k.Fails(l) {
			c.drop = i + 1
		}
		cols = append(cols, c)
	}
	var rows [][]cell
	for _, n := range k.Nodes {
		row := []cell{{n.Node, theme.Plain}}
		for _, l := range layers {
			row = append(row, cell{v.P.S(n.LayerLabel(l)), claimTokens[n.Layers[l]]})
		}
		rows = append(rows, row)
	}
	return renderTable(v.T, zone.Row, cols, rows, -1, w)
}
