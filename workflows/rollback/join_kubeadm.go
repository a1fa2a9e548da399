package rollback

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/kubejoin"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
)

// rollbackKubeadmJoin takes the files back, as long as the cluster has not changed. Copied images stay.
func rollbackKubeadmJoin(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	in, u := pl.In, pl.In.Undone
	node := u.Request.Nodes[0]
	source, _ := kubejoin.Choose(u.Facts, u.Verdict, node)
	p := newRollback(pl, r)
	p.Kept(msg.M("kubejoin.rollback.kept", "dir", in.Host(node).RunDir(u.Request.Tag), "deletes", true))
	p.Guards(RequirePossible(in), RequireMemberUntouched(u, node), guard.RequireReachable(u.Request.Nodes), in.RequireIdentity(u.Request.Nodes))
	steps := member.NewKubeadmJoinSteps(pl.Builder, node, source)
	p.Stage("files-back", msg.M("kubejoin.stage.files-back", "node", node), steps.RemoveFiles()...)
	p.Stage("prove", msg.M("rollback.stage.prove"), steps.VerifyRemoved())
	return p.Finish()
}

func RequireMemberUntouched(u *planning.UndoneRun, node string) guard.Rule {
	return guard.Rule{ID: "rollback-serving", Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result {
		if slices.ContainsFunc([]planning.StepKind{planning.StepAside, planning.StepStart}, func(kind planning.StepKind) bool { return u.HasBegun(kind, node) }) {
			return guard.Block(msg.M("kubejoin.rollback.started", "node", node, "done", u.Done, "run", u.Run))
		}
		return guard.Pass(msg.M("guard.rollback-serving.pass"))
	}}
}
