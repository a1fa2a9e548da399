// Package firewall reads a node's nftables and iptables rules, finds those that stop a TCP connection, and writes the
// commands that let it through. It changes nothing. A condition that it does not know is never taken as true or false.
package firewall

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/novatui/novatui/internal/text/untrusted"
)

// Tool is the program that manages a rule.
type Tool string

// The tools. iptables has its backend in its name where that is not the node's default.
const (
	Nft             Tool = "nft"
	Firewalld       Tool = "firewalld"
	Iptables        Tool = "iptables"
	IptablesLegacy  Tool = "iptables-legacy"
	IptablesNft     Tool = "iptables-nft"
	IP6tables       Tool = "ip6tables"
	IP6tablesLegacy Tool = "ip6tables-legacy"
	IP6tablesNft    Tool = "ip6tables-nft"
)

var iptablesTools = []Tool{Iptables, IptablesLegacy, IptablesNft, IP6tables, IP6tablesLegacy, IP6tablesNft}

// Packet is one of the first two packets of a connection, as a node sees it.
type Packet struct {
	Client, Server netip.Addr
	Port           int
	// Reply selects the server's SYN-ACK instead of the client's SYN.
	Reply   bool
	Inbound bool
	// Device is the interface that it passes; empty if unknown.
	Device string
}

// clientPort stands for the port that the kernel chooses.
const clientPort = 45678

func (p Packet) source() (netip.Addr, int) {
	if p.Reply {
		return p.Server, p.Port
	}
	return p.Client, clientPort
}

func (p Packet) destination() (netip.Addr, int) {
	if p.Reply {
		return p.Client, clientPort
	}
	return p.Server, p.Port
}

// Block is a rule or a policy that stops a packet.
type Block struct {
	Tool Tool `json:"tool"`
	// Family is empty for iptables.
	Family string `json:"family,omitempty"`
	Table  string `json:"table"`
	// Chain is the base chain from which the rule is reached.
	Chain string `json:"chain"`
	// Zone is firewalld's zone of the packet; empty if the rule comes before the zone's own.
	Zone string `json:"zone,omitempty"`
	// Rule is the rule as the tool lists it.
	Rule    string `json:"rule"`
	Inbound bool   `json:"inbound,omitempty"`
	Reply   bool   `json:"reply,omitempty"`
	// Rejects is set if the sender is told.
	Rejects bool `json:"rejects,omitempty"`
	// Unsure is set if this rule, or an earlier one that would accept the packet, has a condition that is not known.
	Unsure bool `json:"unsure,omitempty"`
	// Suspect is set if the rule itself may not match. It serves to choose among the blocks, and is not stored.
	Suspect bool `json:"-"`
}

// answer is whether a condition holds. The order makes min the conjunction, and max the disjunction.
type answer int

const (
	no answer = iota
	unknown
	yes
)

func answerOf(holds bool) answer {
	if holds {
		return yes
	}
	return no
}

type condition func(Packet) answer

func always(a answer) condition { return func(Packet) answer { return a } }

func negate(c condition) condition { return func(p Packet) answer { return yes - c(p) } }

type verdict int

const (
	proceed verdict = iota
	accept
	drop
	reject
	back
	jump
	goTo
)

type rule struct {
	conditions []condition
	// aimed is set if a condition is about a port, or about an ipset of sources.
	aimed   bool
	verdict verdict
	target  string
	text    string
}

func (r *rule) match(p Packet) answer {
	a := yes
	for _, c := range r.conditions {
		if a = min(a, c(p)); a == no {
			break
		}
	}
	return a
}

type chain struct {
	name string
	// hook is empty unless this is a base chain, and policy nil unless it drops.
	hook   string
	policy *rule
	rules  []rule
	// lookups has an entry for each rule that nft lists: what it was read as if it has a set or a map, and otherwise nil.
	lookups [][]rule
}

type table struct {
	tool         Tool
	family, name string // The family is ip, ip6 or inet, also for iptables.
	chains       []*chain
	byName       map[string]*chain
}

