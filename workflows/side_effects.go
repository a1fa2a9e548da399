package workflows

import (
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/sideeffect"
	"github.com/novatui/novatui/workflows/fixcause"
	"github.com/novatui/novatui/workflows/kubejoin"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// listSideEffects returns what a plan undoes or widens. A rollback has none: it returns to what its run has found.
func listSideEffects(in *planning.Input) []sideeffect.Effect {
	p, _ := procedureOf(in.Request.Procedure)
	var effects []sideeffect.Effect
	for _, node := range in.Targets() {
		for _, declare := range p.sideEffects {
			effects = append(effects, declare(in, query.Node(in.Stored.Facts, node))...)
		}
	}
	return effects
}

// declaration returns the side effects of a procedure on one of its nodes.
type declaration func(in *planning.Input, n nodeops.NodeFacts) []sideeffect.Effect

// declareIf returns the effect if the plan has it.
func declareIf(has bool, e sideeffect.Effect) []sideeffect.Effect {
	if !has {
		return nil
	}
	return []sideeffect.Effect{e}
}

func declareActions(in *planning.Input, n nodeops.NodeFacts) []sideeffect.Effect {
	return fixcause.ListSideEffects(in.Verdict, n.Node)
}

// declareUnmasking is for the procedures that start etcd, whoever has masked it.
func declareUnmasking(_ *planning.Input, n nodeops.NodeFacts) []sideeffect.Effect {
	return declareIf(n.Service.Held && !n.Service.HeldByUs, sideeffect.New(sideeffect.MaskedUnit, n.Node, "unmask", "unit", "etcd"))
}

// declareAddition is for the procedures that add a member. One that a run has removed, and still holds down, is due back.
func declareAddition(in *planning.Input, n nodeops.NodeFacts) []sideeffect.Effect {
	f := in.Stored.Facts
	_, isListed := f.MemberOf(n.Node)
	isHalfAdded := slices.ContainsFunc(f.Members, func(m nodeops.Member) bool { return query.SharesPeerURL(m, n) })
	isOurs := n.Service.HeldByUs && !f.HeldByGone(n)
	return declareIf(len(f.Members) > 0 && !isListed && !isHalfAdded && !isOurs, sideeffect.New(sideeffect.MemberList, n.Node, "add-member"))
}

// declareReturn is for the procedures that make a new cluster of all nodes. After a disaster the member list may be that of
// a wrong cluster, so a node counts as left out on purpose only if its unit says so too.
func declareReturn(in *planning.Input, n nodeops.NodeFacts) []sideeffect.Effect {
	return declareIf(in.Stored.Facts.IsRetired(n), sideeffect.New(sideeffect.MemberList, n.Node, "add-retired"))
}

// declareKeys is for join on kubeadm. A member's node has had the keys before, unless it has become a worker since.
// Without quorum nobody can ask Kubernetes whether the node was retired.
func declareKeys(in *planning.Input, n nodeops.NodeFacts) []sideeffect.Effect {
	plane, _ := in.Stored.Facts.ControlPlane.Node(n.Node)
	_, isListed := in.Stored.Facts.MemberOf(n.Node)
	mayBeRetired := !isListed || plane.IsWorker() || !in.Stored.Verdict.Quorum.Holds
	return declareIf(in.JoinsKubeadmNode() && !plane.HasCAKey && mayBeRetired, sideeffect.New(sideeffect.CAKey, n.Node, "ca-key"))
}

// declarePattern is for join on kubeadm, which copies one peer's manifests. Another peer may have flags that those lack.
func declarePattern(in *planning.Input, n nodeops.NodeFacts) []sideeffect.Effect {
	source, lack := kubejoin.Choose(in.Stored.Facts, in.Verdict, n.Node)
	if !in.JoinsKubeadmNode() || !lack.Zero() {
		return nil
	}
	var effects []sideeffect.Effect
	for _, other := range in.Stored.Facts.ControlPlane.Nodes {
		for _, name := range controlplane.StaticPods() {
			copied, _ := source.Plane.Manifest(name)
			theirs, _ := other.Manifest(name)
			var lacking []string
			for _, f := range theirs.Flags {
				if _, has := copied.Flag(f.Name); !has && !strings.HasPrefix(f.Name, "initial-cluster") {
					lacking = append(lacking, "--"+f.Name)
				}
			}
			effects = append(effects, declareIf(len(lacking) > 0, sideeffect.New(sideeffect.ManifestFlags, n.Node, "peers-differ",
				"name", name, "peer", source.Peer.Node, "other", other.Name, "flags", lacking))...)
		}
	}
	return effects
}

// declareMove is for the procedures that follow a node's new address.
func declareMove(_ *planning.Input, n nodeops.NodeFacts) []sideeffect.Effect {
	m, _ := n.Moved()
	return declareIf(m.Far, sideeffect.New(sideeffect.NodeNetwork, n.Node, "network", "name", "etcd", "old", m.Old, "new", m.New))
}

func declareVacuum(in *planning.Input, n nodeops.NodeFacts) []sideeffect.Effect {
	return declareIf(in.Facts.Relief(n.Node).Journal, sideeffect.New(sideeffect.DeletedLogs, n.Node, "journal", "days", nodeops.KeepJournalDays))
}

// declareMovedManifest is for the procedures that put back a manifest of etcd that was found elsewhere. It may be a backup
// from before an edit, which lacks flags that all the other members have.
func declareMovedManifest(in *planning.Input, n nodeops.NodeFacts) []sideeffect.Effect {
	peers := slices.DeleteFunc(slices.Clone(in.Stored.Facts.Nodes), func(o nodeops.NodeFacts) bool { return o.Service.TakenOff || len(o.Env.Values) == 0 })
	if !n.Service.TakenOff || len(peers) == 0 || in.Operated() {
		return nil
	}
	var lacking []string
	for _, name := range slices.Sorted(maps.Keys(peers[0].Env.Values)) {
		lacks := func(o nodeops.NodeFacts) bool { _, has := o.Env.Values[name]; return !has }
		if lacks(n) && !slices.ContainsFunc(peers, lacks) && !strings.HasPrefix(name, "ETCD_INITIAL_CLUSTER") {
			lacking = append(lacking, "--"+strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(name, "ETCD_"), "_", "-")))
		}
	}
	return declareIf(len(lacking) > 0, sideeffect.New(sideeffect.ManifestFlags, n.Node, "moved-differs", "path", n.Env.Path, "peer", peers[0].Node, "flags", lacking))
}
