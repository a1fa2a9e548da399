package diagnosis

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
)

// clusterView is what the facts show before any cause is named. The later phases only read it.
type clusterView struct {
	facts   etcdops.Facts // with the membership of the cluster that is to be repaired
	cluster identity
	data    dataComparison
	nodes   nodeList
	quorum  etcdops.Quorum
	formed  bool // something shows that the cluster has ever lived
}

// newClusterView finds out which cluster is meant, how its data compares, and who takes part in its quorum.
func newClusterView(f etcdops.Facts) clusterView {
	var cluster identity
	cluster.id, cluster.rivals = referenceCluster(f)
	if len(cluster.rivals) > 0 && cluster.id != "" {
		if members, from, ok := ownMembership(f, cluster.id); ok {
			f.Members, f.MembersFrom = members, from
		}
	}
	cluster.separate, cluster.superseded = separate(f), superseded(f)
	data := compareData(f, cluster)
	var nodes nodeList
	for _, n := range f.Nodes {
		healthy := takesPart(f, cluster, data, n) && !slices.Contains(data.hashes.odd, n.Node)
		nodes = append(nodes, newNodeCase(f, n, healthy))
	}
	quorum, formed := countQuorum(f, nodes), hasEverFormed(f, nodes)
	for _, c := range nodes {
		c.confirmed = f.MembersFrom == etcdops.FromLinearizable && quorum.Holds
		c.logGone = isLogGone(f, c, formed)
		c.notNeeded = isNotNeeded(f, nodes, quorum, c)
		c.onItsWay = c.isOnItsWay(quorum)
	}
	markExchanged(f, nodes)
	if quorum.Holds && len(data.strangers.nodes) == 0 {
		data.younger = findYounger(f)
	}
	return clusterView{facts: f, cluster: cluster, data: data, nodes: nodes, quorum: quorum, formed: formed}
}

// A machine that was given up stays in the cluster file until somebody takes it out. Nothing
// is wrong with a cluster because such a machine does not answer: it has no member there.

// withoutAbsent leaves out the nodes that give no sign of life and surely have no member: a
// quorum tells the membership, and each of its members is on another node. A node that is
// named by an alias may look like one, which is why no member may be without a node.
func withoutAbsent(f etcdops.Facts) (rest etcdops.Facts, absent []string) {
	serves := slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Endpoint.Healthy })
	placed := !slices.ContainsFunc(f.Members, func(m nodeops.Member) bool { return m.Node == "" })
	if !serves || !placed || f.MembersFrom != etcdops.FromLinearizable && f.MembersFrom != etcdops.FromLocal {
		return f, nil
	}
	rest = f
	rest.Nodes = slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool {
		_, listed := f.MemberOf(n.Node)
		gone := !listed && n.Silent() && !n.Endpoint.Answers
		if gone {
			absent = append(absent, n.Node)
		}
		return gone
	})
	return rest, absent
}

// withServersAsMembers takes a distribution's servers for its members while no member responds. Unlike an env file,
// their config has no member list. A node that could not be probed counts as a server, so that it cannot be outvoted.
func withServersAsMembers(f etcdops.Facts) etcdops.Facts {
	if f.Platform().Traits().Distro == nil || len(f.Members) > 0 {
		return f
	}
	f.MembersFrom = etcdops.FromEnv
	for _, n := range f.Nodes {
		if !n.Distro.NeedsNoMember() {
			f.Members = append(f.Members, nodeops.Member{Name: cmp.Or(n.Env.Name(), n.Node), Node: n.Node, PeerURLs: n.Env.PeerURLs()})
		}
	}
	return f
}

// takesPart reports whether a node's etcd takes part in a quorum of the
// reference cluster: a linearizable read through it succeeded, or failed only
// because of the alarm CORRUPT, which blocks requests and not raft
// (server/etcdserver/apply: applierV3Corrupt).
func takesPart(f etcdops.Facts, cluster identity, data dataComparison, n nodeops.NodeFacts) bool {
	e := n.Endpoint
	if !e.Answers || e.Learner || e.LeaderID == "" || data.servesEmpty() {
		return false
	}
	if cluster.isUndecided() || cluster.excludes(e) || !isMemberID(f.Members, e.MemberID) {
		return false
	}
	return e.Healthy || strings.Contains(e.HealthError, "corrupt cluster")
}

// isMemberID reports whether the membership knows the id; where no ids are
// known (a membership read from env files) nothing speaks against it.
func isMemberID(members []nodeops.Member, id string) bool {
	anyID := false
	for _, m := range members {
		if m.ID != "" {
			anyID = true
			if sameID(m.ID, id) {
				return true
			}
		}
	}
	return !anyID || id == ""
}

