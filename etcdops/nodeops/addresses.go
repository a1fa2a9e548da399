package nodeops

import (
	"cmp"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// AddressFacts is an IP address of a node.
type AddressFacts struct {
	IP string `json:"ip"`
	// Bits is the length of the network prefix, or 0 if unknown.
	Bits   int    `json:"bits,omitempty"`
	Device string `json:"device,omitempty"`
	// Extra marks a secondary, temporary or deprecated address. A secondary address is usually a floating IP.
	Extra bool `json:"extra,omitempty"`
}

// Moved reports whether etcd is configured to listen on an address that the node does not have, and returns that
// address with its likely replacement. Advertised addresses are ignored: they may be behind NAT.
func (n NodeFacts) Moved() (etcdconf.Move, bool) {
	gone := n.findMissingAddresses()
	if len(gone) == 0 {
		return etcdconf.Move{}, false
	}
	m := etcdconf.Move{Node: n.Node, Old: gone[0].String()}
	own, near := n.findReplacements(gone[0])
	if len(own) == 1 && len(gone) == 1 {
		m.New, m.Far = own[0].IP, !near
		return m, true
	}
	for _, a := range own {
		m.Among = append(m.Among, a.IP)
	}
	return m, true
}

// findMissingAddresses returns the listen addresses that the node lacks, or nil if the node's addresses are unknown.
func (n NodeFacts) findMissingAddresses() []netip.Addr {
	var gone []netip.Addr
	if len(n.Host.Addresses) == 0 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(n.Env.Values)) {
		if !strings.HasPrefix(name, "ETCD_LISTEN_") {
			continue
		}
		for _, s := range etcdconf.SplitList(n.Env.Values[name]) {
			u, err := url.Parse(s)
			if err != nil {
				continue
			}
			ip, err := netip.ParseAddr(u.Hostname())
			isOnlyEdited := len(n.Listeners) > 0 && !n.hasSocketOn(u.Hostname())
			if err == nil && !ip.IsLoopback() && !ip.IsUnspecified() && !slices.Contains(gone, ip) && !n.HasAddress(ip.String()) && !isOnlyEdited {
				gone = append(gone, ip)
			}
		}
	}
	return gone
}

// HasAddress reports whether the node is known to have the address ip.
func (n NodeFacts) HasAddress(ip string) bool {
	return slices.ContainsFunc(n.Host.Addresses, func(a AddressFacts) bool { return etcdconf.IsSameHost(a.IP, ip) })
}

// findReplacements returns the node's addresses that could replace old. It applies three filters, skipping any that
// would leave no candidate: drop /32 addresses, which are usually floating IPs; keep those in the network of old (near
// reports a match); keep the one at which the operator connects to the node.
func (n NodeFacts) findReplacements(old netip.Addr) (own []AddressFacts, near bool) {
	narrow := func(good func(a AddressFacts, ip netip.Addr) bool) bool {
		left := slices.DeleteFunc(slices.Clone(own), func(a AddressFacts) bool {
			ip, err := netip.ParseAddr(a.IP)
			return err != nil || !good(a, ip)
		})
		if len(left) > 0 {
			own = left
		}
		return len(left) > 0
	}
	for _, a := range n.Host.Addresses {
		ip, err := netip.ParseAddr(a.IP)
		if err == nil && ip.Is4() == old.Is4() && (ip.IsGlobalUnicast() || isLabAddress(a, ip)) && !a.Extra && !isContainerDevice(a.Device) {
			own = append(own, a)
		}
	}
	if old.Is4() {
		narrow(func(a AddressFacts, _ netip.Addr) bool { return a.Bits < 32 })
	}
	near = narrow(func(a AddressFacts, ip netip.Addr) bool {
		network, err := ip.Prefix(a.Bits)
		return err == nil && a.Bits > 0 && network.Contains(old) || isLabAddress(a, ip)
	})
	narrow(func(a AddressFacts, _ netip.Addr) bool { return etcdconf.IsSameHost(a.IP, n.Address) })
	return own, near
}

// isLabAddress reports whether a is the address of a lab node: a loopback address on a device other than lo. Such a
// node has no other address, and no interface that could be down.
func isLabAddress(a AddressFacts, ip netip.Addr) bool { return ip.IsLoopback() && a.Device != "lo" }

// isContainerDevice reports whether device belongs to a container network.
func isContainerDevice(device string) bool {
	return slices.ContainsFunc([]string{
		"docker", "br-", "cni", "flannel", "cali", "tunl", "vxlan", "veth", "virbr", "cilium", "lxc", "weave", "kube-", "nodelocaldns", "dummy", "ovn",
	}, func(prefix string) bool { return strings.HasPrefix(device, prefix) })
}

// BecomesMember reports whether m is the node's member at its new address, which the node's config does not have yet.
func (n NodeFacts) BecomesMember(m Member) bool {
	move, moved := n.Moved()
	return moved && move.New != "" && m.Name != "" && m.Name == n.Env.Name() && slices.ContainsFunc(m.PeerURLs, func(s string) bool {
		u, err := url.Parse(s)
		return err == nil && etcdconf.IsSameHost(u.Hostname(), move.New)
	})
}

// MemberUpdate changes a member's peer URLs. The member keeps its ID and data, and may be down (docs/dev/etcd.md, "A member
// with a new address").
func (e Etcdctl) MemberUpdate(id string, peerURLs []string) (remote.Command, error) {
	c, err := e.buildCommand(remote.Change, memberTimeout, "member", "update", id, "--peer-urls="+strings.Join(peerURLs, ","), "--write-out=json")
	return c, cmp.Or(err, validateMemberID(id), validateURLs(peerURLs))
}

// SetAddresses replaces the old addresses in the node's kubeconfigs and API server manifest, and restarts the kubelet.
func (h Plane) SetAddresses(moves []etcdconf.Move, tag string) (remote.Command, error) {
	return h.buildAddressCommand("set", remote.Change, moves, tag)
}

// CheckAddressesSet exits with script.Differs if SetAddresses with this tag has anything left to change.
func (h Plane) CheckAddressesSet(moves []etcdconf.Move, tag string) (remote.Command, error) {
	return h.buildAddressCommand("check", remote.Read, moves, tag)
}

// RevertAddresses returns SetAddresses and its check for the rollback of the run with the tag undone. Where an address
// is both old and new, only the copies that the run has kept tell which files it has changed. Other rollbacks need none.
func (h Plane) RevertAddresses(back []etcdconf.Move, undone, tag string) (set, check remote.Command, err error) {
	tags := []string{tag}
	for _, m := range back {
		if slices.ContainsFunc(back, func(other etcdconf.Move) bool { return other.New == m.Old }) {
			tags = []string{tag, undone}
		}
	}
	set, err = h.buildAddressCommand("set", remote.Change, back, tags...)
	check, checkErr := h.buildAddressCommand("check", remote.Read, back, tags...)
	return set, check, cmp.Or(err, checkErr)
}

func (h Plane) buildAddressCommand(what string, effect remote.Effect, moves []etcdconf.Move, tags ...string) (remote.Command, error) {
	args := append([]string{what, h.Facts.Root}, tags...)
	var err error
	for _, tag := range tags {
		err = cmp.Or(err, script.CheckTag(tag))
	}
	for _, m := range moves {
		for _, ip := range []string{m.Old, m.New} {
			_, bad := netip.ParseAddr(ip)
			err = cmp.Or(err, bad)
		}
		args = append(args, m.Old+"="+m.New)
	}
	return script.Command("kube-address.sh", effect, stopTimeout, msg.M("command.kube-address."+what), args...), err
}
