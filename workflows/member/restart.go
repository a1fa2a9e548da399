package member

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Restart brings members that are down up again by restarting etcd's unit. While quorum
// holds they are restarted one after the other. Without a quorum they are started
// together and without blocking, since systemctl start waits for a quorum that cannot
// form with one member; every member that still runs gives a snapshot first, because
// after a restart it would give none.
func Restart(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	if len(r.Nodes) == 0 {
		return engine.Plan{}, draft.BadRequest(msg.M("request.restart"))
	}
	p := draft.New(pl, r, msg.M("restart.title", "members", pl.In.Labels(r.Nodes)))
	p.Estimate(len(r.Nodes))
	p.Kept(msg.M("restart.kept"))
	p.WayBack(msg.M("restart.way-back"))
	p.Guards(RestartGuards(pl.In, r.Nodes)...)
	if pl.In.Verdict.Quorum.Holds {
		for _, node := range r.Nodes {
			api := slices.DeleteFunc(pl.In.APIsToStop(), func(other string) bool { return other != node })
			p.Stage("restart-"+node, msg.M("restart.stage.one", "member", pl.In.Label(node)), slices.Concat(
				pl.API.Stop(api), []engine.Step{pl.Service.Restart(node), pl.Service.WaitHealthy(node)}, pl.API.Start(api))...)
		}
	} else {
		p.Stage("way-back", msg.M("stage.way-back"), saveSurvivors(pl)...)
		title := msg.M("restart.stage.all")
		if len(r.Nodes) == 1 {
			title = msg.M("restart.stage.one", "member", pl.In.Label(r.Nodes[0]))
		}
		p.Stage("api-off", msg.M("stage.api-off"), pl.API.Stop(pl.In.APIsToStop())...)
		p.Stage("restart", title, stepkit.Each(r.Nodes, pl.Service.Restart)...)
		p.Stage("wait", msg.M("restart.stage.wait"), stepkit.Each(r.Nodes, pl.Service.WaitHealthy)...)
		p.Stage("api-on", msg.M("stage.api-on"), pl.API.Start(pl.In.APIsToStop())...)
	}
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep(r.Nodes, verify.Options{})...)
	return p.Finish()
}

func RestartGuards(in *planning.Input, nodes []string) []guard.Rule {
	rules := []guard.Rule{
		guard.RequireReachable(nodes),
		guard.RequireMemberDown(nodes),
		guard.RequireWAL(nodes),
		guard.RequireSameHistory(nodes),
		guard.RequireConsistent(nodes),
		in.RequireIdentity(nodes),
		guard.RequireValidCerts(nodes),
		guard.RequireStartable(nodes, false),
		guard.CheckRestartUseful(nodes),
		guard.CheckQuorumAfterRestart(nodes),
		guard.CheckClocks(),
	}
	if in.Operated() {
		rules = append(rules, guard.RequireOwnManifest(nodes))
	}
	// A restart stops nothing but the API servers that hinder it.
	if off := in.APIsToStop(); len(off) > 0 {
		rules = append(rules, draft.GuardReconciler(in, off))
	}
	return rules
}

// saveSurvivors takes a snapshot of each member that runs without a quorum. Where that needs a
// login there is none to be had, because logging in needs quorum.
func saveSurvivors(pl *draft.Planner) []engine.Step {
	if pl.In.Facts.Auth.NeedsLogin() {
		return nil
	}
	var steps []engine.Step
	for _, n := range pl.In.Facts.Nodes {
		if n.Endpoint.Answers && !n.Endpoint.Learner {
			steps = append(steps, pl.Snapshot.Save(n.Node)...)
		}
	}
	return steps
}
