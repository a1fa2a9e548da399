package screens

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/output/causechain"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/dashboard"
	"github.com/novatui/novatui/ui/internal/logtail"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
)

// detailFrom is the width of a panel's content from which it has space for more than the decision needs.
const detailFrom = 80

// causeView draws what is wrong with the cluster, and what is known of each node.
type causeView struct {
	widget.Painter
	facts   etcdops.Facts
	verdict etcdops.Verdict
	// logs are the lines of each node's log that mean something.
	logs     map[string]logtail.Tail
	impact   msg.Msg
	probeAge time.Duration
	// tight shortens the evidence, for a panel that cannot hold all of it.
	tight bool
	// superseded leaves out the causes, but not what they warn of.
	superseded bool
}

func (d *Diagnose) buildCauses() causeView {
	status, verdict := d.s.EvaluateStatus(), d.s.Verdict
	if verdict.Members = status.Members; status.Superseded && !d.s.drill.isBlind() {
		verdict.Second = msg.M("ui.checking")
	}
	return causeView{
		Painter: d.s.paint(), facts: status.Facts, verdict: verdict, superseded: status.Superseded,
		logs: d.s.telling, impact: d.s.describeImpact(), probeAge: d.s.measureProbeAge(),
	}
}

// renderCauses returns each root once, with the nodes that have it and its consequences, then what not to do, and what Kubernetes suffers.
func (v causeView) renderCauses(selected member, w, h int) []string {
	var blocks []block
	for _, group := range v.groupChains() {
		blocks = append(blocks, block{lines: v.renderCause(group, w), rank: 2 + len(blocks), min: 1, width: w})
	}
	if len(blocks) == 0 {
		blocks = append(blocks, block{lines: v.Paragraph(theme.Plain, v.verdict.Second, w, wholeText)})
	}
	blocks = append(blocks, block{lines: v.renderThreats(w), rank: 2, min: 1, width: w}, block{lines: v.renderWarnings(w), rank: 1, min: 1, width: w})
	if v.facts.Usage.Measured() {
		blocks = append(blocks, block{lines: dashboard.Renderer{Painter: v.Painter}.RenderQuota(v.facts.Usage, w), rank: len(blocks) + 2})
	}
	if !v.tight && measureBlocks(blocks) > h {
		v.tight = true
		return v.renderCauses(selected, w, h)
	}
	if k := v.verdict.Kubernetes.State; k == etcdops.KubernetesDown || k == etcdops.KubernetesDegraded || w >= detailFrom {
		blocks = append(blocks, block{lines: v.Paragraph(theme.Plain, v.impact, w, wholeText), rank: len(blocks) + 2, whole: true})
	}
	// The card is all there is where no cause was found, or the node cannot be reached.
	if n, _ := v.facts.NodeByName(selected.node); len(v.verdict.CausesOn(selected.node)) == 0 || !n.Reachable || w >= detailFrom {
		blocks = append(blocks, block{lines: v.fitCard(selected, w, h-measureBlocks(blocks)-1, max(0, min(logtail.MaxLines, h-minPanelHeight))), rank: len(blocks) + 2, whole: len(v.verdict.Causes) > 0, width: w})
	}
	return pack(v.Painter, h, blocks...)
}

// renderThreats returns the warnings about a healthy cluster in which no cause was found. They are the reason for its fix.
func (v causeView) renderThreats(w int) (lines []string) {
	if v.superseded || v.verdict.State != etcdops.ClusterHealthy || len(v.verdict.Causes) > 0 {
		return nil
	}
	caution := v.T.S(theme.Warn, v.T.Glyph(theme.Caution)) + " "
	for _, m := range v.verdict.Risks.ListWarnings() {
		lines = append(lines, widget.Hang(caution, v.Paragraph(theme.Plain, m, w-text.Width(caution), wholeText))...)
	}
	return lines
}

// groupChains returns the chains, with those together whose roots read alike.
func (v causeView) groupChains() [][]causechain.Chain {
	if v.superseded {
		return nil
	}
	var titles []string
	var groups [][]causechain.Chain
	for _, chain := range causechain.List(v.verdict.Causes) {
		title := formatCauseTitle(v.Painter, v.verdict.Causes[chain.Root], widget.Readable)
		at := slices.Index(titles, title)
		if at < 0 {
			at, titles, groups = len(titles), append(titles, title), append(groups, nil)
		}
		groups[at] = append(groups[at], chain)
	}
	return groups
}

