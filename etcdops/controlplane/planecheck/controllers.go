package planecheck

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/risk"
)

func (n *node) etcdJustStarted() bool {
	since := n.host.Service.SinceSeconds
	return since >= 0 && time.Duration(since)*time.Second < startupTime
}

func (n componentCheck) claimByLease(name string, isRunning bool) etcdops.Claim {
	if lease, ok := n.cluster.facts.ControlPlane.Lease(name); isRunning && (!ok || !n.cluster.facts.LeaseRenewed(lease) || n.isCutOff(name)) {
		return etcdops.ClaimUnknown
	}
	return claimOf(isRunning)
}

// checkController evaluates the controller manager or the scheduler. Standbys show nothing but their process, so a
// running one counts as working only while some instance renews the lease.
func (n componentCheck) checkController(name string) {
	layer := layerOf[name]
	process, _ := n.Component(name)
	if _, inPlace := n.Manifest(name); !inPlace && !n.expects(name) || n.cluster.operated() {
		return
	}
	n.layers[layer] = n.claimByLease(name, process.Running)
	attempt, _ := n.Attempt(name)
	rejected := findSign(attempt.Log, logrules.APIRejects)
	api, _ := n.Component(controlplane.APIServer)
	canWrite := n.serves() && n.cluster.etcdServes() && !n.cluster.etcdRejectsWrites()
	lacksLeader := canWrite && n.cluster.facts.LacksLeader(n.Node, name)
	if lacksLeader {
		n.layers[layer] = etcdops.ClaimFailing
	}
	switch {
	case n.isStopped(name):
		if _, expired := n.certs.findExpired("kubernetes/" + string(layer) + ".conf"); expired && len(rejected) > 0 {
			n.layers[layer] = etcdops.ClaimFailing
		}
	case !canWrite:
	case !process.Running, len(rejected) > 0 && !api.Younger(startupTime):
		n.reportComponent(name)
	case lacksLeader && !n.usesFailedEndpoint(name):
		n.reportNoLeader(name)
	}
}

// usesFailedEndpoint reports whether a component reaches the API through a load balancer that fails, which is a cause of its own.
func (n *node) usesFailedEndpoint(name string) bool {
	config, _ := n.Cert("kubernetes/" + string(layerOf[name]) + ".conf")
	return n.Balancer.Failed() && config.Server == n.Endpoint
}

// reportNoLeader reports a component that runs without taking its lease. A restart helps only one that hangs, and such a
// one logs nothing.
func (n componentCheck) reportNoLeader(name string) {
	m, _ := n.Manifest(name)
	attempt, _ := n.Attempt(name)
	lease, _ := n.cluster.facts.ControlPlane.Lease(name)
	f := n.report(layerOf[name], string(layerOf[name])+"-down", "no-leader", "name", name, "path", m.Path, "silent", len(attempt.Log) == 0).
		CiteLog(name, attempt.Log).CiteWords("etcd", msg.M("evidence.lease", "name", name, "age", n.cluster.formatLeaseAge(lease)))
	if f.Symptom = true; len(attempt.Log) == 0 {
		f.Act(restartPods(name))
	}
	n.citeDifferences(f, m)
}

// formatLeaseAge is empty for a lease without a holder.
func (c *cluster) formatLeaseAge(l controlplane.Lease) string {
	if l.Renewed.IsZero() {
		return ""
	}
	return c.facts.LeaseAge(l).Round(time.Second).String()
}

// warnOfStaleLeases covers the controllers whose flags are unknown, as those of a distribution or a unit are. Their lease
// also stays behind when leader election is turned off.
func (c *cluster) warnOfStaleLeases() (warnings risk.List) {
	if !c.etcdServes() || c.etcdRejectsWrites() || !c.anyNode((*node).serves) || c.anyNode((*node).etcdJustStarted) {
		return nil
	}
	for _, name := range []string{controlplane.ControllerManager, controlplane.Scheduler} {
		lease, _ := c.facts.ControlPlane.Lease(name)
		isChecked := !c.operated() && c.anyNode(func(n *node) bool {
			_, inPlace := n.Manifest(name)
			return inPlace || n.layers[layerOf[name]] == etcdops.ClaimFailing
		})
		if !isChecked && !lease.Renewed.IsZero() && c.facts.LeaseAge(lease) >= controlplane.SlowLeaderlessAfter &&
			slices.ContainsFunc(c.facts.ControlPlane.Leases, c.facts.LeaseRenewed) {
			warnings = append(warnings, risk.New(risk.StaleLease, msg.M("threat.stale-lease", "name", name, "age", c.formatLeaseAge(lease))))
		}
	}
	return warnings
}

// isCutOff reports whether the controller manager or the scheduler may not work although it runs and renewed its lease:
// it has just started with a wrong file, or its kubeconfig names the node's own API server, which does not serve.
func (n *node) isCutOff(name string) bool {
	config, _ := n.Cert("kubernetes/" + string(layerOf[name]) + ".conf")
	usesOwn := config.Server == n.AdvertisedServer() || config.Server == n.LocalServer()
	process, _ := n.Component(name)
	return n.isStopped(name) && process.Younger(startupTime) || usesOwn && n.layers[etcdops.LayerAPIServer] == etcdops.ClaimFailing && !n.serves()
}
