package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// checkSeparate blames the cluster file instead of the members, where it puts separate clusters together.
func checkSeparate(causes *causeBuilder, f etcdops.Facts, cluster identity) {
	if !cluster.separate {
		return
	}
	for _, n := range f.Nodes {
		if e := n.Endpoint; e.Answers {
			causes.add(finding{cause: "cluster-id-mismatch", confidence: etcdops.Certain, variant: "separate", evidence: wordEvidence("status", n.Node,
				msg.M("evidence.cluster", "cluster", e.ClusterID, "members", strings.Join(membersURLs(e.OwnMembers), ", ")))})
		}
	}
}

// checkCluster: this node's etcd belongs to another cluster than the one that
// is to be repaired. Its endpoint says so, or, where it is down, its own log.
func checkCluster(causes *causeBuilder, f etcdops.Facts, cluster identity, c *nodeCase) {
	if cluster.id == "" || cluster.separate && c.facts.Endpoint.Answers {
		return
	}
	e := etcdops.Evidence{Source: "status", Node: c.facts.Node}
	own, sure := c.facts.Endpoint.ClusterID, etcdops.Certain
	if own == "" && !c.facts.LacksLog() && !c.findStoppingRun(f.Stops).MovedData {
		// What a process that is gone said of itself is a hint; its data may have been changed since. It says
		// nothing once the data is gone, or a restore or a rollback has stopped it and moved the data.
		sure = etcdops.Possible
		l := lastWith(c.newest(), "cluster-id")
		own = l.Field("cluster-id")
		e.Source, e.Line = etcdops.FromLog, l.N
	}
	if own == "" || sameID(own, cluster.id) {
		return
	}
	variant := ""
	switch {
	case cluster.isGivenUp(c.facts.Node):
		variant = "given-up"
	case len(c.facts.Endpoint.OwnMembers) == 1 && len(f.Nodes) > 1:
		variant = "alone"
	}
	line := e.Line
	e = wordEvidence(e.Source, e.Node, msg.M("evidence.other-cluster", "own", own, "theirs", cluster.id))
	e.Line = line
	causes.add(finding{
		cause: "cluster-id-mismatch", node: c.facts.Node, confidence: sure, variant: variant, detail: own, evidence: e,
	})
}

// checkEnv compares the env file with the membership. It matters where etcd
// must bootstrap: with a WAL of its own it ignores the initial cluster.
func checkEnv(causes *causeBuilder, f etcdops.Facts, c *nodeCase) {
	env := c.facts.Env
	switch {
	case c.facts.Bare(), c.facts.Unasked(), c.facts.Platform == nodeops.PlatformNone && f.Platform().Traits().Pods:
		return // where there is no etcd, there are no settings either
	case c.facts.Platform.Traits().Operated, c.facts.Platform.Traits().Distro != nil:
		return // the members are asked for at each start
	case env.Missing():
		causes.addOwnFact(c, "bad-config", "env-missing", etcdops.Certain, "env", env.Path, msg.M("evidence.missing", "path", env.Path))
		return
	case env.Error != "":
		causes.addFact(c, "bad-config", "env-broken", etcdops.Likely, "env", env.Path, env.Path+": "+env.Error)
		return
	case !env.Exists || c.facts.HasLog() || !c.listed || f.MembersFrom == etcdops.FromEnv || f.MembersFrom == etcdops.FromData || f.MembersFrom == "":
		return
	}
	if env.State() == "existing" {
		if missing, extra := differ(initialURLs(env), membersURLs(f.Members)); len(missing)+len(extra) > 0 && env.InitialCluster() != "" {
			causes.addOwnFact(c, "initial-cluster-mismatch", "", etcdops.Likely, "env", strings.Join(append(missing, extra...), ", "),
				msg.M("evidence.initial-cluster", "value", env.InitialCluster(), "extra", fmt.Sprint(extra), "missing", fmt.Sprint(missing)))
		}
	}
	if c.member.Unstarted() && env.State() == "new" {
		causes.addOwnFact(c, "initial-cluster-mismatch", "state-new", etcdops.Certain, "env", env.Path,
			msg.M("evidence.state-new"))
	}
}

