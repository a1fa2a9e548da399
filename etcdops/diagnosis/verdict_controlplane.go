package diagnosis

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// planeAdviser weighs the causes in the control plane against the verdict on etcd.
type planeAdviser struct {
	facts etcdops.Facts
	seats seatList
}

// addControlPlane adds the claims and the causes of the control plane to the verdict on etcd. They come first, and decide
// the recommendation, where etcd needs nothing or cannot be repaired before them.
func (p planeAdviser) addControlPlane(v *etcdops.Verdict) {
	result := planecheck.Check(p.facts, *v, Strangers(p.facts)...)
	v.Kubernetes, v.Risks = result.Kubernetes, append(v.Risks, result.Risks...)
	addManifestActions(v, result)
	plane := result.Causes
	guardPlaneFixes(p.facts, v.Quorum, p.seats, plane)
	blocking := slices.DeleteFunc(slices.Clone(plane), func(f etcdops.Cause) bool { return !blocksRepair(*v, f) })
	p.explainMembers(v, plane)
	p.offerTrials(v, plane)
	switch {
	case result.Upgrading != "" && v.Kubernetes.IsBroken():
		v.Causes = slices.Concat(plane, v.Causes)
		leaveToKubeadm(v, result.Upgrading)
	case p.adviseRenewal(v, result.Renewal, plane, blocking):
	case len(blocking) > 0 && blocking[0].ID == notMounted:
		// etcd's recommendation stays, because it says whether newer data exists than the directory has.
		v.Causes = slices.Concat(plane, v.Causes)
	case len(blocking) > 0:
		v.Causes = slices.Concat(plane, v.Causes)
		v.Recommended, v.Second = recommendFix("plane.rec.first", blocking)
	case p.needsNothing(*v) && len(plane) > 0:
		v.Causes = slices.Concat(plane, v.Causes)
		v.Recommended, v.Second = recommendFix("plane.rec.fix", skipReissued(plane))
	case p.needsNothing(*v) && v.Kubernetes.State == etcdops.KubernetesDown:
		v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Why: msg.M("plane.rec.unexplained")}
	case p.needsNothing(*v) && v.Quorum.Healthy < v.Quorum.Needed:
		// Members that were not seen keep the quorum, so they are alive, and none is to be removed.
		v.Recommended.Why = msg.M("plane.rec.partial")
	default:
		v.Causes = append(v.Causes, deferToRenew(v.Recommended, plane)...)
	}
	v.Causes = append(v.Causes, result.Consequences...)
	v.Headline = headlineWithClaims(p.facts, *v)
	// The usual headline of a replaced cluster says to restore.
	if v.State == etcdops.ClusterReplaced && slices.ContainsFunc(plane, func(f etcdops.Cause) bool { return f.HidesData }) {
		v.Headline = msg.M("plane.head.data-hidden")
	}
	doubtLostQuorum(v, blocking)
}

// leaveToKubeadm withdraws every fix while kubeadm upgrades a node. It restarts each component in turn, and puts the old
// manifest back if one does not get ready.
func leaveToKubeadm(v *etcdops.Verdict, node string) {
	for i := range v.Causes {
		v.Causes[i].Withdraw()
	}
	v.Second = msg.M("plane.upgrading", "node", node)
	v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureNone, Unsafe: true, Why: msg.M("plane.rec.upgrading")}
}

// skipReissued leaves out the certificates that renew will replace, where it waits for a fix that can run now.
func skipReissued(plane []etcdops.Cause) []etcdops.Cause {
	others := slices.DeleteFunc(slices.Clone(plane), func(f etcdops.Cause) bool { return f.Reissued })
	if len(others) > 0 && len(others[0].Actions) > 0 {
		return others
	}
	return plane
}

// addManifestActions gives the cause for a missing manifest of etcd the actions that replace it.
func addManifestActions(v *etcdops.Verdict, result planecheck.Result) {
	for i, c := range v.Causes {
		if actions := result.EtcdManifests[c.Node]; c.Title.ID == "diagnosis.bad-config.no-manifest.title" && len(actions) > 0 {
			v.Causes[i].Actions, v.Causes[i].Commands = actions, planecheck.FormatPlanCommand(c.Node)
		}
	}
}

