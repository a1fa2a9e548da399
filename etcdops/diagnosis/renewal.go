package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/kube/planecheck"
)

// adviseRenewal decides the recommendation where Kubernetes' certificates are the next thing to fix on kubeadm, and
// reports whether it did. blocking are the findings that keep etcd down.
func (j *judge) adviseRenewal(v *etcdops.Verdict, findings, blocking []planecheck.Finding) bool {
	renewal := planecheck.PlanRenewal(j.f, *v, j.nodeNames())
	expired := slices.DeleteFunc(slices.Clone(findings), isOtherThanCert)
	if renewal.Count == 0 || !j.certsComeNext(*v, findings, blocking) {
		return false
	}
	if !renewal.Refusal.Zero() {
		// A finding without commands has the steps for the CA's owner. Renewing etcd's certificates first would be half a repair.
		if !slices.ContainsFunc(expired, func(f planecheck.Finding) bool { return len(f.Commands) == 0 }) {
			return false
		}
		v.Causes = append(listCauses(findings), v.Causes...)
		v.Recommended, v.Second = recommendFix("plane.rec.fix", expired)
		return true
	}
	nodes := slices.DeleteFunc(j.nodeNames(), func(node string) bool {
		return !slices.Contains(renewal.NodeNames(), node) && !slices.Contains(j.expiring(), node)
	})
	why := msg.M("kubecerts.rec.soon", "nodes", nodes)
	if len(expired) > 0 || len(j.expired()) > 0 {
		why = msg.M("kubecerts.rec.expired", "nodes", nodes)
	}
	if len(expired) > 0 {
		_, v.Second = recommendFix("plane.rec.fix", expired)
	}
	for i, f := range findings {
		if !isOtherThanCert(f) {
			findings[i].Commands, findings[i].Do = nil, []msg.Msg{msg.M("kubecerts.do.renew")}
		}
	}
	v.Causes = append(listCauses(findings), v.Causes...)
	v.Recommended = etcdops.Recommendation{Procedure: etcdops.ProcedureRenew, Nodes: nodes, Why: why}
	return true
}

func isOtherThanCert(f planecheck.Finding) bool { return f.Layer != etcdops.LayerCertificates }

// certsComeNext reports whether no other fault must be fixed before a renewal. A renewal restarts the control plane,
// which must be able to start again, and waits for the members of its nodes.
func (j *judge) certsComeNext(v etcdops.Verdict, findings, blocking []planecheck.Finding) bool {
	hasExpired := slices.ContainsFunc(findings, func(f planecheck.Finding) bool { return !isOtherThanCert(f) })
	otherFault := slices.ContainsFunc(findings, func(f planecheck.Finding) bool {
		mayFollow := f.Layer == etcdops.LayerLoadBalancer || f.ID == string(f.Layer)+"-down" && f.Confidence != etcdops.Certain
		return isOtherThanCert(f) && !(hasExpired && mayFollow)
	})
	switch {
	case slices.ContainsFunc(blocking, isOtherThanCert):
		return false
	case v.Recommended.Procedure == etcdops.ProcedureRenew && !j.needsNothing(v):
		return true
	case otherFault:
		return false
	case len(blocking) > 0:
		return !slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool { return c.Data && c.Confidence != etcdops.Possible })
	}
	allWell := v.Recommended.Procedure == etcdops.ProcedureRenew || strings.HasPrefix(v.Recommended.Why.ID, "diagnosis.rec.healthy")
	return j.needsNothing(v) && (hasExpired || allWell && v.Kubernetes.State != etcdops.KubernetesDown)
}
