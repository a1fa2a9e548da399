package guard

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/query"
)

// RequireIdentity blocks where a node may be mistaken for another. The node is the one we mean. Its machine id is
// the one it had when the plan was made, no other node has the same, and the env file, the membership and the
// certificates agree on its name and peer URL. Mapping goes by peer URL, since member names and host names need not
// match.
func RequireIdentity(planned etcdops.Facts, nodes []string, newData bool, addressSettings func(node string) []string) Rule {
	return Rule{ID: "identity", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, n := range query.Nodes(f, nodes) {
			if r, wrong := compareMachine(planned, f, n); wrong {
				return r
			}
			if r, wrong := compareEnv(f, n, newData); wrong {
				return r
			}
			if names := addressSettings(n.Node); len(names) > 0 && !n.Env.WhereOf(names).Zero() {
				return Block(msg.M("guard.identity.elsewhere", "node", n.Node, "where", n.Env.WhereOf(names)))
			}
			if m, _ := f.MemberOf(n.Node); newData {
				if _, other := n.OtherPeerURL(m); other {
					return Block(msg.M("guard.identity.peer-url", "node", n.Node, "env", n.Env.PeerURLs(), "member", m.PeerURLs))
				}
			}
		}
		return Pass(msg.M("guard.identity.pass"))
	}}
}

// RequireSameMachine is RequireIdentity for nodes that have no config of etcd yet.
func RequireSameMachine(planned etcdops.Facts, nodes []string) Rule {
	return Rule{ID: "same-machine", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, n := range query.Nodes(f, nodes) {
			if r, wrong := compareMachine(planned, f, n); wrong {
				return r
			}
		}
		return Pass(msg.M("guard.same-machine.pass"))
	}}
}

func compareMachine(planned, f etcdops.Facts, n nodeops.NodeFacts) (Result, bool) {
	if !n.Reachable {
		return Block(msg.M("guard.identity.unseen", "node", n.Node, "why", n.WhyNot())), true
	}
	if then := query.Node(planned, n.Node).Host.MachineID; then != "" && n.Host.MachineID != then {
		return Block(msg.M("guard.identity.machine", "node", n.Node)).WithFact("machine-id=%s was=%s", n.Host.MachineID, then), true
	}
	if other := findSameMachine(f, n); other != "" {
		return Block(msg.M("guard.identity.twice", "node", n.Node, "other", other)).WithFact("machine id %s", n.Host.MachineID), true
	}
	return Result{}, false
}

// findSameMachine finds another node with the same boot id: one machine under two names. (Machine ids alone are
// often shared by cloned virtual machines.)
func findSameMachine(f etcdops.Facts, n nodeops.NodeFacts) string {
	for _, o := range f.Nodes {
		if o.Node != n.Node && o.Reachable && o.Root == n.Root && n.Host.BootID != "" && o.Host.BootID == n.Host.BootID {
			return o.Node
		}
	}
	return ""
}

// compareEnv compares the settings with the unit and the membership. A member that starts with the data it has may
// be known by a name that its node had while the data of two were exchanged.
func compareEnv(f etcdops.Facts, n nodeops.NodeFacts, newData bool) (Result, bool) {
	switch {
	case n.Env.Path == "": // the look was cut off before it came there
		return Block(msg.M("guard.identity.unseen", "node", n.Node, "why", n.WhyNot())), true
	case n.Platform == nodeops.PlatformNone && f.Platform().Traits().Pods:
		return Block(msg.M("guard.identity.no-manifest", "node", n.Node)), true
	case !n.Env.Exists && len(n.Env.From) == 0 || n.Env.Error != "":
		return Block(msg.M("guard.identity.env", "node", n.Node, "path", n.Env.Path)).WithFact("%s", n.Env.Error), true
	case n.Env.Skipped != "" && (n.Env.Name() == "" || len(n.Env.PeerURLs()) == 0):
		return Block(msg.M("guard.identity.skipped", "node", n.Node, "path", n.Env.Path, "name", n.Env.Skipped)), true
	case n.Env.Name() == "":
		return Block(msg.M("guard.identity.name", "node", n.Node, "path", n.Env.Path)), true
	case len(n.Env.PeerURLs()) == 0:
		return Block(msg.M("guard.identity.peer", "node", n.Node, "path", n.Env.Path)), true
	}
	if flag := findOverridingFlag(n); flag != "" {
		return Block(msg.M("guard.identity.flag", "node", n.Node, "flag", flag, "path", n.Env.Path, "unit", n.Service.Name)).WithFact("ExecStart %v", n.Service.Args), true
	}
	return compareMembership(f, n, newData)
}

