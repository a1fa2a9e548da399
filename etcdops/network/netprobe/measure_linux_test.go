package netprobe

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/scripttest"
)

// formatFailures lists the links to etcd that are not open, without the result: the kernel's limit on ICMP errors
// turns some rejections into timeouts.
func formatFailures(f Facts) string {
	var failed []string
	for _, l := range f.Links {
		if l.Use != API && l.Result != Open {
			failed = append(failed, fmt.Sprintf("%s>%s:%d", l.From, l.To, l.Port))
		}
	}
	return strings.Join(slices.Compact(failed), " ")
}

func listRules(f Facts) string {
	var rules []string
	for _, l := range f.Links {
		for _, b := range l.Blocks {
			rules = append(rules, fmt.Sprintf("%s %s unsure=%t %s", b.Node, b.Tool, b.Unsure, b.Rule))
		}
	}
	slices.Sort(rules)
	return strings.Join(slices.Compact(rules), "\n")
}

// requireFix checks what is measured and named, runs the commands for n1, and checks that they help.
func (n *testNetwork) requireFix(failures string, rules ...string) []string {
	n.t.Helper()
	f := n.measure()
	if got := formatFailures(f); got != failures {
		n.t.Errorf("failed: %s\nwant:   %s", got, failures)
	}
	named := listRules(f)
	if strings.Count(named, "\n")+1 != len(rules) || slices.ContainsFunc(rules, func(rule string) bool { return !strings.Contains(named, rule) }) {
		n.t.Errorf("named:\n%s\nwant: %q", named, rules)
	}
	lines, complete := FormatCommands(f.Links, "n1")
	n.mustRun("n1", strings.Join(lines, "\n"))
	if left := formatFailures(n.measure()); left != "" || !complete {
		n.t.Errorf("still failing after %q: %s", lines, left)
	}
	return lines
}

const (
	bothPorts = "n2>n1:2380 n2>n1:2379 n3>n1:2380 n3>n1:2379"
	peerPort  = "n2>n1:2380 n3>n1:2380"
	// kubeProxy has rules that are on every node, and stop none of these packets.
	kubeProxy = `iptables -N KUBE-FIREWALL; iptables -A INPUT -j KUBE-FIREWALL; iptables -A OUTPUT -j KUBE-FIREWALL
iptables -A KUBE-FIREWALL ! -s 127.0.0.0/8 -d 127.0.0.0/8 -m comment --comment "block -j ACCEPT" -m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP
iptables -A KUBE-FIREWALL -m mark --mark 0x8000/0x8000 -j DROP
`
	acceptByMark = "iptables -A INPUT -m mark --mark 0x200/0xf00 -j ACCEPT\n"
)

func nftInput(policy, rules string) string {
	return "nft 'table inet filter { chain input { type filter hook input priority 0; policy " + policy + "; " + rules + "; }; }'\n"
}

