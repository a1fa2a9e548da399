package planning

import (
	"cmp"
	"maps"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/workflows/query"
)

// SalvageSource returns the node whose data are salvaged, and whether its member answers: the
// survivor, or else the member that the diagnosis has found to hold the newest
// sound data.
func (in *Input) SalvageSource() (n nodeops.NodeFacts, runs bool) {
	if c, ok := diagnosis.Ahead(in.Facts); ok {
		n := in.Node(c.Node)
		return n, n.Endpoint.Answers
	}
	v := in.Verdict
	recommended := v.Recommended.Procedure == nodeops.ProcedureSalvage && len(v.Recommended.Nodes) > 0
	if n, ok := in.FindSurvivor(); ok && (!recommended || !diagnosis.PassedOver(in.Facts, n.Node)) {
		return n, true
	}
	if recommended {
		n := in.Node(v.Recommended.Nodes[0])
		return n, n.Endpoint.Answers
	}
	if nodes := diagnosis.Newest(in.Facts, v.Members); len(nodes) > 0 {
		return in.Node(nodes[0]), false
	}
	return nodeops.NodeFacts{}, false
}

// FindSurvivor returns the member that answers without a quorum and has the newest
// data: the highest revision, then the highest raft index.
func (in *Input) FindSurvivor() (nodeops.NodeFacts, bool) {
	var best nodeops.NodeFacts
	for _, n := range in.Facts.Nodes {
		e := n.Endpoint
		if m, _ := in.Verdict.MemberOn(n.Node); !e.Answers || e.Learner || m.State == nodeops.StateWrongCluster {
			continue
		}
		if best.Node == "" || e.Revision > best.Endpoint.Revision ||
			e.Revision == best.Endpoint.Revision && e.RaftIndex > best.Endpoint.RaftIndex {
			best = n
		}
	}
	return best, best.Node != ""
}

// SnapshotBytes returns the size of the database in the chosen snapshot, or 0 if there is none.
func (in *Input) SnapshotBytes() (size int64) {
	for _, s := range in.Snapshots {
		size = max(size, s.ContentBytes)
	}
	return size
}

// ChosenCopy returns the copy that is restored from. As long as nobody has chosen one, it is what the diagnosis recommends.
func (in *Input) ChosenCopy(f etcdops.Facts) (etcdops.Copy, bool) {
	node, path := nodepath.Split(in.Verdict.Recommended.Snapshot)
	if len(in.Snapshots) > 0 {
		node, path = in.Snapshots[0].Node, in.Snapshots[0].Path
	}
	return query.FindFile(f.Copies, node, path)
}

// SeedScript returns the OpenShift script that bootstraps the new cluster, and the master on which it runs. Both are
// empty where every master restores for itself.
func (in *Input) SeedScript() (script, node string) {
	if in.Request.Procedure == nodeops.ProcedureSalvage {
		if n, _ := in.SalvageSource(); n.OpenShift.Recent() && !n.Data.MountPoint {
			return nodeops.QuorumScript, n.Node
		}
	}
	if in.Request.Procedure == nodeops.ProcedureRestore && len(in.Snapshots) > 0 && in.scriptRestores(in.Snapshots[0]) {
		return nodeops.RestoreScript, in.Snapshots[0].Node
	}
	return "", ""
}

// UsesScript reports whether an OpenShift script bootstraps the new cluster.
func (in *Input) UsesScript() bool {
	script, _ := in.SeedScript()
	return script != ""
}

// scriptRestores reports whether a snapshot is restored by OpenShift's script, instead of on every master.
func (in *Input) scriptRestores(s nodeops.Snapshot) bool {
	n, f := in.Node(s.Node), in.Facts
	switch {
	case !s.Pair.Whole || s.Archive || s.Hash == nodeops.HashMissing || !n.OpenShift.Has(nodeops.RestoreScript):
		return false
	case n.Data.MountPoint: // the old data stay inside of it, and the script wants it empty
		return false
	case query.FindRestorePod(f) != "": // only the operator writes the right manifest
		return true
	case n.OpenShift.Recent(): // after an earlier restore its step would not reach beyond what watchers have seen
		return query.LastRevision(f) < s.Revision+etcdops.DefaultBump
	}
	// Up to 4.17 the vendor's script takes much longer, and brings back the API server of then, with its keys.
	return len(in.Gone()) > 0 || query.FindNodeWithoutKey(f, s.Pair) != ""
}

