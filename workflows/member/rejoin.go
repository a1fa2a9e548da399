package member

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/verify"
)

// Rejoin replaces one broken member. It differs from the vendor's runbook
// (docs/dev/procedures.md) where that loses data or skips a check: a
// snapshot comes first, the data directory is moved aside instead of deleted,
// the unit is masked so that nothing starts it halfway, the member comes back
// as a learner where etcd has learners (a learner cannot cost quorum), and the
// env file gets exactly the initial cluster that member add answered.
//
// The order remove → set aside → add is forced: etcd refuses an add before the
// remove while a member is down (measured with 3.4 to 3.7), and an old data
// directory of a removed member refuses to start. So the removal is the point of
// no return: until then a rollback leaves the member as it was found. Where the
// member was in no membership to begin with, that point is its addition, which
// only another removal could take back.
func Rejoin(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	if len(r.Nodes) != 1 {
		return engine.Plan{}, draft.BadRequest(msg.M("request.rejoin"))
	}
	node := r.Nodes[0]
	label := pl.In.Label(node)
	p := draft.New(pl, r, msg.M("rejoin.title", "member", label, "node", node))
	p.Estimate(1)
	p.Kept(msg.M("rejoin.kept", "aside", pl.In.AsidePath(node)))
	p.WayBack(msg.M("rejoin.way-back"))
	p.Guards(RejoinGuards(pl.In, node)...)

	helper, ok := pl.In.ChooseHelper(node)
	if !ok {
		// Without a healthy member nothing below can run; the plan shows its
		// guards, quorum-holds-remove among them, and no stage.
		return p.Finish()
	}
	p.Stage("way-back", msg.M("stage.way-back"), pl.Snapshot.Save(helper.Node)...)
	p.Stage("copy", msg.M("rejoin.stage.copy"), pl.Snapshot.CopyToSecondNode(helper.Node, node)...)
	p.Stage("api-off", msg.M("stage.api-off"), pl.API.Stop(pl.In.APIsToStop())...)
	p.Stage("save-edits", msg.M("rejoin.stage.save-edits"), saveEdits(pl.Builder, node)...)
	p.Stage("stop", msg.M("rejoin.stage.stop", "member", label), pl.Service.MaskAndStop(node,
		guard.RequireUnhealthy(node), guard.RequireQuorumAfterRemoval(node)))
	if pl.In.Operated() {
		replaceMember(pl, pl.OperatorVia(helper.Node), p, helper, node)
		return p.Finish()
	}
	AddMemberAgain(pl, p, helper, node)
	return p.Finish()
}

// AddMemberAgain lists the stages that follow the stop of a node's member.
func AddMemberAgain(pl *draft.Planner, p *draft.Plan, helper nodeops.NodeFacts, node string) {
	label := pl.In.Label(node)
	if m, listed := pl.In.Facts.MemberOf(node); listed {
		p.NoReturn("remove", msg.M("rejoin.no-return", "member", label))
		p.Stage("remove", msg.M("rejoin.stage.remove", "member", label), pl.Member.Remove(helper, node, m))
	}
	p.Stage("aside", msg.M("stage.aside"), pl.Data.MoveAside(node))
	if _, listed := pl.In.Facts.MemberOf(node); !listed {
		p.NoReturn("add", msg.M("rejoin.no-return-added", "member", label))
	}
	p.Stage("add", msg.M("rejoin.stage.add", "member", label), pl.Member.Add(helper, node))
	p.Stage("env", msg.M("rejoin.stage.env"), pl.Config.WriteRejoinEnv(node), pl.Data.MakeDir(node))
	p.Stage("start", msg.M("rejoin.stage.start", "member", label), pl.Service.UnmaskAndStart(node), pl.Service.WaitCaughtUp(node))
	// A node that is added on request must not be down after its next boot. A rebuild has enabled the unit already.
	if _, listed := pl.In.Facts.MemberOf(node); !listed && pl.In.Rebuild == nil && pl.In.Node(node).Service.Enabled == "disabled" {
		p.Stage("enable", msg.M("rebuild.stage.enable"), joinSteps{pl.Builder}.enable(node))
	}
	if helper.Versions.CanLearner() {
		p.Stage("promote", msg.M("rejoin.stage.promote", "member", label), pl.Member.Promote(helper, node))
	}
	p.Stage("settings-back", msg.M("rejoin.stage.settings-back"), pl.Config.DropFirstStartEnv(node)...)
	if alarmedAlone(pl.In, node) {
		p.Stage("disarm", msg.M("rejoin.stage.disarm", "member", label), pl.Member.Disarm(helper))
	}
	p.Stage("api-on", msg.M("stage.api-on"), pl.API.Start(pl.In.APIsToStop())...)
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep([]string{node}, verify.Options{})...)
}

func RejoinGuards(in *planning.Input, node string) []guard.Rule {
	helper, _ := in.ChooseJoinHelper(node)
	nodes := []string{node}
	return append([]guard.Rule{
		guard.RequireReachable(nodes),
		guard.RequireQuorumAfterRemoval(node),
		guard.RequireUnhealthy(node),
		guard.RequireNoPendingMember(node),
		guard.RequireOthersUpToRejoin(node, helper),
		in.RequireIdentity(nodes),
		guard.RequireEnvEffective(nodes),
		guard.RequireJoinFlags(node),
		guard.RequireSaneDataDir(nodes),
		guard.RequireNoOutsideCause(nodes),
		guard.RequireDataCause(node),
		loss.NewerDataExists(in, loss.Served, nodes),
		guard.RequireSpace(nodes, query.LeaderDB),
		guard.RequireChangeable(nodes),
		guard.RequireValidCerts(nodes),
		guard.RequireCompatibleVersions(),
		guard.RequireStartable(nodes, false),
		draft.GuardReconciler(in, query.NodeNames(in.Facts)),
		guard.CheckClocks(),
	}, OperatorRules(in, guard.RequireOperators())...)
}

// alarmedAlone reports whether the member of a node, and no other one, has raised an
// alarm.
func alarmedAlone(in *planning.Input, node string) bool {
	return len(in.Node(node).Endpoint.Alarms) > 0 && !slices.ContainsFunc(in.Facts.Nodes, func(n nodeops.NodeFacts) bool {
		return n.Node != node && len(n.Endpoint.Alarms) > 0
	})
}
