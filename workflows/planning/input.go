// Package planning holds what a plan is made from, the request and the facts at planning time, and answers the
// questions about them that guards, steps and verifications share.
package planning

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/query"
)

// Input is what a plan is made from. It does not change while the plan runs, and contacts no node.
type Input struct {
	// Facts, Verdict and Snapshots are those from which the steps are built. For a rollback they are those that the
	// run began with, and to which it leads back.
	Facts     etcdops.Facts
	Verdict   etcdops.Verdict
	Snapshots []nodeops.Snapshot
	Request   Request
	// Undone is the run that a rollback takes back, and nil in every other plan.
	Undone *UndoneRun
	// Rebuild is nil unless blank nodes get the files of a full backup. Facts has those nodes with their files then.
	Rebuild *fullbackup.Rebuild
	// Stored is what NewInput was given.
	Stored Stored
}

// NewInput returns the input for a request on stored facts.
func NewInput(s Stored, r Request) *Input {
	if u := s.Undone; u != nil {
		return &Input{Facts: u.Facts, Verdict: u.Verdict, Request: r, Undone: (*UndoneRun)(u), Rebuild: u.Rebuild, Stored: s}
	}
	if s.Rebuild != nil {
		return &Input{Facts: s.Rebuild.Assume(s.Facts), Verdict: s.Verdict, Snapshots: s.Snapshots, Request: r, Rebuild: s.Rebuild, Stored: s}
	}
	return &Input{Facts: s.Facts, Verdict: s.Verdict, Snapshots: s.Snapshots, Request: r, Stored: s}
}

// Host returns the command builders for a node that the request was checked to know, for questions about it. Steps
// use their builder's Host, which fails the plan for an unknown node.
func (in *Input) Host(node string) nodeops.Host {
	h, _ := in.Facts.Host(node)
	return h
}

// Node returns the planning-time facts of a node that the request was checked
// to know.
func (in *Input) Node(name string) nodeops.NodeFacts { return query.Node(in.Facts, name) }

// Label returns a node's member name, or the node's own where it has none.
func (in *Input) Label(node string) string {
	if m, ok := in.Facts.MemberOf(node); ok && m.Name != "" {
		return m.Name
	}
	if name := in.Node(node).Env.Name(); name != "" {
		return name
	}
	return node
}

// Labels returns Label for each of the nodes.
func (in *Input) Labels(nodes []string) []string {
	labels := make([]string, len(nodes))
	for i, node := range nodes {
		labels[i] = in.Label(node)
	}
	return labels
}

// ChooseHelper chooses the member that answers for the cluster while others
// are repaired: a healthy follower before the leader, so that the leader is
// spared the snapshot's load.
func (in *Input) ChooseHelper(except ...string) (nodeops.NodeFacts, bool) {
	var leader nodeops.NodeFacts
	for _, m := range in.Verdict.Members {
		if m.Node == "" || slices.Contains(except, m.Node) || !m.Healthy || m.Member.Learner {
			continue
		}
		if !m.Leader {
			return in.Node(m.Node), true
		}
		leader = in.Node(m.Node)
	}
	return leader, leader.Node != ""
}

// ChooseJoinHelper returns ChooseHelper's node, with the version of its endpoint where the binary did not report one
// in time. The version decides whether the new member begins as a learner.
func (in *Input) ChooseJoinHelper(node string) (nodeops.NodeFacts, bool) {
	n, ok := in.ChooseHelper(node)
	n.Versions.Etcd = cmp.Or(n.Versions.Etcd, n.Endpoint.Version)
	return n, ok
}

// AssumeSetUp replaces a new machine's facts with those that it will have once it is set up like another node, because
// the steps that add a member read their node's settings. It reports whether those facts can be derived.
func (in *Input) AssumeSetUp(node string, like nodeops.NodeFacts) bool {
	will, lack := in.Facts.SetUpLike(in.Node(node), like)
	if !lack.Zero() {
		return false
	}
	in.Assume(will)
	return true
}

// Assume replaces a node's facts with those that it will have. It is the only method that changes the input, and leaves
// Stored as it is.
func (in *Input) Assume(will nodeops.NodeFacts) {
	in.Facts.Nodes = slices.Clone(in.Facts.Nodes)
	at := slices.IndexFunc(in.Facts.Nodes, func(n nodeops.NodeFacts) bool { return n.Node == will.Node })
	in.Facts.Nodes[at] = will
}

