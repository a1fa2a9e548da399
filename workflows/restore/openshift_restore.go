package restore

import (
	"context"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// The vendor has two ways to replace a cluster's data. One is replaceCluster: the same snapshot on every master. In
// the other a script founds a cluster of one member, and the operator adds the rest.

// foundByScript lists the stages in which a script of the vendor's replaces the cluster. It finds everything stopped
// and the old data renamed, so that it neither waits for ever nor deletes anything.
func foundByScript(pl *draft.Planner, p *draft.Plan, all []string, b nodeops.Snapshot) {
	script, node := pl.In.SeedScript()
	h, tag, api := pl.Host(node).OpenShift(), pl.In.Request.Tag, pl.In.APIsToStop()
	if script == nodeops.RestoreScript {
		fill, err := h.CopyPair(tag, b)
		p.Stage("pair", msg.M("openshift.stage.pair"), restoreSteps{pl.Builder}.checkPodman(node), pl.Snapshot.Verify(b),
			pl.DoneWhenExists(stepkit.New("pair", node, remote.Change), h.PairDir(tag), pl.On(node, fill, err)))
	}
	p.Stage("api-off", msg.M("stage.api-off"), pl.API.Stop(api)...)
	p.Stage("stop", msg.M("restore.stage.stop"), stepkit.Each(all, restoreSteps{pl.Builder}.stopOld)...)
	p.Stage("stopped", msg.M("restore.stage.stopped"), stepkit.Each(all, pl.Service.VerifyStopped)...)
	if script == nodeops.QuorumScript {
		p.Stage("way-back", msg.M("step.member-copy.title", "node", node), restoreSteps{pl.Builder}.markedCopy(node))
	}
	p.Stage("aside", msg.M("stage.aside"), stepkit.Each(all, pl.Data.MoveAside)...)
	dirs := stepkit.Each(all, func(on string) engine.Step {
		s := pl.Data.MakeDir(on)
		if on == node {
			s.ID = planning.StepID(planning.StepPlace, on) // a rollback sets aside what comes into it
		}
		return s
	})
	if script == nodeops.QuorumScript {
		place, err := h.PlaceCopy(tag)
		dirs = append(dirs, pl.DoneWhenExists(stepkit.New("place-copy", node, remote.Change), h.Facts.Data.Actual()+"/member", pl.On(node, place, err)))
	}
	p.Stage("place", msg.M("openshift.stage.place"), dirs...)
	found := restoreSteps{pl.Builder}.runScript(script, node, all)
	p.Stage("start", found.Title, found)
	p.Stage("wait", msg.M("restore.stage.wait"), pl.Service.WaitHealthy(node))
	if !pl.In.ReplacesPlane() { // otherwise they would write with keys that the restored cluster does not know
		p.Stage("api-on", msg.M("stage.api-on"), pl.API.Start(api)...)
	}
	handOver(pl, stepkit.Operator{Builder: pl.Builder, Via: node}, p, all, script == nodeops.RestoreScript)
}

// checkPodman makes the step that finds a broken podman or a missing image while the cluster is still untouched.
func (sb restoreSteps) checkPodman(node string) engine.Step {
	s, check := stepkit.New("podman", node, remote.Read), sb.Host(node).OpenShift().CheckPodman()
	s.Commands = []engine.NodeCommand{sb.On(node, check, nil)}
	return s
}

// markedCopy copies the data for a script that would change them in place, and drop the end of their log.
func (sb restoreSteps) markedCopy(node string) engine.Step {
	const slot = "copy-marked"
	s := sb.copyAndMark(stepkit.New("member-copy", node, remote.Change))
	mark := s.Do
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if err := mark(ctx, x); err != nil {
			return err
		}
		return x.Set(slot, "1")
	}
	// The commands themselves see what is there already.
	s.Probe = func(_ context.Context, x *engine.Exec) (engine.Probed, error) {
		return stepkit.DoneIf(stepkit.ReadInt(x, slot) == 1, nil)
	}
	return s
}

