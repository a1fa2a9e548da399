package workflows

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Under OpenShift operators own manifests, certificates and membership, and undo what others do to them. So a run
// stops etcd and moves data as everywhere, and asks the operators for the rest (docs/incident/openshift.md).

// replaceMember lists the stages of a rejoin behind the stop. The data go aside before the member is removed: from
// then on the operator may bring the manifest back at any moment.
func replaceMember(pl *planner, op stepkit.Operator, p *draft, helper nodeops.NodeFacts, node string) {
	label := pl.In.Label(node)
	p.Kept(msg.M("openshift.rejoin.kept", "aside", pl.In.AsidePath(node)))
	p.Stage("aside", msg.M("stage.aside"), pl.data.MoveAside(node), pl.data.MakeDir(node))
	if m, listed := pl.In.Facts.MemberOf(node); listed {
		p.NoReturn("remove", msg.M("rejoin.no-return", "member", label))
		p.Stage("remove", msg.M("rejoin.stage.remove", "member", label), pl.member.Remove(helper, node, m))
	} else {
		p.NoReturn(stageMembers, msg.M("rejoin.no-return-added", "member", label))
	}
	addMembers(pl, op, p, []string{node}, op.DeleteSecrets(node))
	if alarmedAlone(pl.In, node) {
		p.Stage("disarm", msg.M("rejoin.stage.disarm", "member", label), pl.member.Disarm(helper))
	}
	settle(pl, op, p, []string{node})
	p.Stage("prove", msg.M("stage.prove"), pl.verifier.FinalStep([]string{node}, verify.Options{Also: op.VerifyIdle})...)
}

const stageMembers = "members"

// addMembers has the operator make members of some masters. All that needs the quorum guard off is one stage, so
// that a run that was stopped in it, and has switched the guard on, switches it off again.
func addMembers(pl *planner, op stepkit.Operator, p *draft, nodes []string, first ...engine.Step) {
	p.Stage(stageMembers, msg.M("openshift.stage.members"), slices.Concat(
		[]engine.Step{op.DisableQuorumGuard()}, first, []engine.Step{op.Redeploy(nodeops.PartEtcd), op.AwaitRollout(nodeops.PartEtcd, nodes...)})...)
	p.Stage("guard-on", msg.M("step.guard-on.title"), op.EnableQuorumGuard())
}

// settle waits until the operators have nothing left to do. held are the nodes whose manifests they have written anew.
func settle(pl *planner, op stepkit.Operator, p *draft, held []string) {
	p.Stage("retire", msg.M("openshift.stage.retire"), stepkit.Each(held, func(node string) engine.Step {
		return pl.service.MoveManifests("retire", node, pl.In.Request.Tag)
	})...)
	p.Stage("settled", msg.M("step.settled.title"), op.AwaitIdle())
}

// LeftOnOpenShift is what a run that has ended well there leaves to people.
func (o Opened) LeftOnOpenShift() []msg.Msg {
	in := o.input()
	if !in.Operated() {
		return nil
	}
	switch o.Request.Procedure {
	case nodeops.ProcedureBackup, nodeops.ProcedureEncrypt, nodeops.ProcedureDecrypt:
		return []msg.Msg{o.Afterwards}
	case nodeops.ProcedureRestore:
		left := []msg.Msg{msg.M("openshift.todo.caches"), msg.M("openshift.todo.volumes")}
		if in.RenewsNodes() && slices.ContainsFunc(in.Facts.Nodes, func(n nodeops.NodeFacts) bool { return n.OpenShift.OVN == nodeops.OVNEachNode }) {
			left = append(left, msg.M("openshift.todo.ovn"))
		}
		return left
	default:
		return nil
	}
}
