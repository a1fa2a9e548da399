// Package diagnosis turns facts about a cluster into a verdict: the state of
// each member and of the whole, what is wrong with the evidence for it, and
// the procedure to recommend. It is made of pure functions over plain data,
// so that a guard, a screen and a test that see the same facts judge alike.
//
// Diagnose runs five phases. Each takes the results of the earlier ones, and its files begin with its name:
//
//	view     which cluster is meant, how the copies of its data compare, who takes part in its quorum
//	causes   what is wrong on each node and with the cluster, with evidence
//	members  each member's state, and its prospect: what can become of it
//	remedy   the procedure, chosen by the prospects, and each cause's advice made to agree with it
//	verdict  the headline, the threats, what was not inspected, the control plane, a platform's own words,
//	         which cause explains which, and the guards on advice
//
// What log lines mean is data (assets/rules); what facts mean is code (findCauses
// lists the checks). A procedure that destroys data is recommended only on positive
// evidence that the data of that very member is broken, lost or foreign
// (causeList.provesBadData). Where the evidence does not carry a choice, none is made.
package diagnosis

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// Diagnose judges a cluster by its facts.
func Diagnose(f etcdops.Facts) etcdops.Verdict {
	if f.IsBlank() {
		return judgeBlank(f)
	}
	if !f.Diagnosed() {
		return unjudged(f, f.Platform())
	}
	f, absent := withoutAbsent(withServersAsMembers(f))
	view := newClusterView(f)
	found := findCauses(view)
	seats := assessMembers(view, found.list)
	blameQuorum(found, view, seats) // Only the prospects tell whether quorum is surely lost.
	rankCauses(view, found.list)
	recommended, causes := recommend(view, found.list, seats)
	return writeVerdict(view, causes, seats, recommended, absent)
}

// Preload reads the texts and parses the rules, which the first Diagnose would do otherwise. That time is best spent
// while the logins wait for the network.
func Preload() {
	msg.New(msg.Languages[0])
	logrules.For(logrules.Etcd).NewMatcher(logrules.KeepEach, nil)
}

// writeVerdict puts the results of the phases together, and then applies what may still overrule them, in this order.
func writeVerdict(view clusterView, causes causeList, seats seatList, r etcdops.Recommendation, absent []string) etcdops.Verdict {
	f := view.facts
	v := etcdops.Verdict{State: findClusterState(view, seats), Quorum: view.quorum, Members: seats.verdicts(), Causes: causes, Recommended: r}
	v.Headline = writeHeadline(view, seats, v.State)
	v.Risks = listRisks(view, causes, seats, absent)
	checkUninspected(f, view.data.replaced, &v)
	leaveToOperator(f, &v)
	v.Kubernetes.Data = findDataState(f, view.data, v)
	if isOnlyMember(f, seats) {
		rewordForOnlyMember(&v)
	}
	if v.State == etcdops.ClusterQuorumLost && seats.countUnseen(view.quorum) == 0 {
		v.NoWritesSince = noWritesSince(f, view.quorum, seats)
	}
	planeAdviser{facts: f, seats: seats}.addControlPlane(&v)
	v.Risks = append(v.Risks, describeSilentKubelets(view, v.Kubernetes)...)
	if layout := f.Platform().Traits().Distro; layout != nil {
		rewordForDistro(f, view.nodes, &v, layout)
	}
	linkCauses(view, seats, v.Causes)
	guardAdvice(view, seats, &v)
	leaveQuorumToRoot(&v)
	dropSurvivorWarning(f, &v)
	nameSurvivors(&v)
	// The control plane puts its causes first where it has named one.
	if v.Second.Zero() || len(v.Causes) > 0 && !v.Causes[0].IsRoot() {
		v.Second = describeRoot(view.nodes, v.Causes)
	}
	addStarVault(&v, f)
	v.Risks = risk.Merge(v.Risks)
	return v
}

