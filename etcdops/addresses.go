package etcdops

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// Moves are those of all nodes.
func (f Facts) Moves() []etcdconf.Move {
	var all []etcdconf.Move
	for _, n := range f.Nodes {
		if m, moved := n.Moved(); moved {
			all = append(all, m)
		}
	}
	return all
}

// HostsOf are the addresses and names to which URLs lead.
func HostsOf(urls []string) []string {
	var hosts []string
	for _, s := range urls {
		if u, err := url.Parse(s); err == nil && u.Hostname() != "" {
			hosts = append(hosts, u.Hostname())
		}
	}
	return hosts
}

// OnHost reports whether a URL leads to one of some hosts from another machine.
func OnHost(s string, hosts []string) bool {
	own := HostsOf([]string{s})
	return len(own) > 0 && !OnlyLocal(s) && slices.ContainsFunc(hosts, func(host string) bool { return etcdconf.IsSameHost(host, own[0]) })
}

// OnlyLocal reports whether a URL leads to the machine of whoever follows it.
func OnlyLocal(s string) bool {
	return slices.ContainsFunc(HostsOf([]string{s}), func(host string) bool {
		ip, err := netip.ParseAddr(host)
		return host == "localhost" || err == nil && (ip.IsLoopback() || ip.IsUnspecified())
	})
}

// FirstHost returns the host of the first URL, or "".
func FirstHost(urls ...string) string {
	if len(urls) == 0 {
		return ""
	}
	u, err := url.Parse(urls[0])
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// IsSameMachine compares two names or addresses. A loopback address is that of every machine,
// and a name without its domain stands for the whole one.
func IsSameMachine(a, b string) bool {
	x, errX := netip.ParseAddr(a)
	y, errY := netip.ParseAddr(b)
	if errX == nil || errY == nil {
		return errX == nil && errY == nil && x.Unmap() == y.Unmap() && !x.IsLoopback() && !x.IsUnspecified()
	}
	a, b = strings.ToLower(strings.TrimSuffix(a, ".")), strings.ToLower(strings.TrimSuffix(b, "."))
	if a == "" || b == "" || a == "localhost" {
		return false
	}
	return a == b || strings.HasPrefix(a, b+".") || strings.HasPrefix(b, a+".")
}

// UsesExternalEtcd reports whether a node's API server is configured with no member on that node.
func UsesExternalEtcd(n nodeops.NodeFacts) bool {
	return len(n.APIEtcd) > 0 && !slices.ContainsFunc(HostsOf(n.APIEtcd), func(host string) bool {
		address, err := netip.ParseAddr(host)
		return host == "localhost" || err == nil && address.IsLoopback() || IsSameMachine(host, n.Address) || IsSameMachine(host, n.Host.Hostname) || n.HasAddress(host)
	})
}
