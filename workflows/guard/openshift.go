package guard

import (
	"path"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/query"
)

// RequireOperators blocks where OpenShift's operators cannot be given a request. What is asked of them has to reach
// them, before anything is done that only they can complete.
func RequireOperators() Rule {
	return Rule{ID: "operators-listen", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		switch {
		case !f.Kubernetes.Operators.Seen:
			return Block(msg.M("openshift.unseen"))
		case len(f.OutOfSpace()) > 0:
			return Block(msg.M("guard.operators-listen.quota"))
		case !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Endpoint.Healthy && n.Readyz.OK && n.OpenShift.HasOC }):
			return Block(msg.M("guard.operators-listen.block"))
		}
		return Pass(msg.M("guard.operators-listen.pass"))
	}}
}

// RequireQuorumGuard blocks while OpenShift's quorum guard is off. Without it the operator may restart a member
// while another one is down. Overridable, because a colleague may have switched it off for the very repair that this
// run completes.
func RequireQuorumGuard() Rule {
	return Rule{ID: "quorum-guard", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		switch o := f.Kubernetes.Operators; {
		case !o.Seen:
			return Warn(msg.M("openshift.unseen"))
		case o.GuardOff:
			return BlockOverridable(o.GuardLeftOff())
		}
		return Pass(msg.M("guard.quorum-guard.pass"))
	}}
}

// RequireNoRollout blocks while an operator is progressing. A rollout brings back a manifest that a run has moved
// away. Overridable, because one may wait for ever for the member that is to be repaired. Without quorum no operator
// can do anything.
func RequireNoRollout() Rule {
	return Rule{ID: "operators-calm", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		if busy := f.Kubernetes.Operators.Progressing; len(busy) > 0 && v.Quorum.Holds {
			return BlockOverridable(msg.M("guard.operators-calm.block", "operators", busy))
		}
		return Pass(msg.M("guard.operators-calm.pass"))
	}}
}

// RequireEncryptionSettled blocks while encryption is being switched. Meanwhile some objects are encrypted and
// others are not. Overridable: such a backup is better than none.
func RequireEncryptionSettled() Rule {
	return Rule{ID: "encryption-settled", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		e := f.Kubernetes.Operators.Encryption
		if len(e.Pending) > 0 {
			return BlockOverridable(msg.M("threat.encrypting", "servers", e.Pending))
		}
		return Pass(e.Message())
	}}
}

// RequireEncryptionChange blocks unless a healthy cluster goes from plain to encrypted, or back. From one cipher to
// the other the operators say "completed" before they have begun, so nothing could be proved.
func RequireEncryptionChange(encrypt bool) Rule {
	return Rule{ID: "encryption-differs", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		e := f.Kubernetes.Operators.Encryption
		switch {
		case v.State != etcdops.ClusterHealthy:
			return Block(msg.M("guard.encryption-differs.ill"))
		case e.Cipher == "":
			return Block(e.Message())
		case e.On() == encrypt:
			return Block(msg.M("guard.encryption-differs.same", "state", e.Message()))
		}
		return Pass(e.Message())
	}}
}

// RequireBackupSource blocks where node cannot run the backup script. It warns where the script has to be forced.
func RequireBackupSource(node string, forced bool) Rule {
	return Rule{ID: "backup-source", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		switch n, _ := f.NodeByName(node); {
		case !n.Reachable || !n.Endpoint.Answers:
			return Block(msg.M("guard.backup-source.none"))
		case !n.OpenShift.Has(nodeops.BackupScript):
			return Block(msg.M("guard.lacks", "node", node, "program", nodeops.BackupScript))
		case n.OpenShift.NoPodman:
			return Block(msg.M("guard.no-podman", "node", node, "script", nodeops.BackupScript))
		case forced:
			return Warn(msg.M("guard.backup-source.forced", "node", node))
		}
		return Pass(msg.M("guard.backup-source.pass", "node", node))
	}}
}

