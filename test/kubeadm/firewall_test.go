//go:build e2e && linux

package kubeadm_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

func TestFirewallIsOpenedByThePrintedCommands(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 3)
	c.must(c.EnableFirewalls(c.ctx))
	c.perform(on("systemctl start prepare-node containerd"), (*cluster).startKubelets, waitUntilWorking)
	nodes := c.Address(node1) + "-" + c.Address(node3) // The test's own client of etcd has to get through.
	for _, in := range []struct {
		blamed       []string
		script, rule string
		symptom      func(truth) bool
	}{
		{c.Nodes(), `nft 'table inet filter { chain input { type filter hook input priority 0; ip saddr != ` + nodes + ` accept; ` +
			`iifname "eth0" tcp dport {2379,2380} reject with icmp type admin-prohibited; }; }'`,
			`iifname "eth0" tcp dport { 2379, 2380 } reject`, noQuorum},
		// This one also drops the responses to the node's own connections.
		{[]string{node2}, "iptables -I INPUT -s " + c.Address(node1) + "," + c.Address(node3) + " -j DROP",
			"/32 -j DROP", func(t truth) bool { return t.quorum() && !t.etcdHealthy() }},
	} {
		c.perform(on(in.script, in.blamed...))
		c.must(c.waitFor(settleLimit, func() error {
			if seen := c.observe(); !in.symptom(seen) {
				return errors.New(seen.String())
			}
			return nil
		}))
		screen := c.readScreen()
		for _, node := range c.Nodes() {
			blamed := strings.Contains(screen, node+": firewall blocks etcd (certain, network-partition)")
			if blamed != slices.Contains(in.blamed, node) || !strings.Contains(screen, in.rule) {
				t.Fatalf("%s is blamed: %t; want %s, with the rule %s\n%s", node, blamed, in.blamed, in.rule, screen)
			}
		}
		o := operator{cluster: c}
		for _, instruction := range parseInstructions(screen) {
			if instruction.node != "" {
				o.paste(instruction)
			}
		}
		if len(o.findings) > 0 {
			t.Fatal(o.findings)
		}
		if err := c.waitFor(settleLimit, c.checkRepaired); err != nil {
			t.Fatalf("after the printed commands: %v", err)
		}
		if screen := c.readScreen(); strings.Contains(screen, "network-partition") {
			t.Errorf("after the printed commands:\n%s", screen)
		}
	}
}
