package diagnosis

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/distro"
)

// The causes that only K3s, RKE2 and k0s have. assets/rules/causes.yaml names their sources.
const (
	causeAddressChanged = "distro-address-changed"
	causeDuplicateName  = "distro-duplicate-name"
	causeResetFlag      = "distro-reset-flag"
	causeTombstone      = "distro-tombstone"
	causeSecondCluster  = "distro-second-cluster"
	causeOrphaned       = "distro-etcd-orphaned"
	causeNoJoin         = "distro-no-join"
	causeTokenMismatch  = "distro-token-mismatch" //nolint:gosec // the name of a cause
)

// describeDatastore returns the headline for a distribution none of whose nodes runs an etcd member.
func describeDatastore(f etcdops.Facts, layout *distro.Layout) msg.Msg {
	head := msg.M("distro.head.unseen", "title", layout.Title)
	for _, n := range f.Nodes {
		switch d := n.Distro; {
		case d.Datastore == distro.DatastoreSQLite:
			return msg.M("distro.head.sqlite", "title", layout.Title, "path", d.Path(layout.SQLiteFile))
		case d.Datastore == distro.DatastoreExternal:
			return msg.M("distro.head.external", "title", layout.Title)
		case d.NeedsNoMember():
			head = msg.M("distro.head.no-server", "title", layout.Title)
		}
	}
	return head
}

// withServersAsMembers takes a distribution's servers for its members while no member responds. Unlike an env file,
// their config has no member list. A node that could not be probed counts as a server, so that it cannot be outvoted.
func withServersAsMembers(f etcdops.Facts) etcdops.Facts {
	if f.Platform().Traits().Distro == nil || len(f.Members) > 0 {
		return f
	}
	f.MembersFrom = etcdops.FromEnv
	for _, n := range f.Nodes {
		if !n.Distro.NeedsNoMember() {
			f.Members = append(f.Members, etcdops.Member{Name: cmp.Or(n.Env.Name(), n.Node), Node: n.Node, PeerURLs: n.Env.PeerURLs()})
		}
	}
	return f
}

// sharesCA reports whether all of a distribution's responding members trust one etcd CA. Each cluster generates its
// own, so they were one cluster, whatever they are now.
func sharesCA(f etcdops.Facts) bool {
	var keys []string
	for _, n := range f.Nodes {
		if !n.Endpoint.Answers {
			continue
		}
		ca, known := n.TrustOf("peer")
		if !n.Distro.HasMember() || !known || keys != nil && !overlap(keys, ca.KeyIDs) {
			return false
		}
		keys = ca.KeyIDs
	}
	return len(keys) > 0
}

// findOriginalCluster returns the ID of the cluster that a distribution's servers had before one of them bootstrapped
// another: the only one with the oldest Kubernetes. It returns "" if there is no such cluster.
func findOriginalCluster(f etcdops.Facts) string {
	oldest, _ := servingNode(f)
	original := oldest.Endpoint
	isRival := func(n etcdops.NodeFacts) bool {
		e := n.Endpoint
		return e.ClusterID != "" && e.ClusterID != original.ClusterID && !e.HasYoungerKubernetes(original)
	}
	if !sharesCA(f) || !original.Kubernetes.Known() || slices.ContainsFunc(f.Nodes, isRival) {
		return ""
	}
	return original.ClusterID
}

// checkDistro adds the faults that are a distribution's own.
func (j *judge) checkDistro() {
	if j.f.Platform().Traits().Distro != nil && !slices.ContainsFunc(j.f.Members, func(m etcdops.Member) bool { return m.Learner }) {
		// The servers retry a promotion until it succeeds, so every join leaves refusals in the log.
		j.causes = slices.DeleteFunc(j.causes, func(c etcdops.Cause) bool { return c.ID == "learner-behind" })
	}
	for i := range j.nodes {
		c := &j.nodes[i]
		layout := c.facts.Platform.Traits().Distro
		if layout == nil || !c.facts.Reachable || c.facts.Distro.NeedsNoMember() {
			continue
		}
		j.checkMarkers(c, layout)
		j.checkAddressChange(c, layout)
		j.checkStaleMember(c, layout)
		j.checkBootstrap(c, layout)
		j.checkOrphan(c, layout)
		j.checkToken(c)
		j.readServerLog(c)
	}
}

