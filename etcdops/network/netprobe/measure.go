package netprobe

import (
	"context"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/network/firewall"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

const (
	scriptTimeout = 15 * time.Second
	// maxRules bounds a node's rules, in bytes. Calico's may have several megabytes.
	maxRules = 16 << 20
)

// Node is a node with the ports that the others need.
type Node struct {
	Name string
	// Addresses are its own; empty if unknown. Another address says nothing of the way to this node.
	Addresses []netip.Addr
	Ports     []Port
}

// Port is where a node is connected to.
type Port struct {
	Use       Use
	Host      string
	Port      int
	Listening bool
}

// Runner returns the output of a command on a node.
type Runner func(ctx context.Context, node string, cmd remote.Command) ([]byte, error)

// Measure connects from each node to the others' ports, all at once, and reads the rules at both ends of what fails.
func Measure(ctx context.Context, run Runner, nodes []Node) Facts {
	links := make([][]Link, len(nodes))
	remote.Each(nodes, func(i int, from Node) error {
		links[i] = connect(ctx, run, from, nodes)
		return nil
	})
	f := Facts{Links: slices.Concat(links...)}
	var involved []string
	for _, n := range nodes {
		if slices.ContainsFunc(f.Links, func(l Link) bool { return l.mayBeBlocked() && (l.From == n.Name || l.To == n.Name) }) {
			involved = append(involved, n.Name)
		}
	}
	read := make([]nodeRules, len(involved))
	remote.Each(involved, func(i int, node string) error {
		read[i] = readRules(ctx, run, node, f.Links)
		return nil
	})
	byNode := map[string]nodeRules{}
	for i, node := range involved {
		byNode[node] = read[i]
		f.Firewalls = append(f.Firewalls, Firewall{Node: node, Read: read[i].Read})
	}
	for i, l := range f.Links {
		f.Links[i].Blocks = findBlocks(l, byNode[l.From], byNode[l.To])
	}
	return f
}

// runScript returns the output of network.sh; nothing unless it is complete.
func runScript(ctx context.Context, run Runner, node string, brief msg.Msg, args []string) string {
	cmd := script.Command("network.sh", remote.Read, scriptTimeout, brief, args...)
	cmd.Quiet, cmd.MaxOutput = true, maxRules
	out, err := run(ctx, node, cmd)
	if text := string(out); err == nil && strings.HasSuffix("\n"+text, "\nend=1\n") {
		return text
	}
	return ""
}

var plainHost = regexp.MustCompile(`^[[:alnum:]:][\w.:-]{0,252}$`)

// mayHave reports whether a host may be the node: it is a name, or one of its addresses.
func (n Node) mayHave(host string) bool {
	address, err := netip.ParseAddr(host)
	return plainHost.MatchString(host) && (err != nil || address.IsLoopback() || len(n.Addresses) == 0 || slices.Contains(n.Addresses, address))
}

func isLoopback(host string) bool {
	address, _ := netip.ParseAddr(host)
	return address.IsLoopback() || host == "localhost"
}

// connect tries the other nodes' ports, and the node's own client port: a rule for all sources cuts its API server off too.
func connect(ctx context.Context, run Runner, from Node, nodes []Node) []Link {
	var links []Link
	var tried []int // indexes of links
	var targets []Node
	args := []string{"connect"}
	for _, to := range nodes {
		for _, p := range to.Ports {
			if own := to.Name == from.Name; own && p.Use != Client || !own && isLoopback(p.Host) {
				continue
			}
			if to.mayHave(p.Host) {
				tried, targets, args = append(tried, len(links)), append(targets, to), append(args, p.Host, strconv.Itoa(p.Port))
			}
			links = append(links, Link{From: from.Name, To: to.Name, Use: p.Use, Port: p.Port, Listening: p.Listening, Result: NotTested})
		}
	}
	for line := range strings.Lines(runScript(ctx, run, from.Name, msg.M("network.command.connect"), args)) {
		a, ok := parseAttempt(line)
		if !ok || a.index >= len(tried) {
			continue
		}
		// A name may resolve to another host, or to the node that asks.
		if l := &links[tried[a.index]]; targets[a.index].mayHave(a.address) && (l.From == l.To || !isLoopback(a.address)) {
			l.Address, l.Source, l.device, l.Result = a.address, a.source, a.device, a.result
		}
	}
	return links
}

// attempt is a line of "network.sh connect".
type attempt struct {
	index                   int
	address, source, device string
	result                  Result
}

func parseAttempt(line string) (a attempt, ok bool) {
	rest, ok := strings.CutPrefix(line, "link=")
	fields := strings.SplitN(strings.TrimSpace(rest)+" ", " ", 6)
	if !ok || len(fields) < 6 {
		return a, false
	}
	index, err := strconv.Atoi(fields[0])
	a = attempt{index: index, address: cleanAddress(fields[1]), source: cleanAddress(fields[2]), device: cleanDevice(fields[3])}
	a.result = classify(fields[4], fields[5])
	return a, err == nil && index >= 0 && a.address != ""
}

func cleanAddress(text string) string {
	if address, err := netip.ParseAddr(text); err == nil && address.Zone() == "" {
		return address.String()
	}
	return ""
}

func cleanDevice(text string) string {
	if text == "-" {
		return ""
	}
	return text
}

// classify takes the exit status of timeout(1), which is 143 in BusyBox, and bash's error.
func classify(status, said string) Result {
	says := func(text string) bool { return strings.Contains(said, "connect: "+text) }
	switch {
	case status == "0":
		return Open
	case status == "124" || status == "143":
		return Timeout
	case says("Connection refused"):
		return Refused
	case slices.ContainsFunc([]string{
		"No route to host", "Network is unreachable", "Host is unreachable", "Network unreachable", "Permission denied", "Operation not permitted",
		"Protocol not available",
	}, says):
		return Rejected
	}
	return NotTested
}

// nodeRules has a node's rules, and the devices that lead to the other nodes' addresses.
type nodeRules struct {
	firewall.Ruleset
	devices map[string]string
}

func readRules(ctx context.Context, run Runner, node string, links []Link) nodeRules {
	args := []string{"rules"}
	for _, l := range links {
		if l.To == node && l.Source != "" && !slices.Contains(args, l.Source) {
			args = append(args, l.Source)
		}
	}
	out := runScript(ctx, run, node, msg.M("network.command.rules"), args)
	rules := nodeRules{Ruleset: firewall.Parse(out), devices: map[string]string{}}
	for line := range strings.Lines(out) {
		if rest, ok := strings.CutPrefix(line, "route="); ok {
			if fields := strings.Fields(rest); len(fields) == 3 {
				rules.devices[fields[0]] = cleanDevice(fields[2])
			}
		}
	}
	return rules
}

// findBlocks follows a failed link's SYN and SYN-ACK through both nodes. Rules that only may match are returned if none
// surely stops it, and never for a refusal, which needs no rule to explain it. A rule that surely matches counts even if
// an earlier one may accept the packet: Calico and Cilium accept by mark ahead of all other rules.
func findBlocks(l Link, client, server nodeRules) []Block {
	source, err := netip.ParseAddr(l.Source)
	address, addressErr := netip.ParseAddr(l.Address)
	if err != nil || addressErr != nil || l.Result == Open || l.Result == NotTested {
		return nil
	}
	var blocks []Block
	for _, pass := range []struct{ reply, inbound bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
		node, rules, device := l.From, client, l.device
		if pass.reply != pass.inbound {
			node, rules, device = l.To, server, server.devices[l.Source]
		}
		p := firewall.Packet{Client: source, Server: address, Port: l.Port, Reply: pass.reply, Inbound: pass.inbound, Device: device}
		for _, b := range rules.FindBlocks(p) {
			blocks = append(blocks, Block{node, b})
		}
	}
	return chooseBlocks(l, blocks)
}

func chooseBlocks(l Link, blocks []Block) []Block {
	if l.Result == Refused || slices.ContainsFunc(blocks, func(b Block) bool { return !b.Unsure }) {
		blocks = slices.DeleteFunc(blocks, func(b Block) bool { return b.Suspect })
	}
	refuses := func(b Block) bool { return b.Rejects && (!b.Unsure || l.Listening) }
	if l.Result == Refused && !slices.ContainsFunc(blocks, refuses) {
		return nil
	}
	return blocks
}
