package etcdops

import (
	"slices"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// The values of Facts.MembersFrom.
const (
	FromLinearizable = "linearizable"
	FromLocal        = "local"
	FromPeer         = "peer"
	FromData         = "data"
	FromEnv          = "env"
)

// etcd reads --initial-cluster only at a member's first start, so it is outdated wherever a node was ever replaced.
// While no member responds, the member list comes from the data.

// StoredMembers is the member list in the raft snapshot and the WAL of a stopped member.
type StoredMembers struct {
	Members []etcddb.ListedMember `json:"members"`
	// MemberID is that of the WAL. The list is outdated once the node has another.
	MemberID string `json:"member_id"`
}

// FindStoredMembers returns the list in a node's WAL, or else in its database.
func (f Facts) FindStoredMembers(n nodeops.NodeFacts) []etcddb.ListedMember {
	if stored := f.Copies.Stored[n.Node]; len(stored.Members) > 0 && stored.MemberID == n.Log.MemberID {
		return stored.Members
	}
	// A database may lack a learner's promotion (etcd-io/etcd#19557), and may keep the members from before a restore.
	own, _ := f.Copies.Of(n.Node)
	isDoubtful := slices.ContainsFunc(own.Members, func(m etcddb.ListedMember) bool { return m.Learner }) ||
		len(slices.Compact(slices.Sorted(slices.Values(own.PeerURLs)))) < len(own.PeerURLs)
	if own.Condition != etcddb.Whole || isDoubtful {
		return nil
	}
	return own.Members
}

// IsStoredLearner reports whether the WAL of a stopped member has it as a learner, whatever it has become since. etcd
// cannot run alone on such data.
func (f Facts) IsStoredLearner(node string) bool {
	n, _ := f.NodeByName(node)
	return slices.ContainsFunc(f.FindStoredMembers(n), func(m etcddb.ListedMember) bool { return m.Learner && m.ID == n.Log.MemberID })
}
