package invariant

import (
	"net"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
)

// Correction is the value that the node's other settings and files show a blamed setting to need. It is what is left
// where all nodes have the same mistake.
type Correction struct {
	// File is where the setting stands.
	File, Setting string
	// Old and New are its whole values.
	Old, New string
}

// replacement is a part of a setting's value, and what would end a violation in its place.
type replacement struct{ old, changed string }

// pairDial returns the changes, to either side, after which a dial reaches one of the listeners. An address is only ever
// changed to one that the listener's node has.
func (n *node) pairDial(dialler Suspect, host, port string, listeners []listener) map[Suspect]replacement {
	dialled, isOwn := net.JoinHostPort(host, port), n.resolve(host) == n
	if at := slices.IndexFunc(listeners, func(l listener) bool { return l.accepts(host, l.port) }); at >= 0 {
		l := listeners[at]
		return map[Suspect]replacement{dialler: {dialled, net.JoinHostPort(host, l.port)}, l.portAt: l.replacePort(port)}
	}
	for _, l := range listeners {
		switch isLoopback := net.ParseIP(l.host).IsLoopback(); {
		case l.port != port:
		case isOwn && n.resolve(l.host) == nil:
			return map[Suspect]replacement{l.hostAt: {l.host, host}}
		case n.resolve(host) == nil && n.resolve(l.host) == n && !isLoopback:
			return map[Suspect]replacement{dialler: {dialled, l.String()}}
		}
	}
	return nil
}

func (l listener) replacePort(port string) replacement {
	if l.hostAt != l.portAt {
		return replacement{l.port, port}
	}
	return replacement{l.String(), net.JoinHostPort(l.host, port)}
}

// correctFlag returns the change to a blamed flag on which all its violations agree; zero if there is none.
func (n *node) correctFlag(culprit Suspect, violations []violation) Correction {
	var found []replacement
	for _, v := range violations {
		if r := v.replacements[culprit]; r.changed != "" && !slices.Contains(found, r) {
			found = append(found, r)
		}
	}
	at := slices.IndexFunc(n.Manifests, func(m controlplane.Manifest) bool { return m.Path == culprit.Path })
	if len(found) != 1 || at < 0 {
		return Correction{}
	}
	old := n.Manifests[at].Value(strings.TrimPrefix(culprit.Setting, "--"))
	if strings.Count(old, found[0].old) != 1 {
		return Correction{}
	}
	return Correction{culprit.Path, culprit.Setting, old, strings.Replace(old, found[0].old, found[0].changed, 1)}
}