// checkMarkers reports the files that a cluster reset and the removal of a member leave.
func (j *judge) checkMarkers(c *nodeCase, layout *distro.Layout) {
	d := c.facts.Distro
	if s, _ := d.Find("cluster-reset"); d.IsEnabled(s.Name) {
		outside := true
		j.add(found{
			cause: causeResetFlag, node: c.facts.Node, confidence: etcdops.Certain, variant: "configured", detail: s.File, outside: &outside,
			evidence: etcdops.Evidence{Source: "env", Node: c.facts.Node, Text: s.File + ": cluster-reset is set"},
		})
	}
	if d.ResetFlag != "" {
		variant := ""
		if c.facts.Endpoint.Answers {
			variant = "running"
		}
		j.fact(c, causeResetFlag, variant, etcdops.Certain, "disk", d.ResetFlag, d.ResetFlag+" exists")
	}
	if d.Tombstone != "" {
		variant := ""
		if lacksJoinOption(d, layout) {
			variant = "no-join"
		}
		j.fact(c, causeTombstone, variant, etcdops.Certain, "disk", d.ConfigFile, d.Tombstone+" exists")
	}
}

// lacksJoinOption reports whether a server is known to bootstrap a new cluster if it starts without etcd data.
func lacksJoinOption(d distro.Facts, layout *distro.Layout) bool {
	return len(d.Unreadable) == 0 && !layout.Joins(d)
}

// checkAddressChange reports a server that would not advertise the address at which the cluster knows its member. The
// address that a server picks by itself is only inferred, so it counts only if the old one is gone or no longer in use.
func (j *judge) checkAddressChange(c *nodeCase, layout *distro.Layout) {
	n := c.facts
	known, started, next := hostOf(c.member.PeerURLs), hostOf(n.Env.PeerURLs()), layout.ConfiguredIP(n.Distro)
	switch move, _ := n.Moved(); {
	case known == "" || !n.HasLog():
		return
	case next == known && move.Old == known && !move.Far: // the config has the old address too
		next = move.New
	case next != "":
	case started != known:
		next = started
	case len(n.Host.Addresses) > 0 && !n.HasAddress(known):
		next = n.Distro.NodeIP
	}
	if next == "" || next == known || net.ParseIP(known) == nil {
		return
	}
	// The server's next start issues certificates for the new address.
	j.causes = slices.DeleteFunc(j.causes, func(o etcdops.Cause) bool {
		return o.Node == n.Node && (o.ID == addressAbsent || o.ID == "cert-bad")
	})
	j.fact(c, causeAddressChanged, "", etcdops.Certain, "env", known+" → "+next,
		fmt.Sprintf("member %s has the peer URL %s; the node's address is %s", j.memberName(n.Node), c.member.PeerURLs[0], next))
}

