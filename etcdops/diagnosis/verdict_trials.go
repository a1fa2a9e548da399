package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/candidate"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// editedCauses has etcd's causes that an edit can bring about, and whether they name the file or the setting at fault.
var editedCauses = map[string]bool{"bad-config": false, "unknown": false, "listen-addr-absent": true, "port-in-use": true, "cert-bad": true, "permission": true}

// offerTrials gives trials to the members that fail to start, and that no procedure and no cause in the control plane is
// to bring back.
func (p planeAdviser) offerTrials(v *etcdops.Verdict, plane []etcdops.Cause) {
	var tried []etcdops.Cause
	for i, c := range v.Causes {
		isSpecific, mayBeEdit := editedCauses[c.ID]
		isTaken := slices.ContainsFunc(slices.Concat(plane, tried), func(other etcdops.Cause) bool {
			return other.Node == c.Node && (other.BlocksEtcd || other.Trial != nil && other.Trial.Program == controlplane.Etcd)
		})
		if !mayBeEdit || isTaken || len(c.Actions) > 0 || !p.failsToStart(*v, c.Node) {
			continue
		}
		n, _ := p.facts.NodeByName(c.Node)
		failure := candidate.Failure{Program: controlplane.Etcd, OnlyNamed: isSpecific}
		if candidate.Offer(p.facts, &v.Causes[i], failure) || c.ID == "permission" && grantAccess(&v.Causes[i], n) {
			v.Causes[i].Outside, v.Causes[i].Commands = true, planecheck.FormatPlanCommand(c.Node)
			tried = append(tried, v.Causes[i])
		}
	}
	if len(tried) > 0 {
		v.Recommended, v.Second = recommendFix("plane.rec.fix", tried)
	}
}

// failsToStart reports whether a member ends by itself, may be started, and has no other recommendation than to see why.
func (p planeAdviser) failsToStart(v etcdops.Verdict, node string) bool {
	n, _ := p.facts.NodeByName(node)
	r, s := v.Recommended, n.Service
	isLeft := r.Procedure == nodeops.ProcedureFixCause && slices.Contains(r.Nodes, node) || r.Why.ID == "diagnosis.rec.unknown-failure"
	hasBadData := slices.ContainsFunc(v.CausesOn(node), func(c etcdops.Cause) bool { return c.Data && isCredible(c) })
	return isLeft && !hasBadData && n.Reachable && !n.Platform.Foreign() && !n.Platform.Traits().Operated && !n.Endpoint.Answers &&
		s.Installed() && s.State != nodeops.ServiceStopped && !s.Held && !s.TakenOff &&
		n.HasLog() && mayRestart(p.facts, v.Quorum, p.seats.find(node))
}