func TestRulesAreNamedAndTheirCommandsWork(t *testing.T) {
	for _, c := range []struct {
		name, prefix, setup, failures string
		rules                         []string
		command                       string
	}{
		{"nft rejects", "10.9.0.", nftInput("accept", `iifname "eth0" tcp dport {2379,2380} reject with icmp type admin-prohibited`), bothPorts,
			[]string{`n1 nft unsure=false chain input: iifname "eth0" tcp dport { 2379, 2380 } reject with icmp admin-prohibited # handle`},
			"nft 'insert rule inet filter input ip saddr { 10.9.0.2, 10.9.0.3 } tcp dport { 2379, 2380 } accept'"},
		{"nft policy", "10.9.0.", nftInput("drop", `ct state vmap {established: accept, invalid: drop}; iif lo accept; udp dport != 53 accept; `+
			`ip6 saddr != ::1 accept; tcp flags & (syn|ack) == (syn|ack) drop; tcp dport {22, 2370-2379, 6443} counter accept`), peerPort,
			[]string{"n1 nft unsure=false chain input: policy drop"}, ""},
		{"nft sets and jumps", "10.9.0.", `nft 'table ip f { set bad { type ipv4_addr; flags interval; elements = {10.9.0.3/32, 10.8.0.0/16}; }; ` +
			`chain etcd { ip saddr != @bad return; reject with tcp reset; }; chain in { type filter hook input priority 5; tcp dport 2380 goto etcd; drop; }; }'
nft 'insert rule ip f in tcp dport != 2380 accept'`, "n3>n1:2380", []string{"unsure=false chain etcd: "},
			"nft 'insert rule ip f in ip saddr 10.9.0.3 tcp dport 2380 accept'"},
		{"nft without state", "10.9.0.", nftInput("accept", "ip saddr 10.9.0.2 drop"), "n1>n2:2380 n1>n2:2379 n2>n1:2380 n2>n1:2379",
			[]string{"unsure=false chain input: ip saddr 10.9.0.2 drop"}, ""},
		{"nft unknown condition", "10.9.0.", nftInput("accept", "meta mark 0 tcp dport 2380 drop"), peerPort, []string{"n1 nft unsure=true"}, ""},
		{"nft IPv6", "fd09::", nftInput("accept", "ip6 saddr fd09::/64 tcp dport 2380 drop"), peerPort, []string{"n1 nft unsure=false"}, ""},
		{"iptables refuses", "10.9.0.", "iptables -A INPUT -p tcp -m multiport --dports 2379:2380 -j REJECT", "n1>n1:2379 " + bothPorts,
			[]string{"n1 iptables unsure=false -A INPUT -p tcp -m multiport --dports 2379:2380 -j REJECT"}, ""},
		{"iptables output", "10.9.0.", "iptables -A OUTPUT -o eth+ -p tcp --syn --dport 2380 -j DROP", "n1>n2:2380 n1>n3:2380",
			[]string{"unsure=false -A OUTPUT -o eth+"}, "iptables -w -I OUTPUT -d 10.9.0.2,10.9.0.3 -p tcp -m multiport --dports 2380 -j ACCEPT"},
		{"iptables policy", "10.9.0.", "iptables -P INPUT DROP; iptables -A INPUT -i lo -j ACCEPT; iptables -A INPUT -s 10.9.0.3 -j ACCEPT",
			"n1>n2:2380 n1>n2:2379 n2>n1:2380 n2>n1:2379", []string{"unsure=false -P INPUT DROP"}, ""},
		{"iptables raw", "10.9.0.", "iptables -t raw -A PREROUTING -p tcp --dport 2380 -j DROP", peerPort, []string{"unsure=false -A PREROUTING"}, ""},
		{"ip6tables", "fd09::", "ip6tables -A INPUT -p tcp --dport 2380 -j DROP", peerPort, []string{"n1 ip6tables unsure=false"}, ""},
		{"a refusal behind an accept by mark", "10.9.0.", acceptByMark + "iptables -A INPUT -p tcp --dport 2380 -j REJECT --reject-with tcp-reset", peerPort,
			[]string{"unsure=true -A INPUT -p tcp -m tcp --dport 2380 -j REJECT"}, ""},
		{"a sure block, one behind an accept by mark, and a suspect", "10.9.0.", acceptByMark + nftInput("accept", "tcp dport 2380 drop") +
			"iptables -A INPUT -p tcp --dport 2380 -j DROP; iptables -t raw -A PREROUTING -p tcp --dport 2380 -m mark --mark 1 -j DROP", peerPort,
			[]string{"n1 nft unsure=false", "unsure=true -A INPUT -p tcp -m tcp --dport 2380 -j DROP"}, ""},
		{"nft concatenation", "10.9.0.", nftInput("accept", "ip saddr . udp dport { 10.9.0.2 . 2380 } drop; ip saddr . tcp dport { 10.9.0.2 . 2380 } drop"),
			"n2>n1:2380", []string{"unsure=true chain input: ip saddr . tcp dport"}, ""},
		{"nft inline chain", "10.9.0.", nftInput("accept", "tcp dport 2380 jump { ip saddr 10.9.0.3 accept; drop; }"), "n2>n1:2380",
			[]string{"unsure=true chain input: tcp dport 2380 jump { ... } # handle"}, ""},
		{"nft ct timeout", "10.9.0.", nftInput("accept", "tcp dport 2380 drop") +
			"nft 'add ct timeout inet filter short { protocol tcp; l3proto ip; policy = { established: 100 }; }'", peerPort, []string{"n1 nft unsure=false"}, ""},
		{"an nft set accepts in a chain of iptables", "10.9.0.", "nft 'add rule ip filter INPUT tcp dport { 22, 6443 } accept'\n" +
			"iptables -A INPUT -p tcp -m multiport --dports 2380 -j REJECT", peerPort, []string{"unsure=false -A INPUT -p tcp -m multiport"}, ""},
		{"an nft map drops in a chain of iptables", "10.9.0.", "nft 'add rule ip filter INPUT tcp dport vmap { 22: accept, 2380: drop }'", peerPort,
			[]string{"n1 iptables unsure=false chain INPUT: tcp dport vmap"}, ""},
		{"both backends", "10.9.0.", "iptables-legacy -w -A INPUT -p tcp --dport 2380 -j DROP\n" + nftInput("accept", "tcp dport 2380 drop") +
			"nft 'table inet off { flags dormant; chain input { type filter hook input priority 0; policy drop; }; }'", peerPort,
			[]string{"unsure=false -A INPUT -p tcp -m tcp --dport 2380 -j DROP", "n1 nft unsure=false"}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			n := newNetwork(t, c.prefix)
			n.mustRun("n1", kubeProxy+c.setup)
			if lines := n.requireFix(c.failures, c.rules...); c.command != "" && !slices.Equal(lines, []string{c.command}) {
				t.Errorf("commands: %q\nwant: %s", lines, c.command)
			}
		})
	}
}

