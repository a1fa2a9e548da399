package planecheck

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/internal/sideeffect"
)

// This file chooses what replaces a missing manifest: a file that was found on the node, or a peer's. Either may have other
// flags than the component ran with, and an API server without --encryption-provider-config stores Secrets in plain text.

// listPatterns returns those of the peers on which a component runs. If some have this node's version, the others are
// left out, because each version has its own flags.
func (n sources) listPatterns(name string, peers []*node) []*node {
	last, _ := n.manifests.findLast(name)
	peers = slices.DeleteFunc(slices.Clone(peers), func(peer *node) bool {
		m, ok := peer.Manifest(name)
		process, _ := peer.Component(name)
		runs := process.Running || name == controlplane.Etcd && peer.host.Endpoint.Healthy
		return peer == n.node || !ok || m.Error != "" || !runs
	})
	if alike := slices.DeleteFunc(slices.Clone(peers), func(peer *node) bool { return n.manifests.changesMinor(name, last.Image, peer.manifests) }); len(alike) > 0 {
		return alike
	}
	return peers
}

// copyManifest returns the actions that give the node a healthy peer's manifest; none if there is no such peer. Of several
// it takes one that needs no consent.
func (n sources) copyManifest(name string) []action.Action {
	var copies []action.Action
	for _, peer := range n.listPatterns(name, n.listHealthyPeers()) {
		m, _ := peer.Manifest(name)
		last, _ := n.manifests.findLast(name)
		if t, translates := n.translateFrom(peer); translates {
			copies = append(copies, action.Action{
				Kind: action.Copy, Path: n.path(n.host.Platform.Traits().Manifest(name)), Peer: peer.Name, Source: m.Path, Script: t.FormatScript(),
				SideEffects: append(n.manifests.declareVersion(name, last.Image, peer.manifests), n.declareCopiedFlags(name, peer)...),
			})
		}
	}
	if len(copies) == 0 {
		return nil
	}
	return []action.Action{slices.MinFunc(copies, func(a, b action.Action) int { return cmp.Compare(len(a.SideEffects), len(b.SideEffects)) }), restartKubelet}
}

// declareCopiedFlags returns the side effect of a copy whose flags are not the component's last ones. Where those are
// unknown, the flags must be the same on all peers, and a file that was found on the node must have no others.
func (n sources) declareCopiedFlags(name string, peer *node) []sideeffect.Effect {
	theirs, _ := peer.Manifest(name)
	declare := func(words, other string, flags []string) []sideeffect.Effect {
		if len(flags) == 0 {
			return nil
		}
		return []sideeffect.Effect{sideeffect.New(sideeffect.ManifestFlags, n.Name, words, "name", name, "peer", peer.Name, "other", other, "flags", flags)}
	}
	if last, isKnown := n.manifests.findLast(name); isKnown {
		return declare("copy-differs-from-last", "", n.manifests.compareFlags(last, peer.manifests, theirs).list())
	}
	if c, _ := n.Component(name); c.Moved != nil {
		if effects := declare("copy-differs-from-file", c.Away, n.manifests.compareFlags(*c.Moved, peer.manifests, theirs).own); effects != nil {
			return effects
		}
	}
	for _, other := range n.listPatterns(name, n.cluster.nodes) {
		m, _ := other.Manifest(name)
		if effects := declare("peers-differ", other.Name, other.manifests.compareFlags(m, peer.manifests, theirs).list()); effects != nil {
			return effects
		}
	}
	return nil
}

// isOutdated reports whether a file that was found in place of a component's manifest cannot be the one that it ran with,
// or has not been read.
func (n sources) isOutdated(c controlplane.Component) bool {
	if c.Moved == nil || c.Moved.Error != "" {
		return true
	}
	if version := n.manifests.findVersion(); version != "" && !strings.Contains(c.Moved.Image, ":"+version) {
		return true
	}
	_, encrypts := c.Moved.Flag("encryption-provider-config")
	if c.Name == controlplane.APIServer && !encrypts && len(n.cluster.facts.ControlPlane.Keys) > 0 {
		return true
	}
	// The last flags alone do not condemn it: a mirror pod misses an edit that was made while no API server served.
	peers := n.listPatterns(c.Name, n.cluster.nodes)
	last, isKnown := n.manifests.findLast(c.Name)
	ranWithIt := isKnown && len(n.manifests.compareFlags(*c.Moved, n.manifests, last).list()) == 0
	return len(peers) > 0 && !ranWithIt && !slices.ContainsFunc(peers, func(peer *node) bool {
		theirs, _ := peer.Manifest(c.Name)
		return len(n.manifests.compareFlags(*c.Moved, peer.manifests, theirs).lacking) == 0
	})
}

// declareMovedFlags returns the side effect of putting back a file that is not outdated, unless all that is known agrees with it.
func (n sources) declareMovedFlags(c controlplane.Component) []sideeffect.Effect {
	declare := func(words string, args ...any) []sideeffect.Effect {
		return []sideeffect.Effect{sideeffect.New(sideeffect.ManifestFlags, n.Name, words, append(args, "name", c.Name, "path", c.Away)...)}
	}
	last, isKnown := n.manifests.findLast(c.Name)
	if flags := n.manifests.compareFlags(*c.Moved, n.manifests, last).list(); isKnown && len(flags) > 0 {
		return declare("moved-differs-from-last", "flags", flags)
	}
	peers := n.listPatterns(c.Name, n.cluster.nodes)
	for _, peer := range peers {
		theirs, _ := peer.Manifest(c.Name)
		if d := n.manifests.compareFlags(*c.Moved, peer.manifests, theirs); len(d.lacking) > 0 || len(d.own) > 0 && !isKnown {
			return declare("moved-differs", "peer", peer.Name, "flags", d.list())
		}
	}
	// Kubernetes' documentation stops a static pod by moving its manifest one directory up. Anywhere else lie backups too.
	if len(peers) == 0 && !isKnown && path.Dir(c.Away) != n.path(path.Dir(manifestDir)) {
		return declare("moved-unverified")
	}
	return nil
}
