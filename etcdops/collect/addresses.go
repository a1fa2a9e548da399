package collect

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
)

// parseAddresses reads lines "DEVICE ADDRESS/BITS", with the word "extra" behind some. An
// answer that was cut short ("more") tells nothing: what it lacks may be there.
func parseAddresses(text []byte) []nodeops.AddressFacts {
	var all []nodeops.AddressFacts
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		if len(words) == 1 && words[0] == "more" {
			return nil
		}
		if len(words) < 2 {
			continue
		}
		plain, prefix, _ := strings.Cut(words[1], "/")
		ip, err := netip.ParseAddr(plain)
		if err != nil {
			continue
		}
		bits, _ := strconv.Atoi(prefix)
		all = append(all, nodeops.AddressFacts{IP: ip.Unmap().String(), Bits: bits, Device: nodeops.TruncateLine(remote.Clean(words[0])), Extra: len(words) > 2})
	}
	return all
}

// oldAddressTimeout is how long somebody may take to accept a connection at an address that
// a machine does not have any more. As a rule nobody has it, and nothing answers at all.
const oldAddressTimeout = time.Second

// oldAddressTaken looks whether somebody else accepts connections for etcd's peers at the
// address that a node's machine does not have any more: a copy of the machine, or the
// machine of which this one is a copy.
func oldAddressTaken(ctx context.Context, conn remote.Conn, n nodeops.NodeFacts) bool {
	m, moved := n.Moved()
	return moved && slices.ContainsFunc(etcdconf.ListenPorts(n.Env), func(p etcdconf.PortFact) bool {
		if p.Use != "peer" {
			return false
		}
		ctx, cancel := context.WithTimeout(ctx, oldAddressTimeout)
		defer cancel()
		c, err := conn.Dial(ctx, "tcp", net.JoinHostPort(m.Old, strconv.Itoa(p.Port)))
		if err != nil {
			return false
		}
		_ = c.Close() // nothing was said
		return true
	})
}