func TestSaveHeaderWithoutBackend(t *testing.T) {
	t.Parallel()
	n, dir := newNetwork(t, "10.9.0.", "iptables-save"), t.TempDir()
	save, err := exec.LookPath("iptables-save")
	testkit.Must(t, err)
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "iptables-save"), []byte("#!/bin/sh\n"+save+" | sed 's/ (nf_tables)//'\n"), 0o700))
	n.env = append(n.env, "PATH="+dir+":"+os.Getenv("PATH"))
	n.mustRun("n1", "iptables -A INPUT -p tcp --dport 2380 -j DROP")
	n.requireFix(peerPort, "n1 iptables unsure=false")
}

func TestFailuresThatNoRuleExplains(t *testing.T) {
	for _, shell := range scripttest.Shells(t) {
		n := newNetwork(t, "10.9.0.")
		n.shell = shell
		if f := n.measure(); len(f.Firewalls) > 0 || !slices.ContainsFunc(f.Links, func(l Link) bool { return l.Result == Refused }) {
			t.Errorf("%s: a port without a listener: %+v", shell, f)
		}
		n.mustRun("n1", kubeProxy+"ip route add prohibit 10.9.0.2; ip neigh replace 10.9.0.3 lladdr 02:00:00:00:00:01 dev eth0")
		f := n.measure()
		for _, l := range f.Links {
			if want := map[string]Result{"n1": Open, "n2": Rejected, "n3": Timeout}[l.To]; l.From == "n1" && l.Result != want {
				t.Errorf("%s: %+v, want %s", shell, l, want)
			}
		}
		if rules := listRules(f); rules != "" || !slices.Contains(f.Firewalls[0].Read, "nft") {
			t.Errorf("%s: read %v, and named %s", shell, f.Firewalls, rules)
		}
	}
}

func TestFirewalld(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "10.9.0.", "firewalld", "dbus-daemon")
	n.startFirewalld("n1")
	n.mustRun("n1", `firewall-cmd --zone=work --add-source=10.9.0.3
firewall-cmd --zone=work --add-port=2379-2380/tcp
firewall-cmd --zone=work --add-rich-rule='rule port port=2380 protocol=tcp drop'`)
	lines := n.requireFix("n2>n1:2380 n2>n1:2379 n3>n1:2380",
		"firewalld unsure=false chain filter_IN_public: reject", "firewalld unsure=false chain filter_IN_work_deny: ",
		"firewalld unsure=false chain filter_IN_work: reject") // the API port
	n.mustRun("n1", strings.Join(lines, " --permanent\n")+" --permanent\nfirewall-cmd --permanent --zone=work --add-source=10.9.0.3; firewall-cmd --reload")
	if left := formatFailures(n.measure()); left != "n3>n1:2379" { // That port was open only until the reload.
		t.Errorf("after a reload: %s", left)
	}
}

func TestFirewalldPolicies(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "10.9.0.", "firewalld", "dbus-daemon")
	n.startFirewalld("n1")
	n.mustRun("n1", `add() {
	firewall-cmd --permanent --new-policy=$1
	firewall-cmd --permanent --policy=$1 --set-priority=$2
	firewall-cmd --permanent --policy=$1 --add-ingress-zone=ANY
	firewall-cmd --permanent --policy=$1 --add-egress-zone=HOST
	firewall-cmd --permanent --policy=$1 --add-rich-rule="rule port port=$3 protocol=tcp drop"
}
add early -1 2380; add late 1 2379; firewall-cmd --reload`)
	f := n.measure()
	lines, complete := FormatCommands(f.Links, "n1")
	commands := strings.Join(lines, "\n")
	if named := listRules(f); complete || strings.Contains(commands, "2380") || !strings.Contains(named, "policy_early") {
		t.Errorf("named:\n%s\ncomplete=%t:\n%s", named, complete, commands)
	}
	n.mustRun("n1", commands)
	if left := formatFailures(n.measure()); left != peerPort {
		t.Errorf("still failing: %s", left)
	}
}
