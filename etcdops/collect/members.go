package collect

import (
	"net/url"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// mergeMembers decides on the membership: the list that a quorum confirmed; or
// else the own list of the member that knows most (highest term, then highest
// applied index); or else what the env files say. Where nodes belong to
// different clusters, the cluster with most healthy, then most answering nodes
// counts. Members get their node, and stand in the order of the nodes.
func mergeMembers(f *etcdops.Facts, answers map[string]answer) {
	f.Members, f.MembersFrom = nil, ""
	nodeops.MarkTwins(f.Nodes)
	main := mainCluster(f, answers)
	var best *nodeops.NodeFacts
	for i := range f.Nodes {
		n := &f.Nodes[i]
		if n.Endpoint.ClusterID != main || main == "" {
			continue
		}
		if a, ok := answers[n.Node]; ok && len(a.confirmed) > 0 && f.MembersFrom == "" {
			f.Members, f.MembersFrom = slices.Clone(a.confirmed), etcdops.FromLinearizable
		}
		if len(n.Endpoint.OwnMembers) > 0 && (best == nil || knowsMore(n.Endpoint, best.Endpoint)) {
			best = n
		}
	}
	switch {
	case f.MembersFrom != "":
	case best != nil:
		f.Members, f.MembersFrom = slices.Clone(best.Endpoint.OwnMembers), best.Endpoint.OwnMembersFrom
	default:
		f.Members = envMembers(f.Nodes)
		if len(f.Members) > 0 {
			f.MembersFrom = etcdops.FromEnv
		}
	}
	seatMembers(f)
}

// seatMembers gives the members their nodes, and puts them in the order of those.
func seatMembers(f *etcdops.Facts) {
	seat(f)
	seatExchanged(f)
	seatNamed(f)
	if f.MembersFrom == etcdops.FromData {
		seatByWAL(f)
	}
	spreadAlike(f)
	matchLast(f)
	order := func(m nodeops.Member) int {
		i := slices.IndexFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Node == m.Node })
		if i < 0 {
			return len(f.Nodes)
		}
		return i
	}
	slices.SortStableFunc(f.Members, func(a, b nodeops.Member) int { return order(a) - order(b) })
}

// seat finds the node of each member.
func seat(f *etcdops.Facts) {
	// A node whose member's address is said has no other.
	unsaid := slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool {
		_, said := f.Config.Members[n.Node]
		return said && len(n.Env.PeerURLs()) == 0
	})
	for i := range f.Members {
		if f.Members[i].Node = nodeOf(unsaid, f.Members[i]); f.Members[i].Node == "" {
			f.Members[i].Node = saidNode(*f, f.Members[i])
		}
	}
}

// saidNode finds the node on which the cluster file has a member, by its peer URL.
func saidNode(f etcdops.Facts, m nodeops.Member) string {
	for _, n := range f.Nodes {
		if u, said := f.Config.Members[n.Node]; said && slices.ContainsFunc(m.PeerURLs, func(p string) bool { return nodeops.IsSameURL(p, u.Peer) }) {
			return n.Node
		}
	}
	return ""
}

// dropForeignAnswers takes back what another node's member said. Members advertise
// localhost, which through the tunnel of another node is that node, or the address
// of a load balancer: who is dead would look well.
func dropForeignAnswers(f *etcdops.Facts) {
	for i := range f.Nodes {
		e := &f.Nodes[i].Endpoint
		for _, m := range f.Members {
			if e.Answers && m.ID == e.MemberID && m.Node != "" && m.Node != f.Nodes[i].Node {
				*e = nodeops.EndpointFacts{ClientURL: e.ClientURL, Asked: true, Via: e.Via, Error: "the member of " + m.Node + " answers at " + e.ClientURL}
			}
		}
	}
}

// adoptAlarms gives each node the alarms of its member, whoever told of them: etcd
// refuses requests because of any alarm, also of a member that is down. One that is
// no member any more (it was removed, or a restored snapshot brought the alarm along)
// has no node; its alarms go to the first that tells of them.
func adoptAlarms(f *etcdops.Facts) {
	teller := slices.IndexFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Endpoint.Answers })
	if teller < 0 {
		return
	}
	for _, said := range f.Nodes[teller].Endpoint.Errors {
		id, alarm, ok := parseAlarm(said)
		if !ok {
			continue
		}
		of := teller
		for _, m := range f.Members {
			if i := slices.IndexFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Node == m.Node }); m.ID == nodeops.FormatID(id) && i >= 0 {
				of = i
			}
		}
		if e := &f.Nodes[of].Endpoint; !slices.Contains(e.Alarms, alarm) {
			e.Alarms = append(e.Alarms, alarm)
		}
	}
}