// doubtLostQuorum withdraws a lost quorum where the members are only asked at a wrong address: an API server has just read
// through a quorum. The guards keep the count of the members that answered.
func doubtLostQuorum(v *etcdops.Verdict, blocking []etcdops.Cause) {
	misdirected := slices.ContainsFunc(blocking, func(f etcdops.Cause) bool { return f.ID == "endpoint-wrong" })
	reads := slices.ContainsFunc(v.Kubernetes.Nodes, func(n etcdops.KubernetesNode) bool { return n.API == etcdops.ClaimWorking })
	if (v.State == etcdops.ClusterQuorumLost || v.State == etcdops.ClusterUnknown && !v.Quorum.Holds) && misdirected && reads {
		v.State, v.NoWritesSince, v.Headline = etcdops.ClusterUnknown, time.Time{}, msg.M("plane.head.misdirected")
		v.Causes = slices.DeleteFunc(v.Causes, func(c etcdops.Cause) bool { return c.ID == causeQuorumLost })
		for i, c := range v.Causes {
			if c.ExplainedBy.ID == causeQuorumLost {
				v.Causes[i].ExplainedBy = blocking[0].Ref()
			}
		}
	}
}

// followsFromConfig are etcd's causes that a wrong file or setting leads to, and followsFromDataDir those of a member
// that is started on another directory than its own.
var (
	followsFromConfig = []string{
		"unknown", "host-crash", "stopped-by-supervisor", "network-partition", "peer-down", "bad-config", "cert-bad", "listen-addr-absent", "port-in-use",
	}
	followsFromDataDir = []string{"already-bootstrapped", "raft-lost-log", "cluster-id-mismatch", "initial-cluster-mismatch"}
)

func followsFromPlane(c, root etcdops.Cause) bool {
	return c.Node == root.Node && slices.Contains(followsFromConfig, c.ID) ||
		root.HidesData && (c.Node == root.Node && c.Data || (c.Node == root.Node || c.Node == "") && slices.Contains(followsFromDataDir, c.ID))
}

// explainMembers puts etcd's causes below those in the control plane that block etcd, or that say which of its URLs is wrong.
func (p planeAdviser) explainMembers(v *etcdops.Verdict, plane []etcdops.Cause) {
	for i, f := range plane {
		if f.ID == notMounted { // It comes back among those of the control plane.
			v.Causes = slices.DeleteFunc(v.Causes, func(c etcdops.Cause) bool { return c.Ref() == f.Ref() })
		}
		n, _ := p.facts.NodeByName(f.Node)
		if f.BlocksEtcd || f.ID == "endpoint-wrong" && n.Endpoint.AdvertisedError != "" {
			plane[i].Outside = p.explainMember(v, f) || f.Outside
		}
	}
}

// explainMember puts the causes of a node's member below the one in the control plane that keeps it from working, and
// reports whether the member is down. Those that only say that it does not run are dropped.
func (p planeAdviser) explainMember(v *etcdops.Verdict, f etcdops.Cause) bool {
	n, _ := p.facts.NodeByName(f.Node)
	if !n.Endpoint.Answers {
		v.Causes = slices.DeleteFunc(v.Causes, func(c etcdops.Cause) bool { return c.Node == f.Node && isSymptom(c) })
	}
	for i, c := range v.Causes {
		// A pod without its image counts as starting, so linkCauses would not take its vote for missing.
		costsVote := c.ID == causeQuorumLost && len(n.Running) == 0
		if (followsFromPlane(c, f) || costsVote) && c.IsRoot() && slices.Contains(f.Stops, controlplane.Etcd) {
			v.Causes[i].ExplainedBy = f.Ref()
		}
	}
	return !n.Endpoint.Answers
}

// deferToRenew withholds the commands for expired certificates while the procedure renew comes first: it changes which
// of them are left.
func deferToRenew(r etcdops.Recommendation, plane []etcdops.Cause) []etcdops.Cause {
	for i, f := range plane {
		if r.Procedure == nodeops.ProcedureRenew && f.ID == "kube-cert-expired" && len(f.Commands) > 0 {
			plane[i].Withdraw(msg.M("plane.after-renew"))
		}
	}
	return plane
}

// isSymptom reports whether a cause only says that etcd does not run, which a broken layer below it explains.
func isSymptom(c etcdops.Cause) bool {
	switch c.ID {
	case "unknown", "host-crash", "network-partition":
		return true
	case "stopped-by-supervisor":
		return slices.Contains([]string{
			"diagnosis.stopped-by-supervisor.title", "diagnosis.stopped-by-supervisor.kubelet.title", "diagnosis.stopped-by-supervisor.run.title",
		}, c.Title.ID)
	}
	return false
}

