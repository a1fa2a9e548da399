package collect

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
	"github.com/novatui/novatui/remote"
)

// lacksMemberList reports whether no member has told its list, on a platform whose config is not kept current.
func lacksMemberList(f etcdops.Facts) bool {
	traits := f.Platform().Traits()
	return slices.Contains([]string{"", etcdops.FromEnv, etcdops.FromData}, f.MembersFrom) && traits.Distro == nil && !traits.Operated
}

// readStoredMembers asks the agents for the lists in the WALs. A node that cannot tell is left out.
func (a *nodeAccess) readStoredMembers(ctx context.Context, f etcdops.Facts) map[string]etcdops.StoredMembers {
	if f.HasHealthyMember() {
		return nil
	}
	lists := make([][]etcddb.ListedMember, len(f.Nodes))
	remote.Each(f.Nodes, func(i int, n nodeops.NodeFacts) (err error) {
		if n.Log.Known() && !n.Endpoint.Answers {
			request := &protocol.Members{WAL: n.WAL.Actual(), Snap: path.Join(n.Data.Actual(), "member/snap")}
			lists[i], err = queryAgent(ctx, a, n, request, callLimits{timeout: copiesLimit, work: readFor, maxOutput: copiesOutput})
		}
		return err
	})
	stored := map[string]etcdops.StoredMembers{}
	for i, n := range f.Nodes {
		if len(lists[i]) > 0 {
			stored[n.Node] = etcdops.StoredMembers{Members: nodeops.CleanMembers(lists[i]), MemberID: n.Log.MemberID}
		}
	}
	return stored
}

// adoptStoredMembers replaces the list from the config by that of the most up-to-date stopped member.
func adoptStoredMembers(f *etcdops.Facts) {
	best, found := chooseListingNode(*f)
	if !found || !lacksMemberList(*f) {
		return
	}
	configured, adopted := envMembers(f.Nodes), *f
	adopted.Members, adopted.MembersFrom = nil, etcdops.FromData
	for _, m := range f.FindStoredMembers(best) {
		// A restored member is stored without a name until it has published one.
		if i := slices.IndexFunc(configured, func(c nodeops.Member) bool { return slices.Equal(c.PeerURLs, m.PeerURLs) }); i >= 0 && m.Name == "" {
			m.Name = configured[i].Name
		}
		adopted.Members = append(adopted.Members, nodeops.Member{ID: m.ID, Name: m.Name, PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs, Learner: m.Learner})
	}
	seatMembers(&adopted)
	// The list may be that of a member which was made a cluster of its own, while the others run where we cannot look.
	dropsUnseen := slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		_, wasListed := f.MemberOf(n.Node)
		_, isListed := adopted.MemberOf(n.Node)
		return !n.Reachable && wasListed && !isListed
	})
	if !dropsUnseen && !dropsQuorum(adopted) {
		*f = adopted
	}
}

// dropsQuorum reports whether nodes that are not in the member list would form a quorum of their own. --force-new-cluster
// leaves that behind, and keeps the cluster ID.
func dropsQuorum(f etcdops.Facts) bool {
	agreeing := map[string]int{}
	for _, n := range f.Nodes {
		ids := nodeops.ListMemberIDs(f.FindStoredMembers(n))
		if _, listed := f.MemberOf(n.Node); !listed && slices.Contains(ids, n.Log.MemberID) {
			list := strings.Join(ids, ",")
			if agreeing[list]++; majority.IsReached(agreeing[list], len(ids)) {
				return true
			}
		}
	}
	return false
}

// chooseListingNode returns the node with the newest member list of the cluster that most nodes' data belongs to. There
// is none where two clusters have as many.
func chooseListingNode(f etcdops.Facts) (best nodeops.NodeFacts, found bool) {
	var nodes []nodeops.NodeFacts
	count := map[string]int{}
	for _, n := range f.Nodes {
		if own, _ := f.Copies.Of(n.Node); len(listRunningIDs(f, n)) > 0 && own.Descent != etcddb.OfOther && own.Descent != etcddb.OfAncestor {
			nodes = append(nodes, n)
			count[n.Log.ClusterID]++
		}
	}
	delete(count, "")
	for _, n := range nodes {
		isOutvoted := false
		for cluster, others := range count {
			isOutvoted = isOutvoted || cluster != n.Log.ClusterID && others >= count[n.Log.ClusterID]
		}
		if !isOutvoted && len(f.FindStoredMembers(n)) > 0 && (!found || hasLaterData(f, n, best)) {
			best, found = n, true
		}
	}
	return best, found
}

func hasLaterData(f etcdops.Facts, a, b nodeops.NodeFacts) bool {
	own, _ := f.Copies.Of(a.Node)
	other, _ := f.Copies.Of(b.Node)
	return max(a.Log.Commit, own.Applied) > max(b.Log.Commit, other.Applied)
}

// seatByWAL gives a member whose peer URL no node advertises to the node that has its WAL, as after a change of address.
func seatByWAL(f *etcdops.Facts) {
	for i, m := range f.Members {
		for _, n := range f.Nodes {
			if _, taken := f.MemberOf(n.Node); !taken && f.Members[i].Node == "" && m.ID == n.Log.MemberID {
				f.Members[i].Node = n.Node
			}
		}
	}
}
