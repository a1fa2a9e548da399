package planecheck

import (
	"net"
	"net/url"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/remote"
)

// mayFailClients reports whether a client that a load balancer sends to this node may fail for that reason.
func (n *node) mayFailClients() bool {
	_, installed := n.Manifest(controlplane.APIServer)
	return !n.host.Reachable || (installed || n.hasAPIServer()) && !n.serves() ||
		slices.ContainsFunc(n.listCulprits(), func(f invariant.Culprit) bool { return slices.Contains(f.Readers, controlplane.APIServer) })
}

// checkBalancer reports an endpoint that fails although the node's own API server serves.
func (n *node) checkBalancer() {
	const layer = etcdops.LayerLoadBalancer
	if n.Balancer.URL == "" || !n.hasAPIServer() {
		return
	}
	switch {
	case n.reachesEndpoint():
		n.layers[layer] = etcdops.ClaimWorking
		return
	case !n.Balancer.Failed() || !n.serves() || n.isStopped(controlplane.Kubectl) || n.mayLackHairpin():
		n.layers[layer] = etcdops.ClaimUnknown
		return
	}
	f := n.report(layer, "load-balancer-down", "balancer", "endpoint", n.Endpoint,
		"config", remote.Quote(n.path("/etc/kubernetes/admin.conf")), "server", remote.Quote(n.LocalServer())).Cite("endpoint", describeReply(n.Balancer))
	if n.cluster.anyNode((*node).mayFailClients) {
		f.Confidence, f.Symptom = etcdops.Likely, true // It may only lead to the API server that is down.
	}
	for _, unit := range n.Details.Balancers {
		if isEnabledAndDown(unit) {
			f.CiteWords("unit", describeUnit(unit)).Act(startUnit(unit))
		}
	}
}

func (n *node) reachesEndpoint() bool { return n.Balancer.Status != 0 && !n.Balancer.Failed() }

func (n *node) peerReachesEndpoint() bool {
	return n.cluster.anyNode(func(peer *node) bool { return peer.Endpoint == n.Endpoint && peer.reachesEndpoint() })
}

// mayLackHairpin reports whether the endpoint may have timed out only because it has led back to this node. Some load
// balancers drop such a connection, as Azure's internal one does. With one API server that happens every time, and with
// several it seldom happens to two at once.
func (n *node) mayLackHairpin() bool {
	if n.Balancer.Failure != controlplane.FailureTimeout || !n.serves() || n.hasOwnProxy() || slices.ContainsFunc(n.Details.Balancers, isEnabledAndDown) {
		return false
	}
	return !n.cluster.anyNode(func(peer *node) bool { return peer != n && peer.serves() && peer.Balancer.Failed() })
}

func (n *node) hasOwnProxy() bool {
	endpoint, err := url.Parse(n.Endpoint)
	return err == nil && (endpoint.Hostname() == "localhost" || net.ParseIP(endpoint.Hostname()).IsLoopback())
}

func isEnabledAndDown(unit controlplane.Unit) bool { return unit.Down() && unit.File == "enabled" }

func (c *cluster) warnOfTimeouts() (warnings risk.List) {
	for _, n := range c.nodes {
		if n.mayLackHairpin() && !n.isStopped(controlplane.Kubectl) {
			warnings = append(warnings, risk.New(risk.Unverified, msg.M("threat.endpoint-timeout", "node", n.Name, "endpoint", n.Endpoint, "reached", n.peerReachesEndpoint()), n.Name))
		}
	}
	return warnings
}
