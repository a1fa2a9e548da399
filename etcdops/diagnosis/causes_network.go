package diagnosis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/network/firewall"
	"github.com/novatui/novatui/etcdops/network/netprobe"
	"github.com/novatui/novatui/internal/lists"
)

const causePartition = "network-partition"

// checkNetwork puts what was measured between the nodes in the place of what their logs suggest. Only the peer port
// and a node's own client port make a cause: the others may be closed on purpose.
func checkNetwork(causes *causeBuilder, f etcdops.Facts) {
	if !slices.ContainsFunc(f.Nodes, f.MayBeCutOff) {
		return // A later status has shown that the members reach each other.
	}
	links := f.Network.Links
	for _, n := range f.Nodes {
		isBlamed := func(l netprobe.Link) bool { return findEndToBlame(f, l) == n.Node }
		switch blocks := listBlocks(links, n.Node); {
		case len(blocks) > 0:
			blameFirewall(causes, f.Network, n.Node, blocks)
		case slices.ContainsFunc(links, isBlamed):
			blamePath(causes, f.Network, n.Node)
		default:
			weighLoggedPartition(causes, f, n.Node)
		}
	}
}

// listBlocks returns the rules of a node that stop a connection which the cluster needs, the sure ones first.
func listBlocks(links []netprobe.Link, node string) []firewall.Block {
	var sure, unsure []firewall.Block
	for _, l := range links {
		for _, b := range l.Blocks {
			switch {
			case b.Node != node || !l.IsBlockedByRule() || l.Use != netprobe.Peer && l.From != l.To:
			case b.Unsure:
				unsure = append(unsure, b.Block)
			default:
				sure = append(sure, b.Block)
			}
		}
	}
	return append(sure, unsure...)
}

// findEndToBlame returns the node to name for a peer link that fails without a known rule, or "". That is the end which
// has no quorum, and of two such the one with more failures.
func findEndToBlame(f etcdops.Facts, l netprobe.Link) string {
	isUnexplained := func(l netprobe.Link) bool { return l.Use == netprobe.Peer && l.IsUnanswered() && len(l.Blocks) == 0 }
	// An overloaded node times out on everything, even on its own port.
	gotResponse := func(o netprobe.Link) bool {
		return o.From == l.From && o.Result != netprobe.Timeout && o.Result != netprobe.NotTested
	}
	if !isUnexplained(l) || !slices.ContainsFunc(f.Network.Links, gotResponse) {
		return ""
	}
	blamed, most := "", 0
	for _, end := range []string{l.To, l.From} {
		failures := 0
		for _, o := range f.Network.Links {
			if isUnexplained(o) && (o.From == end || o.To == end) {
				failures++
			}
		}
		if n, _ := f.NodeByName(end); f.MayBeCutOff(n) && failures > most {
			blamed, most = end, failures
		}
	}
	return blamed
}

func blameFirewall(causes *causeBuilder, network netprobe.Facts, node string, blocks []firewall.Block) {
	variant, sure := "firewall", etcdops.Certain
	if blocks[0].Unsure {
		variant, sure = "firewall-unsure", etcdops.Likely
	}
	var rules []string
	var keep []msg.Msg
	for _, b := range blocks {
		rule := fmt.Sprintf("%s, table %s: %s", b.Tool, strings.TrimSpace(b.Family+" "+b.Table), b.Rule)
		rules = lists.AppendNew(rules, rule)
		if how := explainKeeping(b.Tool); !slices.ContainsFunc(keep, func(m msg.Msg) bool { return m.ID == how.ID }) {
			keep = append(keep, how)
		}
	}
	c := setMeasuredPartition(causes, node, variant, sure,
		slices.Concat(listEvidence("firewall", node, rules), listEvidence("network", node, formatLinks(network.Links, node))))
	lines, complete := netprobe.FormatCommands(network.Links, node)
	c.Do = nil
	if len(lines) > 0 {
		c.Do = append([]msg.Msg{msg.M("network.do.accept")}, keep...)
	}
	if !complete {
		c.Do = append(c.Do, msg.M("network.do.change-rule"))
	}
	for _, line := range lines {
		c.Commands = append(c.Commands, etcdops.FixCommand{Node: node, Line: line})
	}
}

func explainKeeping(tool firewall.Tool) msg.Msg {
	switch tool {
	case firewall.Nft:
		return msg.M("network.do.keep-nft")
	case firewall.Firewalld:
		return msg.M("network.do.keep-firewalld")
	case firewall.IP6tables, firewall.IP6tablesLegacy, firewall.IP6tablesNft:
		return msg.M("network.do.keep-ip6tables")
	default:
		return msg.M("network.do.keep-iptables")
	}
}

