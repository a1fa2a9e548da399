package guard

import (
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/query"
)

// RequireTrustedSnapshot blocks on a file that others than root could have written. Whoever can write the file that
// a cluster is restored from owns the cluster. Its checksum proves nothing, because he can make that as well.
// Overridable and no block for good: a snapshot that an engineer has just copied to /tmp looks the same.
func RequireTrustedSnapshot(snapshots []nodeops.Snapshot) Rule {
	return Rule{ID: "snapshot-trusted", Evaluate: func(etcdops.Facts, etcdops.Verdict) Result {
		for _, s := range snapshots {
			if s.Doubt.Reason != "" {
				return BlockOverridable(msg.M("guard.snapshot-trusted.block", "node", collect.DescribeNode(s.Node), "path", s.Path, "why", s.Doubt.Message())).
					WithFact("%s %s %s", s.Doubt.Reason, s.Doubt.Path, s.Doubt.Who)
			}
		}
		if len(snapshots) > 0 && snapshots[0].Node == etcdops.LocalNode {
			return Pass(msg.M("guard.snapshot-trusted.local"))
		}
		return Pass(msg.M("guard.snapshot-trusted.pass"))
	}}
}

// RequireIntactSnapshot blocks on a damaged or empty snapshot. Hash present and right (computed by us: snapshot
// status does not check it), readable, revision and keys above zero.
func RequireIntactSnapshot(snapshots []nodeops.Snapshot, copies etcdops.CopiesFacts) Rule {
	return Rule{ID: "snapshot-sound", Evaluate: func(etcdops.Facts, etcdops.Verdict) Result {
		for _, s := range snapshots {
			at := []any{"node", s.Node, "path", s.Path}
			earlier, failed := copies.FindFailure(s.Node, s.Path)
			listed, _ := query.FindFile(copies, s.Node, s.Path)
			switch {
			case !s.Why.Zero():
				return Block(s.Why).WithFact("%s", s.Error)
			case s.Error != "":
				return Block(msg.M("guard.snapshot-sound.unreadable", at...)).WithFact("%s", s.Error)
			case s.Hash == nodeops.HashBad:
				return Block(msg.M("guard.snapshot-sound.hash", at...))
			case s.Revision <= 0 || s.TotalKeys <= 0:
				return Block(msg.M("guard.snapshot-sound.empty", at...)).WithFact("revision %d, %d keys", s.Revision, s.TotalKeys)
			case listed.Empty:
				return BlockOverridable(msg.M("guard.snapshot-sound.no-objects", at...))
			case failed && (s.Hash != nodeops.HashMissing || s.CopiedDB):
				return BlockOverridable(msg.M("guard.snapshot-sound.failed", append(at, "run", earlier.Run)...))
			case s.Hash == nodeops.HashMissing:
				// A truncated snapshot has lost its hash too: only a file whose
				// size says that it never had one may be overridden.
				if !s.CopiedDB {
					return Block(msg.M("guard.snapshot-sound.truncated", at...)).WithFact("%d bytes", s.SizeBytes)
				}
				if s.Own { // etcd would start on it without a checksum too
					return Warn(msg.M("guard.snapshot-sound.own", at...))
				}
				return BlockOverridable(msg.M("guard.snapshot-sound.nohash", at...))
			}
		}
		return Pass(msg.M("guard.snapshot-sound.pass"))
	}}
}

// RequireSameSnapshot blocks on snapshots with different content. Every node gets the same file. Different files
// give members that all look healthy and hold different data (measured; kubernetes#89595).
func RequireSameSnapshot(snapshots []nodeops.Snapshot) Rule {
	return Rule{ID: "snapshot-same", Evaluate: func(etcdops.Facts, etcdops.Verdict) Result {
		for _, s := range snapshots {
			if first := snapshots[0]; s.ContentSHA256 != first.ContentSHA256 {
				return Block(msg.M("guard.snapshot-same.block", "node", s.Node, "path", s.Path, "other_node", first.Node, "other_path", first.Path)).
					WithFact("sha256 %s / %s", s.ContentSHA256, first.ContentSHA256)
			}
		}
		return Pass(msg.M("guard.snapshot-same.pass"))
	}}
}