// blocksRepair reports whether a cause in the control plane must be fixed before etcd can come back or be repaired. A full disk comes
// before it: that is a reason for the kubelet and the runtime to fail.
func blocksRepair(v etcdops.Verdict, f etcdops.Cause) bool {
	r := v.Recommended
	if !f.BlocksEtcd || causeList(v.Causes).has(f.Node, "disk-full") {
		return false
	}
	member, _ := v.MemberOn(f.Node)
	runs := r.Procedure != nodeops.ProcedureNone && r.Procedure != nodeops.ProcedureFixCause && r.Procedure != nodeops.ProcedureDefrag
	return !member.Healthy || f.HidesData || runs && slices.Contains(r.Nodes, f.Node)
}

// needsNothing reports whether the recommendation for etcd can wait for the control plane.
func (p planeAdviser) needsNothing(v etcdops.Verdict) bool {
	switch r := v.Recommended; r.Procedure {
	case nodeops.ProcedureNone:
		onlyUnseen := len(p.seats.with(elsewhere)) > 0 && len(p.seats.with(serving, elsewhere)) == len(p.seats)
		return !r.Unsafe && v.State == etcdops.ClusterHealthy || v.Quorum.Holds && onlyUnseen
	case nodeops.ProcedureRenew:
		return v.State == etcdops.ClusterHealthy && !slices.ContainsFunc(p.facts.Nodes, func(n nodeops.NodeFacts) bool {
			return slices.ContainsFunc(p.facts.DueCerts(n), func(c nodeops.CertFacts) bool { return p.facts.Expired(n, c) })
		})
	default:
		return false
	}
}

// recommendFix returns the recommendation for causes in the control plane, and the line that names the first that is more than a suspicion.
func recommendFix(words string, plane []etcdops.Cause) (etcdops.Recommendation, msg.Msg) {
	at := slices.IndexFunc(plane, func(f etcdops.Cause) bool { return f.Confidence != etcdops.Possible })
	first := plane[max(at, 0)]
	if first.Node == "" {
		nodes := lists.Without([]string{first.FindFixingNode()}, []string{""})
		return etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Nodes: nodes, Why: msg.M("plane.rec.fix-cluster", "cause", first.Title)},
			msg.M("plane.second-cluster", "cause", first.Title)
	}
	sure := msg.M("diagnosis.confidence." + string(first.Confidence))
	if first.Symptom {
		sure = msg.M("plane.symptom")
	}
	// A title names the file or the component, so only equal titles are the same fault.
	en := msg.New("en")
	var nodes []string
	for _, f := range plane {
		if en.S(f.Title) == en.S(first.Title) && f.ID == first.ID && !slices.Contains(nodes, f.Node) {
			nodes = append(nodes, f.Node)
		}
	}
	why := msg.M(words, "nodes", nodes, "cause", first.Title, "commands", len(first.Commands) > 0, "runs", len(first.Actions) > 0)
	if at < 0 {
		why = msg.M("plane.rec.wait", "nodes", nodes, "cause", first.Title)
	}
	return etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Nodes: nodes, Why: why},
		msg.M("plane.second", "nodes", nodes, "cause", first.Title, "sure", sure)
}

// headlineWithClaims returns the headline with what was seen of Kubernetes.
func headlineWithClaims(f etcdops.Facts, v etcdops.Verdict) msg.Msg {
	k, head := v.Kubernetes, v.Headline
	works := k.Writes == etcdops.ClaimWorking
	if said, ok := head.Args["writes"].(msg.Msg); ok && said.ID == writesUnverified && k.Writes != etcdops.ClaimUnknown {
		head.Args["writes"] = msg.M("plane.writes." + string(k.Writes))
	}
	switch {
	case (v.State == etcdops.ClusterDegraded || v.State == etcdops.ClusterUnknown) && k.State == etcdops.KubernetesDown, v.State == etcdops.ClusterHealthy && f.Auth.APIDenied():
		return msg.M("plane.head.down-too", "etcd", head)
	case v.State != etcdops.ClusterHealthy:
		return head
	case k.State == etcdops.KubernetesDown, k.State == etcdops.KubernetesDegraded:
		head = msg.M("plane.head."+string(k.State), "healthy", v.Quorum.Healthy, "voters", v.Quorum.Voters)
	}
	if works {
		return msg.M("plane.head.writes", "head", head)
	}
	return head
}

// writesUnverified stands in a headline until the control plane shows whether writes work.
const writesUnverified = "plane.writes.unknown"

