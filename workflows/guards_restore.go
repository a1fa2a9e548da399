package workflows

import (
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
)

// restoreWhileQuorum: while quorum holds, or the Kubernetes API answers, a full
// restore throws away what the cluster still has. The vendor's runbooks forbid it too.
func (w *world) restoreWhileQuorum() rule {
	return rule{"restore-while-quorum", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		if w.notTheirs() {
			return pass(msg.M("guard.restore-while-quorum.not-theirs"))
		}
		if w.request.Procedure == etcdops.ProcedurePractice {
			return pass(msg.M("guard.practice.copy")) // mayPractise decides
		}
		if v.Quorum.Holds && v.Quorum.Healthy < v.Quorum.Needed { // Members that were not seen make up the quorum.
			return typed(msg.M("plane.guard.holds-unseen"))
		}
		if v.Quorum.Holds {
			return typed(msg.M("guard.restore-while-quorum.holds", "healthy", v.Quorum.Healthy, "needed", v.Quorum.Needed))
		}
		for _, n := range f.Nodes {
			if n.Readyz.OK {
				return typed(msg.M("guard.restore-while-quorum.api", "node", n.Node)).on("%s", n.Readyz.Answer)
			}
		}
		return pass(msg.M("guard.restore-while-quorum.pass"))
	}}
}

// mayBeSound reports whether a silent member has data of which nothing proves that
// they are of no use: a member that fails for a reason that nobody understands may
// hold everything.
func mayBeSound(m etcdops.MemberVerdict, n etcdops.NodeFacts) bool {
	return n.Reachable && !n.Endpoint.Answers && (m.Sound || !m.SoundKnown && !n.LacksLog())
}

// snapshotTrusted: whoever can write the file that a cluster is restored from owns the
// cluster. Its checksum proves nothing, because he can make that as well. Typed and no
// block for good: a snapshot that an engineer has just copied to /tmp looks the same.
func (w restoring) snapshotTrusted() rule {
	return rule{"snapshot-trusted", func(etcdops.Facts, etcdops.Verdict) ruling {
		for _, s := range w.base.Snapshots {
			if s.Doubt.Reason != "" {
				return typed(msg.M("guard.snapshot-trusted.block", "node", s.Node, "path", s.Path, "why", s.Doubt.Message())).
					on("%s %s %s", s.Doubt.Reason, s.Doubt.Path, s.Doubt.Who)
			}
		}
		return pass(msg.M("guard.snapshot-trusted.pass"))
	}}
}

// snapshotSound: hash present and right (computed by us: snapshot status does
// not check it), readable, revision and keys above zero.
func (w restoring) snapshotSound() rule {
	return rule{"snapshot-sound", func(etcdops.Facts, etcdops.Verdict) ruling {
		for _, s := range w.base.Snapshots {
			at := []any{"node", s.Node, "path", s.Path}
			earlier, failed := w.base.Facts.Copies.FindFailure(s.Node, s.Path)
			listed, _ := fromFile(s.Node, s.Path)(w.base.Facts)
			switch {
			case !s.Why.Zero():
				return block(s.Why).on("%s", s.Error)
			case s.Error != "":
				return block(msg.M("guard.snapshot-sound.unreadable", at...)).on("%s", s.Error)
			case s.Hash == etcdops.HashBad:
				return block(msg.M("guard.snapshot-sound.hash", at...))
			case s.Revision <= 0 || s.TotalKeys <= 0:
				return block(msg.M("guard.snapshot-sound.empty", at...)).on("revision %d, %d keys", s.Revision, s.TotalKeys)
			case listed.Empty:
				return typed(msg.M("guard.snapshot-sound.no-objects", at...))
			case failed && (s.Hash != etcdops.HashMissing || s.CopiedDB):
				return typed(msg.M("guard.snapshot-sound.failed", append(at, "run", earlier.Run)...))
			case s.Hash == etcdops.HashMissing:
				// A truncated snapshot has lost its hash too: only a file whose
				// size says that it never had one may be overridden.
				if !s.CopiedDB {
					return block(msg.M("guard.snapshot-sound.truncated", at...)).on("%d bytes", s.SizeBytes)
				}
				if s.Own { // etcd would start on it without a checksum too
					return warn(msg.M("guard.snapshot-sound.own", at...))
				}
				return typed(msg.M("guard.snapshot-sound.nohash", at...))
			}
		}
		return pass(msg.M("guard.snapshot-sound.pass"))
	}}
}

// snapshotSame: every node gets the same file. Different files give members
// that all look healthy and hold different data (measured; kubernetes#89595).
func (w restoring) snapshotSame() rule {
	return rule{"snapshot-same", func(etcdops.Facts, etcdops.Verdict) ruling {
		for _, s := range w.base.Snapshots {
			if first := w.base.Snapshots[0]; s.ContentSHA256 != first.ContentSHA256 {
				return block(msg.M("guard.snapshot-same.block", "node", s.Node, "path", s.Path, "other_node", first.Node, "other_path", first.Path)).
					on("sha256 %s / %s", s.ContentSHA256, first.ContentSHA256)
			}
		}
		return pass(msg.M("guard.snapshot-same.pass"))
	}}
}

