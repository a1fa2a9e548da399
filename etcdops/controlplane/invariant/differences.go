package invariant

import (
	"bytes"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
)

// sharedFiles lists the settings whose files are the same on all nodes.
var sharedFiles = []string{
	"--client-ca-file", "--requestheader-client-ca-file", "--etcd-cafile", "--trusted-ca-file", "--peer-trusted-ca-file",
	"--cluster-signing-key-file", "--service-account-key-file", "--service-account-signing-key-file", "--service-account-private-key-file",
}

// IsShared reports whether a reference is to a file that all nodes have alike, and that cannot be issued anew.
func IsShared(r controlplane.Reference) bool {
	return r.Holds == controlplane.ContentCA || slices.Contains(sharedFiles, r.Setting.Name)
}

// place is a setting, or a whole file, on any node.
type place struct{ path, setting string }

// value is what a node has at a place. In comparable, the node's own name and addresses are blanked out.
type value struct{ shown, comparable string }

var hostInValue = regexp.MustCompile(`[\w.-]+`)

// listValues returns the images and flags of the node's manifests, and the keys in its shared files.
func (n *node) listValues() map[place]value {
	values := map[place]value{}
	blank := func(word string) string {
		if n.host.HasAddress(word) || n.hasName(word) || word == n.Name {
			return "NODE"
		}
		return word
	}
	for _, component := range controlplane.StaticPods() {
		m, ok := n.findManifest(component)
		if !ok {
			continue
		}
		values[place{m.Path, "image"}] = value{m.Image, m.Image}
		for _, flag := range m.Flags {
			// These tell how a member joined, and are not read again.
			if flag.Name != "name" && !strings.HasPrefix(flag.Name, "initial-cluster") {
				values[place{m.Path, "--" + flag.Name}] = value{"=" + flag.Value, "=" + hostInValue.ReplaceAllStringFunc(flag.Value, blank)}
			}
		}
	}
	for _, r := range n.references {
		if keys := n.read(r).publicKeys; slices.Contains(sharedFiles, r.Setting.Name) && len(keys) > 0 && len(keys[0]) >= 8 {
			id := "key " + string(keys[0][:8])
			values[place{path: r.Path}] = value{id, id}
		}
	}
	return values
}

// compareNodes returns where a node differs from all its peers, of which it takes two to make that odd.
func (c *cluster) compareNodes() map[string][]etcdops.Difference {
	values, places := make([]map[place]value, len(c.nodes)), map[place]bool{}
	for i, n := range c.nodes {
		values[i] = n.listValues()
		for p := range values[i] {
			places[p] = true
		}
	}
	differences := map[string][]etcdops.Difference{}
	for _, p := range slices.SortedFunc(maps.Keys(places), func(a, b place) int { return strings.Compare(a.path+a.setting, b.path+b.setting) }) {
		groups := map[string][]int{}
		for i := range c.nodes {
			// A flag can be absent from a manifest. A manifest or a file that is absent is not compared.
			if _, hasManifest := values[i][place{p.path, "image"}]; hasManifest || values[i][p] != (value{}) {
				groups[values[i][p].comparable] = append(groups[values[i][p].comparable], i)
			}
		}
		bySize := slices.SortedFunc(maps.Values(groups), func(a, b []int) int { return len(a) - len(b) })
		if len(bySize) != 2 || len(bySize[0]) != 1 || len(bySize[1]) < 2 {
			continue
		}
		odd, usual := bySize[0][0], bySize[1][0]
		name := c.nodes[odd].Name
		differences[name] = append(differences[name], etcdops.Difference{
			Path: p.path, Setting: p.setting, Value: values[odd][p].format(), Peer: c.nodes[usual].Name, PeerValue: values[usual][p].format(),
		})
	}
	return differences
}

func (v value) format() string {
	switch v.shown {
	case "":
		return "(unset)"
	case "=":
		return "(set)"
	}
	return strings.TrimPrefix(v.shown, "=")
}

// acquitShared takes from the suspects each shared file that a peer has too, and gets along with. Without that, a CA that
// was put back would be blamed for all the certificates which another one has signed meanwhile.
func (c *cluster) acquitShared(violations []violation) []violation {
	if !c.together || len(violations) == 0 {
		return violations
	}
	values := map[string]map[place]value{}
	for _, n := range c.nodes {
		values[n.Name] = n.listValues()
	}
	isVouchedFor := func(s Suspect) bool {
		own := values[s.Node][place{path: s.Path}]
		return s.Setting == "" && own != (value{}) && slices.ContainsFunc(c.nodes, func(peer *node) bool {
			return peer.Name != s.Node && values[peer.Name][place{path: s.Path}] == own && c.find(s.Node).hasSameCerts(peer, s.Path) &&
				!slices.ContainsFunc(violations, func(v violation) bool { return v.isWithin(peer.Name) })
		})
	}
	acquitted := slices.Clone(violations)
	for i, v := range violations {
		if rest := slices.DeleteFunc(slices.Clone(v.suspects), isVouchedFor); len(rest) > 0 {
			acquitted[i].suspects, acquitted[i].parties = rest, v.suspects
		}
	}
	return acquitted
}

func (v violation) isWithin(node string) bool {
	return !slices.ContainsFunc(v.suspects, func(s Suspect) bool { return s.Node != node })
}

func (n *node) hasSameCerts(peer *node, file string) bool {
	own, _ := n.File(file)
	theirs, _ := peer.File(file)
	return own.Credentials != nil && theirs.Credentials != nil && slices.EqualFunc(own.Credentials.Certs, theirs.Credentials.Certs, bytes.Equal)
}
