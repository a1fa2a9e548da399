package firewall

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/internal/text/untrusted"
)

// Package netprobe tests this one against the real tools and the kernel.

var syn = Packet{Client: netip.MustParseAddr("10.0.0.2"), Server: netip.MustParseAddr("10.0.0.1"), Port: 2380, Inbound: true, Device: "eth0"}

func formatSaved(policy string, rules ...string) string {
	return "iptables=*filter\niptables=:INPUT " + policy + " [0:0]\niptables=:sub - [0:0]\niptables=" + strings.Join(rules, "\niptables=") + "\nread=iptables\n"
}

func TestUnknownConditions(t *testing.T) {
	const odd, closed = "-m mark --mark 0x1", "-A INPUT -p tcp -m tcp --dport 2380 -j DROP"
	for _, c := range []struct{ name, saved, want string }{
		{"a drop that is not about the port", formatSaved("ACCEPT", "-A INPUT "+odd+" -j DROP"), ""},
		{"a set of sources", formatSaved("ACCEPT", "-A INPUT -m set --match-set banned src -j DROP"), "-A INPUT -m set --match-set banned src -j DROP?"},
		{"a set of destinations", formatSaved("ACCEPT", "-A INPUT -m set --match-set KUBE-IPVS-IPS dst -j REJECT"), ""},
		{"a drop below a jump for the port", formatSaved("ACCEPT", "-A INPUT -p tcp --dport 2380 -j sub", "-A sub "+odd+" -j DROP"), "-A sub " + odd + " -j DROP?"},
		{"an accept before the policy", formatSaved("DROP", "-A INPUT "+odd+" -j ACCEPT"), "-P INPUT DROP?"},
		{"an accept below a jump", formatSaved("ACCEPT", "-A INPUT "+odd+" -j sub", "-A sub -j ACCEPT", closed), closed + "?"},
		{"a return", formatSaved("ACCEPT", "-A INPUT "+odd+" -j RETURN", closed), closed + "?"},
		{"an accept that fails anyway", formatSaved("ACCEPT", "-A INPUT -p udp "+odd+" -j ACCEPT", "-A INPUT -j LOG", closed), closed},
		{"a goto does not come back", formatSaved("ACCEPT", "-A INPUT -g sub", closed), ""},
		{"a loop", formatSaved("DROP", "-A INPUT -j sub", "-A sub -j sub", "-A sub -j sub"), ""},
	} {
		got := ""
		for _, b := range Parse(c.saved).FindBlocks(syn) {
			got += b.Rule + choose(b.Unsure, "?", "")
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

// A sure result must be the same whatever the unknown conditions turn out to be.
func TestSureBlockHoldsForAnyUnknown(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	for range 3000 {
		var rules []string
		for range random.IntN(6) {
			rules = append(rules, fmt.Sprintf("-A INPUT %s %s", pick("?", "", "-p udp"), pick("-j ACCEPT", "-j DROP", "-j RETURN", "-j sub", "-g sub")),
				fmt.Sprintf("-A sub %s %s", pick("?", "", "-p udp"), pick("-j ACCEPT", "-j DROP", "-j RETURN")))
		}
		saved := formatSaved(pick("ACCEPT", "DROP"), rules...)
		blocks := Parse(strings.ReplaceAll(saved, "?", "--odd")).FindBlocks(syn)
		decided := regexp.MustCompile(`\?`).ReplaceAllStringFunc(saved, func(string) string { return pick("-p tcp", "-p udp") })
		if len(blocks) > 0 && !blocks[0].Unsure && len(Parse(decided).FindBlocks(syn)) == 0 {
			t.Fatalf("surely blocked:\n%s\nbut not:\n%s", saved, decided)
		}
	}
}

func TestUndecodedTableIsNotRead(t *testing.T) {
	for _, broken := range []string{`{"nftables":[`, `{"nftables":[{"rule":{"expr":1}}]}`} {
		if s := Parse("nft-json=" + broken + "\nnft-json={}\nread=nft\n"); len(s.Read) > 0 {
			t.Errorf("%s: read %v", broken, s.Read)
		}
	}
}

func TestOddNamesGetNoCommand(t *testing.T) {
	for _, b := range []Block{
		{Tool: Nft, Family: "inet", Table: "f; flush ruleset", Chain: "input"},
		{Tool: "reboot", Table: "filter", Chain: "INPUT"},
		{Tool: "iptables", Table: "filter", Chain: "-F"},
		{Tool: Firewalld, Family: "inet", Table: "firewalld", Chain: "filter_OUTPUT"},
	} {
		if lines, complete := FormatCommands([]Opening{{b, syn.Client, 2380}}); len(lines) > 0 || complete {
			t.Errorf("%+v: %q", b, lines)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(formatSaved("DROP", `-A INPUT ! -s 10.0.0.0/8 -m comment --comment "a \" -j" -p tcp --tcp-flags SYN,ACK SYN -g sub`, "-A sub !", "-A INPUT -j"))
	f.Add("nft-text=\t\ttcp dport @p drop # handle 4\n" + `nft-json={"nftables":[{"table":{"family":"inet","name":"f"}},` +
		`{"set":{"name":"p","elem":[{"range":[1,3000]},{"elem":{"val":1}}]}},{"chain":{"name":"in","type":"filter","hook":"input","policy":"drop"}},` +
		`{"rule":{"chain":"in","expr":[{"vmap":{"key":{"ct":{"key":"state"}},"data":{"set":[["invalid",{"jump":{"target":"in"}}]]}}}]}},` +
		`{"rule":{"chain":"in","handle":4,"expr":[{"match":{"op":"==","left":{"payload":{"protocol":"tcp","field":"dport"}},"right":"@p"}},{"drop":null}]}}]}`)
	plain := regexp.MustCompile(`^[\w .,:!={}-]+('[\w .,:={}-]+')?$`)
	f.Fuzz(func(t *testing.T, output string) {
		for _, b := range Parse(output).FindBlocks(syn) {
			if text := b.Table + b.Chain + b.Zone + b.Rule; untrusted.Clean(text) != text || len(b.Rule) > 2*maxText {
				t.Errorf("%+v", b)
			}
			if lines, _ := FormatCommands([]Opening{{b, syn.Client, 2380}}); len(lines) > 0 && !plain.MatchString(lines[0]) {
				t.Errorf("%q", lines)
			}
		}
	})
}
