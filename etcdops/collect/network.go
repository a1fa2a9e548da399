package collect

import (
	"context"
	"math"
	"net/netip"
	"net/url"
	"slices"
	"strconv"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/network/netprobe"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
)

// listNetworkNodes returns the nodes between which the network is to be measured: none while no member may be cut off.
func listNetworkNodes(f etcdops.Facts, planes []controlplane.Node) []netprobe.Node {
	if !slices.ContainsFunc(f.Nodes, f.MayBeCutOff) {
		return nil
	}
	var nodes []netprobe.Node
	for _, n := range f.Nodes {
		m, listed := f.MemberOf(n.Node)
		_, moved := n.Moved()
		_, elsewhere := n.OtherPeerURL(m)
		// A member that is not where its peers expect it has a cause of its own.
		if !n.Reachable || !listed || moved || elsewhere || len(m.PeerURLs) == 0 || etcdops.OnlyLocal(m.PeerURLs[0]) {
			continue
		}
		plane, _ := controlplane.Facts{Nodes: planes}.Node(n.Node)
		node := netprobe.Node{Name: n.Node, Ports: listNetworkPorts(n, m, plane)}
		for _, a := range n.Host.Addresses {
			if address, err := netip.ParseAddr(a.IP); err == nil {
				node.Addresses = append(node.Addresses, address)
			}
		}
		nodes = append(nodes, node)
	}
	if len(nodes) < 2 {
		return nil
	}
	return nodes
}

// listNetworkPorts returns a node's peer port, its client port at its first address and at loopback, and its API server.
func listNetworkPorts(n nodeops.NodeFacts, m nodeops.Member, plane controlplane.Node) []netprobe.Port {
	var ports []netprobe.Port
	add := func(use netprobe.Use, urls []string, local bool) {
		for _, text := range urls {
			u, err := url.Parse(text)
			if err != nil || etcdops.OnlyLocal(text) != local {
				continue
			}
			if port, err := strconv.Atoi(u.Port()); err == nil && port <= math.MaxUint16 {
				listening := slices.ContainsFunc(n.Ports, func(p etcdconf.PortFact) bool { return p.Port == port && p.Listening })
				listening = listening || use == netprobe.API && plane.Ready.Status != 0
				ports = append(ports, netprobe.Port{Use: use, Host: u.Hostname(), Port: port, Listening: listening})
				return
			}
		}
	}
	add(netprobe.Peer, m.PeerURLs, false)
	add(netprobe.Client, slices.Concat(n.Env.ClientURLs(), m.ClientURLs), false)
	add(netprobe.Client, n.APIEtcd, true)
	add(netprobe.API, []string{plane.AdvertisedServer()}, false)
	return ports
}

func (a *nodeAccess) measureNetwork(ctx context.Context, nodes []netprobe.Node) netprobe.Facts {
	return netprobe.Measure(ctx, func(ctx context.Context, node string, cmd remote.Command) ([]byte, error) {
		return a.run(ctx, node, cmd, nil)
	}, nodes)
}
