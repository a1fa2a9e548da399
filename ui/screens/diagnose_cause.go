package screens

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/internal/logtail"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
)

// detailFrom is the width of a panel's content from which it has space for more than the decision needs.
const detailFrom = 80

// renderCauses returns each cause once, with the nodes that have it, then what not to do, and what Kubernetes suffers.
func (s *Session) renderCauses(selected member, w, h int) []string {
	var blocks []block
	var seen []string
	for _, c := range s.Verdict.Causes {
		same := func(o etcdops.Cause) bool {
			return s.causeTitle(o, widget.Readable) == s.causeTitle(c, widget.Readable)
		}
		if title := s.causeTitle(c, widget.Readable); !slices.Contains(seen, title) {
			seen = append(seen, title)
			group := slices.DeleteFunc(slices.Clone(s.Verdict.Causes), func(o etcdops.Cause) bool { return !same(o) })
			blocks = append(blocks, block{lines: s.renderCause(group, w), rank: 2 + len(blocks), min: 1, width: w})
		}
	}
	if len(blocks) == 0 {
		blocks = append(blocks, block{lines: s.paint().Paragraph(theme.Plain, s.Verdict.Second, w, wholeText)})
	}
	blocks = append(blocks, block{lines: s.renderWarnings(w), rank: 1, min: 1, width: w})
	if k := s.Verdict.Kubernetes.State; k == etcdops.KubernetesDown || k == etcdops.KubernetesDegraded || w >= detailFrom {
		blocks = append(blocks, block{lines: s.paint().Paragraph(theme.Plain, s.describeImpact(), w, wholeText), rank: len(blocks) + 2, whole: true})
	}
	// The card is all there is where no cause was found, or the node cannot be reached.
	if n, _ := s.Facts.NodeByName(selected.node); len(s.Verdict.CausesOn(selected.node)) == 0 || !n.Reachable || w >= detailFrom {
		blocks = append(blocks, block{lines: s.card(selected, w, max(0, min(logtail.MaxLines, h-minPanelHeight))), rank: len(blocks) + 2, whole: len(s.Verdict.Causes) > 0, width: w})
	}
	return pack(s.paint(), h, blocks...)
}

// renderWarnings returns what not to do, each once. Those about the cluster come first, so that they are cut last:
// restarting the last responding member can lose the data.
func (s *Session) renderWarnings(w int) []string {
	caution := s.T.S(theme.Warn, s.T.Glyph(theme.Caution)) + " "
	var seen, lines []string
	for _, ofCluster := range []bool{true, false} {
		for _, c := range s.Verdict.Causes {
			for _, m := range c.DoNot {
				if warning := s.P.S(m); (c.Node == "") == ofCluster && !slices.Contains(seen, warning) {
					seen, lines = append(seen, warning), append(lines, widget.Hang(caution, s.paint().Paragraph(theme.Warn, m, w-text.Width(caution), wholeText))...)
				}
			}
		}
	}
	return lines
}

// renderCause returns one cause that several nodes may have, with the evidence of the first.
func (s *Session) renderCause(group []etcdops.Cause, w int) []string {
	maxEvidence := 1
	if w >= detailFrom {
		maxEvidence = 2
	}
	var nodes []string
	for _, c := range group {
		if c.Node != "" {
			nodes = append(nodes, text.Clean(c.Node))
		}
	}
	c := group[0]
	lines := []string{s.causeTitle(c, w)}
	switch where := strings.Join(nodes, ", "); {
	case len(nodes) == 0:
	case text.Width(lines[0]+where)+2 <= w:
		lines[0] += "  " + where
	default:
		lines = append(lines, text.Wrap(where, w)...)
	}
	for _, e := range c.Evidence[:min(len(c.Evidence), maxEvidence)] {
		lines = append(lines, s.renderEvidence(e, w)...)
	}
	if w >= detailFrom {
		lines = append(lines, s.paint().Paragraph(theme.Plain, c.Why, w, wholeText)...)
	}
	return lines
}
