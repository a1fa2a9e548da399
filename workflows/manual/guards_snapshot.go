package manual

import (
	"cmp"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/guard"
)

// listSnapshotGuards returns the checks of what the vendor's restore needs of a snapshot, once one is chosen. Their IDs
// do not begin with "snapshot-": those are asked before a replay too, whose result is another file.
func (p Planner) listSnapshotGuards(seed server) []guard.Rule {
	source, chosen := p.findSnapshot()
	if !chosen || source.Error != "" { // snapshot-sound reports it.
		return nil
	}
	rules := []guard.Rule{requireRestorable(source, seed), requireVersion(source, seed)}
	if p.isRancher() {
		return append(rules, requireToken(source, seed))
	}
	return append(rules, requireAddress(source, seed))
}

// requireRestorable blocks on a file that the vendor's restore would refuse only after everything has been stopped.
func requireRestorable(source nodeops.Snapshot, seed server) guard.Rule {
	return newRule("restore-format", "", func() guard.Result {
		_, extractable := formatExtraction(source, source.Path)
		archive := source.Distro.K0s
		switch {
		case source.Hash == nodeops.HashMissing:
			return guard.Block(msg.M("guard.restore-format.checksum", "product", seed.layout.Title))
		case archive != nil && seed.layout.Family != distro.FamilyK0s:
			return guard.Block(msg.M("guard.restore-format.k0s", "product", seed.layout.Title))
		case archive.Complete():
		case archive != nil && source.Member == "":
			return guard.Block(msg.M("guard.restore-format.incomplete", "missing", archive.Missing))
		case !extractable:
			return guard.Block(msg.M("guard.restore-format.packing", "packing", string(source.Packing)))
		case seed.layout.Family == distro.FamilyK0s:
			return guard.Warn(msg.M("guard.restore-format.bare", "node", seed.Node))
		}
		return guard.Pass(msg.M("guard.restore-format.pass", "product", seed.layout.Title))
	})
}

// requireVersion blocks on a snapshot from a newer release or from another minor version of etcd.
func requireVersion(source nodeops.Snapshot, seed server) guard.Rule {
	return newRule("restore-version", "", func() guard.Result {
		then, knownThen := parseRelease(source.Distro.Release)
		now, knownNow := parseRelease(seed.Distro.Version)
		etcdThen, knownEtcdThen := parseRelease(source.ClusterVersion)
		etcdNow, knownEtcdNow := parseRelease(cmp.Or(seed.Endpoint.Version, seed.Versions.Etcd))
		releases, etcds := knownThen && knownNow, knownEtcdThen && knownEtcdNow
		switch {
		case releases && !now.AtLeast(then.Major, then.Minor, then.Patch):
			return guard.BlockOverridable(msg.M("guard.restore-version.newer", "snapshot", source.Distro.Release, "node", seed.Node, "installed", seed.Distro.Version))
		case etcds && (etcdThen.Major != etcdNow.Major || etcdThen.Minor != etcdNow.Minor):
			return guard.BlockOverridable(msg.M("guard.restore-version.etcd", "snapshot", source.ClusterVersion, "node", seed.Node, "installed", cmp.Or(seed.Endpoint.Version, seed.Versions.Etcd)))
		case !releases, !etcds && then.Minor != now.Minor:
			return guard.Warn(msg.M("guard.restore-version.unknown", "node", seed.Node, "installed", seed.Distro.Version))
		}
		return guard.Pass(msg.M("guard.restore-version.pass", "snapshot", source.Distro.Release, "installed", seed.Distro.Version))
	})
}

// parseRelease parses "v1.34.3+k3s1" as 1.34.3.
func parseRelease(release string) (nodeops.Version, bool) {
	version, _, _ := strings.Cut(strings.TrimPrefix(release, "v"), "+")
	return nodeops.ParseVersion(version)
}

// requireToken blocks where the seed could not decrypt the snapshot's CAs, which it would notice only after replacing
// its data (k3s-io/k3s, pkg/etcd/etcd.go: Reset).
func requireToken(source nodeops.Snapshot, seed server) guard.Rule {
	return newRule("restore-token", reportLostToken, func() guard.Result {
		own, wanted := seed.Distro.EffectiveTokenHash(), source.Distro.TokenHashes
		switch fit := distro.CheckToken(own, wanted); {
		case fit == distro.TokenFits:
			return guard.Pass(msg.M("guard.restore-token.pass", "node", seed.Node, "hash", own))
		case fit == distro.TokenMismatch:
			return guard.Block(msg.M("guard.restore-token.mismatch", "node", seed.Node, "hash", own, "wanted", wanted, "config", seed.Distro.ConfigFile))
		case own == "":
			return guard.BlockOverridable(msg.M("guard.restore-token.missing", "node", seed.Node, "config", seed.Distro.ConfigFile))
		}
		return guard.BlockOverridable(msg.M("guard.restore-token.no-key", "product", seed.layout.Title))
	})
}

// fitsAddress reports whether a snapshot does not name another peer address than the server's.
func fitsAddress(source nodeops.Snapshot, s server) bool {
	archive := source.Distro.K0s
	return !archive.Complete() || archive.PeerAddress == "" || archive.PeerAddress == s.Distro.NodeIP
}

// requireAddress blocks where k0s would give the member another address than the node's. It takes that from the
// archive's config (k0sproject/k0s, pkg/backup/etcd_unix.go).
func requireAddress(source nodeops.Snapshot, seed server) guard.Rule {
	return newRule("restore-address", reportOtherAddress, func() guard.Result {
		archive := source.Distro.K0s
		switch {
		case !fitsAddress(source, seed):
			return guard.Block(msg.M("guard.restore-address.block", "address", archive.PeerAddress))
		case archive.Complete() && archive.PeerAddress == "" && seed.layout.ConfiguredIP(seed.Distro) != "":
			return guard.Warn(msg.M("guard.restore-address.default", "node", seed.Node, "address", seed.Distro.NodeIP))
		}
		return guard.Pass(msg.M("guard.restore-address.pass", "node", seed.Node, "address", seed.Distro.NodeIP))
	})
}