// blamePath names a node whose connections fail although no rule was found, and says which rules were read.
func blamePath(causes *causeBuilder, network netprobe.Facts, node string) {
	var read, withoutNft []string
	for _, fw := range network.Firewalls {
		for _, tool := range fw.Read {
			if fw.Node == node {
				read = append(read, string(tool))
			}
		}
		if !slices.Contains(fw.Read, firewall.Nft) {
			withoutNft = append(withoutNft, fw.Node)
		}
	}
	evidence := listEvidence("network", node, formatLinks(network.Links, node))
	if len(read) > 0 {
		evidence = append(evidence, listEvidence("firewall", node, []string{"rules read: " + strings.Join(read, ", ")})...)
	}
	c := setMeasuredPartition(causes, node, "measured", etcdops.Likely, evidence)
	if len(withoutNft) > 0 {
		c.Do = append(c.Do, msg.M("network.do.install-nft", "nodes", withoutNft))
	}
}

// setMeasuredPartition gives a node's cause the words of a measurement, whose evidence goes before the log's.
func setMeasuredPartition(causes *causeBuilder, node, variant string, sure etcdops.Confidence, evidence []etcdops.Evidence) *etcdops.Cause {
	causes.add(finding{cause: causePartition, node: node, confidence: sure})
	c := causes.find(node, causePartition)
	causes.say(c, variant, "", "")
	c.Confidence, c.Evidence = sure, append(evidence, c.Evidence...)
	return c
}

// weighLoggedPartition compares what a node's log says with its links. It is dropped where another node is blamed for
// them, and only a suspicion where all members were reached, which leaves faults such as a wrong MTU.
func weighLoggedPartition(causes *causeBuilder, f etcdops.Facts, node string) {
	links := slices.DeleteFunc(slices.Clone(f.Network.Links), func(l netprobe.Link) bool {
		return l.Use != netprobe.Peer || l.From != node && l.To != node
	})
	if len(links) == 0 || !slices.ContainsFunc(causes.list, func(c etcdops.Cause) bool { return c.ID == causePartition && c.Node == node }) {
		return
	}
	coversAll := len(links) == 2*(len(f.Members)-1)
	switch {
	case slices.ContainsFunc(links, func(l netprobe.Link) bool { return l.IsBlockedByRule() || findEndToBlame(f, l) != "" }):
		causes.removeOn(node, causePartition)
	case coversAll && lists.All(links, func(l netprobe.Link) bool { return l.Result == netprobe.Open }):
		c := causes.find(node, causePartition)
		c.Confidence, c.Why = etcdops.Possible, msg.M("network.why.open")
		c.Evidence = append(listEvidence("network", node, formatLinks(f.Network.Links, node)), c.Evidence...)
	}
}

func listEvidence(source etcdops.EvidenceSource, node string, lines []string) []etcdops.Evidence {
	var evidence []etcdops.Evidence
	for _, line := range lines {
		evidence = append(evidence, etcdops.Evidence{Source: source, Node: node, Text: etcdlog.Sanitize(line)})
	}
	return evidence
}

// formatLinks returns a node's column and row of the matrix, with one line for the peers that have equal results:
// "kube2, kube3 -> kube1: 2380 rejected, 2379 rejected, 6443 open". Its own port is shown only if it is blocked.
func formatLinks(links []netprobe.Link, node string) []string {
	var in, out, own []netprobe.Link
	for _, l := range links {
		switch {
		case l.From == node && l.To == node:
			if l.IsUnanswered() || l.IsBlockedByRule() {
				own = append(own, l)
			}
		case l.To == node:
			in = append(in, l)
		case l.From == node:
			out = append(out, l)
		}
	}
	return slices.Concat(
		formatResults(in, func(l netprobe.Link) string { return l.From }, func(peers string) string { return peers + " -> " + node }),
		formatResults(out, func(l netprobe.Link) string { return l.To }, func(peers string) string { return node + " -> " + peers }),
		formatResults(own, func(l netprobe.Link) string { return l.Address }, func(addresses string) string { return node + " -> " + addresses }),
	)
}

func formatResults(links []netprobe.Link, peerOf func(netprobe.Link) string, label func(peers string) string) []string {
	var peers, results []string
	resultsOf, peersWith := map[string][]string{}, map[string][]string{}
	for _, l := range links {
		peer := peerOf(l)
		if resultsOf[peer] == nil {
			peers = append(peers, peer)
		}
		resultsOf[peer] = append(resultsOf[peer], fmt.Sprintf("%d %s", l.Port, strings.ReplaceAll(string(l.Result), "-", " ")))
	}
	for _, peer := range peers {
		result := strings.Join(resultsOf[peer], ", ")
		if peersWith[result] == nil {
			results = append(results, result)
		}
		peersWith[result] = append(peersWith[result], peer)
	}
	for i, result := range results {
		results[i] = label(strings.Join(peersWith[result], ", ")) + ": " + result
	}
	return results
}
