// Package manual plans the procedures that the operator performs by hand on K3s, RKE2 and k0s: their preflight checks,
// and their runbooks.
//
// Commands are pasted verbatim, sometimes twice, out of order or on the wrong node. So each step checks the node and
// what it relies on, does nothing if it was done before, renames instead of deleting, and waits for its result.
package manual

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/planning"
)

// vendor builds the commands in which the families of distributions differ.
type vendor interface {
	// waitHealthy waits until the server's member is a healthy voter.
	waitHealthy(s server) chain
	// listReplaced returns the directories beside etcd's that a new cluster overwrites, and backUp keeps the seed's.
	listReplaced(s server) []string
	backUp(s server) chain
	// clearCredentials renames what would keep a server from taking the keys and CAs of the cluster that it joins.
	clearCredentials(s server, newCluster bool) chain
	// removeMember removes the member of s, on helper.
	removeMember(helper, s server) string
	// reset creates a cluster of one member from a snapshot or, without one, from the server's data.
	reset(s server, snapshot string) chain
	// prepareJoin returns the steps after which an empty s joins seed, and commands that fail unless they were done.
	prepareJoin(s, seed server, access runbook.Access) (steps []runbook.Step, prepared chain)
	// revertJoin returns the steps that undo those of prepareJoin, where that is useful once s has joined.
	revertJoin(s, seed server) []runbook.Step
}

// Planner plans one request.
type Planner struct {
	in     *planning.Input
	layout *distro.Layout
	vendor vendor
	access runbook.Access
}

// NewPlanner returns the planner for an input whose platform is a distribution.
func NewPlanner(in *planning.Input, access runbook.Access) Planner {
	p := Planner{in: in, layout: in.Facts.Platform().Traits().Distro, vendor: rancher{}, access: access}
	if !p.isRancher() {
		p.vendor = k0s{}
	}
	return p
}

func (p Planner) isRancher() bool { return p.layout.Family == distro.FamilyRancher }

func (p Planner) newServer(node string) server {
	n := p.in.Node(node)
	namesake := func(o nodeops.NodeFacts) bool { return o.Node != node && o.Host.Hostname == n.Host.Hostname }
	return server{
		NodeFacts: n, layout: p.layout, suffix: p.in.AsideSuffix(), member: findMember(p.listMembers(), n),
		sharesName: n.Host.Hostname == "" || slices.ContainsFunc(p.in.Facts.Nodes, namesake),
	}
}

// listMembers returns the members of the cluster that is repaired. For a rejoin that leaves out the member of a second
// cluster, which the facts list too.
func (p Planner) listMembers() []nodeops.Member {
	members := p.in.Facts.Members
	if p.in.Request.Procedure != nodeops.ProcedureRejoin {
		return members
	}
	own := slices.Clone(p.in.Node(p.ChooseSeed()).Endpoint.OwnMembers)
	for i := range own {
		if at := slices.IndexFunc(members, func(m nodeops.Member) bool { return m.ID == own[i].ID }); at >= 0 {
			own[i].Node = members[at].Node
		}
	}
	if len(own) == 0 {
		return members
	}
	return own
}

func (p Planner) newServers(nodes []string) []server {
	servers := make([]server, len(nodes))
	for i, node := range nodes {
		servers[i] = p.newServer(node)
	}
	return servers
}

// ListServers returns the nodes that run etcd, without those that are gone.
func (p Planner) ListServers() []string {
	return slices.DeleteFunc(planning.SeedNodes(p.in.Facts, p.in.Gone()), func(node string) bool { return p.in.Node(node).Distro.NeedsNoMember() })
}

// IsReaddress reports whether a salvage only gives the sole server its new address, and so loses nothing.
func (p Planner) IsReaddress() bool {
	all := p.ListServers()
	if p.in.Request.Procedure != nodeops.ProcedureSalvage || len(all) != 1 || len(p.in.Facts.Members) != 1 {
		return false
	}
	n := p.in.Node(all[0])
	return n.HasLog() && n.Distro.NodeIP != "" && etcdops.FirstHost(p.in.Facts.Members[0].PeerURLs...) != n.Distro.NodeIP
}

// MovesMember reports whether a server that gets a new member has another address than its old one.
func (p Planner) MovesMember() bool {
	return slices.ContainsFunc(p.newServers(p.in.Targets()), func(s server) bool {
		old := etcdops.FirstHost(s.member.PeerURLs...)
		return old != "" && s.Distro.NodeIP != "" && old != s.Distro.NodeIP
	})
}

// HasLeftAddress reports whether a server that is to move no longer serves at its member's address. The member may
// still pass for healthy, because it follows the leader over the connections that it opens itself. K3s and RKE2 then
// never finish starting (k3s-io/k3s, pkg/etcd/etcd.go: Test), but k0s does.
func (p Planner) HasLeftAddress(node string) bool {
	s := p.newServer(node)
	started := etcdops.FirstHost(s.Env.PeerURLs()...)
	return p.MovesMember() && (!s.Service.Running() || started != "" && started != etcdops.FirstHost(s.member.PeerURLs...))
}

