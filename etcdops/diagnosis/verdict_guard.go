package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/kube/planecheck"
)

// The advice that a guard may withhold, by its names in rules/causes.yaml. What starts a member is doStart.
var (
	doStartPod   = []string{"put-manifest-back", "start-kubelet"}
	doRemove     = []string{"rejoin", "remove-old-member"}
	doRunKubeadm = []string{"find-manifest", "print-join", "join-kubeadm", "go-on-joining"}
)

// guardAdvice takes out of the causes what the guards of a plan would refuse. It runs last, so that it sees etcd's
// advice in the words of every platform.
func guardAdvice(view clusterView, seats seatList, v *etcdops.Verdict) {
	causes := causeList(v.Causes)
	for i, c := range causes {
		s := seats.find(c.Node)
		// A distribution's runbook restarts running servers and replaces moved ones, under guards of its own.
		isRecommended := func(p etcdops.Procedure) bool {
			return v.Recommended.Procedure == p && slices.Contains(v.Recommended.Nodes, c.Node)
		}
		var refused []string
		if s != nil && !mayRestart(view.facts, view.quorum, s) && !isRecommended(etcdops.ProcedureRestart) {
			refused = append(refused, doStart...)
		}
		if s != nil && !hasDataToStart(view.facts, s) {
			refused = append(refused, doStartPod...)
		}
		if !view.quorum.Holds {
			refused = append(refused, doRemove...)
		}
		if (s == nil || s.prospect != broken || causes.findRoot(c).Outside) && !isRecommended(etcdops.ProcedureRejoin) {
			refused = append(refused, doRejoin...)
		}
		if c.Data && (!isCredible(c) || causes.findRoot(c).Outside) {
			refused = append(refused, "own-database")
		}
		if view.facts.Platform() != etcdops.PlatformKubeadm {
			refused = append(refused, doRunKubeadm...)
		}
		causes[i].Do = without(slices.Clone(c.Do), refused)
	}
}

// dropSurvivorWarning removes the warning about members that still respond, where every member was seen to be down, and
// then the advice to take a backup, if no database is intact.
func dropSurvivorWarning(f etcdops.Facts, v *etcdops.Verdict) {
	isDown := func(m etcdops.MemberVerdict) bool {
		n, _ := f.NodeByName(m.Node)
		// A process that does not respond to novatui may still serve others, unless it is still starting.
		return n.Reachable && !n.Endpoint.Answers && (len(n.Running) == 0 || m.State == etcdops.StateStarting)
	}
	if !all(v.Members, isDown) {
		return
	}
	for i, c := range v.Causes {
		v.Causes[i].DoNot = without(slices.Clone(c.DoNot), []string{"restart-survivor"})
		if len(f.ListSurvivors()) == 0 {
			v.Causes[i].Do = without(slices.Clone(c.Do), []string{"snapshot-survivors"})
		}
	}
}

// guardFindings does the same for the control plane's advice. Nothing there starts etcd by name: the kubelet does, as
// soon as the pod's manifest or files are right.
func guardFindings(f etcdops.Facts, quorum etcdops.Quorum, seats seatList, findings []planecheck.Finding) {
	for i, finding := range findings {
		s := seats.find(finding.Node)
		n, _ := f.NodeByName(finding.Node)
		var warning msg.Msg
		switch {
		case s == nil || !finding.StartsEtcdOnceFixed(n.Endpoint.Answers || len(n.Running) > 0 && !hasDataToStart(f, s)):
			continue
		case !hasDataToStart(f, s) && len(n.Running) > 0:
			warning = msg.M("plane.guard.keep-running")
		case !hasDataToStart(f, s):
			warning = msg.M("plane.guard.stay-down")
		case finding.RestartsEtcd() && !mayRestart(f, quorum, s):
			warning = msg.M("plane.guard.needed")
		default:
			continue
		}
		findings[i].ReplaceFix(append([]msg.Msg{warning}, finding.Do...)...)
	}
}

// mayRestart reports whether anything may tell the operator to restart a member. One that responds without quorum would
// not respond again, and a healthy one must not take the quorum with it, unless it is the only voter.
func mayRestart(f etcdops.Facts, quorum etcdops.Quorum, s *seat) bool {
	isNeeded := s.State == etcdops.StateNoQuorum || s.Healthy && quorum.Spare() == 0 && quorum.Voters > 1
	return !isNeeded && hasDataToStart(f, s)
}

// hasDataToStart reports whether nothing in a member's data forbids its start.
func hasDataToStart(f etcdops.Facts, s *seat) bool {
	return !s.LogGone && s.State != etcdops.StateInconsistent && !slices.Contains(Strangers(f), s.Node)
}