// compareMembership compares the settings with the membership.
func compareMembership(f etcdops.Facts, n nodeops.NodeFacts, newData bool) (Result, bool) {
	for _, m := range f.Members {
		sharesURL := slices.ContainsFunc(m.PeerURLs, func(u string) bool { return slices.Contains(n.Env.PeerURLs(), u) }) || n.BecomesMember(m)
		switch {
		case sharesURL && m.Name != "" && m.Name != n.Env.Name() && (newData || m.Node == n.Node || m.Node == ""):
			return Block(msg.M("guard.identity.other-name", "node", n.Node, "env", n.Env.Name(), "member", m.Name)), true
		case !sharesURL && m.Name == n.Env.Name() && m.Node != n.Node:
			return Block(msg.M("guard.identity.other-peer", f.WithEtcdctl("node", n.Node, "env", n.Env.PeerURLs(), "member", m.PeerURLs, "id", m.ID)...)), true
		}
	}
	return Result{}, false
}

// findOverridingFlag finds a setting of the unit's command line because of which the env file does not tell who the
// member is and where its data lie: everything known of them, and everything done to them, would be about something
// else.
func findOverridingFlag(n nodeops.NodeFacts) string {
	if _, set := n.Flag("config-file"); set && len(n.Env.From) == 0 { // nobody could read it
		return "--config-file"
	}
	for _, s := range [][2]string{
		{"name", n.Env.Name()}, {"data-dir", n.Env.DataDir()}, {"wal-dir", n.Env.WALDir()},
		{"initial-advertise-peer-urls", strings.Join(n.Env.PeerURLs(), ",")},
	} {
		value, set := n.Flag(s[0])
		if set && !strings.Contains(value, "$") && strings.TrimRight(value, "/") != strings.TrimRight(s[1], "/") {
			return "--" + s[0] + "=" + value
		}
	}
	return ""
}

// RequireJoinFlags blocks where etcd cannot be given the flags for joining. A member that joins is told so for its
// first start. Where its settings are flags, they are given to it with its command, which must be etcd's own.
func RequireJoinFlags(node string) Rule {
	return Rule{ID: "first-start", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		n, _ := f.NodeByName(node)
		if h, err := f.Host(node); err == nil && !h.Settings().TakeFlags() {
			return Block(msg.M("guard.first-start.block", "node", node, "unit", n.Service.Name)).WithFact("ExecStart %v", n.Service.Args)
		}
		return Pass(msg.M("guard.first-start.pass"))
	}}
}

// RequireEnvEffective blocks where a flag doubles a setting of the env file. etcd must take from the env file what
// the run writes there. It does not start where its unit's command line has the same setting, and that would show
// only after the old membership, or the old data, are gone.
func RequireEnvEffective(nodes []string) Rule {
	return Rule{ID: "env-effect", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, n := range query.Nodes(f, nodes) {
			if flag := n.Doubled(); flag != "" {
				return Block(msg.M("guard.identity.flag", "node", n.Node, "flag", "--"+flag, "path", n.Env.Path, "unit", n.Service.Name))
			}
		}
		if f.Platform().Traits().Operated {
			return Pass(msg.M("guard.env-effect.operated"))
		}
		return Pass(msg.M("guard.env-effect.pass"))
	}}
}