// runScript runs the script as a job: a run that is resumed joins it.
func (sb restoreSteps) runScript(script, node string, all []string) engine.Step {
	h := sb.Host(node).OpenShift()
	c, err := h.Found(sb.In.Request.Tag, script)
	s := sb.DoneWhenExists(stepkit.New("script", node, remote.Change, "script", script), h.FoundedMark(sb.In.Request.Tag), sb.On(node, c, err))
	rules := []guard.Rule{sb.In.RequireIdentity([]string{node}), draft.StayedAway(sb.In)}
	for _, other := range lists.Without(all, []string{node}) {
		rules = append(rules, guard.RequireStopped(other))
	}
	s.ID, s.NeedsCopy, s.Guards, s.Look = planning.StepID(planning.StepStart, node), true, sb.Guards(rules...), query.NodeNames(sb.In.Facts)
	return s
}

// handOver lists the stages in which the operators take a cluster over that has just been started, in the order of the
// vendor's document, and the proof. The first of them ends the way back.
func handOver(pl *draft.Planner, op stepkit.Operator, p *draft.Plan, all []string, restored bool) {
	first := len(p.Stages)
	if pl.In.RenewsNodes() {
		renewKubelets(op, p, all)
	}
	p.Stage("forget", msg.M("openshift.stage.forget"), stepkit.Each(pl.In.Gone(), op.DeleteNode)...)
	// The members have new ids, for which the operator rolls etcd out in any case. Of a forced rollout the end is known.
	parts, held := []string{nodeops.PartEtcd}, []string(nil)
	if pl.In.RenewsNodes() {
		renewNetwork(pl, op, p, all)
		parts = etcdops.PlaneParts()
	}
	if pl.In.UsesScript() || len(pl.In.Gone()) > 0 {
		member.AddMembers(pl, op, p, all)
		parts, held = lists.Without(parts, []string{nodeops.PartEtcd}), all
	} else {
		p.Stage("guard-on", msg.M("step.guard-on.title"), op.EnableQuorumGuard()) // it may have been off when the data were saved
	}
	for _, part := range parts {
		forced := op.Redeploy(part)
		p.Stage("redeploy-"+part, forced.Title, forced, op.AwaitRollout(part, all...))
	}
	first += slices.IndexFunc(p.Stages[first:], func(s engine.Stage) bool { return len(s.Steps) > 0 })
	p.NoReturn(p.Stages[first].ID, msg.M("openshift.no-return"))
	p.WayBack(msg.M("openshift.way-back"))
	member.Settle(pl, op, p, held)
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep(all, verify.Options{Restored: restored, Also: op.VerifyIdle})...)
}

// renewKubelets restarts them. One that does not report then has certificates that are younger than the backup.
func renewKubelets(op stepkit.Operator, p *draft.Plan, all []string) {
	p.Stage("kubelets", msg.M("openshift.stage.kubelets"), stepkit.Each(all, op.RestartKubelet)...)
	p.Stage("requests", msg.M("step.requests.title"), op.ApproveRequests("requests", all, false))
	p.Stage("kubelet-certs", msg.M("openshift.stage.kubelet-certs"), stepkit.Each(all, op.RenewKubeletCerts)...)
	p.Stage("reports", msg.M("step.reports.title"), op.ApproveRequests("reports", all, true))
}

// renewNetwork has OVN-Kubernetes build its databases anew from the restored objects.
func renewNetwork(pl *draft.Planner, op stepkit.Operator, p *draft.Plan, all []string) {
	databases := func(node string) engine.Step {
		c, aside := pl.Host(node).OpenShift().NewOVNDatabases(pl.In.Request.Tag)
		return pl.DoneWhenExists(stepkit.New("ovn", node, remote.Change), aside, pl.On(node, c, nil))
	}
	var central []string
	for _, node := range all {
		switch pl.In.Node(node).OpenShift.OVN {
		case nodeops.OVNCentral:
			central = append(central, node)
		case nodeops.OVNEachNode:
			p.Stage("ovn-"+node, msg.M("openshift.stage.ovn", "nodes", []string{node}), databases(node), op.RenewPods("ovnkube-node", node, pl.In.Label(node)))
		}
	}
	if len(central) == 0 {
		return
	}
	if len(pl.In.Gone()) > 0 {
		p.Stage("ovn-forgets", msg.M("step.ovn-forgets.title"), op.AwaitNetworkMembers())
	}
	p.Stage("ovn", msg.M("openshift.stage.ovn", "nodes", central), stepkit.Each(central, databases)...)
	p.Stage("ovn-pods", msg.M("openshift.stage.ovn-pods"), op.RenewPods("ovnkube-master", op.Via, ""), op.RenewPods("ovnkube-node", op.Via, ""))
}
