package inventory

import (
	"strings"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets/msg"
)

// readYAML reads an inventory as Ansible's plugin "yaml" does: groups with hosts, children
// and vars.
func (a *ansible) readYAML(root *yaml.Node) {
	for _, g := range a.mappings.listPairs(root) {
		a.readGroup(g.key, g.value, 0)
	}
}

// entries are the pairs of a part of a group. Ansible takes a plain text for one key without a
// value, which "hosts: name" is.
func (a *ansible) entries(part pair) []pair {
	n := part.value
	switch {
	case n.Kind == yaml.MappingNode || n.Tag == "!!null":
		return a.mappings.listPairs(n)
	case n.Kind == yaml.ScalarNode && n.Tag == "!!str":
		return []pair{{n, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null", Line: n.Line}}}
	}
	a.p.fail(part.key.Line, msg.M("source.not-a-mapping", "key", part.key.Value))
	return nil
}

// maxDepth bounds how deep groups may lie in each other: with aliases, a small file can
// describe endlessly many.
const maxDepth = 16

func (a *ansible) readGroup(key, body *yaml.Node, depth int) {
	g := a.group(key.Value, key.Line)
	if body.Tag == "!!null" || body.Kind == yaml.ScalarNode && body.Anchor != "" && depth == 0 { // That only defines a value.
		return
	}
	if a.work++; a.work > maxWork {
		return
	}
	if depth > maxDepth || body.Kind != yaml.MappingNode {
		a.p.fail(key.Line, msg.M("source.line", "value", shown(key.Value)))
		return
	}
	for _, part := range a.mappings.listPairs(body) {
		switch part.key.Value {
		case "hosts":
			for _, h := range a.entries(part) {
				a.add(g, h.key.Value, h.key.Line, a.readHostVars(h))
			}
		case "children":
			for _, c := range a.entries(part) {
				g.children = append(g.children, c.key.Value)
				a.readGroup(c.key, c.value, depth+1)
			}
		case "vars":
			a.readGroupVars(g, part)
		default:
			// What has an anchor is there to be merged elsewhere. Any other key may be a mistyped "hosts" or "vars".
			if body.Anchor == "" && part.value.Anchor == "" {
				a.work++
				a.p.warn(part.key.Line, msg.M("source.skipped", "key", shown(part.key.Value)))
			}
		}
	}
}

func (a *ansible) readHostVars(host pair) vars {
	n := host.value
	if n.Kind != yaml.MappingNode && n.Tag != "!!null" && (n.Value != "" || len(n.Content) > 0) {
		a.p.fail(host.key.Line, msg.M("source.line", "value", shown(host.key.Value+": …"))) // The value may have a password.
	}
	own := vars{}
	for _, x := range a.mappings.listPairs(n) {
		a.set(own, x.key.Value, readText(x.value), x.value.Line)
	}
	return own
}

func (a *ansible) readGroupVars(g *group, part pair) {
	for _, x := range a.entries(part) {
		a.setOnGroup(g, x.key.Value, readText(x.value), x.value.Line)
	}
}

// readText returns a value as text, and a placeholder in the form of a template for one that only Ansible can read.
func readText(n *yaml.Node) string {
	switch isMarked := n.Kind == yaml.MappingNode && len(n.Content) == 2; {
	case n.Tag == "!!null":
		return ""
	case isMarked && n.Content[0].Value == "__ansible_unsafe":
		return n.Content[1].Value
	case isMarked && n.Content[0].Value == "__ansible_vault":
		return "{{ !vault }}"
	case n.Kind == yaml.ScalarNode && (n.Tag == "!unsafe" || strings.HasPrefix(n.Tag, "!!")):
		return n.Value
	}
	return "{{ " + n.Tag + " }}"
}

// listMeta is the key that has the hosts' variables in the JSON of `ansible-inventory --list` and of inventory scripts.
const listMeta = "_meta"

// readList reads that JSON, in which hosts and children are lists of names.
func (a *ansible) readList(root *yaml.Node) {
	for _, entry := range a.mappings.listPairs(root) {
		g, parts := a.group(entry.key.Value, entry.key.Line), a.mappings.listPairs(entry.value)
		if entry.value.Kind == yaml.SequenceNode {
			parts = []pair{{&yaml.Node{Value: "hosts"}, entry.value}}
		}
		for _, part := range parts {
			a.readListPart(g, part)
		}
	}
}

func (a *ansible) readListPart(g *group, part pair) {
	switch part.key.Value {
	case "hostvars":
		for _, h := range a.entries(part) {
			a.add(g, h.key.Value, h.key.Line, a.readHostVars(h))
		}
	case "vars":
		a.readGroupVars(g, part)
	case "hosts":
		for _, host := range a.listNames(part) {
			a.add(g, readText(host), host.Line, nil)
		}
	case "children":
		for _, child := range a.listNames(part) {
			g.children = append(g.children, readText(child))
		}
	}
}

func (a *ansible) listNames(part pair) []*yaml.Node {
	if a.mappings.work += len(part.value.Content); a.mappings.work > maxPairs {
		return nil
	}
	return a.p.list(part.value, part.key.Value)
}