// findClusterState returns the state of the whole.
func findClusterState(view clusterView, seats seatList) etcdops.ClusterState {
	switch {
	case view.data.replaced.is:
		return etcdops.ClusterReplaced
	case hasTwoHistories(view):
		return etcdops.ClusterSplit
	case !view.quorum.Holds && !view.formed:
		return etcdops.ClusterNotFormed
	case !view.quorum.Holds && seats.countUnseen(view.quorum) > 0:
		return etcdops.ClusterUnknown
	case !view.quorum.Holds:
		return etcdops.ClusterQuorumLost
	}
	for _, s := range seats {
		if s.State != nodeops.StateHealthy && s.State != nodeops.StateLearner && s.State != nodeops.StateNoEtcd {
			return etcdops.ClusterDegraded
		}
	}
	for _, c := range view.nodes {
		if len(c.facts.Endpoint.Alarms) > 0 {
			return etcdops.ClusterDegraded
		}
	}
	return etcdops.ClusterHealthy
}

// findDataState says whether etcd serves the cluster's objects.
func findDataState(f etcdops.Facts, data dataComparison, v etcdops.Verdict) etcdops.DataState {
	n, _ := servingNode(f)
	switch {
	case data.replaced.loss.Evidence == etcdops.LossCA: // a CA may have been made in advance, so backups go on
	case data.replaced.is, data.strangers.empty:
		return etcdops.DataEmpty
	case n.Endpoint.Kubernetes.Known() && data.younger.Path == "" && v.Uninspected.Question != etcdops.QuestionReplaced:
		return etcdops.DataPresent
	}
	return etcdops.DataUnknown
}

// unjudged is the verdict on a cluster whose etcd novatui cannot see: none.
func unjudged(f etcdops.Facts, p nodeops.Platform) etcdops.Verdict {
	v := etcdops.Verdict{
		State: etcdops.ClusterUnknown, Headline: p.Message(), Kubernetes: planecheck.Unknown(f),
		Recommended: etcdops.Recommendation{Procedure: nodeops.ProcedureNone, Unsafe: true, Why: msg.M("platform.check")},
	}
	if layout := p.Traits().Distro; layout != nil {
		v.Headline = describeDatastore(f, layout)
	}
	if look := p.Traits().Look; len(look) > 0 {
		v.Recommended.Why = msg.M("platform.look", "command", look[0])
	}
	for _, n := range f.Nodes {
		m := etcdops.MemberVerdict{Member: nodeops.Member{Node: n.Node}, Node: n.Node, State: nodeops.StateUnknown, Lag: -1, Why: msg.M("platform.member")}
		if !n.Reachable {
			m.Why = n.WhyNot()
		}
		v.Members = append(v.Members, m)
	}
	return v
}

// judgeBlank is the verdict on nodes without a configured etcd. They may just be the wrong ones, so the cluster's state is
// unknown; the guards of a rebuild compare them with the backup.
func judgeBlank(f etcdops.Facts) etcdops.Verdict {
	v := unjudged(f, nodeops.PlatformNone)
	v.Headline = msg.M("diagnosis.head.blank")
	v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureRebuild, Why: msg.M("diagnosis.rec.blank")}
	if f.FullBackup != "" {
		v.Recommended.Snapshot, v.Recommended.Why = nodepath.Join(etcdops.LocalNode, f.FullBackup), msg.M("diagnosis.rec.blank-backup", "path", f.FullBackup)
	}
	if f.FullBackupContinued {
		v.Recommended = addReplay(v.Recommended)
	}
	for i, n := range f.Nodes {
		if v.Recommended.Nodes = append(v.Recommended.Nodes, n.Node); n.Reachable {
			v.Members[i].State, v.Members[i].Why = nodeops.StateNoEtcd, msg.M("diagnosis.member.blank")
		}
		if n.Unconfigured() {
			v.Headline = msg.M("diagnosis.head.packaged")
			v.Members[i].State, v.Members[i].Why = nodeops.StateUnknown, msg.M("diagnosis.member.packaged")
		}
	}
	return v
}
