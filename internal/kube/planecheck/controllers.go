package planecheck

import (
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/kube/controlplane"
)

func (n *node) etcdJustStarted() bool {
	since := n.host.Service.SinceSeconds
	return since >= 0 && time.Duration(since)*time.Second < startupTime
}

// checkController evaluates the controller manager or the scheduler. Standbys show nothing but their process, so a
// running one counts as working only while some instance renews the lease.
func (n componentCheck) checkController(name string) {
	layer := layerOf[name]
	process, _ := n.Component(name)
	if _, inPlace := n.Manifest(name); !inPlace && !n.expects(name) || n.cluster.operated() {
		return
	}
	n.layers[layer] = claimOf(process.Running)
	if lease, ok := n.cluster.facts.ControlPlane.Lease(name); process.Running && (!ok || !n.cluster.facts.LeaseRenewed(lease) || n.isCutOff(name)) {
		n.layers[layer] = etcdops.ClaimUnknown
	}
	attempt, _ := n.Attempt(name)
	rejected := grep(attempt.Log, "Unauthorized", "x509: ", "no such host")
	api, _ := n.Component(controlplane.APIServer)
	switch {
	case n.isStopped(name):
		if _, expired := n.findExpired("kubernetes/" + string(layer) + ".conf"); expired && len(rejected) > 0 {
			n.layers[layer] = etcdops.ClaimFailing
		}
	case !n.serves() || !n.cluster.etcdServes() || n.cluster.etcdRejectsWrites():
	case !process.Running, len(rejected) > 0 && !api.Younger(startupTime):
		n.reportComponent(name)
	}
}

// isCutOff reports whether the controller manager or the scheduler may not work although it runs and renewed its lease:
// it has just started with a wrong file, or its kubeconfig names the node's own API server, which does not serve.
func (n *node) isCutOff(name string) bool {
	config, _ := n.Cert("kubernetes/" + string(layerOf[name]) + ".conf")
	usesOwn := config.Server == n.AdvertisedServer() || config.Server == n.LocalServer()
	process, _ := n.Component(name)
	return n.isStopped(name) && process.Younger(startupTime) || usesOwn && n.layers[etcdops.LayerAPIServer] == etcdops.ClaimFailing && !n.serves()
}