// adviseRenewal decides the recommendation where certificates are the next thing to fix on kubeadm, and reports whether
// it did. blocking are the causes that keep etcd down.
func (p planeAdviser) adviseRenewal(v *etcdops.Verdict, renewal planecheck.Renewal, plane, blocking []etcdops.Cause) bool {
	expired := slices.DeleteFunc(slices.Clone(plane), isOtherThanCert)
	if renewal.Count-renewal.Copies+len(expired) == 0 || !p.certsComeNext(*v, plane, blocking) {
		return false
	}
	if !renewal.Refusal.Zero() {
		// A cause without commands has the steps for the CA's owner. Renewing etcd's certificates first would be half a repair.
		if !slices.ContainsFunc(expired, func(f etcdops.Cause) bool { return len(f.Commands) == 0 }) {
			return false
		}
		v.Causes = slices.Concat(plane, v.Causes)
		v.Recommended, v.Second = recommendFix("plane.rec.fix", expired)
		return true
	}
	r := p.recommendRenewal(v.Recommended, renewal, expired)
	if len(r.Nodes) == 0 {
		return false
	}
	if len(expired) > 0 {
		_, v.Second = recommendFix("plane.rec.fix", expired)
	}
	for i, f := range plane {
		if !isOtherThanCert(f) {
			plane[i].Withdraw(msg.M("kubecerts.do.renew"))
		}
	}
	v.Causes = slices.Concat(plane, v.Causes)
	v.Recommended = r
	return true
}

// recommendRenewal returns one renewal for etcd's certificates and Kubernetes'. fixed are the causes that it ends.
func (p planeAdviser) recommendRenewal(forEtcd etcdops.Recommendation, renewal planecheck.Renewal, fixed []etcdops.Cause) etcdops.Recommendation {
	wanted := slices.Concat(renewal.NodeNames(), listExpiring(p.facts))
	if forEtcd.Procedure == nodeops.ProcedureRenew {
		wanted = append(wanted, forEtcd.Nodes...)
	}
	for _, f := range fixed {
		if f.Reissued {
			wanted = append(wanted, f.Node)
		}
	}
	nodes := slices.DeleteFunc(listNodeNames(p.facts), func(node string) bool { return !slices.Contains(wanted, node) })
	why := "kubecerts.rec.soon"
	switch {
	case slices.ContainsFunc(fixed, func(f etcdops.Cause) bool { return f.Reissued }), !pki.PlanRepair(p.facts, nodes).IsEmpty():
		why = "diagnosis.rec.reissue"
	case len(fixed) > 0 || len(listExpired(p.facts)) > 0:
		why = "kubecerts.rec.expired"
	}
	return etcdops.Recommendation{Procedure: nodeops.ProcedureRenew, Nodes: nodes, Why: msg.M(why, "nodes", nodes)}
}

func isOtherThanCert(f etcdops.Cause) bool { return !f.Renewable }

func mayFollowFromCert(f etcdops.Cause) bool {
	return f.Layer == etcdops.LayerLoadBalancer || f.ID == string(f.Layer)+"-down" && f.Confidence != etcdops.Certain
}

// certsComeNext reports whether no other fault must be fixed before a renewal. A renewal restarts the control plane,
// which must be able to start again, and waits for the members of its nodes.
func (p planeAdviser) certsComeNext(v etcdops.Verdict, plane, blocking []etcdops.Cause) bool {
	hasExpired := slices.ContainsFunc(plane, func(f etcdops.Cause) bool { return !isOtherThanCert(f) })
	otherFault := slices.ContainsFunc(plane, func(f etcdops.Cause) bool {
		// A cause without a node is an object in the cluster, which keeps no component from starting.
		return isOtherThanCert(f) && f.Node != "" && !(hasExpired && mayFollowFromCert(f))
	})
	// Whether new certificates bring a member back has been decided with etcd's causes.
	staysDown := func(f etcdops.Cause) bool {
		return isOtherThanCert(f) || f.Reissued && (v.Recommended.Procedure != nodeops.ProcedureRenew || !slices.Contains(v.Recommended.Nodes, f.Node))
	}
	switch {
	case slices.ContainsFunc(blocking, staysDown):
		return false
	case v.Recommended.Procedure == nodeops.ProcedureRenew && !p.needsNothing(v):
		return true
	case otherFault:
		return false
	case len(blocking) > 0:
		return !slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool { return c.Data && c.Confidence != etcdops.Possible })
	}
	allWell := v.Recommended.Procedure == nodeops.ProcedureRenew || isAllWell(v.Recommended)
	return p.needsNothing(v) && (hasExpired || allWell && v.Kubernetes.State != etcdops.KubernetesDown)
}
