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
		if !mayBeEdit || isTaken || len(c.Actions) > 0 || !p.failsToStart(*v, c.Node) && !p.servesNobody(*v, c) {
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

// servesNobody reports whether the only member runs with a wrong config, while no API server works. A restart costs nothing then.
func (p planeAdviser) servesNobody(v etcdops.Verdict, c etcdops.Cause) bool {
	n, _ := p.facts.NodeByName(c.Node)
	return c.ID == "bad-config" && v.Quorum.Voters == 1 && v.Quorum.Holds && v.Kubernetes.State == etcdops.KubernetesDown &&
		n.Platform == nodeops.PlatformKubeadm && !n.Service.Held
}

// failsToStart reports whether a member ends by itself or has lost its manifest, may be started, and has no other recommendation than to see why.
func (p planeAdviser) failsToStart(v etcdops.Verdict, node string) bool {
	n, _ := p.facts.NodeByName(node)
	r := v.Recommended
	isLeft := r.Procedure == nodeops.ProcedureFixCause && slices.Contains(r.Nodes, node) || r.Why.ID == "diagnosis.rec.unknown-failure"
	hasBadData := slices.ContainsFunc(v.CausesOn(node), func(c etcdops.Cause) bool { return c.Data && isCredible(c) })
	return isLeft && !hasBadData && n.Reachable && !n.Endpoint.Answers && p.isMeantToRun(n) && n.HasLog() && mayRestart(p.facts, v.Quorum, p.seats.find(node))
}

// isMeantToRun reports whether a member is novatui's to start, and was not stopped on purpose.
func (p planeAdviser) isMeantToRun(n nodeops.NodeFacts) bool {
	s := n.Service
	lacksManifest := s.Missing && p.facts.Platform() == nodeops.PlatformKubeadm && !lacksKubernetesDir(p.facts, n.Node)
	return !n.Platform.Traits().Operated && !s.Held && !s.TakenOff &&
		(lacksManifest || !n.Platform.Foreign() && s.Installed() && s.State != nodeops.ServiceStopped)
}
