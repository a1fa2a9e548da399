package member

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/fixcause"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/kubejoin"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/verify"
)

// joinKubeadm gives a control-plane node that was reset, reinstalled or has lost /etc/kubernetes all its files, and then its
// member. As in join, the cluster changes only when everything is in place. A member that has its data keeps it.
func joinKubeadm(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	in, node := pl.In, r.Nodes[0]
	p := draft.New(pl, r, msg.M("kubejoin.title", "node", node))
	p.Estimate(1)
	p.Kept(msg.M("join.kept", "node", node, "aside", in.AsideSuffix()))
	p.Guards(listKubeadmJoinGuards(in, node)...)
	source, lack := kubejoin.Choose(in.Facts, in.Verdict, node)
	helper, ok := in.ChooseJoinHelper(node)
	if !ok && !source.KeepsMember() || !lack.Zero() {
		return p.Finish() // quorum-holds-remove or join-platform says why
	}
	in.Assume(source.Joined)
	steps := NewKubeadmJoinSteps(pl.Builder, node, source)
	p.WayBack(msg.M("kubejoin.way-back", "node", node, "keeps", source.KeepsMember()))
	if others := source.ListOtherPods(); len(others) > 0 {
		p.Afterwards(msg.M("kubejoin.afterwards", "node", node, "peer", source.Peer.Node, "files", others))
	}

	p.Stage("programs", msg.M("kubejoin.stage.check", "node", node), steps.checkPrograms())
	if !source.KeepsMember() {
		p.Stage("way-back", msg.M("stage.way-back"), pl.Snapshot.Save(helper.Node)...)
		p.Stage("copy", msg.M("rejoin.stage.copy"), pl.Snapshot.CopyToSecondNode(helper.Node, node)...)
	}
	p.Stage("images", msg.M("kubejoin.stage.images", "peer", source.Peer.Node), fixcause.Steps{Builder: pl.Builder}.CopyImages(node, source.Peer.Node, source.ListImages())...)
	p.Stage("set-up", msg.M("kubejoin.stage.files", "peer", source.Peer.Node), steps.installFiles()...)
	if source.KeepsMember() {
		p.NoReturn("start", msg.M("kubejoin.no-return"))
		startKubeadmMember(pl, p, node)
	} else {
		addKubeadmMember(pl, p, helper, node)
	}
	p.Stage("static-pods", msg.M("kubejoin.stage.pods"), steps.startPods(), steps.awaitAPIServer())
	p.Stage("node", msg.M("kubejoin.stage.node"), steps.markNode())
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep([]string{node}, verify.Options{})...)
	return p.Finish()
}

func addKubeadmMember(pl *draft.Planner, p *draft.Plan, helper nodeops.NodeFacts, node string) {
	label := pl.In.Label(node)
	if leaving := leavingMembers(pl.In, node); len(leaving) > 0 {
		p.NoReturn("remove", msg.M("join.no-return", "members", query.MemberLabels(leaving)))
		p.Stage("remove", msg.M("join.stage.remove"), joinSteps{pl.Builder}.letLeave(helper, node, leaving)...)
	} else {
		p.NoReturn("add", msg.M("rejoin.no-return-added", "member", label))
	}
	if hasOldData(pl.In, node) {
		p.Stage("aside", msg.M("stage.aside"), pl.Data.MoveAside(node))
	}
	p.Stage("add", msg.M("rejoin.stage.add", "member", label), pl.Member.Add(helper, node))
	p.Stage("env", msg.M("rejoin.stage.env"), pl.Config.WriteRejoinEnv(node), pl.Data.MakeDir(node))
	startKubeadmMember(pl, p, node)
	if helper.Versions.CanLearner() {
		p.Stage("promote", msg.M("rejoin.stage.promote", "member", label), pl.Member.Promote(helper, node))
	}
}

func startKubeadmMember(pl *draft.Planner, p *draft.Plan, node string) {
	start := pl.Service.UnmaskAndStart(node)
	start.Look = []string{node} // The wait asks at the URLs and with the certificates of the last probe.
	p.Stage("start", msg.M("rejoin.stage.start", "member", pl.In.Label(node)), start, pl.Service.WaitCaughtUp(node))
}

