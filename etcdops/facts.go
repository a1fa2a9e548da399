// Package etcdops declares what is known about a cluster: the Facts that package collect reads from the nodes, and the
// Verdict that package diagnosis makes of them. Both are plain data without secrets, which plans and bundles store.
package etcdops

import (
	"fmt"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/network/netprobe"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/internal/lists"
)

// Facts is everything that is known about a cluster at one moment. It is plain
// data without secrets: a plan stores the Facts it was made from. What could
// not be learnt is absent and has an Error beside it, never a default.
type Facts struct {
	Config      nodeops.Config `json:"config"`
	CollectedAt time.Time      `json:"collected_at"` // the operator's clock
	Took        Millis         `json:"took_ms"`
	// LoginTook is the part of Took until the last reachable node was connected.
	LoginTook Millis              `json:"login_ms,omitempty"`
	Nodes     []nodeops.NodeFacts `json:"nodes"` // in the order of the cluster file
	// Members is the membership: the union of what members and data say, in
	// the order of the nodes, members without a node last.
	Members []nodeops.Member `json:"members"`
	// MembersFrom says how Members was learnt: "linearizable" (quorum
	// confirmed), "local" (one member's own view), "peer" (the peer port of a
	// member without quorum), "data" (a stopped member's files), "env" (only the env files' initial cluster).
	MembersFrom string `json:"members_from"`
	// HashRevision is the revision at which the nodes' Hash was taken; 0 when
	// no common one could be asked for.
	HashRevision int64 `json:"hash_revision"`
	// FullBackup is the snapshot of the newest full backup on the operator's machine. Only blank nodes need one.
	FullBackup string `json:"full_backup,omitempty"`
	// FullBackupContinued means that a WAL archive beside it may have later writes.
	FullBackupContinued bool `json:"full_backup_continued,omitempty"`
	// Namespaces are those that etcd serves. They are read only where a verdict cannot tell whose Kubernetes that is.
	Namespaces []Namespace `json:"namespaces,omitempty"`
	// Kubernetes is what its parts say of themselves in etcd.
	Kubernetes KubernetesFacts `json:"kubernetes,omitzero"`
	// Auth is the state of etcd's users and roles.
	Auth AuthFacts `json:"auth,omitzero"`
	// Usage is what fills the database, where the quota is reached or near.
	Usage UsageFacts `json:"usage,omitzero"`
	// ControlPlane describes the layers of Kubernetes on the nodes; zero in the facts that a run collects.
	ControlPlane controlplane.Facts `json:"control_plane,omitzero"`
	// StarVault is the state of StarVault's servers; zero without them, and in the facts that a run collects.
	StarVault starvault.Cluster `json:"starvault,omitzero"`
	// Network is zero unless a member may be cut off, and in the facts that a run collects.
	Network netprobe.Facts `json:"network,omitzero"`
	// Copies are all copies of the data, where they were looked for.
	Copies CopiesFacts `json:"copies,omitzero"`
	// Stops are the times at which earlier runs stopped etcd, the oldest first. They are read only while a member is stopped.
	Stops []RunStop `json:"stops,omitempty"`
	// EndedHolders are the runs that keep etcd stopped on a node, and that nobody can resume.
	EndedHolders []string `json:"ended_holders,omitempty"`
	// Encryption is whether the API servers can read the data of a restore or a salvage. Only a plan's facts have it.
	Encryption encryption.Check `json:"encryption,omitzero"`
}

// Millis is a duration in milliseconds in JSON.
type Millis int64

// NodeByName finds a node's facts.
func (f Facts) NodeByName(name string) (nodeops.NodeFacts, bool) {
	return lists.Find(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Node == name })
}

// OtherEtcd are the units of further etcd that the machines start, which this is not about.
func (f Facts) OtherEtcd() []string {
	var units []string
	for _, n := range f.Nodes {
		for _, unit := range n.OtherEtcd {
			units = lists.AppendNew(units, unit)
		}
	}
	return units
}

// Unit is the unit of the etcd that this is about.
func (f Facts) Unit() string {
	for _, n := range f.Nodes {
		if n.Unit != "" {
			return n.Unit
		}
	}
	return nodeops.Host{Config: f.Config}.Unit()
}

// HeldByGone reports whether a run of novatui keeps etcd from starting on a node and cannot be resumed: it has
// ended, or no node has a copy of it. A node that cannot be seen may have one.
func (f Facts) HeldByGone(n nodeops.NodeFacts) bool {
	run := n.Service.HeldBy
	if slices.Contains(f.EndedHolders, run) {
		return true
	}
	return n.Service.HeldByUs && !slices.ContainsFunc(f.Nodes, func(o nodeops.NodeFacts) bool {
		return !o.Reachable || slices.ContainsFunc(o.Runs, func(dir string) bool { return run == "" || strings.HasPrefix(run, path.Base(dir)) })
	})
}

// MemberOf finds the member that belongs to a node.
func (f Facts) MemberOf(node string) (nodeops.Member, bool) {
	return lists.Find(f.Members, func(m nodeops.Member) bool { return m.Node == node && node != "" })
}

// DefaultBump is how far revisions are moved forward at least by a restore, so that the
// watchers of Kubernetes never see time go back: etcd's documentation takes
// 1 000 000 000 as more than a week at 1500 writes a second
// (op-guide/recovery.md, "Restoring with revision bump").
const DefaultBump = 1_000_000_000

// BumpAfter is ChooseBump for a source whose revision is unknown.
func BumpAfter(f Facts) int64 { return ChooseBump(f, 0) }

// ChooseBump returns what a restore adds to the revision of its source. The source may have been restored before: with
// the same number the cluster would begin where it did then, and watchers would wait for ever for the revisions that it
// had reached since. So the number grows with the time, faster than any etcd writes. It also takes the source beyond
// every revision that a member still reports.
func ChooseBump(f Facts, source int64) int64 {
	const aSecond = etcddb.BumpUnit
	since := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	bump := max(DefaultBump, aSecond*int64(f.CollectedAt.Sub(since)/time.Second))
	for _, n := range f.Nodes {
		if lead := min(n.Endpoint.Revision, MaxRevision) - source; lead > 0 {
			bump = max(bump, (lead/etcddb.BumpUnit+1)*etcddb.BumpUnit+DefaultBump)
		}
	}
	return bump
}

// MaxRevision is the highest at which a restored cluster may begin, with ages of writes left. etcdutl adds a bump without
// a check, and etcd crashes at every start on a revision that has overflowed.
const MaxRevision = math.MaxInt64 - 1e15

// WithEtcdctl adds two arguments to those of a message: "etcdctl" is the EtcdctlLine of a healthy voter, and "via" its
// node. It prefers the leader, to which a promotion has to go. Without a healthy voter it adds nothing.
func (f Facts) WithEtcdctl(pairs ...any) []any {
	var via *nodeops.NodeFacts
	for i, n := range f.Nodes {
		e := n.Endpoint
		if n.Reachable && e.Healthy && !e.Learner && (via == nil || e.IsLeader()) {
			via = &f.Nodes[i]
		}
	}
	if via == nil {
		return pairs
	}
	return append(slices.Clone(pairs), "etcdctl", nodeops.Host{Config: f.Config, Facts: *via}.EtcdctlLine(), "via", via.Node)
}

// Host gives the builders for a node of the cluster.
func (f Facts) Host(node string) (nodeops.Host, error) {
	n, ok := f.NodeByName(node)
	if !ok {
		return nodeops.Host{}, fmt.Errorf("node %q is not in the facts", node)
	}
	return nodeops.Host{Config: f.Config, Facts: n}, nil
}
