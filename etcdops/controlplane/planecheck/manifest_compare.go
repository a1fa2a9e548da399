package planecheck

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// manifests compares the static pods of a node with those of another, by their flags and their versions.
type manifests struct {
	plane *controlplane.Node
	host  *nodeops.NodeFacts
}

// hostInValue matches a host name, an IPv4 address, or an IPv6 address in a URL or on its own.
var hostInValue = regexp.MustCompile(`^[\da-fA-F]*:[\da-fA-F]*:[\da-fA-F:]*$|\[[\da-fA-F:]+\]|[\w.-]+`)

// generalize returns a flag's value without the node's own names and addresses.
func (ms manifests) generalize(value string) string {
	return hostInValue.ReplaceAllStringFunc(strings.TrimPrefix(value, ms.host.Root), func(word string) string {
		if ms.host.HasAddress(strings.Trim(word, "[]")) || strings.EqualFold(word, ms.host.Host.Hostname) || word == ms.plane.Name {
			return "NODE"
		}
		return word
	})
}

// flagDifference is how a manifest differs from another: by the flags that it lacks, and those that only it has or that
// have another value.
type flagDifference struct{ lacking, own []string }

func (d flagDifference) list() []string { return slices.Concat(d.lacking, d.own) }

// compareFlags compares a manifest of this node with one of any node.
func (ms manifests) compareFlags(own controlplane.Manifest, other manifests, theirs controlplane.Manifest) flagDifference {
	names := map[string]bool{}
	for _, f := range slices.Concat(own.Flags, theirs.Flags) {
		names[f.Name] = true
	}
	var d flagDifference
	for _, name := range slices.Sorted(maps.Keys(names)) {
		a, hasOwn := own.Flag(name)
		b, hasTheirs := theirs.Flag(name)
		switch {
		case name == "name" || strings.HasPrefix(name, "initial-cluster"): // These tell how a member joined.
		case !hasOwn:
			d.lacking = append(d.lacking, "--"+name)
		case !hasTheirs, a.Value != b.Value && ms.generalize(a.Value) != other.generalize(b.Value):
			d.own = append(d.own, "--"+name)
		}
	}
	return d
}

// findLast returns what a component without a manifest has last run with; zero if that is unknown.
func (ms manifests) findLast(name string) (controlplane.Manifest, bool) {
	if c, _ := ms.plane.Component(name); c.Last != nil {
		return *c.Last, true
	}
	return controlplane.Manifest{}, false
}

// findVersion returns the image tag of the node's other components; empty if it has none.
func (ms manifests) findVersion() string {
	for _, name := range allComponents {
		if m, _ := ms.plane.Manifest(name); strings.Contains(path.Base(m.Image), ":") && !strings.Contains(m.Image, "@") {
			return m.Image[strings.LastIndex(m.Image, ":")+1:]
		}
	}
	return ""
}
