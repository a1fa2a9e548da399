// Package netprobe connects from each node to the ports of the others, and finds the firewall rules that stop such a
// connection. It changes nothing.
package netprobe

import (
	"net/netip"

	"github.com/novatui/novatui/etcdops/network/firewall"
)

// Facts describes the network between the nodes. It is zero where that was not measured.
type Facts struct {
	Links []Link `json:"links,omitempty"`
	// Firewalls has the nodes whose rules were asked for, because a connection from or to them has failed.
	Firewalls []Firewall `json:"firewalls,omitempty"`
}

// Firewall says which rules of a node were read.
type Firewall struct {
	Node string          `json:"node"`
	Read []firewall.Tool `json:"read,omitempty"`
}

// Use is what a port is for.
type Use string

// The uses: etcd's two, and the API server.
const (
	Peer   Use = "peer"
	Client Use = "client"
	API    Use = "api"
)

// Result is how an attempt to connect has ended.
type Result string

// The results. Refused is what a port without a listener does, and also a rule that rejects with a reset or with "port
// unreachable". Rejected is any other error from the network. A rule that rejects can also show as Timeout, because the
// kernel limits the rate of ICMP errors.
const (
	Open      Result = "open"
	Refused   Result = "refused"
	Rejected  Result = "rejected"
	Timeout   Result = "timeout"
	NotTested Result = "not-tested"
)

// Link is an attempt to connect from a node to a port of another node, or to its own client port.
type Link struct {
	From string `json:"from"`
	To   string `json:"to"`
	Use  Use    `json:"use"`
	Port int    `json:"port"`
	// Address is the address that was tried, and Source the one that From sends from; empty if unknown.
	Address string `json:"address,omitempty"`
	Source  string `json:"source,omitempty"`
	// Listening is set if a process on To was seen to listen on the port.
	Listening bool   `json:"listening,omitempty"`
	Result    Result `json:"result"`
	// Blocks are the rules at either end that stop the connection.
	Blocks []Block `json:"blocks,omitempty"`

	device string // through which From sends
}

// Block is a rule on a node.
type Block struct {
	Node string `json:"node"`
	firewall.Block
}

// IsUnanswered reports whether the attempt has failed in a way that no missing listener explains.
func (l Link) IsUnanswered() bool { return l.Result == Rejected || l.Result == Timeout }

// mayBeBlocked includes a refusal by a listening port, which may only listen at another address, or have just opened.
func (l Link) mayBeBlocked() bool { return l.IsUnanswered() || l.Result == Refused && l.Listening }

// IsBlockedByRule reports whether a rule accounts for a failure that the port itself does not.
func (l Link) IsBlockedByRule() bool { return l.mayBeBlocked() && len(l.Blocks) > 0 }

// FormatCommands returns the commands for a node that let the links past its rules; see firewall.FormatCommands.
func FormatCommands(links []Link, node string) (lines []string, complete bool) {
	var openings []firewall.Opening
	for _, l := range links {
		for _, b := range l.Blocks {
			peer := l.Address
			if b.Inbound != b.Reply { // The packet passes the server.
				peer = l.Source
			}
			if b.Node == node {
				address, _ := netip.ParseAddr(peer) // An invalid one gets no command.
				openings = append(openings, firewall.Opening{Block: b.Block, Peer: address, Port: l.Port})
			}
		}
	}
	return firewall.FormatCommands(openings)
}