// RequireSameCluster compares the nodes' tokens and initial clusters. Every node's settings describe one and the
// same cluster, unless its data shows that: a member with data ignores them, and a restore rewrites them.
func RequireSameCluster() Rule {
	return Rule{ID: "same-cluster", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		var first nodeops.NodeFacts
		for _, n := range f.Nodes {
			if !n.Reachable || f.SetUpAgain(n) {
				continue
			}
			if first.Node == "" {
				first = n
			}
			// kubeadm drops the token when it writes a manifest again, one node at a time.
			// A node that was away during a restore still has the token of before.
			token, _ := n.Env.Founded()
			if other, _ := first.Env.Founded(); !f.Platform().Traits().ListsMembersOfThen && token != other && !belongTogether(f, n.Node, first.Node) {
				return Block(msg.M("guard.same-cluster.token", "node", n.Node, "other", first.Node)).
					WithFact("%q / %q", n.Env.Token(), first.Env.Token())
			}
			own := strings.Split(n.Env.InitialCluster(), ",")
			if other := findDisagreeingNode(f, n, first, own); other != "" && !belongTogether(f, n.Node, other) {
				return Block(msg.M("guard.same-cluster.members", "node", n.Node, "other", other)).
					WithFact("%q / %q", n.Env.InitialCluster(), first.Env.InitialCluster())
			}
		}
		if first.Node == "" {
			return Block(msg.M("guard.same-cluster.none"))
		}
		return Pass(msg.M("guard.same-cluster.pass"))
	}}
}

// belongTogether reports whether etcd itself shows that two nodes are of one cluster: by its ID, or by its member list.
func belongTogether(f etcdops.Facts, node, other string) bool {
	a, _ := f.MemberOf(node)
	b, _ := f.MemberOf(other)
	return a.ID != "" && b.ID != "" || diagnosis.OneCluster(query.Node(f, node), query.Node(f, other))
}

// findDisagreeingNode names a node whose settings tell of another cluster than those of n, which list the members
// own. Where a node only lists the members of the day on which it joined, as kubeadm leaves it, none of them may be
// another one than the node of that name.
func findDisagreeingNode(f etcdops.Facts, n, first nodeops.NodeFacts, own []string) string {
	if !f.Platform().Traits().ListsMembersOfThen {
		// A node that was away while members were added or removed has a part of the list, or
		// more than it. So has one that once founded a cluster of its own: its data tell.
		others := strings.Split(first.Env.InitialCluster(), ",")
		more, less := lists.Without(own, others), lists.Without(others, own)
		if len(more) > 0 && len(less) > 0 || len(more)+len(less) > 0 && diagnosis.TwoClusters(n, first) {
			return first.Node
		}
		return ""
	}
	for _, o := range f.Nodes {
		for _, entry := range own {
			name, url, _ := strings.Cut(entry, "=")
			// It may have got another address since.
			if o.Reachable && name == o.Env.Name() && !slices.Contains(o.Env.PeerURLs(), url) && !diagnosis.OneCluster(n, o) {
				return o.Node
			}
		}
	}
	return ""
}

// RequireNewAddress blocks unless each node has one new address. It must be clear which address stands for the old
// one. In another network the old one may as well be that of an interface that is only down: whoever is there knows.
func RequireNewAddress(nodes []string) Rule {
	return Rule{ID: "new-address", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		far := etcdconf.Move{}
		var said []string
		for _, n := range query.Nodes(f, nodes) {
			m, moved := n.Moved()
			switch {
			case !n.Reachable:
				return Block(msg.M("guard.identity.unseen", "node", n.Node, "why", n.WhyNot()))
			case !moved:
				return Block(msg.M("guard.new-address.none", "node", n.Node))
			case m.New == "":
				return Block(msg.M("guard.new-address.unclear", "node", n.Node, "old", m.Old, "among", m.Among))
			case m.Far:
				far = m
			}
			said = append(said, m.Said())
		}
		if far.New != "" {
			return BlockOverridable(msg.M("guard.new-address.far", "node", far.Node, "old", far.Old, "new", far.New))
		}
		return Pass(msg.M("guard.new-address.pass", "moves", said))
	}}
}