// JoinsKubeadmNode reports whether the plan is a join on kubeadm, or the rollback of one.
func (in *Input) JoinsKubeadmNode() bool {
	r := in.Request
	if in.Undone != nil {
		r = in.Undone.Request
	}
	return r.Procedure == nodeops.ProcedureJoin && in.Facts.Platform() == nodeops.PlatformKubeadm
}

// Gone returns the machines that the request declares gone: those that a removal is about, or those that a plan does
// without. A rollback does without those of the run that it takes back, unless they were reachable again when it was
// planned. They have no vote on its lease.
func (in *Input) Gone() []string {
	if u := in.Undone; u != nil {
		return slices.DeleteFunc(slices.Clone(u.Request.goneNodes()), func(node string) bool {
			return query.Node(in.Stored.Facts, node).Reachable
		})
	}
	return in.Request.goneNodes()
}

// GoneMembers returns the members of the machines that are gone.
func (in *Input) GoneMembers() []nodeops.Member {
	var lost []nodeops.Member
	for _, node := range in.Gone() {
		if m, listed := query.FindMember(in.Facts, node); listed {
			lost = append(lost, m)
		}
	}
	return lost
}

// Replaces reports whether the run bootstraps a new cluster in the place of the old one.
func (in *Input) Replaces() bool { return Replaces(in.Request.Procedure) }

// Operated reports whether the cluster is managed by OpenShift's operators.
func (in *Input) Operated() bool { return in.Facts.Platform().Traits().Operated }

// Targets returns the nodes whose members the run works on.
func (in *Input) Targets() []string {
	switch {
	case in.Rebuild != nil:
		return in.Rebuild.Nodes()
	case in.Replaces():
		return SeedNodes(in.Facts, in.Gone())
	case in.Request.Procedure == nodeops.ProcedureDefrag:
		return query.MemberNodes(in.Facts)
	case in.Request.Procedure == nodeops.ProcedureRemove:
		return nil // Its nodes are gone, and the others stay as they are.
	}
	return in.Request.Nodes
}

