package diagnosis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// checkPeerURLs names the members whose settings have another peer URL than the cluster, where
// that is in the way now: the others look for the member where it does not listen, or it needs
// its data anew and would be added at an address where nobody is.
func (j *judge) checkPeerURLs() {
	for i := range j.nodes {
		c := &j.nodes[i]
		listens, other := j.otherPeerURL(c)
		if !other || listens && !j.dataCause(c.facts.Node) {
			continue
		}
		known, own := strings.Join(c.member.PeerURLs, ","), strings.Join(c.facts.Env.PeerURLs(), ",")
		variant, detail := "peer-url", known
		if !listens {
			variant, detail = "peer-url-old", c.member.ID+" --peer-urls="+own
		}
		// The setting was read: that the member is down for it is not even likely where its data are bad.
		j.fact(c, "bad-config", variant, etcdops.Likely, "env", detail,
			fmt.Sprintf("%s: ETCD_INITIAL_ADVERTISE_PEER_URLS=%s; the cluster knows %s at %s", c.facts.Env.Path, own, c.member.Name, known))
	}
}

// otherPeerURL is OtherPeerURL of a node's member. Where the cluster looks for it on another one of
// the nodes, it is the data that were exchanged, or have just been put back (findExchanged).
func (j *judge) otherPeerURL(c *nodeCase) (listens, other bool) {
	if !c.listed || c.member.ID == "" || !c.facts.Reachable || c.facts.Distro.HasMember() ||
		slices.ContainsFunc(j.f.Nodes, func(n etcdops.NodeFacts) bool {
			return n.Node != c.facts.Node && overlap(n.Env.PeerURLs(), c.member.PeerURLs)
		}) {
		return false, false
	}
	return c.facts.OtherPeerURL(c.member)
}

// peerURLSoon is what is to be said of such a setting before it is in the way.
func (j *judge) peerURLSoon(c *nodeCase) []msg.Msg {
	if listens, other := j.otherPeerURL(c); !other || !listens || j.dataCause(c.facts.Node) {
		return nil
	}
	return []msg.Msg{msg.M("threat.peer-url", "node", c.facts.Node, "member", j.memberName(c.facts.Node),
		"own", c.facts.Env.PeerURLs(), "known", c.member.PeerURLs)}
}
