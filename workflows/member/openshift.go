package member

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// replaceMember lists the stages of a rejoin behind the stop. The data go aside before the member is removed: from
// then on the operator may bring the manifest back at any moment.
func replaceMember(pl *draft.Planner, op stepkit.Operator, p *draft.Plan, helper nodeops.NodeFacts, node string) {
	label := pl.In.Label(node)
	p.Kept(msg.M("openshift.rejoin.kept", "aside", pl.In.AsidePath(node)))
	p.Stage("aside", msg.M("stage.aside"), pl.Data.MoveAside(node), pl.Data.MakeDir(node))
	if m, listed := pl.In.Facts.MemberOf(node); listed {
		p.NoReturn("remove", msg.M("rejoin.no-return", "member", label))
		p.Stage("remove", msg.M("rejoin.stage.remove", "member", label), pl.Member.Remove(helper, node, m))
	} else {
		p.NoReturn(stageMembers, msg.M("rejoin.no-return-added", "member", label))
	}
	AddMembers(pl, op, p, []string{node}, op.DeleteSecrets(node))
	if alarmedAlone(pl.In, node) {
		p.Stage("disarm", msg.M("rejoin.stage.disarm", "member", label), pl.Member.Disarm(helper))
	}
	Settle(pl, op, p, []string{node})
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep([]string{node}, verify.Options{Also: op.VerifyIdle})...)
}

const stageMembers = "members"

// AddMembers has the operator make members of some masters. All that needs the quorum guard off is one stage, so
// that a run that was stopped in it, and has switched the guard on, switches it off again.
func AddMembers(pl *draft.Planner, op stepkit.Operator, p *draft.Plan, nodes []string, first ...engine.Step) {
	p.Stage(stageMembers, msg.M("openshift.stage.members"), slices.Concat(
		[]engine.Step{op.DisableQuorumGuard()}, first, []engine.Step{op.Redeploy(nodeops.PartEtcd), op.AwaitRollout(nodeops.PartEtcd, nodes...)})...)
	p.Stage("guard-on", msg.M("step.guard-on.title"), op.EnableQuorumGuard())
}

// Settle waits until the operators have nothing left to do. held are the nodes whose manifests they have written anew.
func Settle(pl *draft.Planner, op stepkit.Operator, p *draft.Plan, held []string) {
	p.Stage("retire", msg.M("openshift.stage.retire"), stepkit.Each(held, func(node string) engine.Step {
		return pl.Service.MoveManifests("retire", node, pl.In.Request.Tag)
	})...)
	p.Stage("settled", msg.M("step.settled.title"), op.AwaitIdle())
}