// RequireCompatibleSnapshot blocks on a snapshot of another version. The versions that the vendor's file name tells
// are one for all snapshots on the nodes (the vendor binds a restore to the same patch version of the platform), and
// the etcd that wrote it is not newer than the binaries. ignoreName is for data whose platform is known otherwise.
func RequireCompatibleSnapshot(snapshots []nodeops.Snapshot, ignoreName bool) Rule {
	return Rule{ID: "snapshot-fits", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, s := range snapshots {
			for _, n := range f.Nodes {
				if !canRunData(n.Versions.Etcd, s.Version) {
					return BlockOverridable(msg.M("guard.snapshot-fits.newer", "node", n.Node, "snapshot", s.Version, "etcd", n.Versions.Etcd))
				}
			}
			named, ok := nodeops.ParseSnapshotName(path.Base(s.Path))
			if s.Own || ignoreName {
				continue // it is this cluster's, as of now; or same-release compares
			}
			if !ok {
				return Warn(msg.M("guard.snapshot-fits.unnamed", "path", s.Path))
			}
			for _, other := range findNewestSnapshots(f) {
				if other.NovaVersion != "" && (other.NovaVersion != named.NovaVersion || other.KubernetesVersion != named.KubernetesVersion) {
					return BlockOverridable(msg.M("guard.snapshot-fits.platform", "path", s.Path, "newest", other.Path))
				}
			}
		}
		return Pass(msg.M("guard.snapshot-fits.pass"))
	}}
}

// RequireOwnSnapshot blocks on a snapshot without any peer address of this cluster. Not of another cluster as far as
// can be known. A snapshot holds the members of the cluster that it was taken from; restored into another one it
// serves that one's API the wrong objects. Of a cluster that moved to other machines no address is left, therefore
// overridable and no block for good.
func RequireOwnSnapshot(snapshots []nodeops.Snapshot) Rule {
	return Rule{ID: "snapshot-ours", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		ours := map[string]bool{}
		add := func(urls ...string) {
			for _, u := range urls {
				if p, err := url.Parse(u); err == nil && p.Host != "" {
					ours[p.Host] = true
				}
			}
		}
		for _, m := range f.Members {
			add(m.PeerURLs...)
		}
		for _, n := range f.Nodes {
			add(n.Env.PeerURLs()...)
			for pair := range strings.SplitSeq(n.Env.InitialCluster(), ",") {
				_, u, _ := strings.Cut(pair, "=")
				add(u)
			}
		}
		for _, s := range snapshots {
			known := slices.ContainsFunc(s.PeerURLs, func(u string) bool {
				p, err := url.Parse(u)
				return err == nil && ours[p.Host]
			})
			switch {
			case len(s.PeerURLs) == 0:
				return Warn(msg.M("guard.snapshot-ours.unknown", "path", s.Path))
			case !known:
				return BlockOverridable(msg.M("guard.snapshot-ours.foreign", "path", s.Path, "peers", s.PeerURLs)).WithFact("peer URLs %s", strings.Join(s.PeerURLs, ", "))
			}
		}
		return Pass(msg.M("guard.snapshot-ours.pass"))
	}}
}

// canRunData reports whether etcd of release etcd starts on data of storage version stored; true where either is
// unknown.
func canRunData(etcd, stored string) bool {
	e, ok := nodeops.ParseVersion(etcd)
	s, ok2 := nodeops.ParseVersion(stored)
	return !ok || !ok2 || nodeops.RunsDataOf(e, s)
}

// findNewestSnapshots gives the newest vendor-named snapshot of each node: the best that the nodes tell of the
// platform's present version.
func findNewestSnapshots(f etcdops.Facts) []nodeops.Snapshot {
	var newest []nodeops.Snapshot
	for _, n := range f.Nodes {
		named := slices.DeleteFunc(slices.Clone(n.Snapshots), func(s nodeops.Snapshot) bool { return s.NovaVersion == "" || !s.Trusted() })
		if len(named) > 0 {
			newest = append(newest, slices.MaxFunc(named, func(a, b nodeops.Snapshot) int { return a.TakenAt.Compare(b.TakenAt) }))
		}
	}
	return newest
}