// RequireOldAddressFree blocks while an unknown machine has a node's old address. Who answers at the old address may
// be a copy of the machine, or the machine of which this one is a copy. Two members with one id and one log would
// break what raft promises. Overridable, because the address may have been given to another cluster.
func RequireOldAddressFree(nodes []string) Rule {
	return Rule{ID: "old-address", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, n := range query.Nodes(f, nodes) {
			m, _ := n.Moved()
			ours := slices.ContainsFunc(f.Nodes, func(o nodeops.NodeFacts) bool { return o.HasAddress(m.Old) })
			if n.OldAddressTaken && !ours {
				return BlockOverridable(msg.M("guard.old-address.block", "node", n.Node, "old", m.Old))
			}
		}
		return Pass(msg.M("guard.old-address.pass"))
	}}
}

// RequirePeerURLsFree blocks a new peer URL that another member will still have, which etcd refuses with "Peer URLs
// already exists". Overridable, because no data is at stake, and a final block would leave an earlier version's run
// without steps. That run can be resumed once the other member is removed.
func RequirePeerURLsFree(nodes []string) Rule {
	return Rule{ID: "peer-url-free", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		moves, members := query.ListMoves(f, nodes), slices.Clone(f.Members)
		for _, node := range query.OrderMovedNodes(moves) {
			at := slices.IndexFunc(members, func(m nodeops.Member) bool { return m.Node == node })
			if at < 0 {
				continue // RequireListed blocks.
			}
			members[at].PeerURLs = etcdconf.Readdress(members[at].PeerURLs, moves)
			for i, other := range members {
				for _, url := range other.PeerURLs {
					if i != at && slices.Contains(members[at].PeerURLs, url) {
						return BlockOverridable(msg.M("guard.peer-url-free.block", "node", node, "url", url, "member", query.MemberLabel(other)))
					}
				}
			}
		}
		return Pass(msg.M("guard.peer-url-free.pass"))
	}}
}

// RequireLearnerKept blocks a new address for a learner on affected releases. Some releases take a learner for a
// voter once the cluster was told its new address. It gets no vote by that, and can never be promoted any more.
func RequireLearnerKept(nodes []string) Rule {
	return Rule{ID: "learner-stays", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, node := range nodes {
			m, _ := f.MemberOf(node)
			for _, n := range f.Nodes {
				v, ok := nodeops.ParseVersion(n.Endpoint.Version)
				if m.Learner && ok && nodeops.DefectUpdatePromotes.In(v) {
					return Block(msg.M("guard.learner-stays.block", f.WithEtcdctl("member", query.MemberLabel(m), "id", m.ID, "version", n.Endpoint.Version,
						"repaired", nodeops.DefectUpdatePromotes.RepairedIn(v))...))
				}
			}
		}
		return Pass(msg.M("guard.learner-stays.pass"))
	}}
}

// RequireAddressEffective blocks where a flag names the old address. An address that stands in the unit itself
// counts more than the file that the run writes.
func RequireAddressEffective(nodes []string) Rule {
	return Rule{ID: "address-effect", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, n := range query.Nodes(f, nodes) {
			m, moved := n.Moved()
			if !moved {
				continue
			}
			for _, word := range n.Service.Args {
				if strings.Contains(word, m.Old) {
					return Block(msg.M("guard.identity.flag", "node", n.Node, "flag", word, "path", n.Env.Path, "unit", n.Service.Name))
				}
			}
		}
		return Pass(msg.M("guard.address-effect.pass"))
	}}
}

// RequireCertNames blocks on a certificate that lacks the new address and cannot be reissued. The other members
// check that a certificate is for the address at which they find its owner, and from which it comes. The run makes
// those anew that are not, where the key of their authority lies on a node.
func RequireCertNames(nodes []string) Rule {
	return Rule{ID: "cert-names", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		for _, n := range query.Nodes(f, nodes) {
			h, err := f.Host(n.Node)
			for _, c := range query.MismatchedCerts(n) {
				if c.Use == "kube" {
					continue // no member looks at it
				}
				_, known := h.Certs().Of(c.Use)
				if _, _, signs := f.AuthorityFor(n.Node, c.Use); err != nil || !known || !signs {
					m, _ := n.Moved()
					return Block(msg.M("guard.cert-names.block", "node", n.Node, "path", c.Path, "new", m.New)).WithFact("%s", strings.Join(c.SANs, ", "))
				}
			}
		}
		return Pass(msg.M("guard.cert-names.pass"))
	}}
}
