package diagnosis

import (
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// distroAdviser adapts a remedy to K3s, RKE2 or k0s.
type distroAdviser struct {
	facts    etcdops.Facts
	layout   *distro.Layout
	nodes    nodeList
	quorum   etcdops.Quorum
	causes   causeList
	keepDown []string // the nodes that must not be started; an unfinished reset replaces them
}

// recommend adapts the remedy to a distribution, where only restart, rejoin, salvage and restore have a
// runbook, and a server's start does the maintenance.
func (d *distroAdviser) recommend(r etcdops.Recommendation) etcdops.Recommendation {
	if own, ok := d.recommendForOwnFault(r); ok {
		return own
	}
	switch r.Procedure {
	case nodeops.ProcedureRenew:
		if d.quorum.Holds {
			return advise(nodeops.ProcedureRestart, r.Nodes[:1], "renew", "all", r.Nodes)
		}
		return advise(nodeops.ProcedureRestart, r.Nodes, "renew-all")
	case nodeops.ProcedureDefrag:
		if !d.layout.MaintainsAtStart || d.facts.Usage.Overfull() {
			return advise(nodeops.ProcedureFixCause, r.Nodes, "quota", "option", quotaOption(d.layout), "maintains", d.layout.MaintainsAtStart)
		}
		alarmed := slices.DeleteFunc(slices.Clone(r.Nodes), func(node string) bool { return !d.causes.has(node, "nospace-alarm") })
		return advise(nodeops.ProcedureRestart, append(alarmed, r.Nodes...)[:1], "defrag")
	case nodeops.ProcedureReaddress:
		return advise(nodeops.ProcedureFixCause, r.Nodes, "address", "option", d.layout.AddressOption)
	case nodeops.ProcedureJoin:
		return advise(nodeops.ProcedureFixCause, r.Nodes, "install", "title", d.layout.Title, "option", d.layout.JoinOption)
	default:
		return r
	}
}

// recommendForOwnFault returns the remedy for a fault of the distribution's own, if that has to come before r.
func (d *distroAdviser) recommendForOwnFault(r etcdops.Recommendation) (etcdops.Recommendation, bool) {
	reset := d.listNodesWith(causeResetFlag, func(n nodeops.NodeFacts) bool { return n.Distro.ResetFlag != "" && !n.Endpoint.Answers })
	moved := d.listNodesWith(causeAddressChanged, func(nodeops.NodeFacts) bool { return true })
	orphaned := d.listNodesWith(causeOrphaned, func(n nodeops.NodeFacts) bool { return len(d.causes.listOutside(n.Node)) == 0 })
	isMinor := r.Procedure == nodeops.ProcedureNone && !r.Unsafe
	switch {
	case len(reset) == 1 && len(d.causes.listOutside(reset[0])) == 0 && !d.quorum.Holds && r.Procedure == nodeops.ProcedureRestart:
		// Started with their old data, the others would form the old cluster beside it.
		d.keepDown = slices.DeleteFunc(d.nodes.listMemberNodes(), func(node string) bool { return node == reset[0] || !d.nodes.find(node).facts.HasLog() })
		return advise(nodeops.ProcedureFixCause, reset, "finish-reset", "unit", remote.Quote(d.nodes.find(reset[0]).facts.Service.Name), "others", d.keepDown), true
	case r.Procedure == nodeops.ProcedureRestart && d.quorum.Holds && slices.Contains(reset, r.Nodes[0]):
		return advise(nodeops.ProcedureRejoin, r.Nodes[:1], "reset-beside"), true
	case len(moved) > 0 && r.Procedure == nodeops.ProcedureFixCause && slices.Contains(r.Nodes, moved[0]):
		return d.recommendForAddress(moved), true
	case len(orphaned) > 0 && isMinor:
		return advise(nodeops.ProcedureRestart, orphaned[:1], "orphaned"), true
	}
	return r, false
}

// recommendForAddress returns the remedy for servers whose address has changed. None can update its member's peer URL.
func (d *distroAdviser) recommendForAddress(moved []string) etcdops.Recommendation {
	others := d.nodes.listNames(func(c *nodeCase) bool { return c.healthy && c.facts.Node != moved[0] })
	n := d.nodes.find(moved[0]).facts
	switch configured := d.layout.ConfiguredIP(n.Distro); {
	case configured != "" && len(n.Host.Addresses) > 0 && !n.HasAddress(configured): // no member can start there yet
	case d.quorum.Voters == 1 && d.layout.ResetFlag != "":
		return advise(nodeops.ProcedureSalvage, moved[:1], "address-reset")
	case len(others) >= d.quorum.Needed:
		return advise(nodeops.ProcedureRejoin, moved[:1], "address-rejoin")
	}
	return advise(nodeops.ProcedureFixCause, moved, "address", "option", d.layout.AddressOption)
}

func advise(p nodeops.Procedure, nodes []string, why string, pairs ...any) etcdops.Recommendation {
	return etcdops.Recommendation{Procedure: p, Nodes: nodes, Why: msg.M("distro.rec."+why, append(pairs, "nodes", nodes)...)}
}

// listNodesWith returns the matching nodes that have a cause.
func (d *distroAdviser) listNodesWith(cause string, match func(nodeops.NodeFacts) bool) []string {
	return d.nodes.listNames(func(c *nodeCase) bool { return d.causes.has(c.facts.Node, cause) && match(c.facts) })
}

// quotaOption returns where a server's config sets etcd's quota.
func quotaOption(layout *distro.Layout) string {
	if layout.Family == distro.FamilyK0s {
		return "spec.storage.etcd.extraArgs"
	}
	return "etcd-arg"
}

// distroWords replaces the advice that would need etcdctl, kubeadm, a manifest, an env file or a procedure without a
// runbook. An empty ID drops the advice.
var distroWords = map[string]string{
	"diagnosis.do.restart":               "distro.do.restart",
	"diagnosis.do.then-restart":          "distro.do.then-restart",
	"diagnosis.do.stop-foreign":          "distro.do.stop",
	"diagnosis.do.api-off":               "distro.do.stop-all",
	"diagnosis.do.renew-certs":           "distro.do.renew-certs",
	"diagnosis.do.compact-defrag-disarm": "distro.do.defrag",
	"diagnosis.do.readdress":             "distro.do.address",
	"diagnosis.do.fix-initial-cluster":   "distro.do.rejoin",
	"diagnosis.do.join":                  "distro.do.install",
	"diagnosis.do.wait-or-promote":       "distro.do.wait",
	"diagnosis.do.compare-hashes":        "",
	"diagnosis.do.go-on-joining":         "",
	"diagnosis.do.mend-first":            "distro.do.upgrade",
	"diagnosis.do.upgrade":               "distro.do.upgrade",
	"diagnosis.rec.promote":              "distro.rec.learner",
	"diagnosis.rec.learner-stuck":        "distro.rec.learner",
	"relieve.do.run":                     "",
	"relieve.do.by-hand":                 "distro.do.free-space",
	"relieve.clock.run":                  "diagnosis.do.fix-clock",
	"threat.cert":                        "distro.threat.cert",
	"threat.quota":                       "distro.threat.quota",
	"threat.node-silent":                 "distro.threat.node-silent",
}

// rewordForDistro puts a distribution's own commands into a verdict.
func rewordForDistro(f etcdops.Facts, nodes nodeList, v *etcdops.Verdict, layout *distro.Layout) {
	reword := func(list []msg.Msg, node string) (reworded []msg.Msg) {
		for _, m := range list {
			id, differs := distroWords[strings.TrimSuffix(m.ID, ".only")]
			switch {
			case !differs:
				reworded = append(reworded, m)
			case id != "":
				replaced := msg.M(id, listDistroArgs(f, node, layout)...)
				maps.Copy(replaced.Args, m.Args)
				reworded = append(reworded, replaced)
			}
		}
		return reworded
	}
	for i, c := range v.Causes {
		v.Causes[i].Do = reword(c.Do, c.Node)
	}
	for i, r := range v.Risks { // novatui changes nothing there.
		v.Risks[i].Text, v.Risks[i].Fix = reword([]msg.Msg{r.Text}, "")[0], ""
	}
	v.Risks = append(v.Risks, listDistroRisks(f, nodes)...)
	v.Recommended.Why = reword([]msg.Msg{v.Recommended.Why}, "")[0]
}

func listDistroArgs(f etcdops.Facts, node string, layout *distro.Layout) []any {
	killall := ""
	if layout.Hosting == distro.HostingPod {
		killall = layout.Killall
	}
	unit := layout.Unit
	if n, _ := f.NodeByName(node); n.Distro.Unit != "" {
		unit = n.Distro.Unit
	}
	return []any{
		"node", node, "title", layout.Title, "unit", remote.Quote(unit), "agent", layout.AgentUnit, "killall", killall,
		"maintains", layout.MaintainsAtStart, "quota", quotaOption(layout), "address", layout.AddressOption, "join", layout.JoinOption,
	}
}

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