// renderConsequences returns a line for each consequence of some roots, with the nodes that have it.
func (v causeView) renderConsequences(group []causechain.Chain, w int) []string {
	var titles, lines []string
	var links []causechain.Link
	for _, chain := range group {
		for _, link := range chain.Links {
			title := v.P.S(v.verdict.Causes[link.Causes[0]].Title)
			if at := slices.Index(titles, title); at >= 0 {
				links[at].Causes = slices.Concat(links[at].Causes, link.Causes)
			} else {
				titles, links = append(titles, title), append(links, link)
			}
		}
	}
	for i, link := range links {
		line := text.Spaces(2*link.Depth) + v.T.S(theme.Dim, "-> ") + titles[i]
		if nodes := link.ListNodes(v.verdict.Causes); len(nodes) > 0 {
			line += "  " + text.Clean(strings.Join(nodes, ", "))
		}
		lines = append(lines, wrapHanging(line, w)...)
	}
	return lines
}

// renderWarnings returns what not to do, each once. Those about the cluster come first, so that they are cut last:
// restarting the last responding member can lose the data.
func (v causeView) renderWarnings(w int) []string {
	caution := v.T.S(theme.Warn, v.T.Glyph(theme.Caution)) + " "
	var seen, lines []string
	for _, ofCluster := range []bool{true, false} {
		for _, c := range v.verdict.Causes {
			for _, m := range c.DoNot {
				if warning := v.P.S(m); (c.Node == "") == ofCluster && !slices.Contains(seen, warning) {
					seen, lines = append(seen, warning), append(lines, widget.Hang(caution, v.Paragraph(theme.Warn, m, w-text.Width(caution), wholeText))...)
				}
			}
		}
	}
	return lines
}

// renderCause returns one root that several nodes may have, with the evidence of the first.
func (v causeView) renderCause(group []causechain.Chain, w int) []string {
	maxEvidence := 1
	if w >= detailFrom {
		maxEvidence = 2
	}
	var nodes []string
	for _, chain := range group {
		if c := v.verdict.Causes[chain.Root]; c.Node != "" {
			nodes = append(nodes, text.Clean(c.Node))
		}
	}
	c := v.verdict.Causes[group[0].Root]
	lines := wrapHanging(formatCauseTitle(v.Painter, c, math.MaxInt), w)
	where := strings.Join(nodes, ", ")
	if id := "diagnosis." + c.ID + ".where"; v.P.Or(id, "") != "" { // Its effect is not limited to these nodes.
		where = v.P.T(id, "nodes", where)
	}
	switch {
	case len(nodes) == 0:
	case text.Width(lines[len(lines)-1]+where)+2 <= w:
		lines[len(lines)-1] += "  " + where
	default:
		lines = append(lines, text.Wrap(where, w)...)
	}
	if c.ID == "nospace-alarm" && v.facts.Usage.Measured() { // The bars have its figures.
		maxEvidence = 0
	}
	for _, e := range c.Evidence[:min(len(c.Evidence), maxEvidence)] {
		lines = append(lines, v.renderEvidence(e, w)...)
	}
	lines = append(lines, v.renderConsequences(group, w)...)
	if w >= detailFrom {
		lines = append(lines, v.Paragraph(theme.Plain, c.Why, w, wholeText)...)
	}
	return lines
}

// findLastError returns the last error of a member that is not healthy.
func (v causeView) findLastError(r member) string {
	if line, found := v.logs[r.node].FindError(); found && r.state != nodeops.StateHealthy {
		return line.Text
	}
	return ""
}

// describeData calls data intact only if it was read or serves with the quorum.
func (v causeView) describeData(node string) cell {
	mark := func(m theme.Mark, token theme.Token, label string) cell {
		return cell{v.T.Glyph(m) + " " + label, token}
	}
	for _, c := range v.verdict.CausesOn(node) {
		if c.Data && c.Confidence == etcdops.Possible {
			return mark(theme.Unknown, theme.Warn, v.P.S(c.Title))
		} else if c.Data {
			return mark(theme.Fail, theme.Bad, v.P.S(c.Title))
		}
	}
	m, _ := v.verdict.MemberOn(node)
	own, found := v.facts.Copies.Of(node)
	switch {
	case !m.SoundKnown && found && own.Kind == etcddb.Data && own.Condition == etcddb.Whole:
		return mark(theme.Idle, theme.Plain, v.P.T("ui.dash.database-intact"))
	case !m.SoundKnown || !m.Sound || v.superseded && !m.Healthy:
		return mark(theme.Unknown, theme.Warn, v.P.T("ui.state.unknown"))
	case m.Healthy:
		return mark(theme.Done, theme.Good, v.P.T("ui.incident.data.serving"))
	case found && own.Kind == etcddb.Data && own.Condition == etcddb.Whole:
		return mark(theme.Done, theme.Good, v.P.T("ui.incident.data.intact"))
	}
	return mark(theme.Idle, theme.Plain, v.P.T("ui.incident.data.no-fault"))
}