// snapshotFits: the versions that the vendor's file name tells are one for all
// snapshots on the nodes (the vendor binds a restore to the same patch version of
// the platform), and the etcd that wrote it is not newer than the binaries.
func (w restoring) snapshotFits() rule {
	return rule{"snapshot-fits", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, s := range w.base.Snapshots {
			for _, n := range f.Nodes {
				if !runs(n.Versions.Etcd, s.Version) {
					return typed(msg.M("guard.snapshot-fits.newer", "node", n.Node, "snapshot", s.Version, "etcd", n.Versions.Etcd))
				}
			}
			named, ok := etcdops.ParseSnapshotName(path.Base(s.Path))
			if s.Own || w.operated() {
				continue // it is this cluster's, as of now; or same-release compares
			}
			if !ok {
				return warn(msg.M("guard.snapshot-fits.unnamed", "path", s.Path))
			}
			for _, other := range newestSnapshots(f) {
				if other.NovaVersion != "" && (other.NovaVersion != named.NovaVersion || other.KubernetesVersion != named.KubernetesVersion) {
					return typed(msg.M("guard.snapshot-fits.platform", "path", s.Path, "newest", other.Path))
				}
			}
		}
		return pass(msg.M("guard.snapshot-fits.pass"))
	}}
}

// snapshotOurs: not of another cluster as far as can be known. A snapshot holds
// the members of the cluster that it was taken from; restored into another one
// it serves that one's API the wrong objects. Of a cluster that moved to other
// machines no address is left, therefore typed and no block for good.
func (w restoring) snapshotOurs() rule {
	return rule{"snapshot-ours", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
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
		for _, s := range w.base.Snapshots {
			known := slices.ContainsFunc(s.PeerURLs, func(u string) bool {
				p, err := url.Parse(u)
				return err == nil && ours[p.Host]
			})
			switch {
			case len(s.PeerURLs) == 0:
				return warn(msg.M("guard.snapshot-ours.unknown", "path", s.Path))
			case !known:
				return typed(msg.M("guard.snapshot-ours.foreign", "path", s.Path, "peers", s.PeerURLs)).on("peer URLs %s", strings.Join(s.PeerURLs, ", "))
			}
		}
		return pass(msg.M("guard.snapshot-ours.pass"))
	}}
}

// runs reports whether etcd of release etcd starts on data of storage version
// stored; true where either is unknown.
func runs(etcd, stored string) bool {
	e, ok := etcdops.ParseVersion(etcd)
	s, ok2 := etcdops.ParseVersion(stored)
	return !ok || !ok2 || etcdops.RunsDataOf(e, s)
}

// newestSnapshots gives the newest vendor-named snapshot of each node: the
// best that the nodes tell of the platform's present version.
func newestSnapshots(f etcdops.Facts) []etcdops.SnapshotFile {
	var newest []etcdops.SnapshotFile
	for _, n := range f.Nodes {
		named := slices.DeleteFunc(slices.Clone(n.Snapshots), func(s etcdops.SnapshotFile) bool { return s.NovaVersion == "" || !s.Trusted() })
		if len(named) > 0 {
			newest = append(newest, slices.MaxFunc(named, func(a, b etcdops.SnapshotFile) int { return a.TakenAt.Compare(b.TakenAt) }))
		}
	}
	return newest
}

// reconciler: something else than the service may start what we stop on these nodes. A second
// manifest in the kubelet's folder surely does, on whatever data it finds (docs/etcd.md).
func (w *world) reconciler(nodes []string) rule {
	return rule{"reconciler", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		off := w.apiOffFor()
		for _, n := range factsOn(f, nodes) {
			if n.Service.Rival != "" {
				return block(msg.M("guard.reconciler.rival", "node", n.Node, "path", n.Service.Rival, "of", "etcd"))
			}
			for _, p := range n.Plane {
				if p.Rival != "" && slices.Contains(off, n.Node) && (p.Name == etcdops.APIServerName || slices.Contains(w.watchersToo(), p.Name)) {
					return block(msg.M("guard.reconciler.rival", "node", n.Node, "path", p.Rival, "of", p.Name))
				}
			}
			if n.Service.Missing && len(n.Running) > 0 {
				return warn(msg.M("guard.reconciler.warn", "node", n.Node, "unit", n.Service.Name))
			}
		}
		return pass(msg.M("guard.reconciler.pass"))
	}}
}

// startable: the platform must be able to stop etcd and to start it again. A procedure that
// founds a new cluster leaves machines out that have no etcd. Typed, because what was not found
// there may lie on a disk that is not mounted, and be newer than what the cluster is founded on.
func startable(nodes []string, founds bool) rule {
	return rule{"startable", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		var anew []string
		for _, node := range nodes {
			switch n, _ := f.NodeByName(node); {
			case f.SetUpAgain(n):
				anew = append(anew, node)
			case n.Service.Copies != "":
				return block(msg.M("guard.startable.copies", "node", node, "paths", n.Service.Copies))
			case n.Service.Unsupervised:
				return block(msg.M("guard.startable.kubelet", "node", node))
			}
		}
		switch {
		case len(anew) == 0:
			return pass(msg.M("guard.startable.pass"))
		case founds && len(anew) < len(nodes):
			return typed(msg.M("guard.startable.left-out", "nodes", anew))
		}
		return block(msg.M("guard.startable.new-machine", "nodes", anew))
	}}
}