// ChooseSeed returns the node whose cluster the others join, or "" if there is none.
func (p Planner) ChooseSeed() string {
	switch r := p.in.Request; {
	case r.Procedure == nodeops.ProcedureRejoin:
		return p.chooseRejoinSeed()
	case p.IsReaddress():
		return p.ListServers()[0]
	case r.Procedure == nodeops.ProcedureSalvage:
		source, _ := p.in.SalvageSource()
		return source.Node
	}
	return p.chooseRestoreSeed()
}

// chooseRejoinSeed returns a healthy member. It is the server that admits another, not its etcd, which may have outlived
// it. The server that the node is configured to join spares a change of its config.
func (p Planner) chooseRejoinSeed() string {
	nodes := p.in.Request.Nodes
	helper, _ := p.in.ChooseHelper(nodes...)
	candidates := slices.DeleteFunc(append([]string{helper.Node}, p.ListServers()...), func(node string) bool {
		m, _ := p.in.Verdict.MemberOn(node)
		return !m.Healthy || slices.Contains(nodes, node)
	})
	for _, prefer := range []func(nodeops.NodeFacts) bool{
		func(n nodeops.NodeFacts) bool { return n.Service.Running() },
		func(n nodeops.NodeFacts) bool { return n.Readyz.OK },
		func(n nodeops.NodeFacts) bool {
			return etcdops.FirstHost(p.in.Node(nodes[0]).Distro.Value(p.layout.JoinOption)) == n.Distro.NodeIP
		},
	} {
		if preferred := slices.DeleteFunc(slices.Clone(candidates), func(node string) bool { return !prefer(p.in.Node(node)) }); len(preferred) > 0 {
			candidates = preferred
		}
	}
	if len(candidates) == 0 {
		return ""
	}
	return candidates[0]
}

// chooseRestoreSeed prefers a node that can restore the snapshot, and among those the one that has the file.
func (p Planner) chooseRestoreSeed() string {
	source, _ := p.findSnapshot()
	nodes := slices.DeleteFunc(p.ListServers(), func(node string) bool { return !p.in.Node(node).Reachable })
	if slices.Contains(nodes, source.Node) {
		nodes = append([]string{source.Node}, lists.Without(nodes, []string{source.Node})...)
	}
	for _, n := range p.newServers(nodes) {
		if fitsAddress(source, n) && distro.CheckToken(n.Distro.EffectiveTokenHash(), source.Distro.TokenHashes) != distro.TokenMismatch {
			return n.Node
		}
	}
	if len(nodes) == 0 {
		return ""
	}
	return nodes[0]
}

// findSnapshot returns the snapshot of a restore, if one has been chosen.
func (p Planner) findSnapshot() (nodeops.Snapshot, bool) {
	if len(p.in.Snapshots) == 0 {
		return nodeops.Snapshot{}, false
	}
	return p.in.Snapshots[0], true
}

// listJoiners returns the servers that lose their data and join the seed.
func (p Planner) listJoiners() []server {
	if p.in.Replaces() {
		return p.newServers(lists.Without(p.ListServers(), []string{p.ChooseSeed()}))
	}
	return p.newServers(p.in.Request.Nodes)
}

func newLocalStep(id string, title msg.Msg, commands ...string) runbook.Step {
	return runbook.Step{ID: id, Title: title, Commands: []string{chain(commands).format()}}
}

// runOwn returns one of novatui's commands, for this cluster.
func (p Planner) runOwn(text string, args ...string) string {
	if p.access.Flags == "" {
		return command(text, args...)
	}
	return fold(command(text, args...), p.access.Flags)
}

// runOver returns the command that runs a program on a node as root, from the operator's machine.
func runOver(access runbook.Access, node string, argv ...string) string {
	route := access.Routes[node]
	if route.Sudo {
		argv = append([]string{"sudo", "-n"}, argv...)
	}
	if len(route.SSH) > 0 {
		argv = quoteAll(argv) // The node's shell reads them again.
	}
	return run(slices.Concat(route.SSH, argv)...)
}

// writeOver returns the command that writes its standard input to a private file on a node.
func writeOver(access runbook.Access, node, file string) string {
	return runOver(access, node, "install", "-m", "600", "/dev/stdin", file)
}

// copyIfExists copies a directory, if there is one, to its name with a suffix.
func copyIfExists(dir, suffix string) string {
	return "d=" + remote.Quote(dir) + " &&\n" + either(`[ ! -e "$d" ]`, `cp -a "$d/." "$d`+suffix+`"`)
}