func hostOf(urls []string) string {
	if len(urls) == 0 {
		return ""
	}
	u, err := url.Parse(urls[0])
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// checkStaleMember reports a listed member that has the server's name, but is not the one that the server runs.
func (j *judge) checkStaleMember(c *nodeCase, layout *distro.Layout) {
	n := c.facts
	for _, m := range j.f.Members {
		isOwn := n.Endpoint.Answers || !n.LacksLog()
		if m.ID == "" || isOwn || m.Node != "" && m.Node != n.Node || !layout.NamesMember(n.Distro, m.Name) {
			continue
		}
		j.fact(c, causeDuplicateName, "", etcdops.Certain, "etcdctl", m.Name,
			fmt.Sprintf("member %s (%s, %s) is listed; %s has no WAL", m.Name, m.ID, strings.Join(m.PeerURLs, ","), n.Data.Path))
	}
}

// checkBootstrap reports a server that has started a cluster of its own beside the others, or would at its next start.
func (j *judge) checkBootstrap(c *nodeCase, layout *distro.Layout) {
	n := c.facts
	if !lacksJoinOption(n.Distro, layout) {
		return
	}
	setting := layout.JoinOption + " is not set in " + n.Distro.ConfigFile + " or " + n.Service.Name
	switch e := n.Endpoint; {
	case n.Distro.Datastore == distro.DatastoreSQLite:
		j.fact(c, causeSecondCluster, "sqlite", etcdops.Likely, "env", layout.JoinOption, n.Distro.Path(layout.SQLiteFile)+" is its datastore; "+setting)
	case len(e.OwnMembers) == 1 && j.inOtherCluster(e) && j.has(n.Node, "cluster-id-mismatch"):
		j.fact(c, causeSecondCluster, "", etcdops.Certain, "status", layout.JoinOption,
			fmt.Sprintf("the only member of cluster %s, at revision %d; %s", e.ClusterID, e.Revision, setting))
	case n.LacksLog() && !e.Answers && j.quorum.Holds:
		j.fact(c, causeNoJoin, "", etcdops.Certain, "env", layout.JoinOption, n.Data.Path+" has no WAL; "+setting)
	}
}

// checkOrphan reports an etcd that has outlived the server's unit.
func (j *judge) checkOrphan(c *nodeCase, layout *distro.Layout) {
	n := c.facts
	at := slices.IndexFunc(n.Running, func(p etcdops.ProcessFacts) bool { return slices.Contains(n.Data.Holders, p.PID) })
	if layout.Hosting == distro.HostingEmbedded || !n.Service.Down() || n.Service.Missing || at < 0 && !n.Endpoint.Answers {
		return
	}
	text := "etcd responds at " + n.Endpoint.ClientURL
	if at >= 0 {
		text = fmt.Sprintf("etcd runs as process %d", n.Running[at].PID)
	}
	variant := ""
	if layout.Hosting == distro.HostingPod {
		variant = "pod"
	}
	j.causes = slices.DeleteFunc(j.causes, func(o etcdops.Cause) bool { return o.Node == n.Node && o.ID == "stopped-by-supervisor" })
	j.fact(c, causeOrphaned, variant, etcdops.Certain, "unit", layout.Killall, text+"; "+serviceText(n.Service))
}

// holdsOwnPort reports whether a distribution's own server or etcd listens on a port. Neither need be the unit's main process.
func holdsOwnPort(n etcdops.NodeFacts, p etcdops.PortFact) bool {
	layout := n.Platform.Traits().Distro
	return layout != nil && (slices.Contains(n.Data.Holders, p.PID) || n.Service.Up() && strings.HasPrefix(p.Process, layout.Program))
}

// checkToken reports a server that is down and is configured with another token than the cluster's.
func (j *judge) checkToken(c *nodeCase) {
	if want, differs := j.findTokenMismatch(c.facts); differs && !c.facts.Service.Running() {
		j.fact(c, causeTokenMismatch, "", etcdops.Likely, "env", want.Node, fmt.Sprintf("the configured token has the hash %s; the one in %s on %s has %s",
			c.facts.Distro.ConfiguredTokenHash, want.Distro.DataDir, want.Node, want.Distro.TokenHash))
	}
}

// findTokenMismatch compares a server's configured token with the stored one of a running server, or else its own.
func (j *judge) findTokenMismatch(n etcdops.NodeFacts) (want etcdops.NodeFacts, differs bool) {
	want = n
	for i := range j.nodes {
		if other := &j.nodes[i]; other.healthy && other.facts.Service.Running() && other.facts.Distro.TokenHash != "" {
			want = other.facts
		}
	}
	have := n.Distro.ConfiguredTokenHash
	return want, have != "" && want.Distro.TokenHash != "" && have != want.Distro.TokenHash
}

// listDistroThreats returns what will hurt at a server's next start, and what could not be checked.
func (j *judge) listDistroThreats() []msg.Msg {
	var list []msg.Msg
	for _, n := range j.f.Nodes {
		if want, differs := j.findTokenMismatch(n); differs && n.Service.Running() {
			list = append(list, msg.M("distro.threat.token", "node", n.Node, "other", want.Node))
		}
		if len(n.Distro.Unreadable) > 0 {
			list = append(list, msg.M("distro.threat.unreadable", "node", n.Node, "files", n.Distro.Unreadable))
		}
	}
	return list
}