// initialURLs are the peer URLs of an env file's initial cluster.
func initialURLs(env etcdconf.EnvFacts) []string {
	var urls []string
	for _, part := range strings.Split(env.InitialCluster(), ",") {
		if _, url, ok := strings.Cut(strings.TrimSpace(part), "="); ok {
			urls = append(urls, url)
		}
	}
	return urls
}

func membersURLs(members []nodeops.Member) []string {
	var urls []string
	for _, m := range members {
		urls = append(urls, m.PeerURLs...)
	}
	return urls
}

// differ lists what is only in a, and what is only in b.
func differ(a, b []string) (onlyA, onlyB []string) {
	for _, s := range a {
		if !slices.Contains(b, s) {
			onlyA = append(onlyA, s)
		}
	}
	for _, s := range b {
		if !slices.Contains(a, s) {
			onlyB = append(onlyB, s)
		}
	}
	return onlyA, onlyB
}

// checkListed: the membership, confirmed by quorum, does not know this node,
// though its env file belongs to the cluster. Where a member exists that is no
// node of ours, that one may be it under another URL, and nothing is said.
func checkListed(causes *causeBuilder, f etcdops.Facts, c *nodeCase) {
	n := c.facts
	if c.listed || n.Endpoint.Answers || !c.confirmed || f.Spare(n) ||
		slices.ContainsFunc(f.Members, func(m nodeops.Member) bool { return m.Node == "" }) {
		return
	}
	// A distribution's server without data adds its own member while it starts.
	belongs := overlap(initialURLs(n.Env), membersURLs(f.Members)) || n.Distro.HasMember() && (n.HasLog() || !n.Service.Up())
	if len(n.Env.PeerURLs()) == 0 || !belongs {
		return
	}
	causes.addOwnFact(c, "removed-member", "not-listed", etcdops.Certain, "etcdctl", "",
		msg.M("evidence.no-member", "urls", strings.Join(n.Env.PeerURLs(), ", ")))
}

const causeUnstarted = "member-unstarted"

// checkUnstarted names the voters that were added and never started, where no quorum is left without them. One on a
// known node has the causes of that node.
func checkUnstarted(causes *causeBuilder, view clusterView) {
	unstarted := slices.DeleteFunc(slices.Clone(view.facts.Members), func(m nodeops.Member) bool { return !isUnstartedElsewhere(m) })
	if view.quorum.Holds || len(unstarted) == 0 {
		return
	}
	for _, m := range unstarted {
		causes.add(finding{cause: causeUnstarted, confidence: etcdops.Certain, detail: strings.Join(membersURLs(unstarted), ", "), evidence: wordEvidence("status", "",
			msg.M("evidence.unnamed", "id", m.ID, "urls", strings.Join(m.PeerURLs, ",")))})
	}
}

// isUnstartedElsewhere reports whether a voter on none of our nodes has never published its name.
func isUnstartedElsewhere(m nodeops.Member) bool {
	return m.Node == "" && m.ID != "" && m.Unstarted() && !m.Learner
}

// checkLogGone names the loss of a member's log by the id that fits what
// etcd itself says about it.
func checkLogGone(causes *causeBuilder, c *nodeCase) {
	if !c.logGone {
		return
	}
	d := c.facts.Data
	id, variant := "already-bootstrapped", "gone"
	switch {
	case causes.list.has(c.facts.Node, "raft-lost-log"):
		id = "raft-lost-log"
	case causes.list.has(c.facts.Node, "already-bootstrapped"):
	case d.Exists && d.HasDB && cmp.Or(d.DBUsedBytes, d.DBBytes) > 64<<10:
		// etcd itself makes an empty database before it refuses to bootstrap, in a file of 16 MB.
		id, variant = "wal-corrupt", "gone"
	case c.facts.Env.State() == "existing":
		id = "raft-lost-log"
	}
	causes.addOwnFact(c, id, variant, etcdops.Certain, "disk", d.Path,
		msg.M("evidence.log-gone", "path", d.Path, "missing", !d.Exists, "empty", d.Empty || !d.HasMember, "member", c.memberName()))
}

