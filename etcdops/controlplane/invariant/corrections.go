package invariant

import (
	"net"
	"path"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"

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

// correctPath returns the change to a setting that names a file which is not there, if that is a typo of kubeadm's file for
// the setting. Any other name may be intended, and kubeadm's CA in its place would admit other clients.
func (n *node) correctPath(culprit Suspect) Correction {
	const mostEdits = 2
	for _, r := range n.references {
		isBlamed := culprit.Setting == "" && r.Path == culprit.Path || r.Setting.File == culprit.Path && r.Setting.Name == culprit.Setting
		_, isKubeadms := kubeadmFiles[strings.TrimPrefix(r.Path, n.Root+"/etc/kubernetes/")]
		if usual := n.findKubeadmFile(r); isBlamed && !isKubeadms && usual != "" && usual != r.Path && levenshtein.ComputeDistance(usual, r.Path) <= mostEdits && !n.mayBeRetired(usual, r) {
			return Correction{r.Setting.File, r.Setting.Name, r.Path, usual}
		}
	}
	return Correction{}
}

// mayBeRetired reports whether a missing file may be the successor of kubeadm's, as after the rotation of a key: a peer has
// it, or nothing else on the node uses kubeadm's CA or key any more.
func (n *node) mayBeRetired(usual string, r controlplane.Reference) bool {
	isOnPeer := slices.ContainsFunc(n.listPeers(), func(peer *node) bool {
		f, _ := peer.File(r.Path)
		return f.State == controlplane.FilePresent
	})
	return isOnPeer || IsShared(r) && !slices.ContainsFunc(n.references, func(other controlplane.Reference) bool { return other.Path == usual })
}

// findKubeadmFile returns the file that kubeadm gives a setting; empty if the node does not have it.
func (n *node) findKubeadmFile(r controlplane.Reference) string {
	var name string
	for file, flags := range kubeadmFiles {
		if slices.Contains(flags, r.Setting.Name) {
			name = file
		}
	}
	if r.Holds == controlplane.ContentKubeconfig {
		name = strings.TrimPrefix(r.Reader, "kube-") + ".conf"
	}
	if f, _ := n.File(path.Join(n.Root+"/etc/kubernetes", name)); f.State == controlplane.FilePresent {
		return f.Path
	}
	return ""
}