// ExpectedHealthy returns the nodes whose members must be healthy at the end: those
// repaired and those that were healthy before. Others that are down are named
// in the report and stay what they are.
func (in *Input) ExpectedHealthy(repaired []string) []string {
	var nodes []string
	for _, n := range in.Facts.Nodes {
		m, ok := in.Verdict.MemberOn(n.Node)
		up := ok && (m.Healthy || m.State == nodeops.StateNoQuorum)
		if slices.Contains(repaired, n.Node) || up {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// RequireIdentity binds guard.RequireIdentity to the plan.
func (in *Input) RequireIdentity(nodes []string) guard.Rule {
	if in.Rebuild != nil || in.JoinsKubeadmNode() {
		return guard.RequireSameMachine(in.Facts, nodes)
	}
	return guard.RequireIdentity(in.Facts, nodes, in.getsNewData(), in.AddressSettings)
}

// getsNewData reports whether members get their data anew, and with them the peer URL of their
// settings. What starts with its data keeps the one that the cluster knows.
func (in *Input) getsNewData() bool {
	return slices.Contains([]nodeops.Procedure{
		nodeops.ProcedureRejoin, nodeops.ProcedureJoin, nodeops.ProcedureReaddress, nodeops.ProcedureRestore, nodeops.ProcedureSalvage,
		nodeops.ProcedurePractice,
	}, in.Request.Procedure)
}

// AsideSuffix returns the suffix of the names of what this plan sets aside.
func (in *Input) AsideSuffix() string { return ".novatui-" + in.Request.Tag }

// AsidePath returns where a node's data directory goes.
func (in *Input) AsidePath(node string) string {
	return nodeops.AsidePath(in.Node(node).Data, in.Request.Tag)
}

// SnapshotPath returns where a plan keeps its snapshot on a node.
func (in *Input) SnapshotPath(node string) string {
	return path.Join(in.Host(node).RunDir(in.Request.Tag), "snapshot.db")
}

// FilterAPINodes returns those of the nodes whose API server a run can stop and start.
func (in *Input) FilterAPINodes(nodes []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return !in.Host(node).Plane().HoldsAPI() })
}

// APIsToStop returns the nodes whose API server the run stops: all of them where the cluster's data are replaced. A
// rejoin stops only its own, and only if that hinders, because the other members may well serve it. In a restart it
// hinders where a manifest of etcd comes back: the kubelet first asks the API server to forget the old pod (55 s were
// seen). A renewal restarts those that had exited without etcd.
func (in *Input) APIsToStop() []string {
	nodes := in.FilterAPINodes(in.Targets())
	switch {
	case in.Replaces(), in.Rebuild != nil:
		return nodes
	case in.Request.Procedure == nodeops.ProcedureReaddress:
		return nodes // its own settings name the old address too
	case in.Request.Procedure == nodeops.ProcedureRejoin:
		return slices.DeleteFunc(nodes, func(node string) bool { return !in.Host(node).Plane().APIHinders() })
	case in.Request.Procedure == nodeops.ProcedureRenew:
		return slices.DeleteFunc(nodes, func(node string) bool { return in.Node(node).Readyz.OK })
	case in.Request.Procedure == nodeops.ProcedureRestart:
		return slices.DeleteFunc(nodes, func(node string) bool {
			return !in.Host(node).Plane().APIHinders() || in.Node(node).Service.State != nodeops.ServiceStopped
		})
	}
	return nil
}

// WatchersToStop returns the components that are stopped and started with an API server: none where the cluster keeps
// its data.
func (in *Input) WatchersToStop() []string {
	p := in.Request.Procedure
	if in.Undone != nil {
		p = in.Undone.Request.Procedure
	}
	if Replaces(p) || in.Rebuild != nil {
		return nodeops.Watchers()
	}
	return nil
}

// Moves returns the address changes that the run applies: those of its nodes, or all where it bootstraps a new cluster.
func (in *Input) Moves() []etcdconf.Move {
	moves := in.Facts.Moves()
	switch {
	case in.Replaces():
		return moves
	case in.Request.Procedure == nodeops.ProcedureReaddress:
		return slices.DeleteFunc(moves, func(m etcdconf.Move) bool { return !slices.Contains(in.Request.Nodes, m.Node) })
	}
	return nil
}

// ReaddressedEnv returns the settings of a node's etcd as they are once the run has written the new addresses.
func (in *Input) ReaddressedEnv(node string) etcdconf.EnvFacts {
	env := in.Node(node).Env
	return env.With(env.Readdressed(in.Moves()))
}

// AddressSettings returns those settings of a node that name an address which has changed.
func (in *Input) AddressSettings(node string) []string {
	return slices.Sorted(maps.Keys(in.Node(node).Env.Readdressed(in.Moves())))
}

// RenameCert returns a certificate as it is made anew for a node's new address.
func (in *Input) RenameCert(node string, spec nodeops.CertSpec) nodeops.CertSpec {
	spec = spec.Renamed(in.newAddresses())
	// Where it did not hold for the old address either, there was nothing to replace.
	if m, _ := in.Node(node).Moved(); m.New != "" && !slices.Contains(spec.SANs, m.New) {
		spec.SANs = append(spec.SANs, m.New)
	}
	return spec
}

// newAddresses returns the new addresses by the old ones.
func (in *Input) newAddresses() map[string]string {
	words := map[string]string{}
	for _, m := range in.Moves() {
		if m.New != "" {
			words[m.Old] = m.New
		}
	}
	return words
}

// ChooseSecondNode returns the node that keeps a second copy of a snapshot saved on from: a reachable one other than
// the repaired node. It is empty where there is none.
func (in *Input) ChooseSecondNode(from, repaired string) string {
	for _, n := range in.Facts.Nodes {
		if n.Node != from && n.Node != repaired && n.Reachable {
			return n.Node
		}
	}
	return ""
}

// ChooseOCNode returns the master that runs oc: one whose member and API server both work, or else the helper.
func (in *Input) ChooseOCNode(helper string) string {
	for _, node := range append([]string{helper}, query.NodeNames(in.Facts)...) {
		if m, _ := in.Verdict.MemberOn(node); m.Healthy && in.Node(node).Readyz.OK {
			return node
		}
	}
	return helper
}
