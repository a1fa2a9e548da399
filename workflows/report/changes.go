package report

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
)

// ListChanges returns a sentence for each change, with its nodes. The same change on several nodes is one sentence.
func (s Summary) ListChanges(translate func(msg.Msg) string) []string {
	type group struct {
		first Change
		nodes []string
	}
	var groups []group
	for _, c := range s.Changes {
		at := slices.IndexFunc(groups, func(g group) bool {
			return c.Node != "" && g.first.Node != "" && !slices.Contains(g.nodes, c.Node) &&
				reflect.DeepEqual(g.first.moveTo(c.Node), c.Text)
		})
		if at < 0 {
			at, groups = len(groups), append(groups, group{first: c})
		}
		groups[at].nodes = append(groups[at].nodes, c.Node)
	}
	var sentences []string
	for _, g := range groups {
		nodes := strings.Join(g.nodes, ", ") // empty for the operator's machine
		sentence := translate(g.first.moveTo(nodes))
		if namesNodes := sentence != translate(g.first.moveTo("")); nodes != "" && (!namesNodes || !strings.Contains(sentence, nodes)) {
			sentence = translate(msg.Raw(nodes)) + ": " + sentence
		}
		sentences = append(sentences, sentence)
	}
	return sentences
}

// moveTo returns the text of the change with other nodes in place of its own.
func (c Change) moveTo(nodes string) msg.Msg {
	text := c.Text
	if text.Args["node"] == c.Node {
		text.Args = maps.Clone(text.Args)
		text.Args["node"] = nodes
	}
	return text
}
