package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/diagnosis/fixeffect"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// guardAdvice takes out of the causes what the guards of a plan would refuse. It runs last, so that it sees etcd's
// advice in the words of every platform.
func guardAdvice(view clusterView, seats seatList, v *etcdops.Verdict) {
	causes := causeList(v.Causes)
	for i, c := range causes {
		s := seats.find(c.Node)
		// A distribution's runbook restarts running servers and replaces moved ones, under guards of its own.
		isRecommended := func(p nodeops.Procedure) bool {
			return v.Recommended.Procedure == p && slices.Contains(v.Recommended.Nodes, c.Node)
		}
		now := describeSituation(view.facts, view.quorum, s)
		isOutside := causes.findRoot(c).Outside
		now.RestartPlanned = isRecommended(nodeops.ProcedureRestart)
		now.KeepsMember = (s == nil || s.prospect != broken || isOutside) && !isRecommended(nodeops.ProcedureRejoin)
		now.KeepsData = c.Data && (!isCredible(c) || isOutside)
		causes[i].Do = now.Filter(c.Do)
	}
}

// describeSituation returns what the facts say about a member, or about the cluster alone if s is nil.
func describeSituation(f etcdops.Facts, quorum etcdops.Quorum, s *seat) fixeffect.Situation {
	now := fixeffect.Situation{
		NoQuorum: !quorum.Holds, NoKubeadm: f.Platform() != nodeops.PlatformKubeadm, UnitRunsEtcd: f.Platform().Traits().Distro != nil,
	}
	if s != nil {
		now.BadData = s.LogGone || s.State == nodeops.StateInconsistent || slices.Contains(Strangers(f), s.Node)
		// One that responds without quorum would not respond again. A healthy one must not take the quorum with it, unless it
		// is the only voter.
		now.Needed = s.State == nodeops.StateNoQuorum || s.Healthy && quorum.Spare() == 0 && quorum.Voters > 1
	}
	return now
}

// dropSurvivorWarning removes the warning about members that still respond, where every member was seen to be down, and
// then the advice to take a backup, if no database is intact.
func dropSurvivorWarning(f etcdops.Facts, v *etcdops.Verdict) {
	isDown := func(m etcdops.MemberVerdict) bool {
		n, _ := f.NodeByName(m.Node)
		// A process that does not respond to novatui may still serve others, unless it is still starting.
		return n.Reachable && !n.Endpoint.Answers && (len(n.Running) == 0 || m.State == nodeops.StateStarting)
	}
	if !lists.All(v.Members, isDown) {
		return
	}
	for i, c := range v.Causes {
		v.Causes[i].DoNot = without(slices.Clone(c.DoNot), []string{"restart-survivor"})
		if len(f.ListSurvivors()) == 0 {
			v.Causes[i].Do = without(slices.Clone(c.Do), []string{"snapshot-survivors"})
		}
	}
}

// nameSurvivors names the members that the warning about a restart is for. It is shown below the cause of the lost quorum,
// which is on other nodes.
func nameSurvivors(v *etcdops.Verdict) {
	var nodes []string
	for _, m := range v.Members {
		if m.State == nodeops.StateNoQuorum && m.Node != "" {
			nodes = append(nodes, m.Node)
		}
	}
	for _, c := range v.Causes {
		if at := slices.IndexFunc(c.DoNot, func(m msg.Msg) bool { return adviceName(m) == "restart-survivor" }); at >= 0 {
			c.DoNot[at] = msg.M(c.DoNot[at].ID, "survivors", nodes)
		}
	}
}

// guardPlaneFixes is guardAdvice for the control plane's advice. Nothing there starts etcd by name: the kubelet does, as
// soon as the pod's manifest or files are right.
func guardPlaneFixes(f etcdops.Facts, quorum etcdops.Quorum, seats seatList, plane []etcdops.Cause) {
	for i, c := range plane {
		now := describeSituation(f, quorum, seats.find(c.Node))
		n, _ := f.NodeByName(c.Node)
		runs := n.Endpoint.Answers || len(n.Running) > 0 && now.BadData
		var warning msg.Msg
		switch reason := now.Check(findEffectsOfFix(c, runs)); {
		case reason == fixeffect.HasBadData && len(n.Running) > 0:
			warning = msg.M("plane.guard.keep-running")
		case reason == fixeffect.HasBadData:
			warning = msg.M("plane.guard.stay-down")
		case reason != fixeffect.Allowed:
			warning = msg.M("plane.guard.needed")
		default:
			continue
		}
		plane[i].Withdraw(append([]msg.Msg{warning}, c.Do...)...)
	}
}

// findEffectsOfFix returns what the fix of a cause does to etcd that it does not do now.
func findEffectsOfFix(c etcdops.Cause, runs bool) (e fixeffect.Effect) {
	for _, a := range c.Actions {
		e |= a.Effects()
	}
	switch {
	case startsEtcdOnceFixed(c, runs):
		if c.Layer == etcdops.LayerManifest { // An edit by hand has no action.
			e |= fixeffect.RestartsEtcd
		}
		return e | fixeffect.LetsEtcdStart
	case slices.Contains(c.Stops, controlplane.Etcd), c.HidesData, e.Has(fixeffect.StopsEtcd):
		return fixeffect.None // etcd stays down, or gets other data than was probed.
	}
	return e & fixeffect.RestartsEtcd // The fault is not what keeps etcd from starting.
}

// startsEtcdOnceFixed reports whether a fix lets the kubelet start or restart etcd on the data that was probed. A second
// manifest does not keep etcd from starting, but its removal restarts one that runs.
func startsEtcdOnceFixed(c etcdops.Cause, runs bool) bool {
	return slices.Contains(c.Stops, controlplane.Etcd) && !c.HidesData && (runs || c.ID != "manifest-duplicate")
}

// mayRestart reports whether anything may tell the operator to restart a member.
func mayRestart(f etcdops.Facts, quorum etcdops.Quorum, s *seat) bool {
	return describeSituation(f, quorum, s).Check(fixeffect.RestartsEtcd) == fixeffect.Allowed
}
