package planecheck

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/controlplane/candidate"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/lists"
)

// editedCauses has the causes that an edit can bring about, and whether they name the file or the setting at fault.
var editedCauses = map[string]bool{
	"runtime-down": false, "cgroup-driver-mismatch": false, "kubelet-down": false, "unknown-flag": false,
	"manifest-invalid": false, "manifest-missing": false, "image-missing": false, "encryption-key-missing": false,
	"apiserver-down": false, "controller-manager-down": false, "scheduler-down": false,
	"endpoint-wrong": true, "probe-denied": true, "file-missing": true, "file-invalid": true, "credential-wrong": true,
	"apiserver-etcd-endpoint": true, "load-balancer-down": true,
}

// offerTrials gives trials to the causes that have no fix but a restart. Where a check knows the right value, its fix
// stays: that keeps the rest of what the operator has changed.
func (n *node) offerTrials() {
	if n.cluster.hasTwoClusters() || n.etcdMustStayDown() {
		return
	}
	for i, c := range n.causes {
		isSpecific, mayBeEdit := editedCauses[c.ID]
		program := n.findProgram(c)
		if mayBeEdit && program != "" && !c.Renewable && !slices.Contains(n.host.HeldPlane(), program) && lists.All(c.Actions, action.Action.IsRestart) {
			candidate.Offer(n.cluster.facts, &n.causes[i], candidate.Failure{Program: program, OnlyNamed: isSpecific || n.mayStillStart(c, program)})
		}
	}
}

// findProgram returns the program that shows whether a cause is gone; empty if there is none.
func (n *node) findProgram(c etcdops.Cause) string {
	stopped := lists.Without(c.Stops, []string{controlplane.Kubectl})
	switch c.Layer {
	case etcdops.LayerRuntime:
		return n.Runtime.Program()
	case etcdops.LayerKubelet:
		return kubelet
	case etcdops.LayerLoadBalancer:
		return change.Host
	case etcdops.LayerManifest, etcdops.LayerCertificates:
		return append(stopped, "")[0]
	default:
		return "kube-" + string(c.Layer)
	}
}

// mayStillStart reports whether a static pod has not had its chance with its files as they are. A good edit takes it down
// for up to a minute too, and a first container may only have been quicker than its API server.
func (n *node) mayStillStart(c etcdops.Cause, program string) bool {
	attempt, created := n.Attempt(program)
	process, _ := n.Component(program)
	switch {
	case c.Layer != layerOf[program], c.Confidence == etcdops.Certain && !c.Symptom:
		return false
	case created && !attempt.Outdated:
		return c.Confidence == etcdops.Possible || attempt.Exited && attempt.Restarts == 0
	}
	return process.Running || n.Details.Now.IsZero() || n.etcdJustStarted() || slices.ContainsFunc(n.Changes, func(f change.File) bool {
		return n.cluster.facts.CollectedAt.Sub(f.Changed) < 2*startupTime
	})
}

// ListSuspects returns the programs on a node whose files may be why it is broken; none on one that works.
func ListSuspects(f etcdops.Facts, v etcdops.Verdict, node string) []string {
	plane, _ := f.ControlPlane.Node(node)
	claims, _ := lists.Find(v.Kubernetes.Nodes, func(n etcdops.KubernetesNode) bool { return n.Node == node })
	if claims.BrokenLayer == "" {
		return nil
	}
	suspects := []string{kubelet, plane.Runtime.Program()}
	for _, c := range v.CausesOn(node) {
		suspects = lists.AppendNew(suspects, c.Stops...)
	}
	for _, name := range controlplane.StaticPods() {
		if _, inPlace := plane.Manifest(name); !inPlace || claims.Layers[etcdops.FindLayer(name)] == etcdops.ClaimFailing {
			suspects = lists.AppendNew(suspects, name)
		}
	}
	return suspects
}

// listChanges returns the node's differences from what has served, and the edits that no program has read, the newest first.
func (n *node) listChanges() []change.File {
	changes := slices.DeleteFunc(slices.Clone(n.Changes), func(f change.File) bool { return f.Source != "" && !f.Source.HasServed() })
	slices.SortStableFunc(changes, func(a, b change.File) int { return cmp.Or(b.Changed.Compare(a.Changed), cmp.Compare(a.Path, b.Path)) })
	return slices.CompactFunc(changes, func(a, b change.File) bool { return a.Path == b.Path }) // Several programs may read a file.
}
