package inventory

import (
	"slices"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets/msg"
)

type pair struct{ key, value *yaml.Node }

// mappings reads YAML mappings as PyYAML does for Ansible. Decoding into a map would lose the order of the hosts, and
// refuse a repeated key.
type mappings struct {
	p *parser
	// merging has the mappings that are being read: one may merge itself.
	merging map[*yaml.Node]bool
	work    int
}

// maxPairs bounds the pairs that are read, which aliases and merge keys can multiply.
const maxPairs = 1_000_000

func newMappings(p *parser) mappings { return mappings{p: p, merging: map[*yaml.Node]bool{}} }

// listPairs returns the pairs of a mapping, with those that << merges into it. A repeated key has its last value.
func (m *mappings) listPairs(n *yaml.Node) (all []pair) {
	index := map[string]int{}
	for _, x := range m.appendPairs(nil, n) {
		if i, repeated := index[x.key.Value]; repeated {
			all[i] = x
			continue
		}
		index[x.key.Value] = len(all)
		all = append(all, x)
	}
	return all
}

// appendPairs appends the pairs of a mapping in rising precedence.
func (m *mappings) appendPairs(all []pair, n *yaml.Node) []pair {
	if n.Kind != yaml.MappingNode || m.work > maxPairs {
		return all
	}
	m.work += len(n.Content) / 2
	m.merging[n] = true
	defer delete(m.merging, n)
	var own []pair
	for x := range slices.Chunk(n.Content, 2) {
		if x[0].Tag == "!!merge" {
			all = m.appendMerged(all, x[0].Line, follow(x[1]))
		} else {
			own = append(own, pair{follow(x[0]), follow(x[1])})
		}
	}
	return append(all, own...)
}

// appendMerged appends the value of a merge key: a mapping, or a list of them in which the first wins.
func (m *mappings) appendMerged(all []pair, line int, value *yaml.Node) []pair {
	sources := []*yaml.Node{value}
	if value.Kind == yaml.SequenceNode {
		sources = value.Content
	}
	for _, source := range slices.Backward(sources) {
		if m.work++; m.work > maxPairs || len(m.p.errors) > 0 {
			break
		}
		if source = follow(source); source.Kind != yaml.MappingNode || m.merging[source] {
			m.p.fail(line, msg.M("source.line", "value", "<<"))
			break
		}
		all = m.appendPairs(all, source)
	}
	return all
}