// spreadAlike gives each of several silent nodes with one address a member of its own: their
// peer URLs differ in the port alone, and nobody can look into their settings. Such nodes are
// taken to be in the order of their ports, as in a lab.
func spreadAlike(f *etcdops.Facts) {
	for i, n := range f.Nodes {
		var alike []int // members that were all given to this node
		for at, m := range f.Members {
			if m.Node == n.Node && !n.Reachable {
				alike = append(alike, at)
			}
		}
		if len(alike) < 2 {
			continue
		}
		slices.SortFunc(alike, func(a, b int) int {
			return strings.Compare(strings.Join(f.Members[a].PeerURLs, ","), strings.Join(f.Members[b].PeerURLs, ","))
		})
		for _, other := range f.Nodes[i:] {
			if !other.Reachable && other.Address == n.Address && len(alike) > 0 {
				f.Members[alike[0]].Node, alike = other.Node, alike[1:]
			}
		}
		for _, at := range alike {
			f.Members[at].Node = ""
		}
	}
}

// matchLast gives the one member without a node the one node that could not be looked
// at: where it is named by an alias or in DNS, no peer URL has its address.
func matchLast(f *etcdops.Facts) {
	member, node := -1, ""
	for i, m := range f.Members {
		if m.Node == "" && !m.Unstarted() {
			if member >= 0 {
				return
			}
			member = i
		}
	}
	for _, n := range f.Nodes {
		if _, known := f.MemberOf(n.Node); known || n.Reachable && !n.Unasked() {
			continue
		}
		if node != "" {
			return
		}
		node = n.Node
	}
	if member >= 0 {
		f.Members[member].Node = node
	}
}

func knowsMore(a, b nodeops.EndpointFacts) bool {
	if a.RaftTerm != b.RaftTerm {
		return a.RaftTerm > b.RaftTerm
	}
	return a.Applied > b.Applied
}

func mainCluster(f *etcdops.Facts, answers map[string]answer) string {
	weight := map[string]int{}
	for _, n := range f.Nodes {
		id := n.Endpoint.ClusterID
		if id == "" {
			continue
		}
		weight[id]++
		if n.Endpoint.Healthy || len(answers[n.Node].confirmed) > 0 {
			weight[id] += 100
		}
	}
	main := ""
	for _, n := range f.Nodes {
		// In the order of the nodes, so that a tie is decided the same way
		// each time.
		if id := n.Endpoint.ClusterID; id != "" && (main == "" || weight[id] > weight[main]) {
			main = id
		}
	}
	return main
}

// envMembers is the union of the env files' initial clusters, without ids.
func envMembers(nodes []nodeops.NodeFacts) []nodeops.Member {
	var members []nodeops.Member
	for _, n := range nodes {
		for _, part := range etcdconf.SplitList(n.InitialCluster()) {
			name, peer, ok := strings.Cut(part, "=")
			if !ok {
				continue
			}
			i := slices.IndexFunc(members, func(m nodeops.Member) bool { return m.Name == name })
			if i < 0 {
				members = append(members, nodeops.Member{Name: name})
				i = len(members) - 1
			}
			if !slices.Contains(members[i].PeerURLs, peer) {
				members[i].PeerURLs = append(members[i].PeerURLs, peer)
			}
		}
	}
	return members
}

// nodeOf finds the node of a member: by the peer URL that its env file
// advertises, or will with its new address; or, where the env file could not be read, by the node's address
// standing in a peer URL.
func nodeOf(nodes []nodeops.NodeFacts, m nodeops.Member) string {
	for _, n := range nodes {
		for _, u := range n.Env.PeerURLs() {
			if slices.ContainsFunc(m.PeerURLs, func(p string) bool { return nodeops.IsSameURL(p, u) }) {
				return n.Node
			}
		}
	}
	for _, n := range nodes {
		if n.BecomesMember(m) {
			return n.Node
		}
	}
	for _, n := range nodes {
		if len(n.Env.PeerURLs()) > 0 || n.Address == "" {
			continue
		}
		for _, p := range m.PeerURLs {
			if u, err := url.Parse(p); err == nil && etcdconf.IsSameHost(u.Hostname(), n.Address) {
				return n.Node
			}
		}
	}
	return ""
}
