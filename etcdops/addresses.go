package etcdops

import (
	"net/netip"
	"net/url"
	"slices"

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