// countQuorum counts voters. A learner does not vote; a silent, unreachable or
// inconsistent member is not healthy. A linearizable read that succeeded
// proves quorum even where not enough of its voters can be seen from here.
func countQuorum(f etcdops.Facts, nodes nodeList) etcdops.Quorum {
	voters := listSeats(f, nodes).voters()
	healthy := voters.filter(func(s *seat) bool { return s.node != nil && s.node.healthy })
	proved := slices.ContainsFunc(nodes, func(c *nodeCase) bool { return c.healthy && c.facts.Endpoint.Healthy })
	q := etcdops.Quorum{Voters: len(voters), Healthy: len(healthy), Needed: majority.Of(len(voters))}
	q.Holds = majority.Tally{Voters: q.Voters, Healthy: q.Healthy, Read: proved}.Holds()
	return q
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

// hasEverFormed reports whether anything shows that this cluster has lived: a
// membership that etcd itself told, an endpoint, a WAL, a journal in which
// etcd served, set-aside data or a snapshot, or a host that cannot be asked.
func hasEverFormed(f etcdops.Facts, nodes nodeList) bool {
	return f.MembersFrom != "" && f.MembersFrom != etcdops.FromEnv || slices.ContainsFunc(nodes, func(c *nodeCase) bool {
		n := c.facts
		return !n.Reachable || n.Endpoint.Answers || n.HasLog() || n.Data.Error != "" || len(n.Asides) > 0 || len(n.Snapshots) > 0 ||
			n.Service.HeldByUs || heldByRun(f, n) || slices.ContainsFunc(c.runs, func(r run) bool { return r.served >= 0 })
	})
}

// isLogGone reports whether a member that had started has no WAL any more. It
// must not simply be started again: it would come back under its old id having
// forgotten what it had acknowledged (docs/dev/etcd.md, "A member whose log is gone").
// Where only the env files say that it is a member, something else must show that the cluster has formed.
func isLogGone(f etcdops.Facts, c *nodeCase, formed bool) bool {
	return formed && c.facts.LacksLog() && c.listed && !c.member.Unstarted() && !f.SetUpAgain(c.facts)
}

// isNotNeeded reports whether a node without a member may stay as it is. A worker and a retired node are meant to. A spare
// machine may while the members are all well and odd in number, unless two spares could give an only member a quorum.
func isNotNeeded(f etcdops.Facts, nodes nodeList, quorum etcdops.Quorum, c *nodeCase) bool {
	plane, _ := f.ControlPlane.Node(c.facts.Node)
	neverHadMember := func(c *nodeCase) bool { return len(f.Members) > 0 && !c.listed && (c.facts.Bare() || f.Spare(c.facts)) }
	if needsNoMember(c) || quorum.Holds && f.IsRetired(c.facts) || neverHadMember(c) && plane.IsWorker() {
		return true
	}
	isEnough := quorum.Voters%2 == 1 && (quorum.Voters > 1 || len(nodes.listNames(neverHadMember)) == 1)
	return neverHadMember(c) && quorum.Healthy == quorum.Voters && isEnough
}

// needsNoMember reports whether a node is set up to do without etcd: by its distribution, or as a control-plane node whose
// API server uses an external one.
func needsNoMember(c *nodeCase) bool {
	n := c.facts
	usesExternal := n.Bare() && etcdops.UsesExternalEtcd(n)
	return !c.listed && (n.Distro.NeedsNoMember() || usesExternal)
}

func furthestIndex(f etcdops.Facts, cluster identity) uint64 {
	var furthest uint64
	for _, n := range f.Nodes {
		if n.Endpoint.Answers && (cluster.id == "" || n.Endpoint.ClusterID == cluster.id) {
			furthest = max(furthest, n.Endpoint.RaftIndex)
		}
	}
	return furthest
}

// hasTwoHistories reports whether members do not belong together, or have data that the others lack.
func hasTwoHistories(view clusterView) bool {
	return len(view.cluster.rivals) > 0 || hasTwoLeaders(view.facts) || len(view.data.strangers.nodes) > 0 || view.data.ahead.Kind != "" && view.quorum.Holds
}

// hasTwoLeaders reports whether endpoints of one cluster name different leaders
// at the same term, which raft never does. (Different terms only mean that
// they were asked while the leader changed.)
func hasTwoLeaders(f etcdops.Facts) bool {
	type term struct {
		cluster string
		number  uint64
	}
	leaders := map[term]string{}
	for _, n := range f.Nodes {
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
