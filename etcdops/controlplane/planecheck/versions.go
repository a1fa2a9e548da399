package planecheck

import (
	"regexp"
	"slices"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/internal/sideeffect"
)

// This file keeps a fix from upgrading or downgrading a node, as copying from a peer would in the middle of an upgrade.

var imageVersion = regexp.MustCompile(`^[^@]*:v?((\d+)\.\d+)(?:[.@-]|$)`)

// parseMinor returns the minor and the major version in an image's tag, such as 1.34 and 1; empty if it has none.
func parseMinor(image string) (minor, major string) {
	if found := imageVersion.FindStringSubmatch(image); found != nil {
		return found[1], found[2]
	}
	return "", ""
}

// listMinors returns the minor versions of Kubernetes on the node, without that of one component. The tag of an image that
// the node lacks may be a typo, and does not count.
func (ms manifests) listMinors(except string) []string {
	var minors []string
	for _, name := range allComponents {
		m, _ := ms.plane.Manifest(name)
		if minor, _ := parseMinor(m.Image); minor != "" && name != except && !slices.Contains(ms.plane.Details.WithoutImage, name) {
			minors = append(minors, minor)
		}
	}
	slices.Sort(minors)
	return slices.Compact(minors)
}

// changesMinor reports whether a component gets another minor version with a peer's image. own is its image so far, if
// that is known.
func (ms manifests) changesMinor(name, own string, peer manifests) bool {
	theirs, _ := peer.plane.Manifest(name)
	next, nextMajor := parseMinor(theirs.Image)
	was, wasMajor := parseMinor(own)
	others := ms.listMinors(name)
	switch {
	case next == "" || was == next:
		return false
	case name != controlplane.Etcd && len(others) > 0:
		return !slices.Equal(others, []string{next})
	case wasMajor == nextMajor: // Once all members have a minor version of etcd, none starts with an older one.
		return true
	}
	// kubeadm upgrades etcd together with Kubernetes.
	return len(others) > 0 && len(peer.listMinors(name)) > 0 && !slices.Equal(others, peer.listMinors(name))
}

// declareVersion returns the side effect of giving a component a peer's image, if it has one.
func (ms manifests) declareVersion(name, own string, peer manifests) []sideeffect.Effect {
	if !ms.changesMinor(name, own, peer) {
		return nil
	}
	theirs, _ := peer.plane.Manifest(name)
	next, _ := parseMinor(theirs.Image)
	return []sideeffect.Effect{sideeffect.New(sideeffect.MinorVersion, ms.plane.Name, "version", "name", name, "version", next, "peer", peer.plane.Name)}
}
