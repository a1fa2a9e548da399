package firewall

import (
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/internal/text/untrusted"
)

// Opening asks that a node's packets from or to Peer, for the server's Port, get past a block.
type Opening struct {
	Block Block
	Peer  netip.Addr
	Port  int
}

// plainName matches the names that go into a command. nft reads its arguments as a script, so quoting would not do.
var plainName = regexp.MustCompile(`^[A-Za-z_][\w.-]{0,63}$`)

// place is where, and for which packets, a rule is added.
type place struct {
	block Block // without what describes the blocking rule
	ipv6  bool
}

// FormatCommands returns the commands that accept just these packets, ahead of all rules that stop them. They delete no
// rule, and last until the firewall is reloaded. complete is false if an opening has no command.
func FormatCommands(openings []Opening) (lines []string, complete bool) {
	var places []place
	ports := map[place]map[netip.Addr][]int{}
	complete = true
	for _, o := range openings {
		if !o.canBeWritten() {
			complete = false
			continue
		}
		at := place{block: o.Block, ipv6: o.Peer.Is6()}
		at.block.Rule, at.block.Rejects, at.block.Unsure, at.block.Suspect = "", false, false, false
		if ports[at] == nil {
			places, ports[at] = append(places, at), map[netip.Addr][]int{}
		}
		ports[at][o.Peer] = append(ports[at][o.Peer], o.Port)
	}
	for _, at := range places {
		for _, g := range groupPeers(ports[at]) {
			lines = append(lines, at.format(g)...)
		}
	}
	return lines, complete
}

// canBeWritten checks an opening, whose parts may come from a bundle.
func (o Opening) canBeWritten() bool {
	b := o.Block
	switch {
	case !o.Peer.IsValid() || o.Peer.Zone() != "" || o.Port < 1 || o.Port > 65535:
		return false
	case b.Tool == Firewalld: // Only a zone can be opened, and firewalld may own its table.
		return plainName.MatchString(b.Zone) && b.Inbound && !b.Reply
	case b.Tool == Nft && !plainName.MatchString(b.Family), b.Tool != Nft && !slices.Contains(iptablesTools, b.Tool):
		return false
	}
	return plainName.MatchString(b.Table) && plainName.MatchString(b.Chain)
}

// group has the peers that need the same ports.
type group struct{ peers, ports []string }

func groupPeers(ports map[netip.Addr][]int) []group {
	var groups []group
	for _, peer := range slices.SortedFunc(maps.Keys(ports), netip.Addr.Compare) {
		var own []string
		for _, port := range slices.Compact(slices.Sorted(slices.Values(ports[peer]))) {
			own = append(own, strconv.Itoa(port))
		}
		at := slices.IndexFunc(groups, func(g group) bool { return slices.Equal(g.ports, own) })
		if at < 0 {
			at, groups = len(groups), append(groups, group{ports: own})
		}
		groups[at].peers = append(groups[at].peers, peer.String())
	}
	return groups
}

func (at place) format(g group) []string {
	switch at.block.Tool {
	case Firewalld:
		return at.formatFirewalld(g)
	case Nft:
		return []string{at.formatNft(g)}
	default:
		return []string{at.formatIptables(g)}
	}
}

func choose(first bool, a, b string) string {
	if first {
		return a
	}
	return b
}

// formatNft and formatIptables tell a reply by its flags, so that the rule lets nobody connect from the server's port.
func (at place) formatNft(g group) string {
	set := func(values []string) string {
		return choose(len(values) == 1, values[0], "{ "+strings.Join(values, ", ")+" }")
	}
	b := at.block
	return "nft " + untrusted.Quote(fmt.Sprintf("insert rule %s %s %s %s %s %s tcp %s %s %s", b.Family, b.Table, b.Chain,
		choose(at.ipv6, "ip6", "ip"), choose(b.Inbound, "saddr", "daddr"), set(g.peers),
		choose(b.Reply, "sport", "dport"), set(g.ports), choose(b.Reply, "tcp flags ack accept", "accept")))
}

func (at place) formatIptables(g group) string {
	b := at.block
	return fmt.Sprintf("%s -w%s -I %s %s %s -p tcp%s -m multiport %s %s -j ACCEPT", b.Tool, choose(b.Table == "filter", "", " -t "+b.Table), b.Chain,
		choose(b.Inbound, "-s", "-d"), strings.Join(g.peers, ","), choose(b.Reply, " ! --syn", ""),
		choose(b.Reply, "--sports", "--dports"), strings.Join(g.ports, ","))
}

// formatFirewalld gives its rich rules the first priority, since a zone's other rules deny before they allow.
func (at place) formatFirewalld(g group) []string {
	var lines []string
	for _, peer := range g.peers {
		for _, port := range g.ports {
			lines = append(lines, fmt.Sprintf("firewall-cmd --zone=%s --add-rich-rule='rule priority=-32768 family=%s source address=%s port port=%s protocol=tcp accept'",
				at.block.Zone, choose(at.ipv6, "ipv6", "ipv4"), peer, port))
		}
	}
	return lines
}
