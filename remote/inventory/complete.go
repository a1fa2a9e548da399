package inventory

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/remote"
)

// Peer is a machine that nobody named: a member of etcd on another machine told of it.
type Peer struct {
	Name  string   // of the member; may be empty
	Hosts []string // where it may be reached, as they were told: they are not trusted
}

// Address is the first of the hosts at which one machine can reach another, by the same
// rules as an address of the cluster file; empty where there is none. A loopback address
// leads everybody to himself.
func (p Peer) Address() string {
	for _, host := range p.Hosts {
		check := &parser{}
		check.checkAddress(0, host)
		if len(check.errors) == 0 && leadsAway(host) {
			return host
		}
	}
	return ""
}

func leadsAway(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		ip = ip.Unmap()
		return !ip.IsLoopback() && !ip.IsUnspecified() && !ip.IsMulticast() && !ip.IsLinkLocalUnicast()
	}
	name := strings.ToLower(strings.TrimSuffix(host, "."))
	return name != "localhost" && !strings.HasSuffix(name, ".localhost")
}

// With adds machines that were found to the named ones. They are logged in to as the last
// of those is: by user, port, jump hosts and keys. Peers without a usable address, and
// those whose address is named already, are left out.
func With(nodes []remote.Node, peers []Peer) []remote.Node {
	all := slices.Clone(nodes)
	for _, p := range peers {
		n := remote.Node{Sudo: "auto"}
		if len(nodes) > 0 {
			n = nodes[len(nodes)-1]
			n.Root, n.Local = "", false
		}
		n.Address = p.Address()
		same := func(o remote.Node) bool { return strings.EqualFold(o.Address, n.Address) }
		if n.Address == "" || slices.ContainsFunc(all, same) {
			continue
		}
		taken := func(o remote.Node) bool { return o.Name == n.Name }
		for _, n.Name = range []string{p.Name, n.Address, "node-" + strconv.Itoa(len(all)+1)} {
			if simpleWord().MatchString(n.Name) && !slices.ContainsFunc(all, taken) {
				break
			}
		}
		all = append(all, n)
	}
	return all
}

// List is the value of --nodes that names these nodes: FromNodes makes the same ones of it,
// as far as that can say how to log in.
func List(nodes []remote.Node) string {
	user, items := "", make([]string, len(nodes))
	for i, n := range nodes {
		item := n.Address
		if n.Port != 0 {
			item = net.JoinHostPort(n.Address, strconv.Itoa(n.Port))
		}
		if n.User != user { // a user holds for those after it
			item, user = n.User+"@"+item, n.User
		}
		items[i] = item
	}
	return strings.Join(items, ",")
}

// IsName reports whether a cluster or a node may be called so.
func IsName(s string) bool { return simpleWord().MatchString(s) }

// Rename gives nodes other names, where these are simple and no other node has them.
func Rename(nodes []remote.Node, names map[string]string) []remote.Node {
	all := slices.Clone(nodes)
	for i, n := range all {
		name := names[n.Name]
		if IsName(name) && !slices.ContainsFunc(all, func(o remote.Node) bool { return o.Name == name }) {
			all[i].Name = name
		}
	}
	return all
}

// MarkLocal marks the nodes that are this very machine. One that has a port, a jump host or a
// root of its own is another one, or is to be reached as if it were.
func MarkLocal(nodes []remote.Node, here func(address string) bool) {
	for i, n := range nodes {
		nodes[i].Local = n.Port == 0 && n.Root == "" && (n.Jump == "" || n.Jump == "none") && here(n.Address)
	}
}
