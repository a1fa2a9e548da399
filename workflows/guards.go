package workflows

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// requireQuorumLost binds guard.RequireQuorumLost to the plan.
func requireQuorumLost(in *planning.Input) guard.Rule {
	return guard.RequireQuorumLost(in.Facts, notTheirs(in), in.Request.Procedure == nodeops.ProcedurePractice)
}

// reconciler: something else than the service may start what we stop on these nodes. A second
// manifest in the kubelet's folder surely does, on whatever data it finds (docs/dev/etcd.md).
func reconciler(in *planning.Input, nodes []string) guard.Rule {
	return guard.Rule{ID: "reconciler", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		off := in.APIsToStop()
		for _, n := range query.Nodes(f, nodes) {
			if n.Service.Rival != "" {
				return guard.Block(msg.M("guard.reconciler.rival", "node", n.Node, "path", n.Service.Rival, "of", "etcd"))
			}
			for _, p := range n.Plane {
				if p.Rival != "" && slices.Contains(off, n.Node) && (p.Name == nodeops.APIServerName || slices.Contains(in.WatchersToStop(), p.Name)) {
					return guard.Block(msg.M("guard.reconciler.rival", "node", n.Node, "path", p.Rival, "of", p.Name))
				}
			}
			if n.Service.Missing && len(n.Running) > 0 {
				return guard.Warn(msg.M("guard.reconciler.warn", "node", n.Node, "unit", n.Service.Name))
			}
		}
		return guard.Pass(msg.M("guard.reconciler.pass"))
	}}
}

// Gone lists the machines that a plan takes for gone for good.
func (o Opened) Gone() []string { return o.input().Gone() }

// WithoutSay lists the machines that do not count for the majority that grants a run its lease. A backup changes nothing
// that they could be asked about, and is needed most when they are silent.
func (o Opened) WithoutSay() []string {
	if o.Request.Procedure == nodeops.ProcedureBackup {
		return o.Quiet()
	}
	return o.Gone()
}

// Quiet lists the machines that gave no sign of life when a plan was made: those that it takes for
// gone, and others that it can leave alone. No plan repairs a machine that it cannot reach.
func (o Opened) Quiet() []string {
	var quiet []string
	for _, n := range o.Before.Facts.Nodes {
		if n.Silent() {
			quiet = append(quiet, n.Node)
		}
	}
	return quiet
}

// goneRules asks about each of them. A procedure need not ask: they are guards of every plan
// with such a request. A step that relies on a machine being gone asks guard.RequireGone itself
// once more.
func goneRules(in *planning.Input) []guard.Rule {
	rules := make([]guard.Rule, len(in.Gone()))
	for i, host := range in.Gone() {
		rules[i] = guard.RequireGone(host)
	}
	return rules
}

// namesakes are the ids of the members on none of the nodes that have one name, which may be the
// lost member and the one in its place: etcd does not mind. No node may be called so.
func namesakes(f etcdops.Facts, name string) (ids []string) {
	if _, ok := f.NodeByName(name); ok {
		return nil
	}
	for _, m := range f.Members {
		if m.Name == name && m.Node == "" {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// silentMembers are the nodes that give no sign of life and have a member.
func silentMembers(f etcdops.Facts) []string {
	return slices.DeleteFunc(silentNodes(f), func(node string) bool {
		_, listed := f.MemberOf(node)
		return !listed
	})
}

// silentNodes are all that give no sign of life. Without quorum nobody confirms that one of them
// was removed before, so whoever founds the cluster anew has to say it of each.
func silentNodes(f etcdops.Facts) []string {
	var nodes []string
	for _, n := range f.Nodes {
		if n.Silent() && !n.Endpoint.Answers {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// GonePhrase is what must be typed for a machine to be taken for gone.
func GonePhrase(host string) string { return guard.GonePhrase(host) }

// stayedAway: between the plan and the start of the new cluster a machine that was given up may
// be switched on again. With others it is a majority of the old cluster, since the run has
// stopped the rest; clients write there, and all of that would be lost. As long as no new member
// was started the way back costs nothing. Later the new members tell the old ones to stop.
func stayedAway(in *planning.Input) guard.Rule {
	return guard.Rule{ID: "stayed-away", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		for _, n := range query.Nodes(f, in.Targets()) {
			if other, known := in.InOtherCluster(n); known && !other && n.Service.Seen() && !n.Service.Held {
				return guard.Pass(msg.M("guard.stayed-away.pass")) // the new cluster is there
			}
		}
		for _, n := range query.Nodes(f, in.Gone()) {
			if n.Endpoint.Answers || n.Reachable && (n.HasLog() || n.Service.Running()) {
				return guard.Block(msg.M("guard.stayed-away.block", "node", n.Node)).WithFact("%s", n.Service.Words())
			}
		}
		return guard.Pass(msg.M("guard.stayed-away.pass"))
	}}
}