// RequireOwnManifest blocks on a manifest that a restore script has left. A script's pod does not start on data that
// are there, or drops all other members when it does.
func RequireOwnManifest(nodes []string) Rule {
	return Rule{ID: "own-manifest", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		if node := query.FindRestorePod(etcdops.Facts{Nodes: query.Nodes(f, nodes)}); node != "" {
			return Block(msg.M("guard.own-manifest.block", "node", node, "how", msg.M("openshift.do.manifest")))
		}
		return Pass(msg.M("guard.own-manifest.pass"))
	}}
}

// RequireBackupPair checks the archive beside a snapshot. A backup is two files of one time. Without the archive it
// is overridable, because the vendor tells people to keep that elsewhere, and every master can restore the snapshot
// alone.
func RequireBackupPair(s nodeops.Snapshot) Rule {
	return Rule{ID: "one-pair", Evaluate: func(etcdops.Facts, etcdops.Verdict) Result {
		switch p := s.Pair; {
		case len(p.Snapshots) > 1:
			return Block(msg.M("guard.one-pair.several", "folder", path.Dir(s.Path), "node", s.Node, "path", s.Path))
		case p.Archive == "":
			return Warn(msg.M("guard.one-pair.none"))
		case !p.Flaw().Zero():
			return BlockOverridable(p.Flaw())
		case p.Doubt && s.Doubt.Reason == "": // otherwise snapshot-trusted asks
			return BlockOverridable(msg.M("guard.one-pair.doubt", "path", p.Archive))
		}
		return Pass(msg.M("guard.one-pair.pass", "path", s.Pair.Archive))
	}}
}

// RequireSameRelease blocks where a node runs an image that the backup lacks. The vendor supports a restore only
// within one z-stream. Overridable, because his support goes back to a backup after an upgrade that has failed.
func RequireSameRelease(p nodeops.Pair) Rule {
	return Rule{ID: "same-release", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		seen := false
		for _, n := range f.Nodes {
			seen = seen || len(n.OpenShift.Images) > 0
			if other := lists.Without(n.OpenShift.Images, p.Images); len(other) > 0 {
				return BlockOverridable(msg.M("guard.same-release.block", "node", n.Node)).WithFact("%s", other[0])
			}
		}
		if !seen {
			return Warn(msg.M("guard.same-release.unseen"))
		}
		return Pass(msg.M("guard.same-release.pass"))
	}}
}

// RequireBackupKey blocks where an API server has dropped the backup's key. Keys change weekly, and API servers keep
// the last two. No phrase helps: an API server that can read no Secret does not become ready, and without one no
// operator brings the old key back.
func RequireBackupKey(p nodeops.Pair, replacesPlane bool) Rule {
	return Rule{ID: "encryption-keys", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		switch node := query.FindNodeWithoutKey(f, p); {
		case p.Key == "":
			return Pass(msg.M("guard.encryption-keys.open"))
		case replacesPlane:
			return Pass(msg.M("guard.encryption-keys.archive", "key", p.Key))
		case node != "":
			return Block(msg.M("guard.encryption-keys.rotated", "key", p.Key, "node", node, "path", p.Archive))
		}
		return Pass(msg.M("guard.encryption-keys.there", "keys", []string{p.Key}))
	}}
}

// RequireNoStrayFiles blocks on foreign files in the data directory. The script needs the data directory empty, so
// whatever else lies there leaves its place with the data. Overridable: only a person knows whether somebody looks
// for it there.
func RequireNoStrayFiles(node string) Rule {
	return Rule{ID: "only-etcd", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		if n, _ := f.NodeByName(node); len(n.OpenShift.Strays) > 0 {
			return BlockOverridable(msg.M("guard.only-etcd.block", "node", node, "path", n.Data.Path, "names", n.OpenShift.Strays))
		}
		return Pass(msg.M("guard.only-etcd.pass"))
	}}
}

// RequireFirstScriptRun blocks where the restore script has run before. What an earlier run of the script has moved
// away may be the newest data that there are. Overridable, because the run renames them, where the script would
// delete them.
func RequireFirstScriptRun(node string) Rule {
	return Rule{ID: "script-once", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		if n, _ := f.NodeByName(node); n.OpenShift.ScriptRan {
			return BlockOverridable(msg.M("guard.script-once.block", "node", node))
		}
		return Pass(msg.M("guard.script-once.pass"))
	}}
}