// ReplacesPlane reports whether the script puts the whole control plane of the backup on its master.
func (in *Input) ReplacesPlane() bool {
	_, node := in.SeedScript()
	return node != "" && !in.Node(node).OpenShift.Recent()
}

// RenewsNodes reports whether kubelets, network and control plane have to be started anew after the run. The vendor
// asks for it after every restore but that by the script of 4.18 and later.
func (in *Input) RenewsNodes() bool {
	return in.Request.Procedure == nodeops.ProcedureRestore && (!in.UsesScript() || in.ReplacesPlane())
}

// SourceRevision returns the revision that the restored data has at least, or 0 if that is unknown.
func (in *Input) SourceRevision() int64 {
	if len(in.Snapshots) > 0 {
		return max(0, in.Snapshots[0].Revision)
	}
	if in.Request.Procedure == nodeops.ProcedurePractice {
		return query.LastRevision(in.Facts)
	}
	n, _ := in.SalvageSource()
	own, _ := in.Facts.Copies.Of(n.Node)
	return max(0, n.Endpoint.Revision, own.Revision)
}

// RevisionBump returns how far the restore moves revisions on, with the tools of a node.
func (in *Input) RevisionBump(n nodeops.NodeFacts) int64 {
	if _, node := in.SeedScript(); in.Node(node).OpenShift.Bumps {
		return etcdops.DefaultBump
	}
	if in.UsesScript() || !n.Versions.CanBump() {
		return 0
	}
	return cmp.Or(in.Request.Bump, etcdops.DefaultBump)
}

// RestoreEnv returns what a restore writes into the env file of a node: the same everywhere, and
// its own addresses where its machine has new ones.
func (in *Input) RestoreEnv(node string) map[string]string {
	values := in.Node(node).Env.Readdressed(in.Moves())
	maps.Copy(values, etcdconf.Founding(in.RestoredCluster(), in.RestoredToken()))
	return values
}

// RestoredCluster returns the initial cluster of a full restore: every node's member
// by its own env file.
func (in *Input) RestoredCluster() string {
	var parts []string
	for _, n := range in.Facts.Nodes {
		for _, url := range in.ReaddressedEnv(n.Node).PeerURLs() {
			parts = append(parts, n.Env.Name()+"="+url)
		}
	}
	return strings.Join(parts, ",")
}

// RestoredToken returns a cluster token that no member of the old cluster has: with
// the old token and unchanged peer URLs the restored cluster would get the old
// cluster's id, and a stale member would join it (docs/dev/etcd.md, "Which cluster a member
// belongs to").
func (in *Input) RestoredToken() string {
	old := ""
	for _, n := range in.Facts.Nodes {
		if old == "" {
			old = n.Env.Token()
		}
	}
	if old == "" {
		old = "etcd-cluster"
	}
	return etcdconf.RestoredToken(old, in.Request.Tag)
}

// InOtherCluster reports whether a node belongs to another cluster than the one that the run bootstraps: by its
// settings or, where the run does not write them, by its member's ID. The cluster's ID cannot decide it, because a
// restore without some machines keeps the old one.
func (in *Input) InOtherCluster(n nodeops.NodeFacts) (other, known bool) {
	if in.Operated() && in.UsesScript() {
		return false, false // the vendor's script takes a token by chance
	}
	if !in.Node(n.Node).Env.StartsElsewhere() && !in.Operated() {
		return n.Env.Token() != in.RestoredToken(), n.Reachable && n.Env.Exists && n.Env.Error == ""
	}
	return n.Endpoint.MemberID != etcdconf.FounderID(in.ReaddressedEnv(n.Node).PeerURLs(), in.RestoredToken()), n.Endpoint.Answers
}
