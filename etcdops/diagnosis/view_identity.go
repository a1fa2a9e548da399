package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// identity says which of the clusters that the nodes name is to be repaired.
type identity struct {
	id         string   // empty: unknown
	rivals     []string // the ids of the other clusters
	separate   bool     // they are clusters of their own, put together by the cluster file
	superseded []string // the nodes that came back with a cluster that was given up
}

// isUndecided reports whether there are several clusters, and nothing tells which is meant.
func (i identity) isUndecided() bool { return i.id == "" && len(i.rivals) > 0 }

// excludes reports whether a member tells the id of another cluster than this one.
func (i identity) excludes(e nodeops.EndpointFacts) bool {
	return i.id != "" && e.ClusterID != "" && e.ClusterID != i.id
}

// isGivenUp reports whether a node serves a cluster that was given up.
func (i identity) isGivenUp(node string) bool { return slices.Contains(i.superseded, node) }

// referenceCluster chooses, among the cluster ids that endpoints name, the one
// that is to be repaired, and lists the others. The cluster with more of our
// nodes in it is meant; then the one whose own member list knows more of our
// peer URLs (a member that lost its directory may come up as a cluster of one); then the
// further raft log. Two clusters that are
// alike in all this leave the choice open: id is empty. Before all of this counts that one of
// them was restored in the place of the others (restoredLater).
func referenceCluster(f etcdops.Facts) (id string, rivals []string) {
	type claim struct {
		id           string
		nodes, known int
		index        uint64
	}
	var claims []claim
	for _, n := range f.Nodes {
		e := n.Endpoint
		if !e.Answers && !e.PeerAnswers || e.ClusterID == "" {
			continue
		}
		at := slices.IndexFunc(claims, func(c claim) bool { return c.id == e.ClusterID })
		if at < 0 {
			at = len(claims)
			claims = append(claims, claim{id: e.ClusterID})
		}
		claims[at].nodes++
		claims[at].known = max(claims[at].known, knownURLs(f, e.OwnMembers))
		claims[at].index = max(claims[at].index, e.RaftIndex)
	}
	if len(claims) == 0 {
		return "", nil
	}
	if last := restoredLater(f); last != "" {
		for _, c := range claims {
			if c.id != last {
				rivals = append(rivals, c.id)
			}
		}
		return last, rivals
	}
	slices.SortStableFunc(claims, func(a, b claim) int {
		if a.nodes != b.nodes {
			return b.nodes - a.nodes
		}
		return b.known - a.known
	})
	first := claims[0]
	for _, c := range claims[1:] {
		rivals = append(rivals, c.id)
		if c.nodes == first.nodes && c.known == first.known {
			id = "open"
		}
	}
	if id == "open" {
		rivals = append([]string{first.id}, rivals...)
		if original := findOriginalCluster(f); original != "" {
			return original, slices.DeleteFunc(rivals, func(other string) bool { return other == original })
		}
		return "", rivals
	}
	return first.id, rivals
}

// ownMembership gives the membership as the reference cluster itself tells it,
// where the facts carry another cluster's: the own list of its member that
// knows most. ok is false when the facts' membership is the right one.
func ownMembership(f etcdops.Facts, cluster string) (members []nodeops.Member, from string, ok bool) {
	var best nodeops.EndpointFacts
	for _, n := range f.Nodes {
		e := n.Endpoint
		if e.ClusterID != cluster || len(e.OwnMembers) == 0 {
			continue
		}
		if slices.ContainsFunc(f.Members, func(m nodeops.Member) bool { return sameID(m.ID, e.MemberID) }) {
			return nil, "", false
		}
		if len(best.OwnMembers) == 0 || e.RaftTerm > best.RaftTerm || e.RaftTerm == best.RaftTerm && e.Applied > best.Applied {
			best = e
		}
	}
	for _, m := range best.OwnMembers {
		m.Node = ""
		for _, n := range f.Nodes {
			if overlap(m.PeerURLs, n.Env.PeerURLs()) {
				m.Node = n.Node
			}
		}
		members = append(members, m)
	}
	from = best.OwnMembersFrom
	if from == "" {
		from = etcdops.FromLocal
	}
	return members, from, len(members) > 0
}

