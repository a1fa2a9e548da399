package planecheck

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Unknown returns the claims about a cluster that was not evaluated.
func Unknown(f etcdops.Facts) etcdops.KubernetesVerdict {
	k := etcdops.KubernetesVerdict{
		State: etcdops.KubernetesUnknown, Writes: etcdops.ClaimUnknown, Deploys: etcdops.ClaimUnknown, Data: etcdops.DataUnknown,
		Nodes: []etcdops.KubernetesNode{},
	}
	for _, n := range f.Nodes {
		k.Nodes = append(k.Nodes, etcdops.KubernetesNode{Node: n.Node, API: etcdops.ClaimUnknown})
	}
	return k
}

func (c *cluster) claim() etcdops.KubernetesVerdict {
	k := Unknown(c.facts)
	k.Data = cmp.Or(c.verdict.Kubernetes.Data, k.Data)
	for i, n := range c.nodes {
		member, _ := c.verdict.MemberOn(n.host.Node)
		k.Nodes[i] = etcdops.KubernetesNode{
			Node: n.host.Node, API: n.claimAPI(), BrokenLayer: n.findBrokenLayer(), Layers: n.layers,
			LastChange: n.findLastChange(), Differences: c.invariants.Differences[n.host.Node], Changes: n.listChanges(),
			LacksQuorum: member.State == nodeops.StateNoQuorum && !c.verdict.Quorum.Holds,
		}
	}
	if run, refused := c.findRefusal(); refused {
		k.Refusal = run.Kind + ": " + run.Reply.Text
	}
	k.RenewsLeases = c.etcdServes() && !c.etcdRejectsWrites() && slices.ContainsFunc(c.facts.ControlPlane.Leases, c.facts.LeaseRenewed)
	k.Writes = c.claimWrites(k.RenewsLeases)
	k.Deploys = c.claimDeploys(k.Writes)
	k.State = c.claimState(k)
	return k
}

// findBrokenLayer returns the lowest broken layer. A kubelet that fails over its certificate is broken by that.
func (n *node) findBrokenLayer() etcdops.Layer {
	for _, l := range etcdops.Layers() {
		own := slices.ContainsFunc(n.causes, func(f etcdops.Cause) bool { return f.Layer == l })
		if n.layers[l] == etcdops.ClaimFailing && (own || l != etcdops.LayerKubelet) {
			return l
		}
	}
	return ""
}

// claimAPI says whether the admin can read through the node's API server.
func (n *node) claimAPI() etcdops.Claim {
	switch {
	case !n.hasAPIServer():
		return etcdops.ClaimUnknown
	case n.Read.OK():
		return etcdops.ClaimWorking
	case n.Read.Failed(), n.Read.Denied(), n.Ready.Failure == controlplane.FailureRefused:
		return etcdops.ClaimFailing
	}
	return etcdops.ClaimUnknown
}

// hasAPIServer reports whether the node is meant to run an API server that could be asked.
func (n *node) hasAPIServer() bool { return n.layers[etcdops.LayerAPIServer] != "" }

// serves reports whether the node's API server was seen to serve clients.
func (n *node) serves() bool {
	if n.Read.OK() || n.Read.Status == http.StatusNotFound {
		return true
	}
	return !n.Read.Failed() && (n.Ready.OK() || !n.Ready.Failed() && n.host.Readyz.OK)
}

// allAPIServersFail reports whether every API server of the cluster was seen not to serve.
func (c *cluster) allAPIServersFail() bool {
	servers := 0
	for _, n := range c.nodes {
		if !n.host.Reachable || n.hasAPIServer() && (n.serves() || n.layers[etcdops.LayerAPIServer] != etcdops.ClaimFailing) {
			return false
		}
		if n.hasAPIServer() {
			servers++
		}
	}
	return servers > 0 && c.seesAllNodes(servers)
}

// seesAllNodes reports whether nothing points to control-plane nodes beside the given ones, of which so many have an
// API server.
func (c *cluster) seesAllNodes(servers int) bool {
	return len(c.facts.Kubernetes.Servers) <= servers &&
		!slices.ContainsFunc(c.facts.Members, func(m nodeops.Member) bool { return m.Node == "" })
}

func (c *cluster) claimWrites(renewsLeases bool) etcdops.Claim {
	reads := c.anyNode(func(n *node) bool { return n.Read.OK() })
	switch {
	// A ready API server with a bad certificate still serves the connections that it has.
	case c.etcdRejectsWrites(), c.allAPIServersFail() && !c.anyNode(func(n *node) bool { return n.host.Readyz.OK }), c.verdict.State == etcdops.ClusterQuorumLost && !reads:
		return etcdops.ClaimFailing
	case c.refusesWrites():
		return etcdops.ClaimFailing
	// A dry run stops short of etcd, and a lease's renewal says nothing about other users.
	case renewsLeases && c.passes((*node).write):
		return etcdops.ClaimWorking
	}
	return etcdops.ClaimUnknown
}

