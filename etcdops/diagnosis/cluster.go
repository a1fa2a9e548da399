package diagnosis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/majority"
)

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
func ownMembership(f etcdops.Facts, cluster string) (members []etcdops.Member, from string, ok bool) {
	var best etcdops.EndpointFacts
	for _, n := range f.Nodes {
		e := n.Endpoint
		if e.ClusterID != cluster || len(e.OwnMembers) == 0 {
			continue
		}
		if slices.ContainsFunc(f.Members, func(m etcdops.Member) bool { return sameID(m.ID, e.MemberID) }) {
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

// checkSeparate says so of the cluster file instead of the members.
func (j *judge) checkSeparate() {
	if !j.separate {
		return
	}
	for _, n := range j.f.Nodes {
		if e := n.Endpoint; e.Answers {
			j.add(found{cause: "cluster-id-mismatch", confidence: etcdops.Certain, variant: "separate", evidence: etcdops.Evidence{
				Source: "status", Node: n.Node, Text: fmt.Sprintf("cluster id %s, members %s", e.ClusterID, strings.Join(membersURLs(e.OwnMembers), ", ")),
			}})
		}
	}
}

// knownURLs counts the nodes of ours that a member list knows.
func knownURLs(f etcdops.Facts, list []etcdops.Member) int {
	count := 0
	for _, n := range f.Nodes {
		urls := n.Env.PeerURLs()
		if slices.ContainsFunc(list, func(m etcdops.Member) bool { return overlap(m.PeerURLs, urls) }) {
			count++
		}
	}
	return count
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}

// takesPart reports whether a node's etcd takes part in a quorum of the
// reference cluster: a linearizable read through it succeeded, or failed only
// because of the alarm CORRUPT, which blocks requests and not raft
// (server/etcdserver/apply: applierV3Corrupt).
func (j *judge) takesPart(n etcdops.NodeFacts) bool {
	e := n.Endpoint
	if !e.Answers || e.Learner || e.LeaderID == "" || j.strangers.empty || j.replaced.is {
		return false
	}
	if j.cluster == "" && len(j.rivals) > 0 || j.cluster != "" && e.ClusterID != "" && e.ClusterID != j.cluster {
		return false
	}
	if !j.isMemberID(e.MemberID) {
		return false
	}
	return e.Healthy || strings.Contains(e.HealthError, "corrupt cluster")
}

// isMemberID reports whether the membership knows the id; where no ids are
// known (a membership read from env files) nothing speaks against it.
func (j *judge) isMemberID(id string) bool {
	anyID := false
	for _, m := range j.f.Members {
		if m.ID != "" {
			anyID = true
			if sameID(m.ID, id) {
				return true
			}
		}
	}
	return !anyID || id == ""
}

// sameID compares hexadecimal ids, which some versions pad with zeros.
func sameID(a, b string) bool { return plainID(a) == plainID(b) }

// plainID is an id as all write it alike: without leading zeros, in lower case.
func plainID(s string) string { return strings.TrimLeft(strings.ToLower(s), "0") }

// countQuorum counts voters. A learner does not vote; a silent, unreachable or
// inconsistent member is not healthy. A linearizable read that succeeded
// proves quorum even where not enough of its voters can be seen from here.
func (j *judge) countQuorum() {
	q := etcdops.Quorum{}
	for _, s := range j.voters() {
		q.Voters++
		if c := j.nodeOf(s); c != nil && c.healthy {
			q.Healthy++
		}
	}
	q.Needed = majority.Of(q.Voters)
	for i := range j.nodes {
		e := j.nodes[i].facts.Endpoint
		j.proved = j.proved || j.nodes[i].healthy && e.Healthy
	}
	q.Holds = q.Voters > 0 && (q.Healthy >= q.Needed || j.proved)
	j.quorum = q
}

// unseen counts the voters that nobody could look at, where they could make up a
// quorum with the healthy ones: that quorum is lost is not proved then.
func (j *judge) unseen() int {
	n := j.voting(unseen) + j.voting(elsewhere)
	if j.quorum.Healthy+n < j.quorum.Needed {
		return 0
	}
	return n
}

// clusterState is the state of the whole.
func (j *judge) clusterState() etcdops.ClusterState {
	switch {
	case j.replaced.is:
		return etcdops.ClusterReplaced
	case j.twoHistories():
		return etcdops.ClusterSplit
	case !j.quorum.Holds && !j.everFormed():
		return etcdops.ClusterNotFormed
	case !j.quorum.Holds && j.unseen() > 0:
		return etcdops.ClusterUnknown
	case !j.quorum.Holds:
		return etcdops.ClusterQuorumLost
	}
	for i := range j.members {
		s := &j.members[i]
		if s.State != etcdops.StateHealthy && s.State != etcdops.StateLearner && s.State != etcdops.StateNoEtcd {
			return etcdops.ClusterDegraded
		}
	}
	for i := range j.nodes {
		if len(j.nodes[i].facts.Endpoint.Alarms) > 0 {
			return etcdops.ClusterDegraded
		}
	}
	return etcdops.ClusterHealthy
}

// twoHistories reports whether members do not belong together, or have data that the others lack.
func (j *judge) twoHistories() bool {
	return len(j.rivals) > 0 || j.twoLeaders() || len(j.strangers.nodes) > 0 || j.ahead.Kind != "" && j.quorum.Holds
}

// twoLeaders reports whether endpoints of one cluster name different leaders
// at the same term, which raft never does. (Different terms only mean that
// they were asked while the leader changed.)
func (j *judge) twoLeaders() bool {
	type term struct {
		cluster string
		number  uint64
	}
	leaders := map[term]string{}
	for _, n := range j.f.Nodes {
		e := n.Endpoint
		if !e.Answers || e.LeaderID == "" || e.RaftTerm == 0 {
			continue
		}
		at := term{plainID(e.ClusterID), e.RaftTerm}
		if other, ok := leaders[at]; ok && !sameID(other, e.LeaderID) {
			return true
		}
		leaders[at] = e.LeaderID
	}
	return false
}

// everFormed reports whether anything shows that this cluster has lived: a
// membership that etcd itself told, an endpoint, a WAL, a journal in which
// etcd served, set-aside data or a snapshot, or a host that cannot be asked.
func (j *judge) everFormed() bool {
	if j.f.MembersFrom != "" && j.f.MembersFrom != "env" {
		return true
	}
	for i := range j.nodes {
		n := &j.nodes[i]
		if !n.facts.Reachable || n.facts.Endpoint.Answers || n.facts.HasLog() || n.facts.Data.Error != "" ||
			len(n.facts.Asides) > 0 || len(n.facts.Snapshots) > 0 || n.facts.Service.HeldByUs || heldByRun(j.f, n.facts) {
			return true
		}
		if slices.ContainsFunc(n.runs, func(r run) bool { return r.served >= 0 }) {
			return true
		}
	}
	return false
}

// hashes is what comparing the members' data gave.
type hashes struct {
	compared int      // nodes that could be compared
	odd      []string // nodes whose hash differs from that of a majority of voters
	split    []string // nodes that differ without a majority for any hash
}

// compareHashes compares the hashes of the reference cluster's members. Two
// hashes say something only at one revision and one compact revision
// (etcdserverpb.HashKVResponse). Which side is right is known only where more
// than half of all voters agree.
func compareHashes(f etcdops.Facts, cluster string) hashes {
	var h hashes
	if f.HashRevision == 0 {
		return h
	}
	type state struct {
		cluster string
		compact int64
	}
	groups := map[state]map[string][]string{} // state → hash → nodes
	for _, n := range f.Nodes {
		e := n.Endpoint
		if !e.Answers || e.Hash == "" || cluster != "" && e.ClusterID != "" && e.ClusterID != cluster {
			continue
		}
		at := state{e.ClusterID, e.CompactRevision}
		if groups[at] == nil {
			groups[at] = map[string][]string{}
		}
		groups[at][e.Hash] = append(groups[at][e.Hash], n.Node)
		h.compared++
	}
	for _, group := range groups {
		h.judge(group, voterCount(f))
	}
	slices.Sort(h.odd)
	slices.Sort(h.split)
	return h
}

// judge sorts the nodes of one compact revision, given by their hash.
func (h *hashes) judge(group map[string][]string, voters int) {
	if len(group) < 2 {
		return
	}
	agreed := ""
	for hash, nodes := range group {
		if majority.IsReached(len(nodes), voters) {
			agreed = hash
		}
	}
	for hash, nodes := range group {
		switch {
		case agreed == "":
			h.split = append(h.split, nodes...)
		case hash != agreed:
			h.odd = append(h.odd, nodes...)
		}
	}
}

// voterCount is the number of voters; without a membership, of nodes.
func voterCount(f etcdops.Facts) int {
	if len(f.Members) == 0 {
		return len(f.Nodes)
	}
	voters := 0
	for _, m := range f.Members {
		if !m.Learner {
			voters++
		}
	}
	return voters
}
