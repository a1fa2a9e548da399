package diagnosis

import (
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/network/firewall"
	"github.com/novatui/novatui/etcdops/network/netprobe"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// measure gives the facts open links, which change may alter. The nodes are counted from 1.
func measure(f *etcdops.Facts, change func(l *netprobe.Link, from, to int)) {
	for i, from := range f.Nodes {
		for k, to := range f.Nodes {
			for _, l := range []netprobe.Link{{Use: netprobe.Peer, Port: 2380}, {Use: netprobe.Client, Port: 2379}} {
				l.From, l.To, l.Source, l.Address, l.Listening, l.Result = from.Node, to.Node, from.Address, to.Address, true, netprobe.Open
				if change(&l, i+1, k+1); i != k || l.Use == netprobe.Client {
					f.Network.Links = append(f.Network.Links, l)
				}
			}
		}
	}
}

func blockAtServer(l *netprobe.Link, result netprobe.Result) {
	l.Result, l.Blocks = result, []netprobe.Block{{Node: l.To, Block: firewall.Block{
		Tool: firewall.Nft, Family: "inet", Table: "filter", Chain: "input", Rule: "chain input: reject # handle 2", Inbound: true, Rejects: true,
	}}}
}

func logNoRoute(f *etcdops.Facts) {
	journal(&f.Nodes[0], 1001, saysOfPeer(3, "prober detected unhealthy status", "connect: no route to host"))
}

func TestMeasuredNetwork(t *testing.T) {
	corruptSecond := func(f *etcdops.Facts) { badDB(f, 2) }
	for _, c := range []struct {
		name    string
		breakIt func(f *etcdops.Facts)
		change  func(l *netprobe.Link, from, to int)
		want    string
	}{
		{"the rule's node is blamed, not the one that logs", func(f *etcdops.Facts) { noLeader(f); logNoRoute(f) }, func(l *netprobe.Link, from, to int) {
			if from != to && to != 1 {
				blockAtServer(l, netprobe.Refused)
			}
		}, "network-partition@2 network-partition@3 quorum-lost@<network-partition@2"},
		{"without a rule the isolated node is blamed", func(f *etcdops.Facts) { f.Nodes[1].Endpoint.Healthy, f.Nodes[1].Endpoint.LeaderID = false, "" },
			func(l *netprobe.Link, from, to int) {
				if from != to && (from == 2 || to == 2) {
					l.Result = netprobe.Timeout
				}
			}, "network-partition@2"},
		{"open links leave a suspicion of the log", func(f *etcdops.Facts) { noLeader(f); logNoRoute(f) }, func(*netprobe.Link, int, int) {},
			"network-partition@1?<quorum-lost@ quorum-lost@"},
		{"links that were not tested overrule nothing", func(f *etcdops.Facts) { noLeader(f); logNoRoute(f) },
			func(l *netprobe.Link, _, _ int) { l.Result = netprobe.NotTested }, "network-partition@1 quorum-lost@<network-partition@1"},
		{"a port without a listener", corruptSecond, func(l *netprobe.Link, _, to int) {
			if to == 2 {
				l.Result, l.Listening = netprobe.Refused, false
			}
		}, "db-corrupt@2"},
		{"a client port that is closed to the peers", corruptSecond, func(l *netprobe.Link, from, to int) {
			if from != to && l.Use == netprobe.Client {
				blockAtServer(l, netprobe.Rejected)
			}
		}, "db-corrupt@2"},
		{"a node that times out on its own port", corruptSecond, func(l *netprobe.Link, from, _ int) {
			if from == 2 {
				l.Result = netprobe.Timeout
			}
		}, "db-corrupt@2"},
		{"members that have recovered since", func(*etcdops.Facts) {}, func(l *netprobe.Link, _, _ int) { blockAtServer(l, netprobe.Timeout) }, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := cluster(3)
			c.breakIt(&f)
			measure(&f, c.change)
			v := Diagnose(f)
			if got := formatChains(v); got != c.want {
				t.Errorf("got  %s\nwant %s\n%s", got, c.want, describe(v))
			}
			for _, cause := range v.Causes {
				if isCredible(cause) && isMeasured(cause) && cause.Why.ID == "diagnosis.network-partition.why" {
					t.Error("a measurement has the words of a log line")
				}
			}
			checkWords(t, v)
		})
	}
}

func TestFirewallOnEveryNode(t *testing.T) {
	f := cluster(3)
	noLeader(&f)
	measure(&f, func(l *netprobe.Link, from, to int) {
		if from != to {
			blockAtServer(l, netprobe.Rejected)
		}
	})
	v := Diagnose(f)
	if r := v.Recommended; r.Procedure != nodeops.ProcedureFixCause || len(r.Nodes) != 3 {
		t.Errorf("recommended: %+v", r)
	}
	c := v.CausesOn("master-2")[0]
	var lines []string
	for _, e := range c.Evidence {
		lines = append(lines, string(e.Source)+": "+e.Text)
	}
	const want = `firewall: nft, table inet filter: chain input: reject # handle 2
network: master-1, master-3 -> master-2: 2380 rejected, 2379 rejected
network: master-2 -> master-1, master-3: 2380 rejected, 2379 rejected
certain [] [{master-2 nft 'insert rule inet filter input ip saddr { 10.0.0.1, 10.0.0.3 } tcp dport { 2379, 2380 } accept'}]`
	if got := strings.Join(lines, "\n") + fmt.Sprintf("\n%s %v %v", c.Confidence, c.Actions, c.Commands); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