func (c *cluster) claimDeploys(writes etcdops.Claim) etcdops.Claim {
	manager, scheduler := c.claimController(controlplane.ControllerManager), c.claimController(controlplane.Scheduler)
	switch {
	case writes == etcdops.ClaimFailing && !c.refusesWrites(), manager == etcdops.ClaimFailing, scheduler == etcdops.ClaimFailing, c.refusesDeploys():
		return etcdops.ClaimFailing
	case writes == etcdops.ClaimWorking && c.passes((*node).deploy) && c.controllersLead() &&
		!c.controllersAreStarting() && !c.anyNode((*node).leaderMayLag):
		return etcdops.ClaimWorking
	}
	return etcdops.ClaimUnknown
}

// controlPlaneWorks reports whether the controllers work through an API server. Without a login for the administrator,
// or where a policy denies the dry run, that is all there is to see.
func (c *cluster) controlPlaneWorks(k etcdops.KubernetesVerdict) bool {
	asked := c.anyNode(func(n *node) bool {
		return n.Write.Kind != "" && !n.Write.DeniedByPolicy() || n.claimAPI() == etcdops.ClaimFailing
	})
	return c.controllersLead() && (k.Writes == etcdops.ClaimWorking || k.RenewsLeases && !asked)
}

// controllersAreStarting reports whether the controller manager has only just become the leader. It starts its
// controllers after that, one by one.
func (c *cluster) controllersAreStarting() bool {
	lease, _ := c.facts.ControlPlane.Lease(controlplane.ControllerManager)
	return lease.Renewed.Sub(lease.Acquired) < startupTime
}

// watchBackoff is the longest that client-go waits before it opens a failed watch again.
const watchBackoff = time.Minute

// leaderMayLag reports whether a leader on this node has outlived a recent restart of the API server. It renews its
// lease at once, but sees no new object until its watches are back.
func (n *node) leaderMayLag() bool {
	server, _ := n.Component(controlplane.APIServer)
	if !server.Younger(startupTime + watchBackoff) {
		return false
	}
	const startedTogether = 5 // seconds
	return slices.ContainsFunc([]string{controlplane.ControllerManager, controlplane.Scheduler}, func(name string) bool {
		lease, _ := n.cluster.facts.ControlPlane.Lease(name)
		holder, _ := n.cluster.facts.LeaseHolder(lease)
		process, _ := n.Component(name)
		return holder.Node == n.host.Node && process.AgeSeconds > server.AgeSeconds+startedTogether
	})
}

func (c *cluster) controllersLead() bool {
	return c.claimController(controlplane.ControllerManager) == etcdops.ClaimWorking && c.claimController(controlplane.Scheduler) == etcdops.ClaimWorking
}

// claimController says whether some instance of the controller manager or the scheduler leads. A lease outlives its
// holder, and a standby needs 15 s to take over, so neither a fresh nor a stale lease decides alone.
func (c *cluster) claimController(name string) etcdops.Claim {
	layer := layerOf[name]
	if lease, ok := c.facts.ControlPlane.Lease(name); ok && c.facts.LeaseRenewed(lease) {
		holder, _ := c.facts.LeaseHolder(lease)
		if !c.anyNode(func(n *node) bool { return n.host.Node == holder.Node && !n.mayLead(name, lease) }) {
			return etcdops.ClaimWorking
		}
	}
	instances := 0
	for _, n := range c.nodes {
		if claim := n.layers[layer]; !n.probed || claim != "" && claim != etcdops.ClaimFailing {
			return etcdops.ClaimUnknown
		} else if claim != "" {
			instances++
		}
	}
	if instances > 0 && c.seesAllNodes(len(c.nodes)) {
		return etcdops.ClaimFailing
	}
	return etcdops.ClaimUnknown
}

// mayLead reports whether the process that last renewed a lease on this node can still be running.
func (n *node) mayLead(name string, lease controlplane.Lease) bool {
	process, _ := n.Component(name)
	restarted := process.Younger(n.cluster.facts.LeaseAge(lease))
	return n.layers[layerOf[name]] != etcdops.ClaimFailing && !restarted && !n.isCutOff(name)
}

func (c *cluster) claimState(k etcdops.KubernetesVerdict) etcdops.KubernetesState {
	if !c.anyNode((*node).hasAPIServer) {
		elsewhere := func(n *node) bool { return n.host.APIServer == nodeops.APIServerUnit || len(n.Components) > 0 }
		if c.anyNode(func(n *node) bool { return n.probed && !n.host.Bare() }) && !c.anyNode(elsewhere) && c.facts.Platform().Traits().Distro == nil {
			return etcdops.KubernetesAbsent
		}
		if c.controlPlaneWorks(k) {
			return etcdops.KubernetesWorking
		}
		return etcdops.KubernetesUnknown
	}
	switch {
	case k.Writes == etcdops.ClaimFailing && !c.refusesWrites(), k.Data == etcdops.DataEmpty, c.allAPIServersFail():
		return etcdops.KubernetesDown
	case k.Writes == etcdops.ClaimFailing, k.Deploys == etcdops.ClaimFailing, c.anyNode(func(n *node) bool { return n.findBrokenLayer() != "" || n.host.Silent() }):
		return etcdops.KubernetesDegraded
	case c.controlPlaneWorks(k) && !c.anyNode(func(n *node) bool { return n.mayLackHairpin() && !n.peerReachesEndpoint() }):
		return etcdops.KubernetesWorking
	}
	return etcdops.KubernetesUnknown
}