// hasOldData reports whether the directory that the member will use has anything of an earlier one, or was not probed.
func hasOldData(in *planning.Input, node string) bool {
	found := query.Node(in.Stored.Facts, node).Data
	return found.Path != in.Node(node).Data.Path || found.Exists && !found.Empty
}

func listKubeadmJoinGuards(in *planning.Input, node string) []guard.Rule {
	nodes := []string{node}
	helper, _ := in.ChooseJoinHelper(node)
	source, lack := kubejoin.Choose(in.Stored.Facts, in.Verdict, node)
	rules := []guard.Rule{
		guard.RequireReachable(nodes), RequireNoControlPlane(in, node), guard.RequireUnhealthy(node),
		guard.RequireJoinSource(node, source.Peer.Node, lack), RequireKubeadmPrograms(in, node), RequireNoWorker(in, node),
		guard.RequireSameMachine(in.Facts, nodes), guard.RequireChangeable(nodes), guard.CheckClocks(),
	}
	if source.KeepsMember() {
		return append(rules, guard.RequireWAL(nodes), guard.RequireSameHistory(nodes), guard.RequireConsistent(nodes))
	}
	if query.Node(in.Stored.Facts, node).Data.HasMember {
		rules = append(rules, loss.NewerDataExists(in, loss.Served, nodes))
	}
	return append(rules, guard.RequireQuorumAfterRemoval(node), guard.RequireNoPendingMember(node), guard.RequireOthersUp(node, helper, in.Request.Gone),
		guard.RequireSpace(nodes, query.LeaderDB), guard.CheckClusterSize(node, in.Request.Gone))
}

// RequireNoControlPlane blocks on a node that has a manifest or a process of etcd, which other procedures repair.
func RequireNoControlPlane(in *planning.Input, node string) guard.Rule {
	return guard.Rule{ID: "no-etcd", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		switch n := query.Node(f, node); {
		case n.Endpoint.Answers || len(n.Running) > 0:
			return guard.Block(msg.M("guard.no-etcd.runs", "node", node))
		case n.Reachable && query.Node(in.Stored.Facts, node).Platform != nodeops.PlatformNone:
			return guard.Block(msg.M("guard.no-etcd.manifest", "node", node))
		}
		return guard.Pass(msg.M("guard.no-etcd.idle", "node", node))
	}}
}

// RequireNoWorker blocks on a node whose kubelet has joined without a control plane, whether it runs or not. A cluster file
// may list a former control-plane node, which is a worker by now, of this cluster or of another.
func RequireNoWorker(in *planning.Input, node string) guard.Rule {
	return guard.Rule{ID: "no-worker", Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result {
		if plane, _ := in.Stored.Facts.ControlPlane.Node(node); plane.IsWorker() {
			return guard.BlockOverridable(msg.M("guard.no-worker.block", "node", node))
		}
		return guard.Pass(msg.M("guard.no-worker.pass", "node", node))
	}}
}

// RequireKubeadmPrograms lists what has to be installed. The run's first step compares the versions.
func RequireKubeadmPrograms(in *planning.Input, node string) guard.Rule {
	return guard.Rule{ID: "join-programs", Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result {
		plane, _ := in.Stored.Facts.ControlPlane.Node(node)
		switch n := query.Node(in.Stored.Facts, node); {
		case !n.Reachable:
		case n.Host.Kubeadm == "":
			return guard.Block(msg.M("guard.join-programs.block", "node", node, "names", []string{"kubeadm", "kubelet", "kubectl", "crictl"}))
		case plane.Kubelet.Name == "":
			return guard.Block(msg.M("guard.join-programs.block", "node", node, "names", []string{"kubelet"}))
		case plane.Kubelet.IsMasked():
			return guard.Block(msg.M("guard.join-programs.masked", "node", node))
		}
		return guard.Pass(msg.M("guard.join-programs.pass"))
	}}
}
