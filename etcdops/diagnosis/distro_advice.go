package diagnosis

import (
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/distro"
	"github.com/novatui/novatui/remote"
)

// recommendForDistro adapts the remedy to a distribution, where only restart, rejoin, salvage and restore have a
// runbook, and a server's start does the maintenance.
func (j *judge) recommendForDistro(r etcdops.Recommendation, layout *distro.Layout) etcdops.Recommendation {
	if own, ok := j.recommendForOwnFault(r, layout); ok {
		return own
	}
	switch r.Procedure {
	case etcdops.ProcedureRenew:
		if j.quorum.Holds {
			return advise(etcdops.ProcedureRestart, r.Nodes[:1], "renew", "all", r.Nodes)
		}
		return advise(etcdops.ProcedureRestart, r.Nodes, "renew-all")
	case etcdops.ProcedureDefrag:
		if !layout.MaintainsAtStart || j.f.Usage.Overfull() {
			return advise(etcdops.ProcedureFixCause, r.Nodes, "quota", "option", quotaOption(layout), "maintains", layout.MaintainsAtStart)
		}
		alarmed := slices.DeleteFunc(slices.Clone(r.Nodes), func(node string) bool { return !j.has(node, "nospace-alarm") })
		return advise(etcdops.ProcedureRestart, append(alarmed, r.Nodes...)[:1], "defrag")
	case etcdops.ProcedureReaddress:
		return advise(etcdops.ProcedureFixCause, r.Nodes, "address", "option", layout.AddressOption)
	case etcdops.ProcedureJoin:
		return advise(etcdops.ProcedureFixCause, r.Nodes, "install", "title", layout.Title, "option", layout.JoinOption)
	default:
		return r
	}
}

// recommendForOwnFault returns the remedy for a fault of the distribution's own, if that has to come before r.
func (j *judge) recommendForOwnFault(r etcdops.Recommendation, layout *distro.Layout) (etcdops.Recommendation, bool) {
	reset := j.nodesWith(causeResetFlag, func(n etcdops.NodeFacts) bool { return n.Distro.ResetFlag != "" && !n.Endpoint.Answers })
	moved := j.nodesWith(causeAddressChanged, func(etcdops.NodeFacts) bool { return true })
	orphaned := j.nodesWith(causeOrphaned, func(n etcdops.NodeFacts) bool { return len(j.openOutside(n.Node)) == 0 })
	isMinor := r.Procedure == etcdops.ProcedureNone && !r.Unsafe
	switch {
	case len(reset) == 1 && len(j.openOutside(reset[0])) == 0 && !j.quorum.Holds && r.Procedure == etcdops.ProcedureRestart:
		// Started with their old data, the others would form the old cluster beside it.
		j.keepDown = slices.DeleteFunc(j.memberNodes(), func(node string) bool { return node == reset[0] || !j.caseOf(node).facts.HasLog() })
		return advise(etcdops.ProcedureFixCause, reset, "finish-reset", "unit", remote.Quote(j.caseOf(reset[0]).facts.Service.Name), "others", j.keepDown), true
	case r.Procedure == etcdops.ProcedureRestart && j.quorum.Holds && slices.Contains(reset, r.Nodes[0]):
		return advise(etcdops.ProcedureRejoin, r.Nodes[:1], "reset-beside"), true
	case len(moved) > 0 && r.Procedure == etcdops.ProcedureFixCause && slices.Contains(r.Nodes, moved[0]):
		return j.recommendForAddress(moved, layout), true
	case len(orphaned) > 0 && isMinor:
		return advise(etcdops.ProcedureRestart, orphaned[:1], "orphaned"), true
	}
	return r, false
}

// recommendForAddress returns the remedy for servers whose address has changed. None can update its member's peer URL.
func (j *judge) recommendForAddress(moved []string, layout *distro.Layout) etcdops.Recommendation {
	others := 0
	for i := range j.nodes {
		if j.nodes[i].healthy && j.nodes[i].facts.Node != moved[0] {
			others++
		}
	}
	n := j.caseOf(moved[0]).facts
	switch configured := layout.ConfiguredIP(n.Distro); {
	case configured != "" && len(n.Host.Addresses) > 0 && !n.HasAddress(configured): // no member can start there yet
	case j.quorum.Voters == 1 && layout.ResetFlag != "":
		return advise(etcdops.ProcedureSalvage, moved[:1], "address-reset")
	case others >= j.quorum.Needed:
		return advise(etcdops.ProcedureRejoin, moved[:1], "address-rejoin")
	}
	return advise(etcdops.ProcedureFixCause, moved, "address", "option", layout.AddressOption)
}

func advise(p etcdops.Procedure, nodes []string, why string, pairs ...any) etcdops.Recommendation {
	return etcdops.Recommendation{Procedure: p, Nodes: nodes, Why: msg.M("distro.rec."+why, append(pairs, "nodes", nodes)...)}
}

// nodesWith returns the matching nodes that have a cause.
func (j *judge) nodesWith(cause string, match func(etcdops.NodeFacts) bool) []string {
	return slices.DeleteFunc(j.nodeNames(), func(node string) bool { return !j.has(node, cause) || !match(j.caseOf(node).facts) })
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
func (j *judge) rewordForDistro(v *etcdops.Verdict, layout *distro.Layout) {
	reword := func(list []msg.Msg, node string) (reworded []msg.Msg) {
		for _, m := range list {
			id, differs := distroWords[strings.TrimSuffix(m.ID, ".only")]
			switch {
			case !differs:
				reworded = append(reworded, m)
			case id != "":
				replaced := msg.M(id, j.listDistroArgs(node, layout)...)
				maps.Copy(replaced.Args, m.Args)
				reworded = append(reworded, replaced)
			}
		}
		return reworded
	}
	for i, c := range v.Causes {
		v.Causes[i].Do = reword(c.Do, c.Node)
	}
	v.Threats = append(reword(v.Threats, ""), j.listDistroThreats()...)
	v.Recommended.Why = reword([]msg.Msg{v.Recommended.Why}, "")[0]
}

func (j *judge) listDistroArgs(node string, layout *distro.Layout) []any {
	killall := ""
	if layout.Hosting == distro.HostingPod {
		killall = layout.Killall
	}
	unit := layout.Unit
	if n, _ := j.f.NodeByName(node); n.Distro.Unit != "" {
		unit = n.Distro.Unit
	}
	return []any{
		"node", node, "title", layout.Title, "unit", remote.Quote(unit), "agent", layout.AgentUnit, "killall", killall,
		"maintains", layout.MaintainsAtStart, "quota", quotaOption(layout), "address", layout.AddressOption, "join", layout.JoinOption,
	}
}
