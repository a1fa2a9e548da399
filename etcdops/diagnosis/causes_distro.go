package diagnosis

import (
	"net"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/internal/lists"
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

// checkDistro adds the faults that are a distribution's own.
func checkDistro(causes *causeBuilder, view clusterView) {
	f := view.facts
	if f.Platform().Traits().Distro != nil && !slices.ContainsFunc(f.Members, func(m nodeops.Member) bool { return m.Learner }) {
		// The servers retry a promotion until it succeeds, so every join leaves refusals in the log.
		causes.remove(func(c etcdops.Cause) bool { return c.ID == "learner-behind" })
	}
	for _, c := range view.nodes {
		layout := c.facts.Platform.Traits().Distro
		if layout == nil || !c.facts.Reachable || c.facts.Distro.NeedsNoMember() {
			continue
		}
		checkMarkers(causes, c, layout)
		checkAddressChange(causes, c, layout)
		checkStaleMember(causes, f, c, layout)
		checkBootstrap(causes, view.cluster, view.quorum, c, layout)
		checkOrphan(causes, c, layout)
		checkToken(causes, view.nodes, c)
		readServerLog(causes, f, view.quorum, c)
	}
}

// checkMarkers reports the files that a cluster reset and the removal of a member leave.
func checkMarkers(causes *causeBuilder, c *nodeCase, layout *distro.Layout) {
	d := c.facts.Distro
	if s, _ := d.Find("cluster-reset"); d.IsEnabled(s.Name) {
		causes.add(finding{
			cause: causeResetFlag, node: c.facts.Node, confidence: etcdops.Certain, variant: "configured", detail: s.File, outside: true,
			evidence: wordEvidence("env", c.facts.Node, msg.M("evidence.reset-set", "path", s.File)),
		})
	}
	if d.ResetFlag != "" {
		variant := ""
		if c.facts.Endpoint.Answers {
			variant = "running"
		}
		causes.addOwnFact(c, causeResetFlag, variant, etcdops.Certain, "disk", d.ResetFlag, msg.M("evidence.exists", "path", d.ResetFlag))
	}
	if d.Tombstone != "" {
		variant := ""
		if lacksJoinOption(d, layout) {
			variant = "no-join"
		}
		causes.addOwnFact(c, causeTombstone, variant, etcdops.Certain, "disk", d.ConfigFile, msg.M("evidence.exists", "path", d.Tombstone))
	}
}

// lacksJoinOption reports whether a server is known to bootstrap a new cluster if it starts without etcd data.
func lacksJoinOption(d distro.Facts, layout *distro.Layout) bool {
	return len(d.Unreadable) == 0 && !layout.Joins(d)
}

// checkAddressChange reports a server that would not advertise the address at which the cluster knows its member. The
// address that a server picks by itself is only inferred, so it counts only if the old one is gone or no longer in use.
func checkAddressChange(causes *causeBuilder, c *nodeCase, layout *distro.Layout) {
	n := c.facts
	known, started, next := etcdops.FirstHost(c.member.PeerURLs...), etcdops.FirstHost(n.Env.PeerURLs()...), layout.ConfiguredIP(n.Distro)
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
	causes.removeOn(n.Node, addressAbsent, "cert-bad")
	causes.addOwnFact(c, causeAddressChanged, "", etcdops.Certain, "env", known+" → "+next,
		msg.M("evidence.peer-url", "member", c.memberName(), "url", c.member.PeerURLs[0], "address", next))
}

// checkStaleMember reports a listed member that has the server's name, but is not the one that the server runs.
func checkStaleMember(causes *causeBuilder, f etcdops.Facts, c *nodeCase, layout *distro.Layout) {
	n := c.facts
	for _, m := range f.Members {
		isOwn := n.Endpoint.Answers || !n.LacksLog()
		if m.ID == "" || isOwn || m.Node != "" && m.Node != n.Node || !layout.NamesMember(n.Distro, m.Name) {
			continue
		}
		causes.addOwnFact(c, causeDuplicateName, "", etcdops.Certain, "etcdctl", m.Name,
			msg.M("evidence.listed", "member", m.Name, "id", m.ID, "urls", strings.Join(m.PeerURLs, ","), "path", n.Data.Path))
	}
}

// checkBootstrap reports a server that has started a cluster of its own beside the others, or would at its next start.
func checkBootstrap(causes *causeBuilder, cluster identity, quorum etcdops.Quorum, c *nodeCase, layout *distro.Layout) {
	n := c.facts
	if !lacksJoinOption(n.Distro, layout) {
		return
	}
	setting := msg.M("evidence.unset", "option", layout.JoinOption, "path", n.Distro.ConfigFile, "unit", n.Service.Name)
	switch e := n.Endpoint; {
	case n.Distro.Datastore == distro.DatastoreSQLite:
		causes.addOwnFact(c, causeSecondCluster, "sqlite", etcdops.Likely, "env", layout.JoinOption,
			msg.M("evidence.sqlite", "path", n.Distro.Path(layout.SQLiteFile), "option", setting))
	case len(e.OwnMembers) == 1 && cluster.excludes(e) && causes.list.has(n.Node, "cluster-id-mismatch"):
		causes.addOwnFact(c, causeSecondCluster, "", etcdops.Certain, "status", layout.JoinOption,
			msg.M("evidence.only-member", "cluster", e.ClusterID, "revision", e.Revision, "option", setting))
	case n.LacksLog() && !e.Answers && quorum.Holds:
		causes.addOwnFact(c, causeNoJoin, "", etcdops.Certain, "env", layout.JoinOption, msg.M("evidence.no-wal", "path", n.Data.Path, "option", setting))
	}
}

// checkOrphan reports an etcd that has outlived the server's unit.
func checkOrphan(causes *causeBuilder, c *nodeCase, layout *distro.Layout) {
	n := c.facts
	at := slices.IndexFunc(n.Running, func(p nodeops.ProcessFacts) bool { return slices.Contains(n.Data.Holders, p.PID) })
	if layout.Hosting == distro.HostingEmbedded || !n.Service.Down() || n.Service.Missing || at < 0 && !n.Endpoint.Answers {
		return
	}
	text := msg.M("evidence.responds", "url", n.Endpoint.ClientURL)
	if at >= 0 {
		text = msg.M("evidence.process", "pid", n.Running[at].PID)
	}
	variant := ""
	if layout.Hosting == distro.HostingPod {
		variant = "pod"
	}
	causes.removeOn(n.Node, "stopped-by-supervisor")
	causes.addOwnFact(c, causeOrphaned, variant, etcdops.Certain, "unit", layout.Killall,
		msg.M("evidence.both", "first", text, "second", describeService(n.Service)))
}

// holdsOwnPort reports whether a distribution's own server or etcd listens on a port. Neither need be the unit's main process.
func holdsOwnPort(n nodeops.NodeFacts, p etcdconf.PortFact) bool {
	layout := n.Platform.Traits().Distro
	return layout != nil && (slices.Contains(n.Data.Holders, p.PID) || n.Service.Up() && strings.HasPrefix(p.Process, layout.Program))
}

// checkToken reports a server that is down and is configured with another token than the cluster's.
func checkToken(causes *causeBuilder, nodes nodeList, c *nodeCase) {
	if want, differs := nodes.findTokenMismatch(c.facts); differs && !c.facts.Service.Running() {
		causes.addOwnFact(c, causeTokenMismatch, "", etcdops.Likely, "env", want.Node,
			msg.M("evidence.token", "own", c.facts.Distro.ConfiguredTokenHash, "path", want.Distro.DataDir, "node", want.Node, "theirs", want.Distro.TokenHash))
	}
}

// findTokenMismatch compares a server's configured token with the stored one of a running server, or else its own.
func (nodes nodeList) findTokenMismatch(n nodeops.NodeFacts) (want nodeops.NodeFacts, differs bool) {
	want = n
	for _, c := range nodes {
		if c.healthy && c.facts.Service.Running() && c.facts.Distro.TokenHash != "" {
			want = c.facts
		}
	}
	have := n.Distro.ConfiguredTokenHash
	return want, have != "" && want.Distro.TokenHash != "" && have != want.Distro.TokenHash
}

// provenByFacts maps the rules of assets/rules/kubernetes/2-rancher.yaml to the causes that facts prove. A log line may
// be older than the repair, so it is only more evidence for those.
var provenByFacts = map[string]string{
	"initial-cluster-mismatch/address-alone": causeAddressChanged,
	"initial-cluster-mismatch/address":       causeAddressChanged,
	"bad-config/duplicate-name":              causeDuplicateName,
	"bad-config/reset-done":                  causeResetFlag,
	"cluster-id-mismatch/restarted-alone":    causeSecondCluster,
	"bad-config/token":                       causeTokenMismatch,
}

// startFailures are the rules for a server that cannot start, which only its log shows.
var startFailures = []string{
	"bad-config/token", "bad-config/join-token", "bad-config/newer-files", "bad-config/differs", "bad-config/node-password",
	"join-server-down", "cert-bad/empty",
}

// readServerLog adds what a K3s or RKE2 server logged about itself.
func readServerLog(causes *causeBuilder, f etcdops.Facts, quorum etcdops.Quorum, c *nodeCase) {
	n := c.facts
	layout := n.Platform.Traits().Distro
	if layout.Family != distro.FamilyRancher {
		return
	}
	lines := listCurrentLines(n)
	checkEmptyDatastore(causes, f, quorum, c, lines)
	for _, match := range logread.Recognize(logsource.Speaker(layout.Program), lines) {
		evidence := etcdops.Evidence{Source: etcdops.FromLog, Node: n.Node, Text: strings.TrimSpace(match.Evidence[0].Line.Text)}
		switch proven := provenByFacts[match.ID]; {
		case causes.list.has(n.Node, proven):
			causes.add(finding{cause: proven, node: n.Node, confidence: etcdops.Possible, evidence: evidence})
		case slices.Contains(startFailures, match.ID) && !n.Service.Running() && n.Service.State != nodeops.ServiceStopped:
			causes.removeOn(n.Node, append([]string{match.Cause}, match.Overrules...)...)
			causes.list = append(causes.list, describeStartFailure(n, match, evidence))
		}
	}
}

// checkEmptyDatastore reports a server that bootstrapped an empty member beside the cluster, and was crashed by the
// leader before it had written anything. Its later starts end before etcd's, so etcd's log no longer shows that.
func checkEmptyDatastore(causes *causeBuilder, f etcdops.Facts, quorum etcdops.Quorum, c *nodeCase, lines []string) {
	at := slices.IndexFunc(lines, logrules.NoBootstrapData.In)
	if full, _ := servingNode(f); at >= 0 && quorum.Holds && !c.facts.Endpoint.Answers && !c.facts.Service.Running() {
		causes.addFact(c, "raft-lost-log", "emptied", etcdops.Likely, "log", full.Node, lines[at])
	}
}

// listCurrentLines returns the lines of the server's last two processes: in a crash loop the last one may not have failed yet.
func listCurrentLines(n nodeops.NodeFacts) []string {
	var lines []string
	var pids []int
	for _, l := range slices.Backward(n.ServerLog) {
		pids = lists.AppendNew(pids, l.PID)
		if len(pids) > 2 || n.ServerLog[len(n.ServerLog)-1].Time.Sub(l.Time) > pause {
			break
		}
		lines = append(lines, l.Text)
	}
	slices.Reverse(lines)
	return lines
}

// describeStartFailure returns a rule's cause in the words of `novatui explain`, with the node's real paths.
func describeStartFailure(n nodeops.NodeFacts, f logrules.Finding, evidence etcdops.Evidence) etcdops.Cause {
	d, id := n.Distro, "explain.kube."+strings.ReplaceAll(f.ID, "/", ".")
	config := d.ConfigFile
	if option, set := d.Find("server"); set && f.ID == "join-server-down" {
		config = option.File
	}
	args := []any{"program", n.Platform.Traits().Distro.Program, "unit", d.Unit, "config", config, "server", d.Path("server"), "url", f.Values["url"]}
	c := etcdops.Cause{
		ID: f.Cause, Node: n.Node, Confidence: f.Confidence, Outside: true, Evidence: []etcdops.Evidence{evidence},
		Title: msg.M(id+".title", args...), Why: msg.M(id+".why", args...), Do: []msg.Msg{msg.M(id+".do", args...)},
	}
	if instead := "explain.failed-start." + f.Cause + ".do"; msg.Known(instead) { // The usual advice relies on a start.
		c.Do = []msg.Msg{msg.M(instead, args...)}
	}
	if msg.Known(id + ".dont") {
		c.DoNot = []msg.Msg{msg.M(id+".dont", args...)}
	}
	return c
}