// addressAbsent is the cause of an etcd that is told to listen where its machine is not.
const addressAbsent = "listen-addr-absent"

// checkMoved: the settings name an address that the machine does not have. Where another
// one plainly stands for it, the machine has moved; otherwise an interface may be down.
func checkMoved(causes *causeBuilder, c *nodeCase) {
	m, moved := c.facts.Moved()
	if !moved {
		return
	}
	variant, detail := "", m.Old
	if m.New != "" {
		variant, detail = "moved", m.Old+" → "+m.New
	}
	causes.addOwnFact(c, addressAbsent, variant, etcdops.Certain, "env", detail,
		msg.M("evidence.moved", "path", c.facts.Env.Path, "old", m.Old, "now", cmp.Or(m.New, strings.Join(m.Among, ", "), "?")))
}

// checkClientURLs names the members that serve at a listen URL only. That is not certain to be a fault: an address
// behind NAT may work from everywhere but the node itself.
func checkClientURLs(causes *causeBuilder, view clusterView) {
	// Beside a broken member the cause would block the repair, and the restart that it advises could cost quorum.
	// Only the quorum counts the voters whose nodes are not in the cluster file.
	if view.quorum.Healthy < view.quorum.Voters || slices.ContainsFunc(view.nodes, func(c *nodeCase) bool {
		return c.listed && (!c.healthy || causes.list.provesBadData(c.facts.Node, view.data.hashes))
	}) {
		return
	}
	for _, c := range view.nodes {
		e, env := c.facts.Endpoint, c.facts.Env
		if e.AdvertisedError == "" || len(env.ClientURLs()) == 0 || !c.healthy || causes.list.has(c.facts.Node, "bad-config") {
			continue
		}
		causes.addOwnFact(c, "bad-config", "client-url", etcdops.Likely, "env", e.ClientURL,
			msg.M("evidence.advertises", "path", env.Path, "url", env.ClientURLs()[0], "error", e.AdvertisedError))
		// In a static pod the edit itself restarts etcd, so guardAdvice cannot withhold the restart.
		if view.quorum.Spare() == 0 {
			cause := causes.find(c.facts.Node, "bad-config")
			cause.DoNot = append(cause.DoNot, msg.M("diagnosis.dont.interrupt-quorum"))
		}
	}
}

// checkPeerURLs names the members whose settings have another peer URL than the cluster, where
// that is in the way now: the others look for the member where it does not listen, or it needs
// its data anew and would be added at an address where nobody is.
func checkPeerURLs(causes *causeBuilder, f etcdops.Facts, hashes hashComparison, nodes nodeList) {
	for _, c := range nodes {
		listens, other := otherPeerURL(f, c)
		if !other || listens && !causes.list.provesBadData(c.facts.Node, hashes) {
			continue
		}
		known, own := strings.Join(c.member.PeerURLs, ","), strings.Join(c.facts.Env.PeerURLs(), ",")
		variant, detail := "peer-url", known
		if !listens {
			variant, detail = "peer-url-old", c.member.ID+" --peer-urls="+own
		}
		// The setting was read: that the member is down for it is not even likely where its data are bad.
		causes.addOwnFact(c, "bad-config", variant, etcdops.Likely, "env", detail,
			msg.M("evidence.advertised-peer", "path", c.facts.Env.Path, "own", own, "member", c.member.Name, "known", known))
	}
}

// otherPeerURL is OtherPeerURL of a node's member. Where the cluster looks for it on another one of
// the nodes, it is the data that were exchanged, or have just been put back (markExchanged).
func otherPeerURL(f etcdops.Facts, c *nodeCase) (listens, other bool) {
	if !c.listed || c.member.ID == "" || !c.facts.Reachable || c.facts.Distro.HasMember() ||
		slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
			return n.Node != c.facts.Node && overlap(n.Env.PeerURLs(), c.member.PeerURLs)
		}) {
		return false, false
	}
	return c.facts.OtherPeerURL(c.member)
}
