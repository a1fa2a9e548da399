package draft

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// RequireQuorumLost binds guard.RequireQuorumLost to the plan.
func RequireQuorumLost(in *planning.Input) guard.Rule {
	return guard.RequireQuorumLost(in.Facts, NotTheirs(in), in.Request.Procedure == nodeops.ProcedurePractice)
}

// GuardReconciler checks whether something else than the service may start what we stop on these nodes. A second
// manifest in the kubelet's folder surely does, on whatever data it finds (docs/dev/etcd.md).
func GuardReconciler(in *planning.Input, nodes []string) guard.Rule {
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

// GoneRules asks about each of them. A procedure need not ask: they are guards of every plan
// with such a request. A step that relies on a machine being gone asks guard.RequireGone itself
// once more.
func GoneRules(in *planning.Input) []guard.Rule {
	rules := make([]guard.Rule, len(in.Gone()))
	for i, host := range in.Gone() {
		rules[i] = guard.RequireGone(host)
	}
	return rules
}

// Namesakes are the ids of the members on none of the nodes that have one name, which may be the
// lost member and the one in its place: etcd does not mind. No node may be called so.
func Namesakes(f etcdops.Facts, name string) (ids []string) {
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

// SilentMembers are the nodes that give no sign of life and have a member.
func SilentMembers(f etcdops.Facts) []string {
	return slices.DeleteFunc(SilentNodes(f), func(node string) bool {
		_, listed := f.MemberOf(node)
		return !listed
	})
}

// SilentNodes are all that give no sign of life. Without quorum nobody confirms that one of them
// was removed before, so whoever founds the cluster anew has to say it of each.
func SilentNodes(f etcdops.Facts) []string {
	var nodes []string
	for _, n := range f.Nodes {
		if n.Silent() && !n.Endpoint.Answers {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// StayedAway checks the machines that were given up. Between the plan and the start of the new cluster one may
// be switched on again. With others it is a majority of the old cluster, since the run has
// stopped the rest; clients write there, and all of that would be lost. As long as no new member
// was started the way back costs nothing. Later the new members tell the old ones to stop.
func StayedAway(in *planning.Input) guard.Rule {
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

// NotTheirs reports whether what a quorum serves is not what is to be kept: a new Kubernetes in the
// place of theirs, or a state that the newest data are ahead of. Then it is no reason against
// replacing it; what goes with it newerDataExists says. The plan's own facts decide, because
// the run itself changes what is there.
func NotTheirs(in *planning.Input) bool {
	_, ahead := diagnosis.Ahead(in.Facts)
	return ahead || in.Verdict.State == etcdops.ClusterReplaced
}
