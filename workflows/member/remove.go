package member

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Remove takes the members of machines that are gone for good out of the cluster. As long as
// they are listed, the cluster counts them: of five members two that are gone leave room for
// no further failure, and without them one of three may fail. What is left of a machine that
// comes back all the same is turned away by the others, and stops itself (docs/dev/etcd.md,
// "Changing the members").
//
// They are removed one after the other, and etcd itself refuses what would cost quorum. Then
// the lost members are taken out of the other members' settings. etcd does not read these
// while it has data; whoever sets a member up again does. API servers that list the members are
// told last, one after the other.
func Remove(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	removal := removeSteps{pl.Builder}
	if len(r.Nodes) == 0 {
		return engine.Plan{}, draft.BadRequest(msg.M("request.remove"))
	}
	lost := pl.In.GoneMembers()
	names := query.MemberLabels(lost)
	p := draft.New(pl, r, msg.M("remove.title", "n", len(names), "members", names))
	p.Estimate(len(r.Nodes))
	p.Kept(msg.M("remove.kept", "spare", pl.In.Verdict.Quorum.Spare(), "then", SpareWithout(pl.In, lost)))
	p.WayBack(msg.M("remove.way-back"))
	p.NoReturn("remove", msg.M("remove.no-return", "members", names))
	p.Guards(RemoveGuards(pl.In, r.Nodes)...)
	helper, ok := pl.In.ChooseHelper("")
	if !ok || len(lost) == 0 {
		return p.Finish() // the guards say why
	}
	p.Stage("way-back", msg.M("stage.way-back"), pl.Snapshot.Save(helper.Node)...)
	p.Stage("copy", msg.M("rejoin.stage.copy"), pl.Snapshot.CopyToSecondNode(helper.Node, "")...)
	var removals []engine.Step
	for _, node := range r.Nodes {
		if m, listed := query.FindMember(pl.In.Facts, node); listed {
			removals = append(removals, removal.removeLost(helper, node, m))
		}
	}
	p.Stage("remove", msg.M("remove.stage.remove", "members", names), removals...)
	if pl.In.Operated() { // the quorum guard stays on: a rollout over the members that are left could cost quorum
		p.Stage("secrets", msg.M("openshift.stage.secrets"), stepkit.Each(r.Nodes, pl.OperatorVia(helper.Node).DeleteSecrets)...)
	}
	p.Stage("env", msg.M("remove.stage.env"), removal.forgetInSettings(lost)...)
	draft.UpdateRunningAPIs(pl, p, nil)
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep(nil, verify.Options{})...)
	return p.Finish()
}

// removeSteps builds the steps that remove the members of machines that are gone.
type removeSteps struct{ *stepkit.Builder }

func RemoveGuards(in *planning.Input, nodes []string) []guard.Rule {
	return append([]guard.Rule{
		guard.RequireRemovable(nodes),
		guard.RequireQuorumAfterRemovals(nodes),
		guard.RequireNoOtherPendingMember(nodes),
	}, OperatorRules(in, guard.RequireOperators())...)
}

// SpareWithout is how many more members may fail once some that are down are removed.
func SpareWithout(in *planning.Input, lost []nodeops.Member) int {
	q := in.Verdict.Quorum
	for _, m := range lost {
		if !m.Learner {
			q.Voters--
		}
	}
	q.Needed = majority.Of(q.Voters)
	return q.Spare()
}

// removeLost removes the member of a machine that is gone. What the cluster shows right
// before decides: a machine that answers by then is not gone.
func (sb removeSteps) removeLost(helper nodeops.NodeFacts, node string, m nodeops.Member) engine.Step {
	s := stepkit.Member(sb).Remove(helper, node, m)
	s.Why = msg.M("step.remove-lost.why")
	s.Guards = sb.Guards(guard.RequireGone(node), guard.RequireQuorumAfterRemovals([]string{node}), guard.RequireNoOtherPendingMember(sb.In.Gone()))
	s.Look = sb.In.Gone()
	return s
}

// forgetInSettings takes members out of the list that the other members' settings have, where
// that is an env file. In a manifest it stays: the kubelet would start etcd anew for a list
// that etcd does not read.
func (sb removeSteps) forgetInSettings(lost []nodeops.Member) []engine.Step {
	var steps []engine.Step
	for _, n := range sb.In.Facts.Nodes {
		if n.Env.StartsElsewhere() || !n.Reachable || n.Env.Error != "" || n.Platform.Traits().Pods {
			continue
		}
		all := strings.Split(n.Env.InitialCluster(), ",")
		left := slices.DeleteFunc(slices.Clone(all), func(entry string) bool {
			_, url, _ := strings.Cut(entry, "=")
			return slices.ContainsFunc(lost, func(m nodeops.Member) bool { return slices.Contains(m.PeerURLs, url) })
		})
		if len(left) == len(all) || len(left) == 0 {
			continue
		}
		s := stepkit.Config(sb).WriteEnv(n.Node, "env-remove", map[string]string{"ETCD_INITIAL_CLUSTER": strings.Join(left, ",")})
		s.IfItFails = msg.M("step.env-remove.fail")
		steps = append(steps, s)
	}
	return steps
}
