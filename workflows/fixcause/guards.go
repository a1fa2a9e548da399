package fixcause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/diagnosis/fixeffect"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// ListGuards returns the rules for a fix on some nodes.
func ListGuards(in *planning.Input, nodes []string) []guard.Rule {
	reached := slices.Clone(nodes)
	for _, node := range nodes {
		for _, c := range listChanges(in.Verdict, node) {
			if c.Peer != "" && !slices.Contains(reached, c.Peer) {
				reached = append(reached, c.Peer)
			}
		}
	}
	rules := []guard.Rule{guard.RequireReachable(reached), guard.RequireSameMachine(in.Facts, reached)}
	started := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return !mayStartEtcd(in, node) })
	if len(started) == 0 {
		return rules
	}
	// Without a manifest the facts do not know the data directory. The node checks its WAL before it takes the copy.
	located := slices.DeleteFunc(slices.Clone(started), func(node string) bool { return !in.Node(node).Service.Pod() })
	return append(rules, requireOneCluster(in, started), guard.RequireWAL(located), guard.RequireSameHistory(started), guard.RequireConsistent(started))
}

// mayStartEtcd reports whether a fix lets the kubelet start or restart etcd. Nearly every fix restarts the kubelet, so that
// is so for any member that is down, unless its manifest is away afterwards.
func mayStartEtcd(in *planning.Input, node string) bool {
	changes := listAllChanges(in.Verdict, node)
	if slices.ContainsFunc(changes, change.keepsEtcdDown) {
		return false
	}
	plane, _ := in.Facts.ControlPlane.Node(node)
	_, inPlace := plane.Manifest(controlplane.Etcd)
	return inPlace && in.Node(node).Service.Pod() && !in.Node(node).Endpoint.Answers || slices.ContainsFunc(changes, change.restartsEtcd)
}

func (c change) restartsEtcd() bool { return c.Effects().Has(fixeffect.RestartsEtcd) }

// requireOneCluster blocks the start of a member that would form a cluster beside the others. A stopped kubelet may be what
// a person has fenced it with.
func requireOneCluster(in *planning.Input, nodes []string) guard.Rule {
	return guard.Rule{ID: "fix-one-cluster", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) guard.Result {
		for _, node := range nodes {
			plane, _ := in.Facts.ControlPlane.Node(node)
			manifest, _ := plane.Manifest(controlplane.Etcd)
			_, isForced := manifest.Flag("force-new-cluster")
			unit := in.Node(node)
			isForced = isForced || slices.Contains([]string{"1", "t", "true"}, strings.ToLower(unit.Env.Values["ETCD_FORCE_NEW_CLUSTER"]))
			_, isListed := f.MemberOf(node)
			switch {
			case isForced && max(len(f.Nodes), len(f.Members)) > 1:
				return guard.Block(msg.M("guard.fix-one-cluster.forced", "node", node, "path", cmp.Or(manifest.Path, unit.Env.Path)))
			case v.Quorum.Holds && !isListed, hasTwoClusters(v), slices.Contains(diagnosis.LeftOut(f), node):
				return guard.Block(msg.M("guard.fix-one-cluster.block", "node", node))
			}
		}
		return guard.Pass(msg.M("guard.fix-one-cluster.pass"))
	}}
}

// ListRollbackGuards returns the rules for taking a run back. That brings the fault back, which has to be typed where it
// takes down a member or an API server.
func ListRollbackGuards(in *planning.Input) []guard.Rule {
	u := in.Undone
	serving := guard.Rule{ID: "rollback-serving", Evaluate: func(f etcdops.Facts, now etcdops.Verdict) guard.Result {
		for _, node := range u.Request.Nodes {
			files := slices.DeleteFunc(listBegun(u, node), func(c change) bool { return !c.ChangesFile() })
			isBack := len(lists.Without(listWorking(now, node), listWorking(u.Verdict, node))) > 0
			if len(files) > 0 && isBack || slices.ContainsFunc(files, change.restartsEtcd) && query.Node(f, node).Endpoint.Answers {
				return guard.BlockOverridable(msg.M("fix.guard.fault-returns", "node", node))
			}
		}
		return guard.Pass(msg.M("guard.rollback-serving.pass"))
	}}
	return []guard.Rule{guard.RequireReachable(u.Request.Nodes), guard.RequireSameMachine(u.Facts, u.Request.Nodes), serving}
}