// chain returns the chain of that name, which it adds if there is none.
func (t *table) chain(name string) *chain {
	if t.byName == nil {
		t.byName = map[string]*chain{}
	}
	if t.byName[name] == nil {
		t.byName[name] = &chain{name: name}
		t.chains = append(t.chains, t.byName[name])
	}
	return t.byName[name]
}

// Ruleset has the filter rules of a node.
type Ruleset struct {
	// Read lists the tools whose rules were read.
	Read   []Tool
	tables []*table
}

// Parse reads what "network.sh rules" prints. It leaves out what it does not understand.
func Parse(output string) Ruleset {
	var s Ruleset
	var saved, listed []string
	var translated []*table // These are in nftables too, where nft cannot show their conditions.
	decoded := true
	for line := range strings.Lines(output) {
		switch key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "="); {
		case key == "iptables":
			saved = append(saved, value)
		case key == "nft-text":
			listed = append(listed, value)
		case key == "nft-json":
			objects, ok := decodeNft(value)
			decoded = decoded && ok
			if t := parseNft(objects, listed); t != nil {
				s.tables = append(s.tables, dropTranslated(t, translated))
			}
			listed = nil
		case key == "read" && slices.Contains(iptablesTools, Tool(value)):
			tables := parseIptables(Tool(value), saved)
			if slices.ContainsFunc(saved, func(l string) bool { return strings.HasPrefix(l, "#") && strings.Contains(l, "(nf_tables)") }) {
				translated = append(translated, tables...)
			}
			s.tables, s.Read, saved = append(s.tables, tables...), append(s.Read, Tool(value)), nil
		case key == "read" && Tool(value) == Nft && decoded:
			s.Read = append(s.Read, Nft)
		}
	}
	slices.Sort(s.Read)
	s.Read = slices.Compact(s.Read)
	return s
}

// dropTranslated takes the chains that iptables has listed out of an nftables table.
func dropTranslated(t *table, translated []*table) *table {
	for _, o := range translated {
		if o.family == t.family && o.name == t.name {
			for _, c := range t.chains {
				restoreLookups(o.byName[c.name], c)
			}
			t.chains = slices.DeleteFunc(t.chains, func(c *chain) bool { return o.byName[c.name] != nil })
		}
	}
	return t
}

// restoreLookups takes the rules with a set or a map from nft, since iptables-save shows them without that condition.
// The others stay, since nft cannot show theirs. Only the position tells which rules are the same.
func restoreLookups(saved, listed *chain) {
	if saved == nil || len(saved.rules) != len(listed.lookups) {
		return
	}
	for i, rules := range slices.Backward(listed.lookups) {
		if rules != nil {
			saved.rules = slices.Replace(saved.rules, i, i+1, rules...)
		}
	}
}

const (
	maxBlocks = 8
	maxText   = 300
)

// FindBlocks returns what stops a packet, once for each base chain: a packet that one accepts still passes the others.
func (s Ruleset) FindBlocks(p Packet) []Block {
	hooks, otherFamily := []string{"output", "postrouting"}, "ip6"
	if p.Inbound {
		hooks = []string{"prerouting", "input"}
	}
	if p.Server.Is6() {
		otherFamily = "ip"
	}
	var blocks []Block
	steps := maxSteps
	for _, t := range s.tables {
		for _, c := range t.chains {
			if t.family == otherFamily || !slices.Contains(hooks, c.hook) || len(blocks) == maxBlocks {
				continue
			}
			w := walk{table: t, packet: p, steps: &steps}
			if r, sure := w.findBlock(c); r != nil {
				b := Block{
					Tool: t.tool, Table: clip(t.name), Chain: clip(c.name), Zone: clip(w.zone), Rule: clip(r.text),
					Inbound: p.Inbound, Reply: p.Reply, Rejects: r.verdict == reject, Unsure: !sure, Suspect: w.suspect != nil,
				}
				if t.tool == Nft || t.tool == Firewalld {
					b.Family = t.family
				}
				blocks = append(blocks, b)
			}
		}
	}
	return blocks
}

func clip(text string) string { return untrusted.Truncate(untrusted.OneLine(text), maxText) }
