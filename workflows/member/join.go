package member

import (
	"context"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Join makes a member of a machine that has no etcd: one that was set up anew, or a new one in
// the place of one that is lost. It gets what a healthy member has: programs, unit, settings
// with its own names and addresses in them, and certificates of its own.
//
// All of that comes first, because it is what fails: until the machine could start etcd,
// nothing of the cluster is changed. Then the members of lost machines leave, and the new one
// joins by the steps of a rejoin. The order remove → add is forced, as there.
func Join(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	joins := joinSteps{pl.Builder}
	if len(r.Nodes) != 1 {
		return engine.Plan{}, draft.BadRequest(msg.M("request.join"))
	}
	if pl.In.JoinsKubeadmNode() {
		return joinKubeadm(pl, r)
	}
	node := r.Nodes[0]
	p := draft.New(pl, r, msg.M("join.title", "node", node))
	p.Estimate(1)
	p.Kept(msg.M("join.kept", "node", node, "aside", pl.In.AsideSuffix()))
	p.WayBack(msg.M("join.way-back", "node", node))
	p.Guards(JoinGuards(pl.In, node)...)

	helper, ok := pl.In.ChooseJoinHelper(node)
	if !ok || !pl.In.AssumeSetUp(node, helper) {
		return p.Finish() // quorum-holds-remove or own-address says why
	}
	label := pl.In.Label(node)
	if hasAPI(pl.In) {
		p.Afterwards(msg.M("join.afterwards", "node", node))
	}
	p.Stage("way-back", msg.M("stage.way-back"), pl.Snapshot.Save(helper.Node)...)
	p.Stage("copy", msg.M("rejoin.stage.copy"), pl.Snapshot.CopyToSecondNode(helper.Node, node)...)
	p.Stage("set-up", msg.M("join.stage.set-up", "node", node), joins.setUp(node, helper)...)
	if leaving := leavingMembers(pl.In, node); len(leaving) > 0 {
		p.NoReturn("remove", msg.M("join.no-return", "members", query.MemberLabels(leaving)))
		p.Stage("remove", msg.M("join.stage.remove"), joins.letLeave(helper, node, leaving)...)
	} else {
		p.NoReturn("add", msg.M("rejoin.no-return-added", "member", label))
	}
	p.Stage("add", msg.M("rejoin.stage.add", "member", label), pl.Member.Add(helper, node))
	p.Stage("env", msg.M("join.stage.env"), append([]engine.Step{pl.Config.WriteRejoinEnv(node)}, joins.tellMembers(node)...)...)
	p.Stage("start", msg.M("rejoin.stage.start", "member", label), pl.Service.UnmaskAndStart(node), pl.Service.WaitCaughtUp(node), joins.enable(node))
	if helper.Versions.CanLearner() {
		p.Stage("promote", msg.M("rejoin.stage.promote", "member", label), pl.Member.Promote(helper, node))
	}
	draft.UpdateRunningAPIs(pl, p, r.Nodes)
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep([]string{node}, verify.Options{})...)
	return p.Finish()
}

// joinSteps builds the steps that make a member of a new machine.
type joinSteps struct{ *stepkit.Builder }

// leavingMembers returns the members that the new one replaces: the one that its machine had before it was
// set up anew, and those of machines that are gone for good.
func leavingMembers(in *planning.Input, node string) []nodeops.Member {
	return slices.DeleteFunc(slices.Clone(in.Facts.Members), func(m nodeops.Member) bool {
		return m.Node != node && !query.SharesPeerURL(m, in.Node(node)) && !isGone(in, m.Node)
	})
}

// isGone reports whether the request takes the machine of a node for gone.
func isGone(in *planning.Input, node string) bool {
	return node != "" && slices.Contains(in.Request.Gone, node)
}

// letLeave removes them, one after the other.
func (sb joinSteps) letLeave(helper nodeops.NodeFacts, node string, leaving []nodeops.Member) []engine.Step {
	var steps []engine.Step
	for _, m := range leaving {
		if !isGone(sb.In, m.Node) {
			steps = append(steps, stepkit.Member(sb).Remove(helper, node, m))
			continue
		}
		s := stepkit.Member(sb).Remove(helper, m.Node, m)
		s.Guards = sb.Guards(guard.RequireGone(m.Node), guard.RequireQuorumAfterRemoval(m.Node), guard.RequireUnhealthy(m.Node))
		s.Look = []string{m.Node}
		steps = append(steps, s)
	}
	return steps
}

// tellMembers writes the new list of members into the settings of the others. A running etcd
// does not read it; a later restore does, and compares them.
func (sb joinSteps) tellMembers(node string) []engine.Step {
	var steps []engine.Step
	for _, n := range sb.In.Facts.Nodes {
		_, listed := sb.In.Facts.MemberOf(n.Node)
		if n.Node != node && listed && !isGone(sb.In, n.Node) && n.Reachable && n.Env.InitialCluster() != "" && !n.Env.StartsElsewhere() {
			steps = append(steps, stepkit.Config(sb).WriteEnv(n.Node, "env-members", map[string]string{"ETCD_INITIAL_CLUSTER": "@{" + planning.SlotCluster + "}"}))
		}
	}
	return steps
}

// hasAPI reports whether an API server was seen beside any member.
func hasAPI(in *planning.Input) bool {
	return slices.ContainsFunc(in.Facts.Nodes, func(n nodeops.NodeFacts) bool { return n.APIServer != "" || n.Readyz.Asked })
}

// enable makes the service start with the machine.
func (sb joinSteps) enable(node string) engine.Step {
	h := sb.Host(node)
	show := stepkit.Quiet(h.Service().Show())
	return engine.Step{
		ID: planning.StepID("enable", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.enable.title", "node", node), Why: msg.M("step.enable.why"), IfItFails: msg.M("step.enable.fail"),
		Commands: []engine.NodeCommand{sb.On(node, h.Installer().Enable(), nil)},
		Checks:   []engine.NodeCommand{sb.On(node, show, nil)},
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			now, err := stepkit.Service(sb).ReadState(ctx, x, node, show)
			return stepkit.DoneIf(now.Enabled != "" && now.Enabled != "disabled", err)
		},
	}
}

func JoinGuards(in *planning.Input, node string) []guard.Rule {
	if in.Facts.Platform() == nodeops.PlatformKubeadm {
		return listKubeadmJoinGuards(in, node)
	}
	nodes := []string{node}
	helper, _ := in.ChooseJoinHelper(node)
	return []guard.Rule{
		guard.RequireJoinSource(node, helper.Node, msg.M("kubejoin.lack.layout", "node", helper.Node)),
		guard.RequireReachable(nodes),
		guard.RequireNoEtcd(node),
		guard.RequireQuorumAfterRemoval(node),
		guard.RequireUnhealthy(node),
		guard.RequireNoPendingMember(node),
		guard.RequireOthersUp(node, helper, in.Request.Gone),
		guard.RequireOwnAddress(in.Facts, node, helper),
		guard.RequirePortableUnit(helper.Node),
		guard.RequireSameArchitecture(node, helper.Node),
		guard.RequireFreePorts(in.Facts, node, helper),
		guard.RequireSpace(nodes, query.LeaderDB),
		guard.RequireChangeable(nodes),
		guard.RequireCompatibleVersionsExcept(node),
		guard.CheckClusterSize(node, in.Request.Gone),
		guard.CheckClocks(),
	}
}
