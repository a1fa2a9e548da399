// Package trust finds out whether a cluster file that others can write would have commands run on this machine.
package trust

import (
	"context"
	"net"
	"net/netip"
	"os"
	"os/user"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
)

// FindLocalNode returns the node by which an untrusted file leads to this machine.
func FindLocalNode(ctx context.Context, c inventory.Cluster) (remote.Node, bool) {
	if c.Stranger == nil {
		return remote.Node{}, false
	}
	ctx, cancel := context.WithTimeout(ctx, session.ResolveTime)
	defer cancel()
	return lists.Find(c.Nodes, func(n remote.Node) bool { return isLocalNode(ctx, n) })
}

// FormatFix returns the command that makes a file the user's own.
func FormatFix(s inventory.Stranger) string {
	file := remote.Quote(s.File)
	if s.Mode != 0 {
		return "chmod go-w " + file
	}
	me, sudo := strconv.Itoa(os.Geteuid()), "sudo "
	if u, err := user.Current(); err == nil {
		me = u.Username
	}
	if os.Geteuid() == 0 {
		sudo = ""
	}
	return sudo + "chown -h " + remote.Quote(me) + " " + file // -h: it may be a link
}

// isLocalNode reports whether a node is this machine, be it reached without SSH or through the
// SSH server that runs here. session.IsHere is not enough for that: it may take a node of this
// machine's name for another one.
func isLocalNode(ctx context.Context, n remote.Node) bool {
	address := n.Address
	if n.Jump != "" && n.Jump != "none" && isLoopback(address) {
		address = parseLastHop(n.Jump) // which is where a loopback address leads then
	}
	found := resolveHost(ctx, address)
	if hostname, err := os.Hostname(); len(found) == 0 && err == nil && strings.EqualFold(address, hostname) {
		return true // some systems know their own name without any list of names
	}
	return isLoopback(address) || session.IsHere(address) || slices.ContainsFunc(found, func(ip netip.Addr) bool {
		return ip.IsUnspecified() || session.IsHere(ip.String())
	})
}

func isLoopback(address string) bool {
	ip, name := net.ParseIP(address), strings.ToLower(address)
	return name == "localhost" || strings.HasSuffix(name, ".localhost") || ip != nil && ip.IsLoopback()
}

// parseLastHop returns the host of the last of several jump hosts, each [ssh://][user@]host[:port].
func parseLastHop(jump string) string {
	hop := strings.TrimPrefix(jump[strings.LastIndexByte(jump, ',')+1:], "ssh://")
	hop = hop[strings.LastIndexByte(hop, '@')+1:]
	if host, _, err := net.SplitHostPort(hop); err == nil {
		return host
	}
	return strings.Trim(hop, "[]")
}

// resolveHost returns the IP addresses of a host. One that is not found may be an alias in the user's own ssh_config.
func resolveHost(ctx context.Context, host string) []netip.Addr {
	if ip, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{ip.WithZone("").Unmap()}
	}
	if ip, ok := parseLegacyIPv4(host); ok {
		return []netip.Addr{ip}
	}
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return nil
	}
	for i, ip := range found {
		found[i] = ip.WithZone("").Unmap()
	}
	return found
}

// parseLegacyIPv4 parses the forms of an address that ssh still takes (inet_aton(3)): 127.1, 0x7f000001.
func parseLegacyIPv4(s string) (netip.Addr, bool) {
	parts := strings.Split(s, ".")
	if len(parts) > 4 {
		return netip.Addr{}, false
	}
	var all uint64
	for i, part := range parts {
		bits := 8
		if i == len(parts)-1 {
			bits = 8 * (5 - len(parts))
		}
		v, err := strconv.ParseUint(part, 0, bits)
		if err != nil {
			return netip.Addr{}, false
		}
		all = all<<bits | v
	}
	return netip.AddrFrom4([4]byte{byte(all >> 24), byte(all >> 16), byte(all >> 8), byte(all)}), true
}