// oldMajorityDead: nothing is restored or forced while an old majority could
// be alive. Hosts that answer are stopped and proved stopped by the procedure
// itself; one that does not answer counts as alive until somebody has switched it
// off, and one that does answer is alive. Of those that are gone goneForGood asks.
func oldMajorityDead(gone []string) rule {
	return rule{"old-majority-dead", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		nodes := slices.DeleteFunc(slices.Clone(f.Nodes), func(n etcdops.NodeFacts) bool { return slices.Contains(gone, n.Node) })
		for _, n := range nodes {
			if !n.Reachable && !n.Silent() {
				return block(msg.M("guard.old-majority-dead.alive", "node", n.Node, "why", n.WhyNot()))
			}
		}
		for _, n := range nodes {
			if !n.Reachable {
				return typed(msg.M("guard.old-majority-dead.block", "node", n.Node))
			}
		}
		for _, m := range f.Members {
			if m.Node == "" {
				return typed(msg.M("guard.old-majority-dead.stranger", "member", memberLabel(m))).on("%v", m.PeerURLs)
			}
		}
		return pass(msg.M("guard.old-majority-dead.pass"))
	}}
}

// survivorThere: a salvage needs a member whose data are there and known to be
// whole: one that answers without quorum, or (runs false) one that does not.
func survivorThere(node string, runs bool) rule {
	return rule{"survivor", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		if ahead, ok := diagnosis.Ahead(f); v.Quorum.Holds && (!ok || ahead.Node != node) {
			return block(msg.M("guard.survivor.quorum"))
		}
		n, _ := f.NodeByName(node)
		switch {
		case node == "" && !slices.ContainsFunc(f.Nodes, func(n etcdops.NodeFacts) bool { return n.Reachable }):
			return block(msg.M("guard.survivor.unseen"))
		case node == "":
			one := func(node string) bool { return couldRestart(f, v, node) }
			return block(msg.M("guard.survivor.none", "restart", slices.ContainsFunc(downNodes(v), one)))
		case runs && !n.Endpoint.Answers:
			return block(msg.M("guard.survivor.silent", "node", node))
		case slices.Contains(n.Endpoint.Alarms, "CORRUPT"):
			return block(msg.M("guard.survivor.corrupt", "node", node))
		case runs:
			return pass(msg.M("guard.survivor.pass", "node", node, "revision", n.Endpoint.Revision))
		}
		return pass(msg.M("guard.survivor.stopped", "node", node))
	}}
}

// unreadMembers guards a salvage: which member has the newest data is only known when the
// logs of all were read. A log of another cluster does not count, however far it goes.
func unreadMembers(source string) rule {
	return rule{"newest-read", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		from, _ := f.NodeByName(source)
		others := diagnosis.LeftOut(f)
		for _, m := range v.Members {
			n, _ := f.NodeByName(m.Node)
			if m.Node == source || !mayBeSound(m, n) || slices.Contains(others, m.Node) || comparable(n, from) && !n.Log.Newer(from.Log) {
				continue
			}
			return typed(msg.M("guard.newer-data-exists.stopped", "member", m.Member.Name, "node", m.Node)).on("%s", logsText(n, from))
		}
		return pass(msg.M("guard.newest-read.pass"))
	}}
}

// comparable reports whether the logs of two nodes tell whose data are newer.
func comparable(a, b etcdops.NodeFacts) bool {
	return a.Log.Known() && b.Log.Known() && a.Log.ClusterID == b.Log.ClusterID
}

func logsText(nodes ...etcdops.NodeFacts) string {
	var ends []string
	for _, n := range nodes {
		if n.Log.Known() {
			ends = append(ends, fmt.Sprintf("%s: cluster %s, term %d, index %d", n.Node, n.Log.ClusterID, n.Log.Term, n.Log.Index))
		} else {
			ends = append(ends, n.Node+": log not read")
		}
	}
	return strings.Join(ends, "; ")
}

// newestLog is asked once everything is stopped: between the plan and now a member may
// have come up and gone on. Only what is seen to be newer blocks here.
func newestLog(source string) rule {
	return rule{"newest-read", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		from, _ := f.NodeByName(source)
		for _, m := range v.Members {
			n, _ := f.NodeByName(m.Node)
			if m.Node != source && mayBeSound(m, n) && comparable(n, from) && n.Log.Newer(from.Log) {
				return typed(msg.M("guard.newest-read.newer", "member", m.Member.Name, "node", m.Node, "source", source)).on("%s", logsText(n, from))
			}
		}
		return pass(msg.M("guard.newest-read.pass"))
	}}
}