// knownURLs counts the nodes of ours that a member list knows.
func knownURLs(f etcdops.Facts, list []nodeops.Member) int {
	return len(selectNodes(f, func(n nodeops.NodeFacts) bool { return overlap(membersURLs(list), n.Env.PeerURLs()) }))
}

// separate reports whether nodes serve clusters that have no member in common: the
// cluster file has put them together, and each may be in order. A member that lost its
// data and came up alone is known to the others by its peer URL, or has theirs in its
// env file.
func separate(f etcdops.Facts) bool {
	cluster := map[string]string{} // peer URL → cluster id
	ids := map[string]bool{}
	for _, n := range f.Nodes {
		e := n.Endpoint
		if !e.Answers || e.ClusterID == "" {
			continue
		}
		ids[e.ClusterID] = true
		for _, u := range append(membersURLs(e.OwnMembers), initialURLs(n.Env)...) {
			if other, ok := cluster[u]; ok && other != e.ClusterID {
				return false
			}
			cluster[u] = e.ClusterID
		}
		if len(e.OwnMembers) == 0 {
			return false
		}
	}
	return len(ids) > 1 && !sharesCA(f)
}

// sharesCA reports whether all of a distribution's responding members trust one etcd CA. Each cluster generates its
// own, so they were one cluster, whatever they are now.
func sharesCA(f etcdops.Facts) bool {
	var keys []string
	for _, n := range f.Nodes {
		if !n.Endpoint.Answers {
			continue
		}
		ca, known := n.TrustOf("peer")
		if !n.Distro.HasMember() || !known || keys != nil && !overlap(keys, ca.KeyIDs) {
			return false
		}
		keys = ca.KeyIDs
	}
	return len(keys) > 0
}

// findOriginalCluster returns the ID of the cluster that a distribution's servers had before one of them bootstrapped
// another: the only one with the oldest Kubernetes. It returns "" if there is no such cluster.
func findOriginalCluster(f etcdops.Facts) string {
	oldest, _ := servingNode(f)
	original := oldest.Endpoint
	isRival := func(n nodeops.NodeFacts) bool {
		e := n.Endpoint
		return e.ClusterID != "" && e.ClusterID != original.ClusterID && !e.HasYoungerKubernetes(original)
	}
	if !sharesCA(f) || !original.Kubernetes.Known() || slices.ContainsFunc(f.Nodes, isRival) {
		return ""
	}
	return original.ClusterID
}

// restoredLater is the id of the cluster that was restored in the place of the others that serve; empty where that is
// not so. As a rule the old members are told to stop (etcdops.RestoredLog), but not where nobody had known their ids.
func restoredLater(f etcdops.Facts) (id string) {
	replaced := false
	for _, n := range f.Nodes {
		switch e := n.Endpoint; {
		case !e.Answers && !e.PeerAnswers || e.ClusterID == "" || n.Env.Token() == "":
		case f.IsLeftBehind(n.Node):
			replaced = true
		case id != "" && id != e.ClusterID:
			return ""
		default:
			id = e.ClusterID
		}
	}
	if !replaced {
		return ""
	}
	return id
}

// superseded lists the nodes that serve, or try to, the cluster in whose place another one was
// restored.
func superseded(f etcdops.Facts) []string {
	id := restoredLater(f)
	return selectNodes(f, func(n nodeops.NodeFacts) bool {
		e := n.Endpoint
		return id != "" && (e.Answers || e.PeerAnswers) && e.ClusterID != "" && e.ClusterID != id
	})
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}

// sameID compares hexadecimal ids, which some versions pad with zeros.
func sameID(a, b string) bool { return plainID(a) == plainID(b) }

// plainID is an id as all write it alike: without leading zeros, in lower case.
func plainID(s string) string { return strings.TrimLeft(strings.ToLower(s), "0") }
